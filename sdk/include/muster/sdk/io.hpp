// muster.io/1 in C++. abi/io.h gives the contract and the thread of each function.
#pragma once

#include <muster/abi/io.h>

#include <cstdint>
#include <functional>
#include <new>
#include <utility>

#include <muster/sdk/barrier.hpp>
#include <muster/sdk/host.hpp>

namespace muster::sdk {

// Cheap to copy, and valid for the life of the instance.
class Io {
 public:
  // Throws if the host does not offer the service.
  explicit Io(const Host& host)
      : table_(host.service<muster_io_v1>(MUSTER_SERVICE_IO)), log_(host.log_table()) {
    if (table_ == nullptr) {
      throw Failure(MUSTER_UNAVAILABLE, "this host does not provide " MUSTER_SERVICE_IO);
    }
  }

  void close_connection(std::uint64_t connection) const {
    table_->close_connection(table_->self, connection);
  }

 private:
  friend class Watch;

  const muster_io_v1* table_;
  const muster_log_v1* log_;
};

// Destroy it on its own thread or with the plugin's instance. The callback may destroy it, but
// must not use what it has captured after that. An exception from the callback is logged.
class Watch {
 public:
  Watch(const Io& io, std::function<void(std::uint32_t event)> callback)
      : io_(io),
        callback_(std::move(callback)),
        watch_(io_.table_->open(io_.table_->self, &report, this)) {
    if (watch_ == nullptr) throw std::bad_alloc();
  }
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;
  ~Watch() { io_.table_->close(watch_); }

  bool is_current() const { return io_.table_->is_current(watch_) != 0; }
  void wake() { io_.table_->wake(watch_); }
  void attach(int descriptor) {
    require_ok(io_.table_->attach(watch_, descriptor), "the host cannot watch the descriptor");
  }
  void detach() { attach(-1); }
  void wait(std::uint32_t events) { io_.table_->wait(watch_, events); }
  void set_timer(std::int64_t delay_ms) { io_.table_->set_timer(watch_, delay_ms); }

 private:
  static void report(void* context, std::uint32_t event) noexcept {
    auto& self = *static_cast<Watch*>(context);
    guarded_void(Complaint{self.io_.log_, "an I/O callback"}, [&] { self.callback_(event); });
  }

  Io io_;
  std::function<void(std::uint32_t)> callback_;
  muster_io_watch* watch_;
};

}  // namespace muster::sdk
