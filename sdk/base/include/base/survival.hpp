// Keeps an unexpected exception from ending the process. The host and each plugin have their own
// copy of this library, and so their own observer. Any thread.
#pragma once

#include <functional>
#include <memory>

namespace muster::base {

using ExceptionObserver = std::function<void(const char* activity, const char* what)>;

// The latest observer gets the reports while its owner keeps it. Otherwise they go to standard
// error.
void observe_exceptions(const std::shared_ptr<const ExceptionObserver>& observer);

// Call it only in a catch block.
void report_current_exception(const char* activity) noexcept;

// Runs `work`. If that throws, it reports the exception and returns false.
template <class Work>
bool survive(const char* activity, Work&& work) noexcept {
  try {
    std::forward<Work>(work)();
    return true;
  } catch (...) {
    report_current_exception(activity);
    return false;
  }
}

// Runs a thread's event loop until it returns, and enters it again after an exception.
template <class Loop>
void keep_running(const char* activity, const Loop& loop) noexcept {
  while (!survive(activity, loop)) {
  }
}

}  // namespace muster::base
