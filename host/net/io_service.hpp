// The service muster.io/1 (sdk/include/muster/abi/io.h), on the threads of an IoPool.
#pragma once

#include <muster/abi/io.h>

#include <cstdint>
#include <functional>

namespace muster::host {

class IoPool;

class IoService {
 public:
  // The pool must stop before the plugins are destroyed, and must outlive them, as must the
  // service.
  IoService(IoPool& pool, std::function<void(std::uint64_t)> close_connection);
  IoService(const IoService&) = delete;
  IoService& operator=(const IoService&) = delete;

  [[nodiscard]] const muster_io_v1* service() const { return &table_; }

 private:
  IoPool& pool_;
  std::function<void(std::uint64_t)> close_connection_;
  muster_io_v1 table_{};
};

}  // namespace muster::host
