#include "service/instances.hpp"

#include "dispatch/configs.hpp"
#include "dispatch/configs_arrival.hpp"
#include "dispatch/features.hpp"
#include "dispatch/inspect_groups.hpp"
#include "dispatch/moved_apis.hpp"
#include "dispatch/own_protocol.hpp"
#include "plugins/create.hpp"
#include "runtime/plugin_call.hpp"

#include <muster/protocol/apis.hpp>

#include <algorithm>
#include <span>

namespace muster::host {

Instances::Instances(const Registry& registry, Options& options, Services& services,
                     const HostConfig& config)
    : registry_(registry),
      options_(options),
      services_(services),
      node_id_(config.node_id),
      assignor_instances_(
          options,
          [&services](const std::string& definition) {
            return services.assignor_host_for(definition);
          },
          config.assignor_deadline_ms),
      coordinators_(config.shard_count) {
  assignors_.set_reassignments_per_second(config.reassignments_per_second);
}

Instances::~Instances() {
  for (auto destroy = destroy_.rbegin(); destroy != destroy_.rend(); ++destroy) (*destroy)();
}

std::string Instances::make(const Export& from, void*& self,
                            std::map<std::string, const void*, std::less<>> extra) {
  const PluginCall running(blocking_site(from.definition, "create"));
  auto made = create_instance(from, *services_.host_for(from.definition, std::move(extra)),
                              *options_.table_for(from.definition));
  if (!made) return made.error();
  self = made->self;
  destroy_.push_back([instance = std::move(*made)] {
    const PluginCall destroying(blocking_site(instance.exported.definition, "destroy"));
    destroy_instance(instance);
  });
  return {};
}

std::string Instances::make_storage(const Export& from, void*& self) {
  return uncreated_.contains(from.definition) ? std::string() : make(from, self);
}

std::string Instances::create() {
  const Export& store = registry_.bound_store();
  store_.table = static_cast<const muster_store_v1*>(store.table);
  if (auto why = make_storage(store, store_.self); !why.empty()) return why;

  const Export& broker = registry_.bound_broker();
  broker_.name = broker.definition;
  broker_.table = static_cast<const muster_broker_v1*>(broker.table);
  if (auto why = make_storage(broker, broker_.self); !why.empty()) return why;
  if (broker_.self != nullptr) services_.set_broker(broker_.table, broker_.self);

  auto assignors = assignor_instances_.prepare(registry_, options_.latest());
  if (!assignors) return assignors.error();
  switch_to(std::move(*assignors), options_.latest());
  return create_protocols();
}

void Instances::switch_to(AssignorList assignors, std::shared_ptr<const Options> options) {
  std::vector<std::string> names;
  for (const auto& assignor : assignors) names.push_back(assignor->name);
  if (assignors_changed_) assignors_changed_(names);
  // While the lists of assignors change, both the old and the new names must resolve.
  std::vector<std::shared_ptr<const Assignor>> both(assignors.begin(), assignors.end());
  for (const auto& former : assignor_instances_.in_force()) {
    if (!find_namesake(assignors, *former)) both.push_back(former);
  }
  assignors_.replace(std::move(both));
  assignor_instances_.adopt(assignors);
  options_.supersede(std::move(options));
  assignors_.replace({assignors.begin(), assignors.end()});
}

std::string Instances::create_protocols() {
  // The host's own come first: group configs, inspection and feature levels.
  auto service = std::make_shared<HostOptionsService>();
  service->struct_size = sizeof(HostOptionsService);
  service->meter_board = &meter_board_;
  service->options = &options_;
  service->node_id = node_id_;
  service->node_configs = &node_configs_;
  service->group_changed = group_changed_;
  service->start_validation = std::bind_front(&AssignorInstances::validate, &assignor_instances_);
  service->check_swap = check_swap_;
  service->relays = broker_.relays();
  const auto describes_configs = [](const muster_api_claim& claim) {
    return claim.key == protocol::api::describe_configs &&
           claim.max >= ArrivingGroups::describe_version;
  };
  service->copies_configs =
      service->relays &&
      std::ranges::any_of(std::span(broker_.table->apis, broker_.table->api_count),
                          describes_configs);
  std::vector<Protocol> owns{service->copies_configs ? copying_config_protocol()
                                                     : Protocol{"host", config_protocol(), nullptr},
                             inspect_protocol()};
  // A relaying broker gets UpdateFeatures, and Muster's own levels are the configured ones.
  if (!service->relays) owns.push_back({"host.features", feature_protocol(), nullptr});
  for (Protocol& own : owns) {
    ErrorText error;
    own.self = own.table->create(
        services_.host_for(own.name, {{MUSTER_SERVICE_HOST_OPTIONS, service.get()}}), nullptr,
        error.sink());
    if (own.self == nullptr) return "'" + own.name + "' could not start: " + error.text();
    destroy_.push_back([table = own.table, made = own.self, service] { table->destroy(made); });
    if (auto why = add_protocol(std::move(own)); !why.empty()) return why;
  }

  for (const Export& bound : registry_.bound_groups()) {
    Protocol protocol{bound.definition, static_cast<const muster_group_protocol_v1*>(bound.table),
                      nullptr};
    const auto moved = std::make_shared<MovedApis>();
    destroy_.emplace_back([moved] {});  // keeps it alive as long as the plugin
    const auto* const coordinators =
        coordinators_.service_for(bound.definition, protocol.table->shard_space);
    if (auto why = make(bound, protocol.self,
                        {{MUSTER_SERVICE_API_KEYS, moved->service()},
                         {MUSTER_SERVICE_COORDINATORS, coordinators}});
        !why.empty()) {
      return why;
    }
    if (auto done = moved->apply(protocol); !done) return done.error();
    if (border_check_) protocol = border_check_->around(protocol);
    if (auto why = add_protocol(std::move(protocol)); !why.empty()) return why;
  }
  const auto done = coordinators_.finish(options_);
  return done ? "" : done.error();
}

std::string Instances::add_protocol(Protocol protocol) {
  ProtocolSet& of_space = protocols_[protocol.table->shard_space];
  return of_space.add(std::move(protocol));
}

}  // namespace muster::host
