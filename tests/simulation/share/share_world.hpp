// One run of a share group in a whole host, from one seed. The store and the broker take their
// time; the network takes none, so that the model hears of all in the host's own order. With
// several hosts, links and changes of ownership take none either. Tests only.
#pragma once

#include <deque>

#include "share_member.hpp"
#include "simulation/deployment.hpp"
#include "unit/share/fetching/fake_broker.hpp"

namespace muster::simulation {

class ShareWorld {
 public:
  explicit ShareWorld(std::uint64_t seed, bool is_loud = false, Hosts hosts = Hosts::one);
  ~ShareWorld();

  // Empty: fine. Otherwise the first promise that was broken.
  std::string run();
  Trace& trace() { return host_.trace; }
  Deployment& deployment() { return host_; }

 private:
  [[nodiscard]] bool failed() const { return !host_.trace.violation().empty(); }
  void make_topics();
  void configure_group();
  void step();
  void produce();
  void pass(std::int64_t ms);
  void crash();
  void disturb();
  void wait_for_hosts();
  FaultStore& store();
  void carry();
  bool commit();
  bool answer_call();
  void rest();
  void finish_work();

  Random random_;
  QueueRules rules_;
  std::unique_ptr<Deployment> deployment_;
  Deployment& host_ = *deployment_;
  Network& network_ = host_.network();
  testing::FakeMetadata topics_;
  share::FakeBroker broker_{topics_};
  std::map<std::uint64_t, const muster_answer*> calls_;
  std::uint64_t last_call_ = 0;
  QueueModel model_{rules_, host_.trace};
  std::deque<ShareMember> members_;
  std::int64_t committed_at_ms_ = 0;
  bool has_crashes_ = false;
};

}  // namespace muster::simulation
