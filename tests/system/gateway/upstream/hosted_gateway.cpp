#include "hosted_gateway.hpp"

namespace muster::testing {
namespace {

struct KeptError {
  std::string text;
  muster_error_sink sink{sizeof sink, this, [](void* self, muster_str why) {
                           static_cast<KeptError*>(self)->text = sdk::to_view(why);
                         }};
};

// Lives until the gateway has used it.
struct PromisedAnswer {
  static void end(void* self, HostedGateway::Body body) {
    const std::unique_ptr<PromisedAnswer> answer(static_cast<PromisedAnswer*>(self));
    answer->promise.set_value(std::move(body));
  }
  static void parts(void* self, const muster_bytes* parts, std::uint32_t count,
                    muster_release release, void* owner) {
    protocol::Buffer body;
    for (const sdk::Bytes part : sdk::Parts(parts, count)) {
      body.insert(body.end(), part.begin(), part.end());
    }
    if (release != nullptr) release(owner);
    end(self, std::move(body));
  }

  std::promise<HostedGateway::Body> promise;
  muster_answer table{
      sizeof table,
      this,
      [](void* self, muster_bytes body) { parts(self, &body, 1, nullptr, nullptr); },
      parts,
      [](void* self) { end(self, protocol::Buffer()); },
      [](void* self) { end(self, std::nullopt); },
      nullptr,
      nullptr};
};

}  // namespace

HostedGateway::HostedGateway(const std::string& bootstrap) {
  rig.data_folder = folder.path();
  rig.port = 9000;
  options.set("upstream.bootstrap.servers", bootstrap);
  offer_observers();
  offer_node();
  io_.struct_size = sizeof io_;
  host_ = *rig.table();
  host_.self = this;
  host_.get_service = [](void* self, muster_str id) -> const void* {
    const HostedGateway& host = of(self);
    const std::map<std::string_view, const void*> own{{MUSTER_SERVICE_LOG, &host.log_},
                                                      {MUSTER_SERVICE_CLOCK, &host.clock_},
                                                      {MUSTER_SERVICE_METRICS, &host.metrics_},
                                                      {MUSTER_SERVICE_NODE, &host.node_},
                                                      {MUSTER_SERVICE_IO, &host.io_}};
    const auto found = own.find(sdk::to_view(id));
    const muster_host* const others = host.rig.table();
    return found != own.end() ? found->second : others->get_service(others->self, id);
  };
}

void HostedGateway::offer_observers() {
  log_ = {sizeof log_, this,
          [](void* self, std::int32_t, muster_str line) {
            const std::lock_guard lock(of(self).mutex_);
            of(self).observed_.log.emplace_back(sdk::to_view(line));
          },
          nullptr};
  clock_ = {sizeof clock_, this, nullptr, [](void* self) -> std::int64_t {
              const auto now = std::chrono::steady_clock::now().time_since_epoch();
              return now / std::chrono::microseconds(1) + of(self).clock_ahead_ms * 1000;
            }};
  const auto make = [](void* self, muster_str name, muster_str, muster_str) {
    const std::lock_guard lock(of(self).mutex_);
    of(self).metric_names_.emplace_back(sdk::to_view(name));
    return static_cast<std::int32_t>(of(self).metric_names_.size() - 1);
  };
  const auto add = [](void* self, std::int32_t metric, double by) {
    const std::lock_guard lock(of(self).mutex_);
    of(self).observed_.metrics[of(self).metric_names_.at(static_cast<std::size_t>(metric))] += by;
  };
  metrics_ = {sizeof metrics_, this, make, make, add, nullptr};
  events_ = {sizeof events_, this,
             [](void* self, const muster_topic* const* topics, const muster_topic_change* changes,
                std::uint32_t count) {
               const std::lock_guard lock(of(self).mutex_);
               ++of(self).observed_.events;
               for (std::uint32_t i = 0; i < count; ++i) of(self).record(topics[i], changes[i]);
             }};
}

void HostedGateway::offer_node() {
  static constexpr auto node_of = [](void* self) {
    return sdk::Host(of(self).rig.table()).service<muster_node_v1>(MUSTER_SERVICE_NODE);
  };
  node_.struct_size = sizeof node_;
  node_.self = this;
  node_.advertised = [](void* self, muster_str listener, const muster_bytes_sink* out,
                        std::int32_t* port) {
    return node_of(self)->advertised(node_of(self)->self, listener, out, port);
  };
  node_.data_folder = [](void* self, const muster_bytes_sink* out) {
    return node_of(self)->data_folder(node_of(self)->self, out);
  };
  node_.listener = [](void* self, std::uint32_t index, const muster_bytes_sink* name,
                      std::uint32_t* flags) {
    return node_of(self)->listener(node_of(self)->self, index, name, flags);
  };
  node_.node_address = [](void* self, muster_str listener, std::int32_t node,
                          const muster_bytes_sink* out, std::int32_t* port) -> muster_code {
    if (node == of(self).node_without_port) return MUSTER_UNAVAILABLE;
    const std::lock_guard lock(of(self).mutex_);
    of(self).observed_.ports.insert(node);
    return node_of(self)->node_address(node_of(self)->self, listener, node, out, port);
  };
}

void HostedGateway::record(const muster_topic* topic, const muster_topic_change& change) {
  const std::string_view what[] = {"", "created ", "changed ", "deleted "};
  std::string text = sdk::text(what[change.what], sdk::to_view(change.name));
  if (topic != nullptr) text += sdk::text(" ", topic->partition_count, " ");
  for (std::uint32_t p = 0; topic != nullptr && p < topic->partition_count; ++p) {
    text += '[';
    for (std::uint32_t r = topic->rack_offsets[p]; r < topic->rack_offsets[p + 1]; ++r) {
      text.append(r == topic->rack_offsets[p] ? "" : " ").append(sdk::to_view(topic->racks[r]));
    }
    text += ']';
  }
  observed_.changes.push_back(std::move(text));
}

void HostedGateway::use_sasl(const std::string& protocol, const std::string& user,
                             const std::string& password) {
  rig.listener_flags = MUSTER_LISTENER_SASL;
  options.set("upstream.security.protocol", protocol);
  options.set("upstream.sasl.username", user);
  options.set("upstream.sasl.password.file", folder.write("password", password));
}

std::string HostedGateway::start() {
  KeptError error;
  self_ = broker_.create(&host_, options.table(), &error.sink);
  if (self_ == nullptr) return error.text;
  return broker_.watch(self_, &events_) == MUSTER_OK ? "" : observed().log.back();
}

void HostedGateway::stop() {
  if (self_ != nullptr) broker_.destroy(std::exchange(self_, nullptr));
}

std::vector<std::string> HostedGateway::check() {
  std::vector<std::string> findings;
  const muster_finding_sink sink{
      sizeof sink, &findings, [](void* self, std::int32_t kind, muster_str text) {
        static_cast<std::vector<std::string>*>(self)->push_back(
            sdk::text(kind == MUSTER_FINDING_NOTE ? "warning: " : "error: ", sdk::to_view(text)));
      }};
  KeptError error;
  EXPECT_EQ(broker_.check(&host_, options.table(), &sink, &error.sink), MUSTER_OK) << error.text;
  return findings;
}

std::string HostedGateway::reload() {
  KeptError error;
  broker_.reload(self_, &error.sink);
  return error.text;
}

std::string HostedGateway::not_ready() const {
  sdk::detail::Collected reason;
  static_cast<const muster_storage_v1*>(plugin.exports[1].table)->not_ready(self_, reason.sink());
  return reason.take();
}

std::future<HostedGateway::Body> HostedGateway::send_body(std::int16_t api_key,
                                                          std::int16_t version,
                                                          protocol::Bytes body,
                                                          const Caller& caller) {
  muster_request request{};
  request.struct_size = sizeof request;
  request.api_key = api_key;
  request.version = version;
  request.body = sdk::to_bytes(body);
  request.connection = caller.connection;
  request.principal = sdk::to_str(caller.principal);
  request.client_id = sdk::to_str(caller.client_id);
  request.listener = sdk::to_str("TEST");
  request.node = caller.node;
  auto* const answer = new PromisedAnswer;
  auto future = answer->promise.get_future();
  broker_.handle(self_, &request, &answer->table);
  return future;
}

}  // namespace muster::testing
