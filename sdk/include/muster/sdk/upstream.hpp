// muster.upstream/1 in C++. abi/upstream.h gives the contract.
#pragma once

#include <muster/abi/upstream.h>

#include <muster/sdk/host.hpp>

namespace muster::sdk {

// On a host without the service, both functions return false.
class Upstream {
 public:
  explicit Upstream(const Host& host)
      : table_(host.service<muster_upstream_v1>(MUSTER_SERVICE_UPSTREAM)) {}

  [[nodiscard]] bool keeps_offsets() const {
    return table_ != nullptr && table_->keeps_offsets(table_->self) != 0;
  }
  [[nodiscard]] bool is_fronted() const {
    return table_ != nullptr && table_->is_fronted(table_->self) != 0;
  }

 private:
  const muster_upstream_v1* table_;
};

}  // namespace muster::sdk
