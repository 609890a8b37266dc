#include <client/cluster.hpp>

#include <algorithm>
#include <future>
#include <set>
#include <thread>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include "cluster/broker_search.hpp"

namespace muster::client {

struct Cluster::Impl {
  using Work = boost::asio::executor_work_guard<boost::asio::io_context::executor_type>;

  explicit Impl(ClusterConfig its_config) : config(std::move(its_config)) {}

  void run(boost::asio::io_context& context) const;
  void learn(std::int32_t node, const Address& address);
  BrokerPools* find(std::int32_t node);
  std::vector<BrokerPools*> candidates();
  std::vector<BrokerPools*> all();
  bool has_other_responsive(std::int32_t node);
  void watch();
  void drop_unlisted(const CallResult& metadata);

  ClusterConfig config;
  // With a concurrency hint of 1, Asio would let other threads' tasks overtake this thread's.
  boost::asio::io_context io;
  boost::asio::io_context resolver;
  Work io_work{io.get_executor()};
  Work resolver_work{resolver.get_executor()};
  std::vector<std::unique_ptr<BrokerPools>> bootstrap;
  std::mutex mutex;                                              // guards the next three
  std::map<std::int32_t, std::unique_ptr<BrokerPools>> brokers;  // never erased
  std::set<std::int32_t> live;
  std::size_t turn = 0;
  bool is_listing = false;  // `watch` waits for the list of brokers
  std::atomic<bool> stopped{false};
  std::vector<std::thread> threads;
};

void Cluster::Impl::run(boost::asio::io_context& context) const {
  while (!context.stopped()) {
    try {
      context.run();
    } catch (const std::exception& fault) {
      if (config.on_exception) config.on_exception(fault.what());
    }
  }
}

BrokerPools* Cluster::Impl::find(std::int32_t node) {
  const std::lock_guard lock(mutex);
  const auto found = brokers.find(node);
  return found == brokers.end() ? nullptr : found->second.get();
}

void Cluster::Impl::learn(std::int32_t node, const Address& address) {
  if (BrokerPools* const known = find(node)) return known->move_to(address);
  auto added =
      std::make_unique<BrokerPools>(BrokerPools::Shared{io, resolver, config}, node, address);
  added->resolve();
  const std::lock_guard lock(mutex);
  brokers.emplace(node, std::move(added));
}

// The live brokers and then the bootstrap servers, each in rotation. Those that failed go last.
std::vector<BrokerPools*> Cluster::Impl::candidates() {
  std::vector<BrokerPools*> order;
  const std::lock_guard lock(mutex);
  ++turn;
  const auto rotate_from = [&](std::size_t first) {
    if (order.size() == first) return;
    const auto part = std::span(order).subspan(first);
    std::ranges::rotate(part, part.begin() + static_cast<std::ptrdiff_t>(turn % part.size()));
  };
  order.reserve(live.size() + bootstrap.size());
  for (const std::int32_t node : live) order.push_back(brokers.at(node).get());
  rotate_from(0);
  for (const auto& server : bootstrap) order.push_back(server.get());
  rotate_from(live.size());
  std::ranges::stable_partition(order, [](const BrokerPools* each) { return !each->avoided(); });
  return order;
}

std::vector<BrokerPools*> Cluster::Impl::all() {
  std::vector<BrokerPools*> every;
  const std::lock_guard lock(mutex);
  every.reserve(bootstrap.size() + brokers.size());
  for (const auto& server : bootstrap) every.push_back(server.get());
  for (const auto& [node, broker] : brokers) every.push_back(broker.get());
  return every;
}

bool Cluster::Impl::has_other_responsive(std::int32_t node) {
  const std::lock_guard lock(mutex);
  return std::ranges::any_of(
      live, [&](std::int32_t other) { return other != node && !brokers.at(other)->is_silent(); });
}

// While a silent broker is awaited, the others are asked whether it is still one of them. Only this
// thread changes `brokers` and `live`, so it reads them without the lock.
void Cluster::Impl::watch() {
  if (live.empty() || brokers.size() < 2) return;
  bool is_stuck = false;
  for (const auto& [node, broker] : brokers) {
    broker->watch(live.contains(node));
    is_stuck |= broker->is_silent() && broker->is_awaited() && has_other_responsive(node);
  }
  if (!is_stuck || std::exchange(is_listing, true)) return;
  const ClusterCall list =
      cluster_call(protocol::MetadataRequest{.allow_auto_topic_creation = false}, 4, 12);
  call_any_broker(io, candidates(), list, steady_now() + list.timeout,
                  [this](const CallResult& result) {
                    is_listing = false;
                    drop_unlisted(result);
                  });
}

// A view that lags may lack a healthy broker, so only a silent one is dropped.
void Cluster::Impl::drop_unlisted(const CallResult& metadata) {
  const auto response = decode_response<protocol::MetadataResponse>(metadata, "a broker");
  if (!response || response->brokers.empty()) return;
  std::set<std::int32_t> listed;
  for (const auto& broker : response->brokers) listed.insert(broker.node_id);
  for (const auto& [node, broker] : brokers) {
    if (broker->is_silent() && !listed.contains(node)) broker->drop();
  }
}

Cluster::Cluster(ClusterConfig config) : impl_(std::make_unique<Impl>(std::move(config))) {
  Impl& self = *impl_;
  const BrokerPools::Shared shared{self.io, self.resolver, self.config};
  for (const Address& server : self.config.bootstrap) {
    self.bootstrap.push_back(std::make_unique<BrokerPools>(shared, any_node, server));
    self.bootstrap.back()->resolve();
  }
  every(std::chrono::seconds(5), [&self] {
    for (BrokerPools* const broker : self.all()) broker->sweep();
  });
  every(std::chrono::milliseconds(250), [&self] { self.watch(); });
  try {
    // With two resolver threads, one name that does not resolve leaves the others a turn.
    for (auto* const context : {&self.io, &self.resolver, &self.resolver}) {
      self.threads.emplace_back([&self, context] { self.run(*context); });
    }
  } catch (...) {
    stop();
    throw;
  }
}

Cluster::~Cluster() { stop(); }

void Cluster::stop() {
  impl_->stopped = true;
  impl_->io.stop();
  impl_->resolver.stop();
  for (std::thread& thread : std::exchange(impl_->threads, {})) thread.join();
}

void Cluster::call(std::int32_t node, ClusterCall call, CallDone done) {
  const SteadyTime deadline = steady_now() + call.timeout;
  post([&self = *impl_, node, deadline, call = std::move(call), done = std::move(done)]() mutable {
    if (node == any_node) {
      std::vector<BrokerPools*> order = self.candidates();
      const BrokerPools* const preferred = self.find(call.preferred_node);
      std::ranges::stable_partition(
          order, [&](const BrokerPools* each) { return each == preferred && !each->is_silent(); });
      return call_any_broker(self.io, std::move(order), std::move(call), deadline, std::move(done));
    }
    if (BrokerPools* const broker = self.find(node)) {
      return broker->call(std::move(call), deadline, std::move(done));
    }
    done(unsent({Cause::unreachable, "the cluster has no broker " + std::to_string(node)}));
  });
}

CallResult Cluster::call_and_wait(std::int32_t node, ClusterCall request) {
  const auto promise = std::make_shared<std::promise<CallResult>>();
  auto future = promise->get_future();
  call(node, std::move(request),
       [promise](CallResult&& result) { promise->set_value(std::move(result)); });
  while (future.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) {
    if (impl_->stopped) {
      return std::unexpected(CallFailure{{Cause::unreachable, "the client was stopped"}, true});
    }
  }
  return future.get();
}

void Cluster::post(Task task) { boost::asio::post(impl_->io, std::move(task)); }

void Cluster::after(std::chrono::milliseconds delay, Task task) {
  auto timer = std::make_unique<boost::asio::steady_timer>(impl_->io, delay);
  boost::asio::steady_timer& waiting = *timer;
  // Posted, so that the handler cannot destroy the timer while another thread is still inside it.
  post([&waiting, timer = std::move(timer), task = std::move(task)]() mutable {
    waiting.async_wait([timer = std::move(timer), task = std::move(task)](auto cancelled) mutable {
      if (!cancelled) task();
    });
  });
}

void Cluster::every(std::chrono::milliseconds period, std::function<void()> task) {
  after(period, [this, period, task = std::move(task)] {
    every(period, task);
    task();
  });
}

void Cluster::set_brokers(std::map<std::int32_t, Address> live) {
  for (auto& [node, address] : live) address = real_address(node, address);
  post([&self = *impl_, live = std::move(live)] {
    for (const auto& [node, address] : live) self.learn(node, address);
    const std::lock_guard lock(self.mutex);
    self.live.clear();
    for (const auto& [node, address] : live) self.live.insert(node);
  });
}

Address Cluster::real_address(std::int32_t node, const Address& advertised) const {
  const auto found = impl_->config.real_addresses.find(node);
  return found == impl_->config.real_addresses.end() ? advertised : found->second;
}

void Cluster::learn_broker(std::int32_t node, const Address& address) {
  const Address real = real_address(node, address);
  const BrokerPools* const known = impl_->find(node);
  if (node < 0 || (known != nullptr && known->address()->address == real)) return;
  post([&self = *impl_, node, real] { self.learn(node, real); });
}

void Cluster::set_credentials(Credentials credentials) {
  post([&self = *impl_, credentials = std::move(credentials)]() mutable {
    self.config.credentials = std::move(credentials);
    for (BrokerPools* const broker : self.all()) broker->start_afresh();
  });
}

std::shared_ptr<const BrokerAddress> Cluster::address_of(std::int32_t node) {
  for (const BrokerPools* const broker :
       node == any_node ? impl_->candidates() : std::vector{impl_->find(node)}) {
    if (broker == nullptr) break;
    if (auto address = broker->address(); !address->resolved.empty()) return address;
  }
  return nullptr;
}

Liveness Cluster::suspect(std::int32_t node) {
  BrokerPools* const broker = impl_->find(node);
  if (broker == nullptr) return Liveness::responsive;
  broker->suspect();
  return impl_->has_other_responsive(node) ? broker->liveness() : Liveness::responsive;
}

void Cluster::avoid(const BrokerAddress& address) {
  post([&self = *impl_, name = address.address] {
    for (BrokerPools* const broker : self.all()) {
      if (broker->address()->address == name) broker->avoid();
    }
  });
}

}  // namespace muster::client
