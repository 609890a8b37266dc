// The network between the hosts of a run. It behaves like TCP: messages arrive late but in order, a
// cut holds them back until it heals, and a reset loses those that are in flight. Tests only; one
// thread.
#pragma once

#include "dispatch/cluster/peer_ports.hpp"
#include "simulation/random.hpp"
#include "simulation/stage.hpp"

#include <deque>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace muster::simulation {

class PeerLinks {
 public:
  // The network stack of one process.
  class Port final : public host::PeerNetwork {
   public:
    Port(PeerLinks& links, std::string its_address)
        : address(std::move(its_address)), links_(links) {}
    std::shared_ptr<host::PeerLink> dial(const std::string& to,
                                         std::shared_ptr<host::LinkHandler> handler) override;

    const std::string address;
    host::AcceptLink accept;
    std::function<void(host::Bytes)> on_send;
    bool is_paused = false;

   private:
    PeerLinks& links_;
  };

  PeerLinks(Stage& stage, Random& random) : stage_(stage), random_(random) {}

  // The port takes over the address, and lives as long as this object.
  Port& listen(const std::string& address);
  // Ends the port's process. If it ends silently, as when its machine loses power, no peer is told.
  void shut(Port& port, bool is_silent);

  void cut(const std::string& from, const std::string& to) { cuts_.emplace(from, to); }
  void heal(const std::string& from, const std::string& to) { cuts_.erase({from, to}); }
  // New connections from `from` to `to` are refused, although a process listens there.
  void refuse(const std::string& from, const std::string& to) { refusals_.emplace(from, to); }
  void admit(const std::string& from, const std::string& to) { refusals_.erase({from, to}); }
  // Resets a random link. Returns false if there is none.
  bool reset_some_link();
  // Removes all cuts, refusals and delays that are pending.
  void heal_all();

  // Delivers what is due at one end of a link, or a part of it. Returns false if nothing is due.
  bool step();
  std::int64_t next_due() const;

  std::function<std::int64_t()> delay_ms = [] { return std::int64_t{0}; };

 private:
  class End;
  struct Packet {
    enum class Kind : std::uint8_t { connect, message, end };

    Kind kind = Kind::message;
    host::Buffer message = {};
    host::LinkEnd end = {};
    bool is_local = false;  // it does not cross the network
    std::int64_t due_ms = 0;
  };

  void post(End& to, Packet packet);
  bool is_blocked(const End& end) const;
  void deliver(const std::shared_ptr<End>& end);
  void answer_dial(const std::shared_ptr<End>& end);
  Port* listener(const std::string& address) const;

  Stage& stage_;
  Random& random_;
  std::deque<Port> ports_;
  std::map<std::string, Port*> listening_;
  std::vector<std::shared_ptr<End>> ends_;
  std::set<std::pair<std::string, std::string>> cuts_;
  std::set<std::pair<std::string, std::string>> refusals_;
};

}  // namespace muster::simulation
