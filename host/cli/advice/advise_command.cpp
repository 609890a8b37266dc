#include "cli/advice/advise_command.hpp"

#include "admin/operations/group_reading.hpp"
#include "admin/operations/many_groups.hpp"
#include "cli/advice/advice_report.hpp"
#include "cli/measured_group.hpp"

#include <algorithm>
#include <format>
#include <tuple>

namespace muster::host {
namespace {

constexpr const char* no_members = "it has no members";

// Both return an empty text for a group that can get advice.
std::string why_unfit(const GroupRow& group) {
  if (group.state == "Empty" || group.state == "Dead") return no_members;
  if (group.type == "consumer") return {};
  if (group.type != "classic" && !group.type.empty()) return "it is a " + group.type + " group";
  if (group.protocol_type == "consumer") return {};
  return "its members use the protocol '" + group.protocol_type + "', not 'consumer'";
}

std::string why_unmeasured(const MeteredGroup& group) {
  if (const auto deployment = group.description.placeholder_of()) {
    return "Muster's deployment '" + *deployment + "' coordinates it; ask that one";
  }
  if (!group.problem.empty()) return group.problem;
  return group.description.members.empty() ? no_members : "";
}

Outcome<ClusterGroups> groups_named(Client& client, const std::string* id) {
  if (id == nullptr) return read_cluster_groups(client);
  return find_group(client, *id).transform([](GroupRow row) {
    return ClusterGroups{{std::move(row)}, {}};
  });
}

// Those that fall behind come first, by their longest wait now or later.
auto rank_of(const Advice& advice) {
  const Assessment& found = advice.assessment;
  return std::tuple(std::max(found.verdict, Verdict::hot_partition),
                    -std::max(found.wait_ms, advice.later_ms).value_or(0));
}

// Empty unless the clients of some group assign, and all its members stop in each rebalance.
std::string eager_note(const std::vector<Advice>& groups) {
  std::vector<std::string_view> ids;
  for (const Advice& one : groups) {
    const GroupDescription& description = *one.description;
    if (description.group.type != "consumer" && eager_members(description).size() > 1)
      ids.push_back(description.group.id);
  }
  if (ids.empty()) return {};
  const std::string more = ids.size() > 1 ? std::format(" and {} more", ids.size() - 1) : "";
  return std::format(
      "the members of '{}'{} give up all their partitions at each step of a rolling deploy; "
      "docs/deploys.md shows how Muster spares them",
      ids.front(), more);
}

}  // namespace

ExitCode group_advise_command(const RemoteScope& scope, const std::string* id,
                              const Streams& streams) {
  auto adviser = Adviser::open();
  if (!adviser) return complain(adviser.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  auto listed = groups_named(*client, id);
  if (!listed) return complain(listed.error(), streams);

  AdviceReport report;
  report.notes = listed->problems;
  std::erase_if(listed->groups, [&](const GroupRow& group) {
    std::string why = why_unfit(group);
    if (why.empty()) return false;
    report.skipped.emplace_back(group.id, std::move(why));
    return true;
  });
  RecordTimes times;
  GroupSampler sampler(*client, times);
  sampler.set_groups(listed->groups);
  if (!listed->groups.empty()) sample_until_settled(sampler, IfIdle::go_on, streams.err);
  report.sampled_ms = sampler.elapsed().count();
  bool has_lost_server = false;
  for (ProgressLines progress(&streams.err, "assessed", listed->groups.size());
       const MeteredGroup& group : sampler.groups()) {
    if (std::string why = why_unmeasured(group); !why.empty()) {
      report.skipped.emplace_back(group.description.group.id, std::move(why));
      has_lost_server = has_lost_server || !sampler.last_ends();
    } else {
      report.groups.push_back(adviser->advise(group));
    }
    progress.advance();
  }
  std::ranges::stable_sort(report.groups, {}, rank_of);
  std::ranges::sort(report.skipped, {}, &AdviceReport::Skipped::group);
  if (const std::string& why = sampler.records_problem(); !why.empty()) {
    report.notes.push_back(
        "some records cannot be read, so waits marked ~ are estimated from offsets: " + why);
  } else if (std::ranges::any_of(report.groups, [](const Advice& one) {
               return one.assessment.is_wait_estimated;
             })) {
    report.notes.emplace_back("waits marked ~ are estimated from offsets");
  }
  if (std::string note = eager_note(report.groups); !note.empty())
    report.notes.push_back(std::move(note));
  scope.json ? print_advice_json(report, streams.out)
             : print_advice_text(report, id != nullptr, streams.out);
  const bool is_whole =
      listed->problems.empty() && !has_lost_server && (id == nullptr || report.skipped.empty());
  return is_whole ? ExitCode::ok : ExitCode::failed;
}

}  // namespace muster::host
