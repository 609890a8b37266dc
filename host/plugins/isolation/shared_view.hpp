// The shared memory that carries a view to a child. The host writes pointers that are valid in the
// child, so the assignor reads the view in place. The host never reads this memory.
#pragma once

#include "plugins/isolation/channel.hpp"

#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>

#include <span>
#include <variant>

namespace muster::host::isolation {

using AnyView = std::variant<const muster_partition_assignor_view*,
                             const muster_share_assignor_view*, const muster_task_assignor_view*>;

// Failing system calls throw std::system_error.
class SharedView {
 public:
  // Creates empty memory that nobody can shrink, which would raise SIGBUS in the host.
  SharedView();
  explicit SharedView(base::Descriptor inherited) : file_(std::move(inherited)) {}
  SharedView(const SharedView&) = delete;
  SharedView& operator=(const SharedView&) = delete;
  ~SharedView();

  [[nodiscard]] int fd() const { return file_.get(); }
  [[nodiscard]] std::span<char> memory() const { return memory_; }
  void grow(std::size_t size);

  // Writes the view to the start of the memory, which the child has mapped at `child_address`.
  // Returns the size that it needs. If that exceeds the memory, grow it and write again.
  [[nodiscard]] std::size_t write(AnyView view, std::uintptr_t child_address) const;

 private:
  base::Descriptor file_;
  std::span<char> memory_;
};

}  // namespace muster::host::isolation
