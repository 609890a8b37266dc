#include "plugins/isolation/shared_view.hpp"

#include "runtime/assignors/view_arrays.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <vector>

namespace muster::host::isolation {
namespace {

// A visitor for each_array. It only counts what does not fit.
class ViewWriter {
 public:
  ViewWriter(std::span<char> memory, std::uintptr_t child_address)
      : memory_(memory), child_address_(child_address) {}

  template <class View>
  std::size_t write(const View& given) {
    View view = known_part(given);
    muster_partition_assignor_view group{};
    reserve(sizeof view);
    if constexpr (std::is_same_v<View, muster_share_assignor_view>) {
      group = known_part(*view.group);
      each_array(view, group, *this);
      repoint();
      (*this)(view.group, 1);
    } else {
      each_array(view, *this);
    }
    repoint();
    copy(0, &view, sizeof view);
    return size_;
  }

  template <class T>
  void operator()(const T*& array, std::size_t count) {
    if (array == nullptr) return;
    const std::size_t at = reserve(count * sizeof(T));
    pointers_.emplace_back(static_cast<void*>(&array), child_address_ + at);
    if constexpr (std::is_same_v<T, muster_str>) {
      copy_strings(at, {array, count});
    } else {
      copy(at, array, count * sizeof(T));
    }
  }

  void operator()(muster_str& text) { (*this)(text.data, text.size); }

 private:
  std::size_t reserve(std::size_t bytes) {
    const std::size_t at = (size_ + 7) & ~std::size_t{7};
    size_ = at + bytes;
    return at;
  }

  void copy(std::size_t at, const void* from, std::size_t bytes) const {
    if (bytes != 0 && at + bytes <= memory_.size()) std::memcpy(&memory_[at], from, bytes);
  }

  // The strings of a view are usually adjacent, so each run of them is copied at once.
  void copy_strings(std::size_t at, std::span<const muster_str> texts) {
    muster_str run{};
    const auto end_run = [&] {
      copy(size_, run.data, run.size);
      size_ += run.size;
    };
    for (muster_str text : texts) {
      if (text.data != nullptr) {
        if (text.data != run.data + run.size) {
          end_run();
          run = {text.data, 0};
        }
        text.data = reinterpret_cast<const char*>(child_address_ + size_ + run.size);
        run.size += text.size;
      }
      copy(at, &text, sizeof text);
      at += sizeof text;
    }
    end_run();
  }

  // This has to wait for the end of each_array, which follows the pointers to find counts.
  void repoint() {
    for (const auto& [pointer, address] : pointers_) std::memcpy(pointer, &address, sizeof address);
    pointers_.clear();
  }

  std::span<char> memory_;
  std::uintptr_t child_address_;
  std::size_t size_ = 0;
  std::vector<std::pair<void*, std::uintptr_t>> pointers_;
};

}  // namespace

SharedView::SharedView()
    : file_(
          checked(::memfd_create("muster-view", MFD_CLOEXEC | MFD_ALLOW_SEALING), "memfd_create")) {
  checked(::fcntl(fd(), F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_SEAL), "fcntl");
}

SharedView::~SharedView() {
  if (!memory_.empty()) ::munmap(memory_.data(), memory_.size());
}

void SharedView::grow(std::size_t size) {
  checked(::ftruncate(fd(), static_cast<off_t>(size)), "ftruncate");
  void* const address = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd(), 0);
  checked(address == MAP_FAILED ? -1 : 0, "mmap");
  if (!memory_.empty()) ::munmap(memory_.data(), memory_.size());
  memory_ = {static_cast<char*>(address), size};
}

std::size_t SharedView::write(AnyView view, std::uintptr_t child_address) const {
  return std::visit(
      [&](const auto* given) { return ViewWriter(memory_, child_address).write(*given); }, view);
}

}  // namespace muster::host::isolation
