// What `muster group export` and `muster group advise` share: how long they sample, and how the
// meter's figures get into the input of a simulation.
#pragma once

#include "admin/operations/group_sampler.hpp"
#include "admin/operations/group_verdict.hpp"
#include "author/offline/group.hpp"

#include <muster/abi/assignor.h>

#include <iosfwd>
#include <set>

namespace muster::host {

// What happens if no group has a backlog or gets records in the first seconds.
enum class IfIdle : std::uint8_t { go_on, stop };

// Samples for a minute, and for up to three while a verdict is not settled. SIGINT ends that early.
// A terminal gets a progress bar on `err`.
void sample_until_settled(GroupSampler& sampler, IfIdle if_idle, std::ostream& err);

// The ids of those that probably give up all their partitions to rejoin.
[[nodiscard]] std::set<std::string_view> eager_members(const GroupDescription& description);

// The topics that one of the group's topics or sub-topologies stands for.
[[nodiscard]] offline::Names sources_of(const offline::Group& group, const std::string& name);

// Sets the offsets and produce rates of the group's topics.
void add_loads(offline::Group& group, const GroupMeter& meter);

using TopicProgress = std::map<std::string_view, std::vector<muster_progress>>;
void add_progress(offline::Group& group, const TopicProgress& progress);

// Sets the progress, and how the members work, commit and rebalance.
void add_measurements(offline::Group& group, const MeteredGroup& metered,
                      const Assessment& assessment);

}  // namespace muster::host
