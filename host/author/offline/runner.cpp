#include "author/offline/runner.hpp"

#include "author/offline/installed_assignors.hpp"
#include "config/options.hpp"
#include "net/io_pool.hpp"
#include "observe/valid_text.hpp"
#include "plugins/backtrace.hpp"
#include "plugins/create.hpp"
#include "plugins/isolation/supervised_child.hpp"
#include "plugins/library.hpp"
#include "plugins/probe_host.hpp"
#include "runtime/metadata.hpp"
#include "runtime/offload.hpp"

#include <base/export_name.hpp>
#include <base/secrets.hpp>
#include <base/temporary_directory.hpp>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace muster::host::offline {
namespace {

constexpr const char* definition_name = "plugin";

const muster_log_v1 standard_error_log{
    sizeof(muster_log_v1), nullptr,
    [](void*, std::int32_t, muster_str message) {
      std::fprintf(stderr, "log: %s\n",
                   printable(base::hide_secrets(definition_name, from_abi(message))).c_str());
    },
    [](void*, std::int32_t) { return 1; }};

// Returns null if it cannot be created, since most assignors never ask for it.
std::unique_ptr<base::TemporaryDirectory> assignor_folder() {
  try {
    return std::make_unique<base::TemporaryDirectory>("muster-assignor");
  } catch (const std::system_error&) {
    return nullptr;
  }
}

// Returns the input for the options of a plugin that is loaded alone.
OptionsInput options_input(std::shared_ptr<const muster_plugin> descriptor) {
  OptionsInput input;
  input.alone = true;
  std::vector<const muster_export*> exports;
  for (const muster_export& one : std::span(descriptor->exports, descriptor->export_count)) {
    exports.push_back(&one);
  }
  input.declarers.push_back({definition_name, std::move(exports), std::move(descriptor)});
  return input;
}

// Creates the installed assignor that `subject` starts from in this process, with its default
// options.
FindBase::result_type create_installed(const Subject& subject, const std::string& wanted,
                                       const muster_host& host) {
  const GroupType type = subject.type();
  const InstalledAssignors installed(subject.plugin.outline());
  const auto is_subject = [&](const InstalledAssignors::Found& one) {
    return one.is_own && base::bare_name(one.name) == subject.exported->name;
  };
  auto found = installed.find(type, wanted);
  if (found && is_subject(*found)) found = installed.find(type, base::built_in_namesake(wanted));
  if (!found) return std::unexpected(found.error());
  if (is_subject(*found))
    return std::unexpected("assignor '" + wanted + "' cannot start from itself");
  const std::string name(base::bare_name(found->name));
  if (found->library.empty()) {
    return std::unexpected("assignor '" + wanted + "' means " + found->name +
                           ", but without a host only an installed assignor can be a base");
  }
  const auto library = Library::load(found->library);
  if (!library) return std::unexpected(library.error());
  const muster_plugin& plugin = library->descriptor();
  auto options = Options::build(options_input({std::shared_ptr<void>(), &plugin}));
  if (!options) return std::unexpected(options.error().to_string());
  for (const muster_export& one : std::span(plugin.exports, plugin.export_count)) {
    if (one.name != name || type_of_interface(one.interface_id) != type) continue;
    const auto made = create_instance({name, name, one.interface_id, one.table, &one}, host,
                                      *(*options)->table_for(definition_name));
    if (!made) return std::unexpected(made.error());
    auto assignor = std::make_shared<Assignor>();
    assignor->name = found->name;
    assignor->table = one.table;
    assignor->self.reset(made->self,
                         [instance = *made, needs = std::shared_ptr(std::move(*options))](void*) {
                           destroy_instance(instance);
                         });
    return assignor;
  }
  return std::unexpected(found->library.string() + " does not export what its manifest says");
}

// Whether a topic that was published has all that a view says of it.
bool is_same_topic(const muster_topic& known, const muster_topic& topic) {
  const std::uint32_t size = topic.partition_count;
  const auto text = [](muster_str rack) { return from_abi(rack); };
  return known.partition_count == size && std::ranges::equal(known.id.bytes, topic.id.bytes) &&
         std::equal(known.rack_offsets, known.rack_offsets + size + 1, topic.rack_offsets) &&
         known.leader_racks != nullptr &&
         std::equal(known.leader_racks, known.leader_racks + size, topic.leader_racks) &&
         std::ranges::equal(std::span(known.racks, known.rack_offsets[size]),
                            std::span(topic.racks, topic.rack_offsets[size]), {}, text, text);
}

}  // namespace

// The probe's services, but with a log, a temporary data folder, and the topics of the group that
// is being assigned.
class Runner::Services {
 public:
  explicit Services(bool shows_log) : shows_log_(shows_log), host_(probe_host()) {
    node_ = *static_cast<const muster_node_v1*>(
        host_.get_service(host_.self, to_abi(std::string_view(MUSTER_SERVICE_NODE))));
    node_.self = this;
    node_.data_folder = [](void* self, const muster_bytes_sink* out) -> muster_code {
      const auto& directory = static_cast<const Services*>(self)->folder_;
      if (!directory) return MUSTER_UNAVAILABLE;
      const std::string& folder = directory->path().native();
      out->bytes(out->self, {reinterpret_cast<const std::uint8_t*>(folder.data()), folder.size()});
      return MUSTER_OK;
    };
    host_.self = this;
    host_.get_service = [](void* self, muster_str id) -> const void* {
      const auto& own = *static_cast<const Services*>(self);
      if (from_abi(id) == MUSTER_SERVICE_METADATA) return own.metadata_.service();
      if (from_abi(id) == MUSTER_SERVICE_NODE) return &own.node_;
      if (from_abi(id) == MUSTER_SERVICE_LOG && own.shows_log_) return &standard_error_log;
      return probe_host().get_service(probe_host().self, id);
    };
  }

  [[nodiscard]] const muster_host& host() const { return host_; }

  FindBase::result_type find_base(const Subject& subject, const std::string& name) {
    if (!bases_.contains(name)) bases_.emplace(name, create_installed(subject, name, host_));
    return bases_.at(name);
  }

  void publish(std::span<const muster_topic> topics) {
    const SnapshotPtr before = metadata_.current();
    const auto is_published = [&](const muster_topic& topic) {
      const muster_topic* const known = before->by_name(from_abi(topic.name));
      return known != nullptr && is_same_topic(*known, topic);
    };
    if (before->topics().size() == topics.size() && std::ranges::all_of(topics, is_published))
      return;
    std::vector<const muster_topic*> subjects;
    std::vector<muster_topic_change> changes;
    for (const auto& old : before->topics().all()) {
      subjects.push_back(nullptr);
      changes.push_back({old->view().name, old->id(), MUSTER_TOPIC_DELETED});
    }
    for (const muster_topic& topic : topics) {
      subjects.push_back(&topic);
      changes.push_back({topic.name, topic.id, MUSTER_TOPIC_CREATED});
    }
    const muster_metadata_events& events = *metadata_.events();
    events.changed(events.self, subjects.data(), changes.data(),
                   static_cast<std::uint32_t>(changes.size()));
  }

 private:
  bool shows_log_;
  muster_host host_;
  muster_node_v1 node_{};
  std::unique_ptr<base::TemporaryDirectory> folder_ = assignor_folder();
  Metadata metadata_;
  std::map<std::string, FindBase::result_type> bases_;
};

std::string to_string(Check check) {
  constexpr std::array names{"completion", "validity", "determinism"};
  return names.at(static_cast<std::size_t>(check));
}

std::expected<Subject, std::string> Subject::configure(const PluginFile& plugin,
                                                       const muster_export& exported,
                                                       const OptionTexts& values,
                                                       const std::string& group_id) {
  Subject subject{plugin, &exported};
  OptionsInput input = options_input(plugin.descriptor);
  const auto declared = plugin.options();
  for (const auto& [name, text] : values) {
    if (!declared.contains(name)) continue;
    if (declared.at(name)->scope == MUSTER_OPTION_GROUP) {
      subject.group_options[name] = text;
      continue;
    }
    ConfiguredValue& value = input.values.emplace_back();
    value.name = name;
    value.text = text;
    value.from_command_line = true;
  }
  auto options = Options::build(input);
  if (!options) return std::unexpected(options.error().to_string());
  subject.options = std::move(*options);
  auto valid = subject.options->check_group(subject.group_options);
  if (valid) valid = Runner(subject).validate_options(group_id);
  if (!valid) return std::unexpected(valid.error());
  return subject;
}

Runner::Runner(const Subject& subject)
    : subject_(subject), services_(std::make_unique<Services>(subject.shows_log)) {
  assignor_.name = definition_name;  // by which its secrets are hidden in its reasons
  assignor_.table = subject.exported->table;
  assignor_.isolated = !subject.plugin.in_process;
}

// The next instance may need a lock or a port that this one's `create` has taken.
Runner::~Runner() {
  assignor_.self.reset();
  isolation::await_children();
}

std::expected<void, std::string> Runner::prepare(const std::string& group_id) {
  for (const auto& [name, value] : subject_.group_options) {
    subject_.options->set_group(group_id, name, value);
  }
  if (assignor_.self) return {};
  const muster_options& options = *subject_.options->table_for(definition_name);
  if (const muster_export& own = *subject_.exported; subject_.plugin.in_process) {
    const auto made = create_instance({own.name, own.name, own.interface_id, own.table, &own},
                                      services_->host(), options);
    if (!made) return std::unexpected(base::hide_secrets(definition_name, made.error()));
    assignor_.self.reset(made->self, [instance = *made](void*) { destroy_instance(instance); });
    return {};
  }
  ProcessSettings settings;
  settings.on_crash = [this](const std::string& record) { crash_record_ = record; };
  settings.library = subject_.plugin.copy->path();
  settings.source = subject_.plugin.source;
  settings.deadline = subject_.deadline;
  auto made = create_isolated(settings, *subject_.exported, services_->host(), options);
  if (!made)
    return std::unexpected("the assignor could not be created: " +
                           base::hide_secrets(definition_name, made.error()));
  assignor_.table = made->table;
  assignor_.self = std::move(made->self);
  return {};
}

std::expected<void, std::string> Runner::validate_options(const std::string& group_id) {
  if (assignor_validator(subject_.exported->table) == nullptr) return {};
  // The first run reports a failure of `create`.
  if (!prepare(group_id)) return {};
  for (const std::string_view group : {std::string_view(), std::string_view(group_id)}) {
    const auto valid = run_validator(assignor_, subject_.exported->name, group, nullptr);
    if (valid) continue;
    return std::unexpected(
        valid.error() +
        (crash_record_ ? backtrace_suffix(*crash_record_, subject_.plugin.copy->path()) : ""));
  }
  return {};
}

std::uint32_t Runner::flags() const { return assignor_flags(assignor_); }

std::expected<Returned, Fault> Runner::run(const GroupView& view, const Memos& memos,
                                           bool joins_topics) {
  // The host does not call an assignor for an empty group.
  if (view.group().members.empty()) return Returned{.placement = {}, .memos = memos};
  services_->publish(view.metadata());
  if (const auto ready = prepare(view.group().id); !ready) {
    return std::unexpected(Fault{Check::completion, ready.error(), false, crash_record_});
  }
  const auto run = view.new_run((flags() & MUSTER_ASSIGNOR_WANTS_LOADS) != 0);
  const auto find_base = [this](std::string_view name) {
    return services_->find_base(subject_, std::string(name));
  };
  SystemClock clock;
  RunOutput output(memos);
  const OffloadOutcome outcome = run_assignor(
      {assignor_, Purpose::preview, find_base, clock, nullptr, joins_topics}, *run, output);
  if (outcome.status == OffloadStatus::done) {
    return Returned{view.placement_of(*run), outcome.elapsed_us, output.memos(), output.reasons()};
  }
  if (outcome.status == OffloadStatus::invalid_result) {
    return std::unexpected(Fault{Check::validity, outcome.why});
  }
  std::string text = outcome.why.empty() ? "it gave no reason" : outcome.why;
  if (outcome.status == OffloadStatus::error) {
    text.insert(0, "assign returned code " + std::to_string(outcome.returned) + ": ");
  }
  return std::unexpected(
      Fault{Check::completion, text, outcome.status == OffloadStatus::timeout, crash_record_});
}

Memos first_memos(const Group& group) {
  return Memos({reinterpret_cast<const std::uint8_t*>(group.memo.data()), group.memo.size()});
}

}  // namespace muster::host::offline
