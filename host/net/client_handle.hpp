// A client whose rights the broker asks for: its handle, and the way to the broker for questions.
// Only `ask` may be called from another thread than the connection's.
#pragma once

#include "dispatch/dispatcher.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

namespace muster::host {

class ClientHandle final : public VerdictSource, public std::enable_shared_from_this<ClientHandle> {
 public:
  ClientHandle(boost::asio::io_context& context, const Dispatcher& dispatcher, std::string handle)
      : context_(context), dispatcher_(dispatcher), handle_(std::move(handle)) {}

  // Replaces the request's principal by the handle, which stays valid as long as this object.
  // `claimed` is what the login has named, and `is_logged_in` says whether it is complete.
  void name(muster_request& request, std::string_view claimed, bool is_logged_in) {
    if (request.api_key == protocol::api::sasl_handshake) renew_handle(handle_);
    request.principal = to_abi(std::string_view(handle_));
    request.claimed_principal = to_abi(claimed);
    if (!is_logged_in || has_ended_) return;
    if (client_ && from_abi(client_->request().client_id) == from_abi(request.client_id)) return;
    if (!client_) dispatcher_.verdicts()->open(request, weak_from_this());
    muster_request client = request;
    client.api_key = -1;
    client.version = 0;
    client.body = {};
    client_.emplace(client);
  }
  // Call it before the broker hears that the connection is gone.
  void end() { has_ended_ = true; }

  void ask(std::vector<Question> questions, bool is_refresh, VerdictsDone done) override {
    boost::asio::post(context_, [self = shared_from_this(), all = std::move(questions), is_refresh,
                                 then = std::move(done)]() mutable {
      if (self->has_ended_) return then({}, 0);
      self->dispatcher_.ask(self->client_->request(), all, is_refresh, std::move(then));
    });
  }

 private:
  boost::asio::io_context& context_;
  const Dispatcher& dispatcher_;
  std::string handle_;
  std::optional<StoredRequest> client_;  // its latest request, without the body
  bool has_ended_ = false;
};

}  // namespace muster::host
