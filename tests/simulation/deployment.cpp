#include "deployment.hpp"

#include "runtime/shard_of.hpp"

#include <algorithm>

#include "hosts/several_hosts.hpp"

namespace muster::simulation {
namespace {

class OneHost final : public Deployment {
 public:
  OneHost(const SimSettings& settings, Random& random)
      : Deployment(settings.shards), random_(random), host_(settings, stage_) {
    running_ = {&host_};
  }

  Network& network() override { return network_; }
  void on_every_host(std::function<void(SimHost&)> change) override { change(host_); }
  SimHost& owner_of(std::uint32_t /*shard*/) override { return host_; }

  std::optional<std::uint64_t> load_serving(std::string_view group) override {
    const std::uint32_t shard = shard_of(group);
    if (!host_.space().shard(shard).active()) return std::nullopt;
    return host_.store.loads(shard);
  }

  void inject_fault() override {
    const auto shard = static_cast<std::uint32_t>(random_.below(shards()));
    if (!host_.store.owns(shard)) {
      trace.add("shard " + std::to_string(shard) + " is gained");
      return host_.store.regain(shard);
    }
    if (random_.chance(250)) {
      trace.add("shard " + std::to_string(shard) + " is lost");
      return host_.store.lose(shard, random_.below(3));
    }
    fail_commit(host_, shard, random_);
  }

  void calm_down() override {
    for (std::uint32_t shard = 0; shard < shards(); ++shard) {
      if (!host_.store.owns(shard)) host_.store.regain(shard);
    }
  }

  void reload(std::uint32_t shard, std::size_t landed) override {
    host_.store.lose(shard, landed);
    host_.store.regain(shard);
    host_.settle();
  }

  void stop() override { host_.stop(); }

 private:
  Random& random_;
  SimHost host_;
  Network network_{host_};
};

}  // namespace

std::uint32_t Deployment::shard_of(std::string_view group) const {
  return host::shard_of(group, shards_);
}

bool Deployment::has_posted() const {
  return std::ranges::any_of(running_,
                             [](SimHost* host) { return !host->executor.posted.empty(); });
}

void Deployment::check_ownership() const {
  for (SimHost* host : running_) {
    for (std::uint32_t shard = 0; shard < shards_; ++shard) {
      if (host->space().shard(shard).active() && !host->store.owns(shard)) {
        trace.violated("shard " + std::to_string(shard) + " is served but not owned");
      }
    }
  }
}

void Deployment::pass(std::int64_t ms) {
  stage_->pass(ms);
  for (SimHost* host : running_) host->executor.wake_due(clock.now_ms);
}

std::int64_t Deployment::next_due() const {
  std::int64_t due = INT64_MAX;
  for (const SimHost* host : running_) {
    if (!host->executor.wakes.empty()) due = std::min(due, host->executor.wakes.begin()->first);
  }
  return due;
}

std::unique_ptr<Deployment> deploy(const SimSettings& settings, Hosts hosts, Random& random,
                                   Pace pace) {
  if (hosts == Hosts::one) return std::make_unique<OneHost>(settings, random);
  return std::make_unique<SeveralHosts>(settings, hosts, pace);
}

void fail_commit(SimHost& host, std::uint32_t shard, Random& random) {
  if (!host.store.has_waiting(shard)) return;
  const bool landed = random.chance(300);
  host.trace.add("a commit of shard " + std::to_string(shard) + " fails" +
                 (landed ? " but has landed" : ""));
  host.store.fail(shard, landed);
}

}  // namespace muster::simulation
