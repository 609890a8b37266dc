// muster.selection/1 in C++. abi/selection.h gives the contract.
#pragma once

#include <muster/abi/selection.h>

#include <muster/sdk/host.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::sdk {

// On a host without the service, every group is opted in and nothing is relayed.
class Selection {
 public:
  explicit Selection(const Host& host)
      : table_(host.service<muster_selection_v1>(MUSTER_SERVICE_SELECTION)) {}

  [[nodiscard]] bool is_selective() const {
    return table_ != nullptr && table_->is_selective(table_->self) != 0;
  }
  [[nodiscard]] bool is_opted_in(std::string_view group) const {
    return table_ == nullptr || table_->is_opted_in(table_->self, to_str(group)) != 0;
  }
  [[nodiscard]] std::vector<std::string> patterns() const {
    std::vector<std::string> all;
    for (std::uint32_t index = 0; table_ != nullptr; ++index) {
      detail::Collected written;
      table_->pattern(table_->self, index, written.sink());
      std::string pattern = written.take();
      if (pattern.empty()) break;
      all.push_back(std::move(pattern));
    }
    return all;
  }
  [[nodiscard]] bool relay() const { return table_ != nullptr && table_->relay(table_->self) != 0; }

  [[nodiscard]] std::string hindrance(bool to_muster) const {
    detail::Collected reason;
    if (table_ != nullptr) table_->hindrance(table_->self, to_muster ? 1 : 0, reason.sink());
    return reason.take();
  }
  // Returns MUSTER_HINDRANCE_* bits.
  [[nodiscard]] std::uint32_t hindrances_of(std::string_view group) const {
    return table_ == nullptr ? 0 : table_->hindrances_of(table_->self, to_str(group));
  }
  void hinder(std::string_view reason) const {
    if (table_ != nullptr) table_->hinder(table_->self, to_str(reason));
  }
  void front() const {
    if (table_ != nullptr) table_->front(table_->self);
  }

 private:
  const muster_selection_v1* table_;
};

}  // namespace muster::sdk
