// Runs a part of a check in a forked process. The child publishes what it is doing in shared
// memory, so the parent can name the callback that crashed or hung. Waits in the child have no
// timeout of their own.
#pragma once

#include "author/store_check/store_check.hpp"

#include <sys/mman.h>

#include <cerrno>
#include <functional>
#include <new>
#include <string_view>
#include <system_error>

namespace muster::host::store_check {

// A value that the parent shares with the children that it forks afterwards.
template <class T>
class Shared {
 public:
  Shared() {
    void* memory =
        ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "mmap");
    value_ = new (memory) T{};
  }
  ~Shared() { ::munmap(value_, sizeof(T)); }
  Shared(const Shared&) = delete;
  Shared& operator=(const Shared&) = delete;

  T& operator*() const { return *value_; }
  T* operator->() const { return value_; }

 private:
  T* value_;
};

struct Conclusion {
  Verdict verdict = Verdict::passed;
  std::string reason;
};

// Passes if `part` returns. Fails if the child dies, or if no `during` starts or ends for
// `patience`. Throws std::system_error if it cannot fork.
[[nodiscard]] Conclusion run_in_child(std::chrono::milliseconds patience,
                                      const std::function<void()>& part,
                                      const char* subject = "store");

// The remaining functions are for any thread of the child.

// Runs `action`, which is a call of the plugin or a wait for it. `what` completes the sentence
// "the store crashed during ...".
void during(std::string_view what, const std::function<void()>& action);

// These end the child. The first conclusion is the one reported.
[[noreturn]] void fail(std::string_view reason);
[[noreturn]] void not_applicable(std::string_view reason);
// Ends the child with SIGKILL, which counts as passed.
[[noreturn]] void kill_child();

// Keeps the store's latest warning or error, which is appended to the reason of a failure.
void remember_log(std::string_view message);

}  // namespace muster::host::store_check
