// Assignors side by side. [shard]
#include "assignment/measure.hpp"

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <string>
#include <vector>

namespace muster::streams {
namespace {

// By task: who runs it, or MUSTER_NONE.
std::vector<std::uint32_t> owners_of(const sdk::TaskView& view) {
  std::vector<std::uint32_t> owners(view.task_count(), MUSTER_NONE);
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    for (const std::uint32_t task : view.active(member)) owners[task] = member;
  }
  return owners;
}

// "sticky" of "muster.streams.task-assignor/1 sticky".
std::string_view assignor_of(std::string_view kind) {
  const std::size_t blank = kind.find(' ');
  return blank == std::string_view::npos ? kind : kind.substr(blank + 1);
}

constexpr std::array<std::string_view, 2> roles{"used", "shadow"};

// Names of assignors are words; what would break a JSON string is left out.
std::string quoted(std::string_view name) {
  std::string out(1, '"');
  for (const char c : name) {
    if (c != '"' && c != '\\' && static_cast<unsigned char>(c) >= ' ') out += c;
  }
  return out + '"';
}

}  // namespace

Measured measure(const sdk::TaskAssignment& assignment) {
  const sdk::TaskView& view = assignment.input();
  Measured out;
  out.elapsed_ms = assignment.elapsed_ms();
  const std::vector<std::uint32_t> owners = owners_of(view);
  const auto next = assignment.active_member();
  for (std::uint32_t task = 0; task < view.task_count(); ++task) {
    if (owners[task] != MUSTER_NONE && owners[task] != next[task]) ++out.moved;
  }
  std::vector<std::uint32_t> loads;
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    loads.push_back(static_cast<std::uint32_t>(assignment.active(member).size()));
  }
  if (loads.empty()) return out;
  const auto [fewest, most] = std::ranges::minmax_element(loads);
  out.spread = *most - *fewest;
  return out;
}

void Measurements::take(const sdk::Host& host, const groups::OffloadKey& key, const sdk::Task& task,
                        const sdk::TaskResult& result) {
  const std::string_view assignor = assignor_of(task.kind);
  const bool is_shadow = key.offload == Offload::shadow;
  auto& last = last_.try_emplace(std::string(key.group)).first->second;
  Run& run = last[is_shadow ? 1 : 0].emplace();
  run.assignor = assignor;
  run.epoch = task.epoch;
  const std::string_view role = roles[is_shadow ? 1 : 0];
  const std::string labels = sdk::text(sdk::label("assignor", assignor), ",role=", role);
  const auto count = [&](std::string_view name, std::string_view help, double by) {
    host.counter(name, help, labels).add(by);
  };
  count("muster_streams_assignments", "Assignor runs for groups that have a shadow assignor.", 1);
  if (!result.ok()) {
    count("muster_streams_assignments_failed",
          "Failed assignor runs for groups that have a shadow assignor.", 1);
    return;
  }
  const Measured measured = measure(result.tasks());
  run.measured = measured;
  count("muster_streams_assignments_moved_tasks",
        "Tasks moved between members by the measured assignments.", measured.moved);
  count("muster_streams_assignments_spread",
        "Difference between the highest and lowest active task count per member, summed over the "
        "measured assignments.",
        measured.spread);
  count("muster_streams_assignments_ms", "Total time spent computing the measured assignments.",
        static_cast<double>(measured.elapsed_ms));
  host.info("group ", key.group, ": epoch ", task.epoch, " by '", assignor, "' (", role,
            "): moves ", measured.moved, " tasks, spread ", measured.spread, ", ",
            measured.elapsed_ms, " ms");
}

void Measurements::forget(std::string_view group) {
  const auto found = last_.find(group);
  if (found != last_.end()) last_.erase(found);
}

void Measurements::write(std::string_view group, sdk::BytesSink& out) const {
  const auto found = last_.find(group);
  if (found == last_.end()) return;
  std::string json = R"({"assignors":{)";
  for (std::size_t i = 0; i < roles.size(); ++i) {
    const std::optional<Run>& run = found->second[i];
    if (!run) continue;
    if (json.back() == '}') json += ',';
    json += sdk::text('"', roles[i], R"(":{"name":)", quoted(run->assignor), R"(,"epoch":)",
                      run->epoch, R"(,"failed":)", !run->measured);
    if (run->measured) {
      json += sdk::text(R"(,"moved_tasks":)", run->measured->moved, R"(,"spread":)",
                        run->measured->spread, R"(,"ms":)", run->measured->elapsed_ms);
    }
    json += '}';
  }
  json += "}}";
  out.write(sdk::as_bytes(json));
}

}  // namespace muster::streams
