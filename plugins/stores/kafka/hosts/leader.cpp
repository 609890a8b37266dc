#include "hosts/leader.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <ranges>
#include <set>
#include <tuple>

#include <muster/abi/shared_store.h>

namespace muster::kafka_store {
namespace {

struct Applicant {
  const std::string* member_id;
  const MemberMetadata* metadata;
};
using Applicants = std::vector<Applicant>;

auto precedence(const MemberMetadata& member) {
  return std::pair(member.standing, member.generation);
}

bool same_requirements(const MemberMetadata& one, const MemberMetadata& other) {
  return one.shards == other.shards && one.host.requirements == other.host.requirements;
}

// Returns the first host with the requirements that most current members have. Former members
// break a tie, and then newcomers.
const MemberMetadata& prevailing_host(const Applicants& applicants) {
  const auto support = [&](const Applicant& candidate) {
    std::array<int, 3> counts{};
    for (const Applicant& other : applicants) {
      if (!same_requirements(*candidate.metadata, *other.metadata)) continue;
      ++counts.at(counts.size() - 1 - static_cast<std::size_t>(other.metadata->standing));
    }
    return counts;
  };
  return *std::ranges::max_element(applicants, {}, support)->metadata;
}

// Lists the lines of `text` that `other` lacks.
std::string requirements_only_in(std::string_view text, std::string_view other) {
  const std::string others = "\n" + std::string(other) + "\n";
  std::string list;
  while (!text.empty()) {
    const std::string line(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.empty() || others.contains("\n" + line + "\n")) continue;
    list += (list.empty() ? "" : " and ") + line;
  }
  return list;
}

std::string describe_difference(const MemberMetadata& refused, const MemberMetadata& running) {
  std::string here = requirements_only_in(refused.host.requirements, running.host.requirements);
  std::string there = requirements_only_in(running.host.requirements, refused.host.requirements);
  if (here.empty() && there.empty()) {
    const bool shards = refused.shards != running.shards;
    here = shards ? std::to_string(refused.shards) + " shards" : refused.host.requirements;
    there = shards ? std::to_string(running.shards) + " shards" : running.host.requirements;
  }
  const auto has = [](const std::string& own, const std::string& other) {
    return own.empty() ? " lacks " + other : " has " + own;
  };
  return "this host" + has(here, there) + ", but the running host " + running.host.address +
         has(there, here) + "; all hosts of a deployment must agree on this";
}

// Returns the admitted members in the order of their host ids.
Applicants admit_hosts(Applicants applicants, std::map<std::string, MemberAssignment>& refusals) {
  std::ranges::stable_sort(applicants, [](const Applicant& one, const Applicant& other) {
    return std::tie(other.metadata->standing, one.metadata->host.id) <
           std::tie(one.metadata->standing, other.metadata->host.id);
  });
  const MemberMetadata& running = prevailing_host(applicants);
  Applicants admitted;
  std::map<std::string_view, std::string_view> id_at;
  for (const Applicant& applicant : applicants) {
    const Host& host = applicant.metadata->host;
    if (!same_requirements(*applicant.metadata, running)) {
      refusals[*applicant.member_id] = {describe_difference(*applicant.metadata, running),
                                        running.host.id};
    } else if (const auto [first, unused] = id_at.emplace(host.address, host.id); !unused) {
      refusals[*applicant.member_id] = {"another running host has the peer address " +
                                            host.address +
                                            "; give each host its own peer.advertised",
                                        std::string(first->second)};
    } else {
      admitted.push_back(applicant);
    }
  }
  std::ranges::stable_sort(admitted, {}, [](const Applicant& each) -> const std::string& {
    return each.metadata->host.id;
  });
  return admitted;
}

// The owner of each shard while the leader works on it, and the number of shards of each host.
class ShardPlacement {
 public:
  // A shard starts at the host that names it with the highest precedence.
  explicit ShardPlacement(const Applicants& hosts)
      : hosts_(hosts),
        owners_(hosts.front().metadata->shards, MUSTER_NO_OWNER),
        counts_(hosts.size()),
        quotas_(hosts.size()) {
    for (std::size_t host = 0; host < hosts.size(); ++host) {
      for (const std::uint32_t shard : metadata(host).owned) {
        if (!has_owner(shard) || precedence(metadata(owner(shard))) < precedence(metadata(host))) {
          move(shard, host);
        }
      }
    }
    set_quotas();
  }

  std::vector<std::int32_t> balance() && {
    // A host that returns gets its earlier shards, where that costs no further move.
    for (std::size_t host = 0; host < hosts_.size(); ++host) {
      for (const std::uint32_t shard : metadata(host).owned) {
        if (room(host) > 0 && spare(shard)) move(shard, host);
      }
    }
    std::vector<std::size_t> all(hosts_.size());
    std::iota(all.begin(), all.end(), 0);
    const auto place = [&](std::size_t shard) {
      if (!spare(shard)) return;
      const std::size_t host = std::ranges::max(all, {}, [&](std::size_t at) { return room(at); });
      if (room(host) > 0) move(shard, host);
    };
    for (const std::size_t host : all) {
      for (const std::uint32_t shard : metadata(host).owned | std::views::reverse) place(shard);
    }
    for (std::size_t shard = 0; shard < owners_.size(); ++shard) place(shard);
    return std::move(owners_);
  }

 private:
  // The hosts that serve, or else those that are leaving. If no host has its links yet, the shards
  // stay where they are, and only a host that is alone gets new ones.
  [[nodiscard]] std::vector<std::size_t> choose_takers() const {
    const auto rank = [&](std::size_t host) {
      const std::uint32_t flags = metadata(host).host.flags;
      if ((flags & MUSTER_PEER_UNLINKED) == 0) return (flags & MUSTER_PEER_LEAVING) == 0 ? 3 : 2;
      return counts_[host] > 0 || hosts_.size() == 1 ? 1 : 0;
    };
    std::vector<std::size_t> takers(hosts_.size());
    std::iota(takers.begin(), takers.end(), 0);
    const int best = std::max(1, rank(std::ranges::max(takers, {}, rank)));
    std::erase_if(takers, [&](std::size_t host) { return rank(host) < best; });
    return takers;
  }

  void set_quotas() {
    std::vector<std::size_t> takers = choose_takers();
    // The remainder goes to the hosts that would otherwise have to give up a shard.
    std::ranges::stable_sort(takers, std::greater{}, [&](std::size_t host) {
      return std::pair(counts_[host], metadata(host).owned.size());
    });
    for (std::size_t rank = 0; rank < takers.size(); ++rank) {
      quotas_[takers[rank]] = static_cast<std::int64_t>(
          owners_.size() / takers.size() + (rank < owners_.size() % takers.size() ? 1 : 0));
    }
  }

  void move(std::size_t shard, std::size_t host) {
    if (has_owner(shard)) --counts_[owner(shard)];
    owners_[shard] = static_cast<std::int32_t>(host);
    ++counts_[host];
  }

  [[nodiscard]] const MemberMetadata& metadata(std::size_t host) const {
    return *hosts_[host].metadata;
  }
  [[nodiscard]] bool has_owner(std::size_t shard) const {
    return owners_[shard] != MUSTER_NO_OWNER;
  }
  [[nodiscard]] std::size_t owner(std::size_t shard) const {
    return static_cast<std::size_t>(owners_[shard]);
  }
  [[nodiscard]] std::int64_t room(std::size_t host) const { return quotas_[host] - counts_[host]; }
  [[nodiscard]] bool spare(std::size_t shard) const {
    return !has_owner(shard) || room(owner(shard)) < 0;
  }

  const Applicants& hosts_;
  std::vector<std::int32_t> owners_;
  std::vector<std::int64_t> counts_;
  std::vector<std::int64_t> quotas_;
};

}  // namespace

LeaderDecision decide_generation(
    const std::map<std::string, std::optional<MemberMetadata>>& members) {
  LeaderDecision decision;
  Applicants applicants;
  for (const auto& [member_id, metadata] : members) {
    if (metadata) {
      applicants.push_back({&member_id, &*metadata});
    } else {
      decision.refusals[member_id] = {"the leader of the hosts cannot read this host's metadata"};
    }
  }
  if (applicants.empty()) return decision;

  const Applicants admitted = admit_hosts(std::move(applicants), decision.refusals);
  for (const Applicant& each : admitted) {
    decision.admitted.table.hosts.push_back(each.metadata->host);
    decision.admitted.member_ids.push_back(*each.member_id);
  }
  decision.admitted.table.owners = ShardPlacement(admitted).balance();
  return decision;
}

void adopt_table(MemberMetadata& member, const Table& table) {
  member.standing = Standing::current;
  member.generation = static_cast<std::uint32_t>(table.generation);
  const auto own = std::ranges::find(table.hosts, member.host.id, &Host::id) - table.hosts.begin();
  std::erase_if(member.owned, [&](std::uint32_t shard) { return table.owners[shard] != own; });
  const std::set<std::uint32_t> kept(member.owned.begin(), member.owned.end());
  for (std::uint32_t shard = 0; shard < table.owners.size(); ++shard) {
    if (table.owners[shard] == own && !kept.contains(shard)) member.owned.push_back(shard);
  }
}

}  // namespace muster::kafka_store
