#include "net/io_service.hpp"

#include "net/io_contexts.hpp"
#include "net/io_pool.hpp"
#include "runtime/plugin_call.hpp"

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <memory>

// Pending handlers share the watch, so it outlives `close` until they have run or were dropped.
struct muster_io_watch : std::enable_shared_from_this<muster_io_watch> {
  muster_io_watch(boost::asio::io_context& its_thread, muster_io_callback its_callback,
                  void* its_context)
      : thread(its_thread),
        descriptor(its_thread),
        timer(its_thread),
        callback(its_callback),
        context(its_context) {}

  void report(std::uint32_t event) const {
    if (!held) return;
    const muster::host::PluginCall running({plugin, "I/O callback"});
    callback(context, event);
  }

  muster_code attach(int new_descriptor) {
    if (descriptor.is_open()) descriptor.release();
    ++attachments;
    awaited = 0;
    boost::system::error_code error;
    if (new_descriptor >= 0) descriptor.assign(new_descriptor, error);
    return error ? MUSTER_UNAVAILABLE : MUSTER_OK;
  }

  void wait(std::uint32_t event, boost::asio::posix::descriptor_base::wait_type kind) {
    if ((awaited & event) != 0) return;
    awaited |= event;
    descriptor.async_wait(kind, [self = shared_from_this(), event,
                                 attachment = attachments](const boost::system::error_code&) {
      if (attachment != self->attachments) return;
      self->awaited &= ~event;
      self->report(event);
    });
  }

  void set_timer(std::int64_t delay_ms) {
    timer.expires_after(std::chrono::milliseconds(delay_ms));
    timer.async_wait(
        [self = shared_from_this(), setting = ++timer_settings](const boost::system::error_code&) {
          if (setting == self->timer_settings) self->report(MUSTER_IO_TIMER);
        });
  }

  void close() {
    attach(-1);
    timer.cancel();
    const auto last = std::move(held);
  }

  boost::asio::io_context& thread;
  boost::asio::posix::stream_descriptor descriptor;
  boost::asio::steady_timer timer;
  muster_io_callback callback;
  void* context;
  // For the watchdog and crash reports. It is null if the plugin's own thread opened the watch.
  const char* plugin = muster::host::current_plugin_call().plugin;
  std::shared_ptr<muster_io_watch> held;  // the plugin's reference; null once it is closed
  std::uint32_t awaited = 0;
  // Asio cannot cancel a handler that is already due, so handlers compare these counts.
  std::uint32_t attachments = 0;
  std::uint32_t timer_settings = 0;
};

namespace muster::host {

IoService::IoService(IoPool& pool, std::function<void(std::uint64_t)> close_connection)
    : pool_(pool), close_connection_(std::move(close_connection)) {
  table_.struct_size = sizeof table_;
  table_.self = this;
  table_.open = [](void* self, muster_io_callback callback, void* context) -> muster_io_watch* {
    boost::asio::io_context* thread = IoContexts::current();
    if (thread == nullptr) thread = &static_cast<IoService*>(self)->pool_.contexts().next();
    try {
      const auto watch = std::make_shared<muster_io_watch>(*thread, callback, context);
      watch->held = watch;
      return watch.get();
    } catch (const std::exception&) {
      return nullptr;
    }
  };
  table_.close = [](muster_io_watch* watch) { watch->close(); };
  table_.is_current = [](const muster_io_watch* watch) -> std::int32_t {
    return IoContexts::current() == &watch->thread ? 1 : 0;
  };
  table_.wake = [](muster_io_watch* watch) {
    boost::asio::post(watch->thread,
                      [self = watch->shared_from_this()] { self->report(MUSTER_IO_WOKEN); });
  };
  table_.attach = [](muster_io_watch* watch, std::int32_t descriptor) {
    return watch->attach(descriptor);
  };
  table_.wait = [](muster_io_watch* watch, std::uint32_t events) {
    using Descriptor = boost::asio::posix::descriptor_base;
    if ((events & MUSTER_IO_READABLE) != 0) watch->wait(MUSTER_IO_READABLE, Descriptor::wait_read);
    if ((events & MUSTER_IO_WRITABLE) != 0) watch->wait(MUSTER_IO_WRITABLE, Descriptor::wait_write);
  };
  table_.set_timer = [](muster_io_watch* watch, std::int64_t ms) { watch->set_timer(ms); };
  table_.close_connection = [](void* self, std::uint64_t connection) {
    static_cast<IoService*>(self)->close_connection_(connection);
  };
}

}  // namespace muster::host
