#include "service/swap_check.hpp"

#include "config/muster_apis.hpp"
#include "runtime/call_reply.hpp"

#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <utility>

namespace muster::host {
namespace swap_check {
namespace {

using Verdict = std::expected<void, std::string>;

constexpr const char* assignor_config = "consumer.assignor.name";
constexpr std::string_view tags_config = "consumer.member.tags";
constexpr std::chrono::seconds patience{5};

// The new values of the changed configs that the group's next assignor reads.
Overrides changed_inputs(const Options& options, const Overrides& before, const Overrides& after) {
  Overrides changed;
  const auto chosen = options.chosen_plugins(after);
  for (const Overrides* side : {&before, &after}) {
    for (const auto& [name, value] : *side) {
      const OptionInfo* option = options.find_in_scope(name, MUSTER_OPTION_GROUP, after);
      if (option == nullptr) continue;
      const auto& declarers = option->declared_by;
      if (name != tags_config && std::ranges::find_first_of(declarers, chosen) == declarers.end())
        continue;
      std::string next = options.evaluate(*option, after).text;
      if (next != options.evaluate(*option, before).text) changed[name] = std::move(next);
    }
  }
  return changed;
}

Validation await_verdict(Dispatcher& dispatcher, Executor& executor, InternalCall call) {
  const auto promise = std::make_shared<std::promise<Verdict>>();
  const auto verdict = promise->get_future().share();
  const auto done = [promise](OwnedAnswer answer) {
    answer.join();
    const auto response = protocol::decode<protocol::RebalanceGroupResponse>(answer.body, 0);
    if (!response || response->refusal.empty()) return promise->set_value({});
    promise->set_value(std::unexpected(std::string(response->refusal)));
  };
  // Posted, because the request comes back into the caller's shard.
  executor.post([&dispatcher, done, kept = std::move(call)] {
    dispatcher.call(kept, {std::make_shared<CallReply>(done), 0});
  });
  // It keeps the promise, which a call that is dropped would otherwise break.
  return [promise, verdict,
          deadline = std::chrono::steady_clock::now() + patience]() -> std::optional<Verdict> {
    if (verdict.wait_for(std::chrono::seconds(0)) == std::future_status::ready)
      return verdict.get();
    if (std::chrono::steady_clock::now() >= deadline) return Verdict();
    return std::nullopt;
  };
}

}  // namespace
}  // namespace swap_check

Validation check_swap(Dispatcher& dispatcher, Executor& executor, const Options& stored,
                      std::string_view group, const Overrides& before, const Overrides& after) {
  const auto passed = [] { return std::optional(swap_check::Verdict()); };
  const auto options = stored.latest();
  const OptionInfo* choice = options->find(swap_check::assignor_config);
  if (choice == nullptr || after.contains(co_partitioned_option)) return passed;
  const std::string assignor = options->evaluate(*choice, after).text;
  const Overrides inputs = swap_check::changed_inputs(*options, before, after);
  if (inputs.empty() && assignor == options->evaluate(*choice, before).text) return passed;

  protocol::RebalanceGroupRequest request;
  request.group_id = group;
  request.assignor = assignor;
  request.dry_run = request.checks_pairs = true;
  for (const auto& [name, value] : inputs) request.options.push_back({name, value});
  return swap_check::await_verdict(dispatcher, executor, internal_call(request, 0));
}

}  // namespace muster::host
