// A consumer assignor with the flaw that its option `flaw` names, and without one by default.
#include "fixture.h"

#include <muster/sdk/instance.hpp>
#include <muster/sdk/partition_assignor.hpp>
#include <muster/sdk/run_output.hpp>

#include <unistd.h>

#include <cmath>
#include <cstdlib>
#include <random>
#include <set>

namespace {

namespace sdk = muster::sdk;

constexpr muster_option declared[] = {sdk::string_option("flaw").per_group().by_default("none")};

struct Flawed {
  Flawed(const sdk::Host& services, const sdk::Options& options)
      : host(services), flaw(options, "flaw") {}

  sdk::Host host;
  sdk::StringOption flaw;
  std::set<std::string> groups;
  std::uint32_t calls = 0;
  std::uint32_t per_process = std::random_device()();
};

bool has_unknown_load(const muster_partition_assignor_view& view) {
  for (std::uint32_t p = 0; p < view.topic_first[view.topic_count]; ++p) {
    if (view.loads[p].end_offset > 0 && view.loads[p].committed_offset < 0) return true;
  }
  return false;
}

bool has_former_subscriber(const muster_partition_assignor_view& view) {
  for (std::uint32_t t = 0; t < view.topic_count; ++t) {
    const std::uint32_t owner = view.current_owner[view.topic_first[t]];
    if (owner != MUSTER_NONE && fixture_subscribes(&view, owner, t) == 0) return true;
  }
  return false;
}

bool lacks_metadata(const Flawed& own, const muster_partition_assignor_view& view) {
  const auto metadata = own.host.metadata();
  for (std::uint32_t t = 0; t < view.topic_count; ++t) {
    const auto topic = (*metadata).by_name(sdk::to_view(view.topic_names[t]));
    if (!topic || topic->partition_count() != view.topic_first[t + 1] - view.topic_first[t]) {
      return true;
    }
  }
  return false;
}

// Whether every member has what the tests' file of members gives it.
bool has_only_pods(const sdk::PartitionView& view) {
  for (std::uint32_t m = 0; m < view.member_count(); ++m) {
    if (!view.instance_id(m).value_or("").starts_with("pod-") || view.client_id(m) != "app" ||
        !view.tag(m, "colour") || sdk::as_text(view.user_data(m)) != "hi") {
      return false;
    }
  }
  return true;
}

bool crashes(std::string_view flaw, const Flawed& own, const muster_partition_assignor_view& view) {
  const std::uint32_t partitions = view.topic_first[view.topic_count];
  if (flaw == "no-topics") return view.topic_count == 0;
  if (flaw == "idle-members") return partitions > 1 && view.member_count > partitions;
  if (flaw == "no-rack") return view.rack_count > 0 && view.member_racks[0] == MUSTER_NONE;
  if (flaw == "static") return view.instance_rank[0] != 0;
  if (flaw == "unknown-load") return has_unknown_load(view);
  if (flaw == "former-subscriber") return has_former_subscriber(view);
  if (flaw == "newcomer") return view.joined_ms[0] > view.now_ms - 1000;
  if (flaw == "tagged") return view.tag_first != nullptr;
  if (flaw == "user-data") return view.user_data_first != nullptr;
  if (flaw == "needs-pods") return !has_only_pods(sdk::PartitionView(&view));
  if (flaw == "three-pods")
    return !has_only_pods(sdk::PartitionView(&view)) || view.member_count > 2;
  if (flaw == "second-group") return own.groups.size() > 1;
  if (flaw == "third-run") return view.memo.size == 2;
  if (flaw == "paused")
    return partitions > 0 && (view.progress[0].flags & MUSTER_PROGRESS_PAUSED) != 0;
  if (flaw == "large") return partitions > 1000;
  return flaw == "metadata" && lacks_metadata(own, view);
}

void log_members(const sdk::Host& host, const sdk::PartitionView& view) {
  for (std::uint32_t m = 0; m < view.member_count(); ++m) {
    const auto data = view.user_data(m);
    host.info("at ", view.now_ms(), ": joined ", view.joined_ms(m), ", zone ",
              view.tag(m, "zone").value_or("none"), ", data '",
              std::string(data.begin(), data.end()), "'");
  }
}

void log_progress(const sdk::Host& host, const muster_progress& progress) {
  host.info("age ", progress.age_ms < 0 ? -1 : (progress.age_ms + 500) / 1000, " s, commit rate ",
            std::lround(progress.commit_rate), ", flags ", progress.flags);
}

// The memo has one byte for each earlier run. Returns their number.
std::uint32_t count_run(std::string_view flaw, const sdk::Host& host,
                        const sdk::PartitionView& view) {
  const auto earlier = static_cast<std::uint32_t>(view.memo().size());
  std::string memo(flaw == "long-memo" ? MUSTER_MEMO_MAX + 1 : earlier + 1, 'x');
  if (flaw == "random-memo") memo = std::to_string(std::random_device()());
  const sdk::RunOutput output(host);
  output.remember({reinterpret_cast<const std::uint8_t*>(memo.data()), memo.size()});
  for (std::uint32_t p = 0; flaw == "rotates" && p < view.partition_count(); ++p) {
    output.explain(p, "run " + std::to_string(earlier + 1));
  }
  return earlier;
}

muster_code assign(void* self, const muster_partition_assignor_view* view,
                   const muster_partition_sink* out, const muster_error_sink* /*error*/) {
  Flawed& own = sdk::Instance<Flawed>::of(self);
  const std::string flaw(own.flaw(sdk::to_view(view->group_id)));
  own.groups.emplace(sdk::to_view(view->group_id));
  if (flaw == "logs") own.host.info("assigning");
  if (flaw == "logs-members") log_members(own.host, sdk::PartitionView(view));
  if (flaw == "logs-progress") log_progress(own.host, view->progress[0]);
  const bool has_memo = flaw == "rotates" || flaw == "third-run" || flaw.ends_with("-memo");
  const std::uint32_t runs = has_memo ? count_run(flaw, own.host, sdk::PartitionView(view)) : 0;
  const std::uint32_t turn = flaw == "rotates" ? runs : 0;
  if (flaw == "assigns-nothing") return MUSTER_OK;
  if (flaw == "exit") std::_Exit(0);
  if (crashes(flaw, own, *view)) std::_Exit(70);
  while (flaw == "hang" && view->member_count > 2) ::pause();
  const std::uint32_t shift = flaw == "random"        ? std::random_device()()
                              : flaw == "every-call"  ? ++own.calls
                              : flaw == "per-process" ? own.per_process
                              : flaw == "call-order" ? static_cast<std::uint32_t>(own.groups.size())
                                                     : 0;
  std::mt19937 engine(shift);
  for (std::uint32_t t = 0; t < view->topic_count; ++t) {
    for (std::uint32_t p = view->topic_first[t]; p < view->topic_first[t + 1]; ++p) {
      const std::uint32_t from = shift == 0 ? p + turn : static_cast<std::uint32_t>(engine());
      const std::uint32_t member = fixture_subscriber(view, t, from % view->member_count);
      out->assign(out->self, p, 1, &member);
    }
  }
  return MUSTER_OK;
}

const muster_partition_assignor_v1 table{
    sizeof table,
    sdk::create_instance<Flawed>,
    sdk::destroy_instance<Flawed>,
    assign,
    MUSTER_ASSIGNOR_WANTS_PROGRESS | MUSTER_ASSIGNOR_LEAVES_UNASSIGNED,
    nullptr};
const muster_export exports[] = {{MUSTER_IFACE_PARTITION_ASSIGNOR, FIXTURE_NAME, &table, declared,
                                  std::size(declared), nullptr, 0}};

}  // namespace

FIXTURE_ENTRY(exports)
