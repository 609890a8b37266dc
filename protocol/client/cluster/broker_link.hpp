// One connection of a Cluster: it connects, runs the set-up, and then carries one call at a time.
// Only the cluster's thread uses it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include <client/cluster.hpp>
#include <client/setup.hpp>
#include <client/stream.hpp>

namespace muster::client {

using SteadyTime = std::chrono::steady_clock::time_point;

inline SteadyTime steady_now() { return std::chrono::steady_clock::now(); }

inline std::unexpected<CallFailure> unsent(const Failure& failure) {
  return std::unexpected(CallFailure{failure, false});
}

class BrokerLink : public std::enable_shared_from_this<BrokerLink> {
 public:
  using Opened = std::move_only_function<void(Result<void>)>;

  // `address` has at least one endpoint. `config` outlives the link.
  BrokerLink(boost::asio::io_context& io, const ClusterConfig& config,
             std::shared_ptr<const BrokerAddress> address);

  // Neither calls back before it returns.
  void open(Opened opened);
  void send(const ClusterCall& call, std::int16_t version, CallDone done);
  // Closes the connection, and ends what is in flight with `failure`.
  void close(Failure failure);

  // Whether an idle link can take a call: the broker has not closed it, its SASL session will
  // last, and it has not been idle for long.
  [[nodiscard]] bool usable();
  // After a throttled response the broker reads nothing from the connection, whatever the client
  // id.
  [[nodiscard]] bool is_muted(SteadyTime now) const { return now < muted_until_; }
  [[nodiscard]] SteadyTime idle_since() const { return idle_since_; }
  [[nodiscard]] const BrokerVersions& versions() const { return setup_.versions(); }
  [[nodiscard]] const BrokerAddress& address() const { return *address_; }
  [[nodiscard]] const std::string& peer() const { return peer_; }

 private:
  enum class Step { connect, handshake, write, read_size, read_frame, idle, closed };

  void connect_next(Failure last);
  void connected();
  void expire_after(std::chrono::milliseconds timeout);
  void advance();
  Io transfer();
  void finish_step();
  void continue_setup();
  void start_write(protocol::Buffer frame);
  void finish_call();
  void wait_for(IoStatus status);

  const ClusterConfig& config_;
  const std::shared_ptr<const BrokerAddress> address_;
  const std::string peer_;
  const std::string client_id_;
  const std::optional<TlsContext> tls_;
  boost::asio::posix::stream_descriptor socket_;
  boost::asio::steady_timer timer_;
  Stream stream_;
  ConnectionSetup setup_;
  Step step_ = Step::connect;
  std::size_t endpoints_tried_ = 0;
  bool vetted_ = false;
  protocol::Buffer buffer_;  // what the current step writes or reads
  std::size_t transferred_ = 0;
  Call call_;
  bool has_response_ = true;
  Opened opened_;  // set during the set-up
  CallDone done_;  // set during a call
  SteadyTime idle_since_;
  SteadyTime muted_until_;
  SteadyTime retire_at_ = SteadyTime::max();
};

}  // namespace muster::client
