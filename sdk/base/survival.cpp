#include <base/survival.hpp>

#include <cstdio>
#include <mutex>

namespace muster::base {
namespace {

std::mutex exception_observer_mutex;  // guards exception_observer
std::weak_ptr<const ExceptionObserver> exception_observer;

void report_exception(const char* activity, const char* what) noexcept {
  try {
    const std::lock_guard lock(exception_observer_mutex);
    if (const auto observer = exception_observer.lock()) return (*observer)(activity, what);
  } catch (...) {
    // The observer may lack the memory that the activity lacked.
  }
  std::fprintf(stderr, "%s failed unexpectedly: %s\n", activity, what);
}

}  // namespace

void observe_exceptions(const std::shared_ptr<const ExceptionObserver>& observer) {
  const std::lock_guard lock(exception_observer_mutex);
  exception_observer = observer;
}

void report_current_exception(const char* activity) noexcept {
  try {
    throw;
  } catch (const std::exception& error) {
    report_exception(activity, error.what());
  } catch (...) {
    report_exception(activity, "an exception of an unknown type");
  }
}

}  // namespace muster::base
