// A shared, immutable value that another thread may replace at any time.
#pragma once

#include <concepts>
#include <memory>
#include <utility>

namespace muster::sdk {

// Keeps one version of the value alive. Only a named Snapshot can be dereferenced, so
// `for (auto& x : current()->all())`, which would outlive its temporary owner, does not compile.
template <class T>
class Snapshot {
 public:
  Snapshot() = default;
  template <std::convertible_to<std::shared_ptr<const T>> Pointer>
  Snapshot(Pointer value) : value_(std::move(value)) {}

  const T* operator->() const& { return value_.get(); }
  const T& operator*() const& { return *value_; }
  const T* operator->() const&& = delete;
  const T& operator*() const&& = delete;

 private:
  std::shared_ptr<const T> value_;
};

}  // namespace muster::sdk
