// Dispatcher: rights that the broker asks its upstream for.
#include "dispatch/dispatcher.hpp"

#include <muster/protocol/messages/find_coordinator_request.hpp>

namespace muster::host {
namespace {

struct BrokerVerdicts {
  VerdictsDone done;
  muster_verdict_sink table{
      sizeof table, this,
      [](void* self, const std::uint8_t* verdicts, std::uint32_t count, std::uint32_t lifetime_ms) {
        const std::unique_ptr<BrokerVerdicts> sink(static_cast<BrokerVerdicts*>(self));
        sink->done({verdicts, verdicts + count}, lifetime_ms);
      }};
};

}  // namespace

bool Dispatcher::can_authorize(const muster_request& request) const {
  // `acls_ready` comes last, since a broker that asks may start to copy ACLs when it is called.
  return (parts_.verdicts != nullptr && is_handle(from_abi(request.principal))) ||
         is_from_host(request) || parts_.broker.acls_ready();
}

std::string Dispatcher::handle_for(std::uint64_t connection) const {
  if (parts_.handle_prefix.empty()) return {};
  return make_handle(parts_.handle_prefix + '-' + std::to_string(connection));
}

void Dispatcher::ask(const muster_request& client, std::span<const Question> questions,
                     bool is_refresh, VerdictsDone done) const {
  std::vector<muster_question> asked;
  asked.reserve(questions.size());
  for (const Question& one : questions) {
    asked.push_back({one.operation, one.acl, to_abi(std::string_view(one.resource))});
  }
  const Broker& broker = parts_.broker;
  const PluginCall running(blocking_site(broker.name, "ask"));
  broker.table->ask(broker.self, &client, asked.data(), static_cast<std::uint32_t>(asked.size()),
                    is_refresh ? 1 : 0, &(new BrokerVerdicts{std::move(done)})->table);
}

void Dispatcher::authorize(const muster_request& request, std::vector<Question> rights,
                           Authorized then, Inquiry inquiry) {
  if (!inquiry.failed().empty() || !can_authorize(request)) return then(request, MUSTER_ASK);
  const auto denied = inquiry.run([&] {
    return std::ranges::count_if(rights, [&](const Question& right) {
      return !is_allowed(authorize_, request, {right.operation, right.acl, right.resource});
    });
  });
  if (!inquiry.has_misses()) return then(request, denied == 0 ? MUSTER_ALLOWED : MUSTER_DENIED);
  Inquiry::settle(std::move(inquiry),
                  [this, kept = std::make_unique<StoredRequest>(request), all = std::move(rights),
                   next = std::move(then)](Inquiry settled) mutable {
                    authorize(kept->request(), std::move(all), std::move(next), std::move(settled));
                  });
}

// The broker makes a plugin's call as its service principal, and cannot wait for a verdict.
void Dispatcher::find_coordinator_for(const muster_request& request, ReplyTo to) {
  const auto find =
      protocol::decode<protocol::FindCoordinatorRequest>(from_abi(request.body), request.version);
  if (!find || find->key_type != 0) return to.deliver({AnswerKind::close, {}, {}});
  constexpr std::int16_t first_batched = 4;
  std::vector<Question> rights;
  for (const std::string_view group :
       request.version < first_batched ? std::vector{find->key} : find->coordinator_keys) {
    rights.push_back({describe_operation, group_acl, std::string(group)});
  }
  authorize(request, std::move(rights),
            [this, reply = std::move(to)](const muster_request& call, std::uint8_t verdict) {
              verdict == MUSTER_ALLOWED ? dispatch(call, reply)
                                        : reply.deliver({AnswerKind::close, {}, {}});
            });
}

}  // namespace muster::host
