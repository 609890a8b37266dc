#include "service/link_check.hpp"

#include "dispatch/cluster/link_messages.hpp"
#include "net/addresses.hpp"
#include "net/frames.hpp"

#include <base/ip_range.hpp>
#include <client/stream.hpp>

#include <algorithm>

namespace muster::host {
namespace {

constexpr std::chrono::milliseconds link_trial_timeout{3000};
constexpr std::size_t largest_greeting = std::size_t{1} << 20;

// Repeats an operation on the stream until it has succeeded, and returns its bytes.
template <class Operation>
client::Result<std::size_t> finish_io(client::Stream& stream, Operation operation) {
  using enum client::IoStatus;
  const auto until = std::chrono::steady_clock::now() + link_trial_timeout;
  for (;;) {
    const client::Io io = operation();
    if (io.status == ok) return io.bytes;
    if (io.status == closed || io.status == error) return std::unexpected(stream.failure());
    if (!client::ready_before(stream.descriptor(), io.status == want_write, until))
      return client::no_response("it", link_trial_timeout);
  }
}

client::Result<void> exchange_hellos(const LinkCheck& own, const RunningHost& host) {
  const auto address = client::parse_address(host.address);
  if (!address) return std::unexpected(address.error());
  auto socket = client::connect_within(*address, link_trial_timeout);
  if (!socket) return std::unexpected(socket.error());
  client::Stream stream(std::move(*socket));
  if (auto started = own.tls ? stream.start_tls(*own.tls) : client::Result<void>(); !started)
    return started;
  Buffer hello =
      encode_link_message(LinkHello{.deployment = own.deployment, .from = own.id, .to = host.id});
  const std::size_t size = hello.size();
  for (const int shift : {0, 8, 16, 24})
    hello.insert(hello.begin(), static_cast<std::uint8_t>(size >> shift));
  auto done = finish_io(stream, [&] { return stream.handshake(); });
  if (done) done = finish_io(stream, [&] { return stream.write(Bytes(hello)); });
  for (Frames frames(largest_greeting); done && !frames.broken();) {
    done = finish_io(stream, [&] { return stream.read(frames.space()); });
    frames.arrived(done.value_or(0));
    const auto frame = frames.next();
    if (!frame) continue;
    const auto message = decode_link_message(*frame);
    const auto* const response = message ? std::get_if<LinkHello>(&*message) : nullptr;
    if (response != nullptr && response->from == host.id) return {};
    break;
  }
  if (!done) return std::unexpected(done.error());
  return client::fail(client::Cause::protocol,
                      "another process responds there, or only one side uses TLS");
}

// Fails if no host could reach this one, as far as this machine can tell.
std::expected<void, std::string> check_reachable(const LinkCheck& own,
                                                 std::span<const RunningHost> running,
                                                 std::vector<std::string>& warnings) {
  const std::string subject = "the other hosts would dial " + host_and_port(own.advertised);
  const auto is_remote = [](const RunningHost& host) {
    const auto address = client::parse_address(host.address);
    return address && !base::is_loopback(address->host);
  };
  if (base::is_loopback(own.advertised.host) && std::ranges::any_of(running, is_remote)) {
    warnings.push_back(subject + ", which reaches this host only from this machine; set peer.bind");
  }
  const auto ip = resolve_host(own.advertised.host);
  std::vector<std::string> ignored;
  if (!ip || !try_binding({*ip, 0}, ignored)) {
    warnings.push_back(subject +
                       ", which is not an address of this machine; check peer.advertised");
    return {};
  }
  const Address& bind = own.listener.bind;
  const std::array listening{PortUse{{}, {resolve_host(bind.host).value_or(""), bind.port}}};
  if (bind.port == 0 || find_port_use(listening, {*ip, own.advertised.port}) != nullptr) return {};
  // A proxy on this machine may forward the port.
  if (client::connect_within({*ip, own.advertised.port}, link_trial_timeout)) {
    warnings.push_back(subject + ", where another process listens; check peer.advertised");
    return {};
  }
  return std::unexpected(subject + ", but the peer listener is at " + host_and_port(bind) +
                         ", so this host would get no shards; correct peer.advertised");
}

}  // namespace

std::expected<void, std::string> check_links(const LinkCheck& own,
                                             std::span<const RunningHost> running,
                                             std::vector<std::string>& warnings) {
  const auto reachable = check_reachable(own, running, warnings);
  std::string errors = reachable ? "" : reachable.error();
  std::size_t failed = 0;
  for (const RunningHost& host : running) {
    const auto linked = exchange_hellos(own, host);
    // A host that has crashed stays listed for a session, and this one may be its successor.
    if (linked || host.address == host_and_port(own.advertised)) continue;
    ++failed;
    errors.append(errors.empty() ? "" : "\n")
        .append("cannot link to the running host at " + host.address + ": " + linked.error().what);
  }
  if (failed != 0 && failed == running.size()) errors.append("\n").append(other_deployment_advice);
  if (errors.empty()) return {};
  return std::unexpected(errors);
}

}  // namespace muster::host
