#include "service/rehearsal.hpp"

#include "config/host_settings.hpp"
#include "dispatch/api_table.hpp"
#include "net/credentials.hpp"
#include "net/io_pool.hpp"
#include "service/data_folder.hpp"
#include "service/host.hpp"
#include "service/services.hpp"
#include "service/storage.hpp"

#include <base/durable_file.hpp>
#include <base/temporary_directory.hpp>
#include <client/issuer.hpp>
#include <client/sasl.hpp>

#include <sys/resource.h>

#include <algorithm>
#include <memory>
#include <span>
#include <system_error>

namespace muster::host {
namespace {

// An option with free text, such as a path or a URL, is how a plugin learns of data outside its
// directory. Returns the first that has a value.
const muster_option* outside_reference(const Export& bound, const Options& options) {
  const muster_export& exported = *bound.declaration;
  for (const muster_option& option : std::span(exported.options, exported.option_count)) {
    const bool is_text = option.type == MUSTER_OPTION_STRING || option.type == MUSTER_OPTION_LIST;
    if (is_text && option.one_of == nullptr && !options.string(option.name).empty()) return &option;
  }
  return nullptr;
}

// A store that declares this option takes `verify` as a request to try a start.
constexpr std::string_view store_trial_option = "store.check.shards";

// A broker that declares this option compares the listeners' certificates with names that it knows.
constexpr std::string_view certificates_trial_option = "upstream.check.listener.certificates";

// The start reports a file that cannot be read.
std::string listed_certificates(const HostConfig& config) {
  const auto credentials = read_credentials(config, {}, SystemClock().wall_ms());
  std::string list;
  for (std::size_t at = 0; credentials && at < config.listeners.size(); ++at) {
    if (const auto& certificate = credentials->listeners[at]) {
      list += (list.empty() ? "" : ",") + config.listeners[at].name + ":" +
              client::to_base64(client::own_certificate(certificate->context));
    }
  }
  return list;
}

std::expected<void, std::string> override_options(Composition& composition,
                                                  const OptionValues& values) {
  if (values.empty()) return {};
  OptionsInput& input = composition.configured.input;
  for (const auto& [name, text] : values) {
    input.values.push_back({name, ValueKind::string, text, {}, true, {}});
  }
  auto options = Options::build(input);
  if (!options) return std::unexpected(options.error().to_string());
  composition.options = std::move(*options);
  return {};
}

// The built-in plugins have one such option, which is known and can be redirected.
std::expected<void, std::string> redirect_log_dir(Composition& composition,
                                                  const Rehearsal& rehearsal) {
  const Options& options = *composition.options;
  if (options.find(log_dir_option) == nullptr || options.string(log_dir_option).empty()) return {};
  const std::filesystem::path folder = options.string(log_dir_option);
  if (const std::error_code error = why_unwritable(folder)) {
    return std::unexpected(std::string(log_dir_option) + " " + folder.string() +
                           " cannot be written: " + error.message());
  }
  return override_options(composition,
                          {{std::string(log_dir_option), (rehearsal.scratch / ".log").string()}});
}

const muster_broker_v1* broker_table(const Registry& registry) {
  return static_cast<const muster_broker_v1*>(registry.bound_broker().table);
}

struct PluginFindings {
  static void add(void* self, std::int32_t kind, muster_str text) {
    auto& findings = *static_cast<PluginFindings*>(self);
    if (kind == MUSTER_FINDING_NOTE) {
      findings.warnings.emplace_back(from_abi(text));
    } else {
      findings.add_error(from_abi(text));
    }
  }
  void add_error(std::string_view text) { errors.append(errors.empty() ? "" : "\n").append(text); }

  std::vector<std::string>& warnings;
  std::string errors;
};

std::expected<void, std::string> rehearse_in(Rehearsal& rehearsal, const HostConfig& config,
                                             Composition composition) {
  const Registry& registry = *composition.registry;
  for (const Export* bound : {&registry.bound_store(), &registry.bound_broker()}) {
    const bool built_in = std::ranges::any_of(registry.entries(), [&](const RegistryEntry& plugin) {
      return plugin.status.definition == bound->definition && plugin.status.built_in();
    });
    const bool is_broker = bound == &registry.bound_broker();
    // Only `open` lets a shared store touch its data, and the check opens no space.
    if (!is_broker && shared_store_of(registry) != nullptr) continue;
    if (is_broker && is_relaying(broker_table(registry)) &&
        offers(broker_table(registry), &muster_broker_v1::check)) {
      if (!rehearsal.repeats_start) rehearsal.uncreated.insert(bound->definition);
    } else if (built_in && is_broker) {
      if (auto done = redirect_log_dir(composition, rehearsal); !done) return done;
    } else if (const muster_option* option = outside_reference(*bound, *composition.options)) {
      rehearsal.uncreated.insert(bound->definition);
      rehearsal.warnings.push_back("plugin '" + bound->definition +
                                   "' was not started for this check, because its option '" +
                                   option->name + "' may point to data that is in use");
    }
  }
  return Host(config, std::move(composition), &rehearsal).start();
}

std::expected<std::unique_ptr<base::TemporaryDirectory>, std::string> scratch_directory() {
  try {
    return std::make_unique<base::TemporaryDirectory>("muster-check");
  } catch (const std::system_error& error) {
    return std::unexpected("cannot create a temporary directory for the check: " +
                           error.code().message() + "; set TMPDIR");
  }
}

}  // namespace

std::expected<void, std::string> check_plugins(Rehearsal& rehearsal, const Composition& composition,
                                               Services& services) {
  const Registry& registry = *composition.registry;
  const muster_broker_v1* const broker = broker_table(registry);
  if (rehearsal.repeats_start && is_relaying(broker)) return {};
  PluginFindings findings{rehearsal.warnings, {}};
  const auto run = [&](auto check, const std::string& name) {
    const muster_finding_sink sink{sizeof sink, &findings, PluginFindings::add};
    ErrorText error;
    if (check(services.host_for(name), composition.options->table_for(name), &sink, error.sink()) !=
        MUSTER_OK) {
      findings.add_error("plugin '" + name + "' failed its check: " + error.text());
    }
  };
  if (offers(broker, &muster_broker_v1::check))
    run(broker->check, registry.bound_broker().definition);
  // An upstream that fails the broker's check would fail the store's for the same reason.
  const muster_storage_v1* const store = storage_of(registry, registry.bound_store());
  if (findings.errors.empty() && rehearsal.tries_store && store != nullptr &&
      offers(store, &muster_storage_v1::verify)) {
    run(store->verify, registry.bound_store().definition);
  }
  if (findings.errors.empty()) return {};
  return std::unexpected(findings.errors);
}

std::expected<void, std::string> rehearse(const HostConfig& config, Composition composition,
                                          OptionValues trial, std::vector<std::string>& warnings) {
  const bool tries_store = shared_store_of(*composition.registry) != nullptr &&
                           composition.options->find(store_trial_option) != nullptr;
  if (tries_store) trial.emplace(store_trial_option, std::to_string(config.shard_count));
  if (composition.options->find(certificates_trial_option) != nullptr) {
    trial.emplace(certificates_trial_option, listed_certificates(config));
  }
  if (auto done = override_options(composition, trial); !done) return done;
  const auto scratch = scratch_directory();
  if (!scratch) return std::unexpected(scratch.error());
  Rehearsal rehearsal;
  rehearsal.scratch = (*scratch)->path();
  rehearsal.tries_store = tries_store;
  auto done = rehearse_in(rehearsal, config, std::move(composition));
  std::ranges::move(rehearsal.warnings, std::back_inserter(warnings));
  return done;
}

bool fails_by_configuration(const HostConfig& config) {
  auto composition = compose(config, registry_environment(config));
  if (!composition) return true;
  const auto scratch = scratch_directory();
  if (!scratch) return false;
  Rehearsal rehearsal;
  rehearsal.scratch = (*scratch)->path();
  rehearsal.repeats_start = true;
  if (rehearse_in(rehearsal, config, std::move(*composition))) return false;
  // The rehearsal may lack the descriptors or the disk space that the start lacked. It needs much
  // less than this.
  constexpr rlim_t descriptors = 256;
  const std::string probe(std::size_t{1} << 20, 'x');
  const auto allows = [](auto resource, rlim_t amount) {
    rlimit limit{};
    return ::getrlimit(resource, &limit) == 0 && limit.rlim_cur >= amount;
  };
  return allows(RLIMIT_NOFILE, descriptors) && allows(RLIMIT_FSIZE, probe.size()) &&
         base::replace_file(rehearsal.scratch / ".probe", probe).has_value();
}

}  // namespace muster::host
