#include "plugins/isolation/isolation.hpp"

#include "plugins/backtrace.hpp"
#include "plugins/isolation/child_pool.hpp"
#include "runtime/assignors/assignor.hpp"
#include "runtime/assignors/base_assignor.hpp"
#include "runtime/assignors/view_arrays.hpp"
#include "runtime/bytes.hpp"

#include <system_error>
#include <utility>

namespace muster::host {
namespace isolation {
namespace {

// The `self` of a proxy table.
struct Proxy {
  ~Proxy() {
    if (pool) pool->close();
  }

  // The key includes the group's options, so that correcting one ends the back-off.
  [[nodiscard]] std::string back_off_key(std::string_view group) const {
    std::string key = encode(group);
    for (const std::int32_t handle : option_handles) {
      put(key, options->string(options->self, handle, to_abi(group)));
    }
    return key;
  }

  const muster_options* options = nullptr;
  std::vector<std::int32_t> option_handles;
  decltype(ProcessSettings::on_crash) on_crash;
  std::shared_ptr<ChildPool> pool;
  std::optional<AssignorTable> table;
};

muster_code report(const Proxy& proxy, const CallResult& result, const muster_error_sink* error) {
  if (!result && result.error().code == process_died && proxy.on_crash) {
    proxy.on_crash(result.error().crash_record);
  }
  const std::string_view text = result ? result->text : result.error().text;
  if (!text.empty()) error->error(error->self, to_abi(text));
  if (!result) return result.error().code;
  const bool reserved = result->code <= process_died && result->code >= process_unavailable;
  return reserved ? MUSTER_INTERNAL : result->code;
}

std::string group_of(const auto& view) { return std::string(from_abi(known_part(view).group_id)); }
std::string group_of(const muster_share_assignor_view& view) { return group_of(*view.group); }

template <class View, class Sink>
muster_code proxy_assign(void* self, const View* view, const Sink* out,
                         const muster_error_sink* error) {
  ResultReader results(*out);
  const auto call = [&](SupervisedChild& child) { return child.assign(view, results); };
  const Proxy& proxy = *static_cast<Proxy*>(self);
  // A fault on an imagined group must not hold back the runs for the real one.
  if (const RunScope* run = RunScope::current();
      run != nullptr && run->purpose() == Purpose::outlook)
    return report(proxy, proxy.pool->run(call), error);
  return report(proxy, proxy.pool->run_for(proxy.back_off_key(group_of(*view)), call), error);
}

// A group's back-off must not keep the operator from correcting its options.
muster_code proxy_validate(void* self, muster_str group, const muster_error_sink* error) {
  const auto call = [&](SupervisedChild& child) { return child.validate(group); };
  const Proxy& proxy = *static_cast<Proxy*>(self);
  return report(proxy, proxy.pool->run(call), error);
}

void* refuse_create(const muster_host*, const muster_options*, const muster_error_sink* error) {
  error->error(error->self, to_abi(std::string_view("the library is not loaded in this process")));
  return nullptr;
}

// Builds the table in `storage`. Returns null if the interface is not an assignor interface.
const void* make_proxy_table(std::optional<AssignorTable>& storage, std::string_view interface_id,
                             Capabilities capabilities) {
  storage = empty_table(interface_id);
  const auto fill = [&](auto& table) -> const void* {
    table.struct_size = sizeof table;
    table.create = refuse_create;
    table.destroy = [](void*) {};
    table.assign = proxy_assign;
    table.flags = capabilities.flags;
    if (capabilities.validates) table.validate_options = proxy_validate;
    return &table;
  };
  return storage ? std::visit(fill, *storage) : nullptr;
}

CallResult fetch_descriptor(const ProcessSettings& settings) {
  const ChildSpec spec{settings, {}, settings.library.filename(), nullptr, nullptr};
  try {
    return SupervisedChild(spec, [](const Fault*) {}).await_start(settings.time_to_start()).value();
  } catch (const std::system_error& error) {
    return std::unexpected(Fault{process_unavailable, error.what()});
  }
}

}  // namespace
}  // namespace isolation

bool is_assignor_interface(std::string_view interface_id) {
  return isolation::empty_table(interface_id).has_value();
}

std::expected<std::shared_ptr<const muster_plugin>, std::string> describe_isolated(
    const ProcessSettings& settings, LoadRequest* files) {
  const auto result = isolation::fetch_descriptor(settings);
  if (!result) {
    return std::unexpected("cannot read the descriptor: " + result.error().text +
                           backtrace_suffix(result.error().crash_record, settings.library));
  }
  if (result->code != MUSTER_OK) return std::unexpected(result->text);
  isolation::Decoder in(result->text);
  LoadRequest unused;
  LoadRequest& found = files == nullptr ? unused : *files;
  muster_str descriptor{};
  const auto copy = isolation::decode_dependencies(in, found.dependencies) &&
                            isolation::decode_dependencies(in, found.kept) && in.read(descriptor)
                        ? isolation::decode_descriptor(std::string(from_abi(descriptor)))
                        : nullptr;
  if (!copy) return std::unexpected("the assignor process sent a malformed descriptor");
  for (std::size_t i = 0; i < copy->exports.size(); ++i) {
    copy->exports[i].table = isolation::make_proxy_table(
        copy->parts[i].table, copy->exports[i].interface_id, copy->parts[i].capabilities);
  }
  return std::shared_ptr<const muster_plugin>(copy, &copy->plugin);
}

std::expected<IsolatedAssignor, std::string> create_isolated(const ProcessSettings& settings,
                                                             const muster_export& exported,
                                                             const muster_host& host,
                                                             const muster_options& options) {
  const auto proxy = std::make_shared<isolation::Proxy>();
  const void* const table = isolation::make_proxy_table(proxy->table, exported.interface_id,
                                                        isolation::capabilities_of(exported));
  if (table == nullptr) return std::unexpected("only assignors can run in a separate process");
  proxy->options = &options;
  proxy->on_crash = settings.on_crash;
  for (const muster_option& option : std::span(exported.options, exported.option_count)) {
    const std::int32_t handle = options.find(options.self, to_abi(std::string_view(option.name)));
    if (handle >= 0 && option.scope == MUSTER_OPTION_GROUP) proxy->option_handles.push_back(handle);
  }
  proxy->pool = std::make_shared<isolation::ChildPool>(
      isolation::ChildSpec{settings, exported.interface_id, exported.name, &host, &options});
  const auto opened = proxy->pool->open();
  if (opened) return IsolatedAssignor{table, proxy};
  const isolation::Fault& fault = opened.error();
  if (!settings.on_crash) {
    return std::unexpected(fault.text + backtrace_suffix(fault.crash_record, settings.library));
  }
  if (!fault.crash_record.empty()) settings.on_crash(fault.crash_record);
  return std::unexpected(fault.text);
}

}  // namespace muster::host
