// A host for the relay whose I/O loop and clock the test drives, on the test's own thread.
#pragma once

#include <muster/abi/io.h>

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <list>
#include <string>

#include <muster/sdk/host.hpp>
#include <muster/testing/fake_metadata.hpp>

namespace muster::gateway {

class SteppedHost {
 public:
  static constexpr std::int32_t node_without_port = 7;

  SteppedHost() {
    set_io();
    clock_.struct_size = sizeof clock_;
    clock_.self = this;
    clock_.monotonic_us = [](void* self) { return of(self).now_ms_ * 1000; };
    metadata_ = {sizeof metadata_, this, [](void* self) { return of(self).topics.view(); },
                 [](void*, const muster_metadata_view*) {}};
    node_.struct_size = sizeof node_;
    // Node N is at LISTENER.gateway:(9000 + N).
    node_.node_address = [](void*, muster_str listener, std::int32_t node,
                            const muster_bytes_sink* host, std::int32_t* port) -> muster_code {
      if (node == node_without_port) return MUSTER_UNAVAILABLE;
      const std::string name = sdk::text(sdk::to_view(listener), ".gateway");
      host->bytes(host->self, sdk::to_bytes(sdk::as_bytes(name)));
      *port = 9000 + node;
      return MUSTER_OK;
    };
    table_.struct_size = sizeof table_;
    table_.self = this;
    table_.get_service = [](void* self, muster_str id) -> const void* {
      if (sdk::to_view(id) == MUSTER_SERVICE_IO) return &of(self).io_;
      if (sdk::to_view(id) == MUSTER_SERVICE_CLOCK) return &of(self).clock_;
      if (sdk::to_view(id) == MUSTER_SERVICE_METADATA) return &of(self).metadata_;
      return sdk::to_view(id) == MUSTER_SERVICE_NODE ? &of(self).node_ : nullptr;
    };
  }

  sdk::Host host() const { return sdk::Host(&table_); }
  std::size_t open_watches() const {
    return static_cast<std::size_t>(std::ranges::count(watches_, false, &Watch::closed));
  }

  // Reports the events that are due, and returns whether there were any.
  bool step() {
    bool any = false;
    for (Watch& watch : watches_) {
      const auto report = [&](std::uint32_t event) {
        if (watch.closed) return;
        any = true;
        watch.callback(watch.context, event);
      };
      if (std::exchange(watch.woken, false)) report(MUSTER_IO_WOKEN);
      for (const std::uint32_t event : {MUSTER_IO_READABLE, MUSTER_IO_WRITABLE}) {
        pollfd one{watch.descriptor, event == MUSTER_IO_READABLE ? short{POLLIN} : short{POLLOUT},
                   0};
        if (watch.closed || (watch.awaited & event) == 0 || ::poll(&one, 1, 0) != 1) continue;
        watch.awaited &= ~event;
        report(event);
      }
      if (watch.timer_ms <= now_ms_) {
        watch.timer_ms = INT64_MAX;
        report(MUSTER_IO_TIMER);
      }
    }
    return any;
  }
  void settle() {
    while (step()) {
    }
  }
  // Returns false if `done` does not hold within ten seconds of real time.
  bool run_until(const std::function<bool()>& done) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
    while (!done()) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      if (!step()) ::poll(nullptr, 0, 1);
    }
    return true;
  }
  void advance(std::int64_t ms) {
    settle();
    now_ms_ += ms;
    settle();
  }

  testing::FakeMetadata topics;
  std::vector<std::uint64_t> closed_connections;
  bool on_another_thread = false;  // what `is_current` pretends

 private:
  struct Watch {
    SteppedHost* host;
    muster_io_callback callback;
    void* context;
    int descriptor = -1;
    std::uint32_t awaited = 0;
    std::int64_t timer_ms = INT64_MAX;
    bool woken = false;
    bool closed = false;
  };

  static SteppedHost& of(void* self) { return *static_cast<SteppedHost*>(self); }
  static Watch& at(muster_io_watch* watch) { return *reinterpret_cast<Watch*>(watch); }

  void set_io() {
    io_.struct_size = sizeof io_;
    io_.self = this;
    io_.open = [](void* self, muster_io_callback callback, void* context) {
      of(self).watches_.push_back({&of(self), callback, context});
      return reinterpret_cast<muster_io_watch*>(&of(self).watches_.back());
    };
    io_.close = [](muster_io_watch* watch) { at(watch).closed = true; };
    io_.is_current = [](const muster_io_watch* watch) -> std::int32_t {
      return !reinterpret_cast<const Watch*>(watch)->host->on_another_thread;
    };
    io_.wake = [](muster_io_watch* watch) { at(watch).woken = true; };
    io_.attach = [](muster_io_watch* watch, std::int32_t descriptor) -> muster_code {
      at(watch).descriptor = descriptor;
      at(watch).awaited = 0;
      return MUSTER_OK;
    };
    io_.wait = [](muster_io_watch* watch, std::uint32_t events) { at(watch).awaited |= events; };
    io_.set_timer = [](muster_io_watch* watch, std::int64_t delay_ms) {
      at(watch).timer_ms = at(watch).host->now_ms_ + delay_ms;
    };
    io_.close_connection = [](void* self, std::uint64_t connection) {
      of(self).closed_connections.push_back(connection);
    };
  }

  std::list<Watch> watches_;
  std::int64_t now_ms_ = 1'000'000;
  muster_host table_{};
  muster_io_v1 io_{};
  muster_clock_v1 clock_{};
  muster_metadata_v1 metadata_{};
  muster_node_v1 node_{};
};

}  // namespace muster::gateway
