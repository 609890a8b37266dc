#include "assignment.hpp"

#include <muster/sdk/partition_input.hpp>

#include <ranges>

namespace muster::registration {
namespace {

constexpr std::string_view kind_prefix = MUSTER_IFACE_PARTITION_ASSIGNOR " ";

std::string selection_of(const Context& context, const Group& group) {
  const auto names = context.settings.assignors(group.id);
  if (names.empty()) return {};
  const auto* info = context.shard.find_assignor(sdk::text(kind_prefix, names.front()), group.id);
  if (info == nullptr) return names.front();
  // Clipped as the record will clip it.
  return std::string(protocol::clip(
      sdk::text(sdk::to_view(info->name), ' ', info->build, ' ', sdk::to_view(info->options))));
}

// Returns the task's group if it still waits for that run.
const Group* waiting_for(const Context& context, const sdk::Task& task) {
  const Group* group = context.state.find(task.key);
  return group != nullptr && group->run == task.epoch && group->is_assigning() ? group : nullptr;
}

void fall_back(const Context& context, const Group& group, const sdk::Task& task,
               sdk::Decision& out) {
  const std::string_view failed = task.kind.substr(kind_prefix.size());
  const auto names = context.settings.assignors(group.id);
  auto next = std::ranges::find(names, failed);
  next = next == names.end() ? names.begin() : next + 1;
  const auto* outcome = context.shard.assignor_outcome();
  const std::string_view fault = outcome == nullptr ? "" : sdk::to_view(outcome->fault);
  // A fallback would give away what this assignor withholds on purpose.
  const bool withholds = outcome != nullptr && outcome->assignor != nullptr &&
                         (outcome->assignor->flags & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0;
  if (next != names.end() && !withholds) {
    context.host.warn("using a fallback assignor group=", group.id, " failed=", failed,
                      " fallback=", *next, ": ", fault);
    return out.offload(group.id, task.epoch, sdk::text(kind_prefix, *next));
  }
  // The consumers retry their registrations, and with them the assignors.
  context.host.error(withholds ? "an assignor that may leave partitions unassigned failed"
                               : "every assignor failed",
                     " group=", group.id, " last=", failed, ": ", fault);
  GroupChange change(context, group, out);
  bool is_left_empty = true;
  for (const auto& [id, member] : group.members) {
    change.turn_away(id, Error::coordinator_not_available);
    if (member.consumer.admitted) is_left_empty = false;
  }
  if (is_left_empty) change.finish({});
}

void apply(const Context& context, const Group& group, std::string_view assignor,
           const sdk::PartitionAssignment& assignment, sdk::Decision& out) {
  const sdk::PartitionView& view = assignment.input;
  Header header{.assignor = std::string(assignor), .selection = selection_of(context, group)};
  std::vector<Partitions> owned(view.member_count());
  for (std::uint32_t topic = 0; topic < view.topic_count(); ++topic) {
    const std::string name(view.topic_names()[topic]);
    const std::uint32_t first = view.topic_first()[topic];
    const std::uint32_t count = view.topic_first()[topic + 1] - first;
    header.topics[name] = {{view.topic_id(topic).bytes}, count};
    for (std::uint32_t partition = 0; partition < count; ++partition) {
      const std::uint32_t owner = assignment.owner[first + partition];
      if (owner != MUSTER_NONE) owned[owner][name].push_back(static_cast<std::int32_t>(partition));
    }
  }
  GroupChange change(context, group, out);
  const std::int32_t generation = group.header.generation;
  // Any change of members starts a new run, so the view lists exactly these.
  auto partitions = owned.begin();
  for (const auto& [id, member] : group.members) {
    Consumer consumer = member.consumer;
    consumer.admitted = true;
    consumer.partitions = std::move(*partitions++);
    change.store(id, consumer);
    change.note(id, {.connection = member.presence.connection});
    change.renew(id, consumer.timing);
    out.complete(member.presence.token,
                 accepted_registration(group.id, generation, id, consumer.partitions));
  }
  change.finish(std::move(header));
  context.host.info("rebalanced group=", group.id, " generation=", generation,
                    " consumers=", group.members.size(), " assignor=", assignor);
}

}  // namespace

void start_assignor(const Context& context, const Group& group, sdk::Decision& out) {
  const auto names = context.settings.assignors(group.id);
  const std::uint64_t run = context.state.next_run();
  out.note(key_of(KeyType::run, group.id), value_of(run));
  // Without a name the run fails, and is reported like any other failure.
  out.offload(group.id, run, sdk::text(kind_prefix, names.empty() ? "" : names.front()));
}

muster_code write_assignor_input(const Context& context, const sdk::Task& task,
                                 sdk::InputSink& out) {
  const Group* group = waiting_for(context, task);
  if (group == nullptr) return MUSTER_UNAVAILABLE;
  sdk::PartitionInput input(context.shard.metadata(), std::views::keys(group->subscribers));
  for (const auto& [id, member] : group->members) {
    const Consumer& consumer = member.consumer;
    input.add_member({id, consumer.client_id, consumer.client_host}, consumer.topics);
    for (const auto& [topic, numbers] : consumer.partitions) {
      for (const std::int32_t number : numbers) input.add_owned(topic, number);
    }
  }
  input.write(group->id, out);
  return MUSTER_OK;
}

void take_assignor_result(const Context& context, const sdk::Task& task,
                          const sdk::TaskResult& result, sdk::Decision& out) {
  const Group* group = waiting_for(context, task);
  if (group == nullptr) return;
  if (!result.ok()) return fall_back(context, *group, task, out);
  apply(context, *group, task.kind.substr(kind_prefix.size()), result.partitions(), out);
}

bool topic_changed(const Context& context, const Group& group, std::string_view topic) {
  const auto now = context.shard.metadata().by_name(topic);
  const auto before = group.header.topics.find(topic);
  if (before == group.header.topics.end()) return now.has_value();
  return !now || before->second != TopicShape{{now->id().bytes}, now->partition_count()};
}

bool selection_changed(const Context& context, const Group& group) {
  return !group.members.empty() && group.header.selection != selection_of(context, group);
}

}  // namespace muster::registration
