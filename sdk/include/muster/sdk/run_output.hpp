// What an assignor returns beside its assignment. muster/abi/run_output.h has the contracts.
#pragma once

#include <muster/abi/run_output.h>
#include <muster/sdk/host.hpp>
#include <muster/sdk/types.hpp>

#include <cstdint>
#include <string_view>

namespace muster::sdk {

// Create it with the assignor, and call it during `assign`.
class RunOutput {
 public:
  explicit RunOutput(const Host& host)
      : table_(host.service<muster_run_output_v1>(MUSTER_SERVICE_RUN_OUTPUT)) {}

  // Sets the memo that the group's next run finds in its view.
  void remember(Bytes memo) const {
    if (table_ != nullptr) table_->remember(table_->self, {memo.data(), memo.size()});
  }
  // Tells the operator why a partition or task moves.
  void explain(std::uint32_t unit, std::string_view reason) const {
    if (table_ != nullptr) table_->explain(table_->self, unit, to_str(reason));
  }

 private:
  const muster_run_output_v1* table_;
};

}  // namespace muster::sdk
