// See access_control.hpp.
#include "security/access_control.hpp"

#include <algorithm>

#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

void sort_acls(std::vector<acls::Binding>& acls) {
  std::ranges::sort(acls);
  acls.erase(std::ranges::unique(acls).begin(), acls.end());
}

AccessState load_access(const sdk::Host& host, const MetadataStorage& storage) {
  auto state = storage.access();
  if (!state) throw sdk::Failure(MUSTER_UNAVAILABLE, std::move(state.error().what));
  if (state->salt_key.empty()) {
    protocol::Buffer key(32);
    host.fill_random(key);
    state->salt_key = protocol::as_text(key);
  }
  sort_acls(state->acls);
  return *std::move(state);
}

}  // namespace

AccessControl::AccessControl(const sdk::Host& host, const Settings& settings,
                             MetadataStorage& storage)
    : host_(host),
      storage_(storage),
      state_(load_access(host, storage)),
      salt_key_(state_.salt_key) {
  credentials_.set(std::make_shared<const Credentials>(state_.credentials));
  if (settings.acl_policy) {
    authorizer_.emplace(*settings.acl_policy);
    enforce_acls();
  } else if (!state_.acls.empty()) {
    const std::string problem = sdk::text("authorization is off, but the broker has stored ACLs (",
                                          state_.acls.size(), ")");
    if (!settings.ignore_acls) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                         problem +
                             "; set authorizer.class.name to 'standard' to enforce them, or "
                             "to 'none' to allow every client everything");
    }
    host.warn(problem, "; every client may do everything");
  }
}

void AccessControl::enforce_acls() {
  former_.set_rules(authorizer_->policy(), state_.acls);
  authorizer_->replace(state_.acls);
}

bool AccessControl::allows(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                           std::string_view name) const {
  return !authorizer_ || authorizer_->allows(who, operation, type, name, former_.of(who.name));
}

bool AccessControl::allows_any(const sdk::Principal& who, sdk::Operation operation,
                               sdk::Resource type) const {
  return !authorizer_ || authorizer_->allows_any(who, operation, type, former_.of(who.name));
}

void AccessControl::post(base::TaskQueue::Task job) {
  std::call_once(first_job_, [this] { jobs_.emplace(1, SIZE_MAX); });
  (void)jobs_->post([this, job = std::move(job)]() mutable {
    try {
      job();
    } catch (const std::exception& error) {
      host_.error("cannot serve a request for ACLs or credentials: ", error.what());
    }
  });
}

TopicFault AccessControl::set_acls(std::vector<acls::Binding> acls) {
  sort_acls(acls);
  if (acls == state_.acls) return {};
  TopicFault fault = commit({0, salt_key_, std::move(acls), state_.credentials});
  if (fault.error == Error::none && authorizer_) enforce_acls();
  return fault;
}

TopicFault AccessControl::set_credentials(Credentials credentials) {
  TopicFault fault = commit({0, salt_key_, state_.acls, std::move(credentials)});
  if (fault.error == Error::none) {
    credentials_.set(std::make_shared<const Credentials>(state_.credentials));
  }
  return fault;
}

TopicFault AccessControl::commit(AccessState next) {
  next.generation = state_.generation + 1;
  // A repair can exceed the limit, and deletions must work then.
  const std::size_t size = encode_access(next).size();
  if (size > access_bytes_max && size > encode_access(state_).size()) {
    return {Error::policy_violation,
            sdk::text("ACLs and SCRAM credentials are limited to ", access_bytes_max >> 20,
                      " MiB in total. Delete some first.")};
  }
  if (const auto stored = storage_.store_access(next); !stored) {
    host_.error("cannot store ACLs and SCRAM credentials: ", stored.error().what);
    return {Error::kafka_storage_error, "The change could not be stored; see the broker's log."};
  }
  state_ = std::move(next);
  return {};
}

}  // namespace muster::embedded
