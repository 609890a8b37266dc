// The current ACLs and stored credentials. Decisions and logins read them on any thread. Requests
// that list or change them take time in proportion to their number and wait for the disk, so they
// run in order on one thread of this class.
#pragma once

#include <mutex>
#include <optional>

#include <acls/authorizer.hpp>
#include <base/threads.hpp>

#include "apis/topic_creation.hpp"
#include "core.hpp"
#include "security/access_state.hpp"
#include "security/former_principals.hpp"
#include "topics/published.hpp"

namespace muster::embedded {

class AccessControl {
 public:
  // Throws if the stored state cannot be read, or has ACLs that the settings would ignore.
  AccessControl(const sdk::Host& host, const Settings& settings, MetadataStorage& storage);

  // Null if authorization is off.
  const acls::Authorizer* authorizer() const { return authorizer_ ? &*authorizer_ : nullptr; }
  // These two are true if authorization is off.
  bool allows(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
              std::string_view name) const;
  bool allows_any(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type) const;
  sdk::Snapshot<Credentials> credentials() const { return credentials_.get(); }
  const std::string& salt_key() const { return salt_key_; }

  // Calls `serve(body, send)` on this class's thread, where `send(response)` responds.
  // Precondition: the request's body decodes.
  template <class Request, class Serve>
  void serve_later(const sdk::Request& request, sdk::Answer& answer, Serve serve) {
    post([bytes = protocol::Buffer(request.body().begin(), request.body().end()),
          version = request.version(), answer = std::move(answer),
          serve = std::move(serve)]() mutable {
      serve(protocol::decode<Request>(bytes, version).value(),
            [&](const auto& response) { answer.owned(encode_message(response, version)); });
    });
  }

  // These three are only for `serve`. A change is durable and in force unless it returns an error.
  const AccessState& state() const { return state_; }
  TopicFault set_acls(std::vector<acls::Binding> acls);
  TopicFault set_credentials(Credentials credentials);

 private:
  void post(base::TaskQueue::Task job);
  void enforce_acls();
  TopicFault commit(AccessState next);

  const sdk::Host host_;
  MetadataStorage& storage_;
  AccessState state_;  // its ACLs are sorted and distinct
  const std::string salt_key_;
  std::optional<acls::Authorizer> authorizer_;
  FormerPrincipals former_{host_};
  Published<Credentials> credentials_;

  std::once_flag first_job_;
  std::optional<base::TaskQueue> jobs_;  // At its end, it drops those that have not started.
};

}  // namespace muster::embedded
