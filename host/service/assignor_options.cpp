#include "service/assignor_options.hpp"

#include "config/muster_apis.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "runtime/bytes.hpp"

#include <muster/abi/partition_assignor.h>
#include <base/secrets.hpp>

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

namespace muster::host {
namespace {

std::string_view option_name(const OptionInfo* option) { return option->declaration->name; }

// The option that declares the default of this one.
const OptionInfo* default_declarer(const Options& options, const OptionInfo& option) {
  const char* source = option.declaration->default_of;
  return source == nullptr ? &option : options.find(source, option.declared_by.front());
}

// The default that the plugin declares, whatever the configuration says.
std::string declared_default(const Options& options, const OptionInfo& option) {
  return options.default_text(*default_declarer(options, option)).value_or("");
}

bool follows_leaders(const Options& options, const OptionInfo& option) {
  const std::uint32_t flags =
      option.declaration->flags | default_declarer(options, option)->declaration->flags;
  return (flags & MUSTER_OPTION_FOLLOWS_LEADERS) != 0;
}

// A host option that is the default of a group option counts through that one. Changing it then
// does not reassign a group that has its own value.
bool identifies_assignor(const muster_export& exported, std::string_view name) {
  bool declared = false;
  for (const muster_option& option : std::span(exported.options, exported.option_count)) {
    if (option.default_of != nullptr && name == option.default_of) return false;
    declared = declared || name == option.name;
  }
  return declared;
}

}  // namespace

class AssignorOptions::Pin : public PinnedOptions {
 public:
  Pin(std::shared_ptr<AssignorOptions> owner, std::string_view group, const Overrides& overrides,
      bool shared)
      : owner_(std::move(owner)),
        group_(group),
        values_(owner_->evaluate(overrides)),
        shared_(shared) {}

  [[nodiscard]] const std::string& text() const override { return values_->text; }
  [[nodiscard]] std::uint32_t flags() const override { return values_->flags; }
  [[nodiscard]] bool joins_topics() const override { return values_->joins_topics; }

  void while_pinned(const std::function<void()>& call) const override {
    const Scope scope(*this);
    call();
  }

  static const Values* of_this_thread(const AssignorOptions* owner, std::string_view group) {
    const Pin* pin = current();
    const bool matches = pin != nullptr && pin->owner_.get() == owner && pin->group_ == group;
    return matches ? pin->values_.get() : nullptr;
  }

 private:
  class Scope {
   public:
    explicit Scope(const Pin& pin) : owner_(*pin.owner_), outer_(std::exchange(current(), &pin)) {
      const std::lock_guard lock(owner_.mutex_);
      entry_ =
          pin.shared_ ? owner_.running_.emplace(pin.group_, pin.values_) : owner_.running_.end();
    }
    ~Scope() {
      current() = outer_;
      const std::lock_guard lock(owner_.mutex_);
      if (entry_ != owner_.running_.end()) owner_.running_.erase(entry_);
    }
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    AssignorOptions& owner_;
    const Pin* outer_;
    decltype(AssignorOptions::running_)::iterator entry_;
  };

  static const Pin*& current() {
    thread_local const Pin* pin = nullptr;
    return pin;
  }

  std::shared_ptr<AssignorOptions> owner_;
  std::string group_;
  std::shared_ptr<const Values> values_;
  bool shared_;
};

AssignorOptions::AssignorOptions(std::shared_ptr<const Options> declared, const Options& stored,
                                 const std::string& definition, const muster_export& exported)
    : declared_(std::move(declared)),
      stored_(stored),
      definition_(definition),
      exported_(exported) {
  for (const OptionInfo& option : declared_->all()) {
    const OptionInfo* own = declared_->find(option.declaration->name, definition);
    if (std::ranges::count(own->declared_by, definition) != 0) options_.push_back(own);
  }
  if (exported.interface_id == std::string_view(MUSTER_IFACE_PARTITION_ASSIGNOR))
    co_partitioned_ = declared_->find(co_partitioned_option);
  host_wide_ = evaluate({});
  table_.struct_size = sizeof table_;
  table_.self = this;
  table_.find = [](void* self, muster_str name) {
    const auto& options = static_cast<AssignorOptions*>(self)->options_;
    const auto at = std::ranges::find(options, from_abi(name), option_name);
    return at == options.end() ? -1 : static_cast<std::int32_t>(at - options.begin());
  };
  table_.boolean = [](void* self, std::int32_t handle, muster_str group) {
    return read(self, handle, group).boolean ? 1 : 0;
  };
  table_.int64 = [](void* self, std::int32_t handle, muster_str group) -> std::int64_t {
    const OptionValue& value = read(self, handle, group);
    if (value.none) return 0;
    // An option that is named like a feature follows the feature's level.
    const auto& own = *static_cast<AssignorOptions*>(self);
    const auto* level =
        own.stored_.features().live(option_name(own.options_[static_cast<std::size_t>(handle)]));
    return level != nullptr ? level->load() : value.integer;
  };
  table_.float64 = [](void* self, std::int32_t handle, muster_str group) {
    return read(self, handle, group).floating;
  };
  table_.string = [](void* self, std::int32_t handle, muster_str group) {
    const OptionValue& value = read(self, handle, group);
    return to_abi(value.none ? std::string_view() : std::string_view(value.text));
  };
  table_.list = [](void* self, std::int32_t handle, muster_str group, const muster_str** items) {
    const OptionValue& value = read(self, handle, group);
    *items = value.views.data();
    return static_cast<std::uint32_t>(value.views.size());
  };
}

std::string AssignorOptions::fingerprint() const {
  std::string text = host_wide_->key;
  for (const OptionInfo* option : options_) {
    for (const char* bound : {option->declaration->min_of, option->declaration->max_of}) {
      if (bound != nullptr)
        text += " " + declared_->text(*declared_->find(bound, definition_)).value_or("");
    }
  }
  return text;
}

bool AssignorOptions::hides_like(const AssignorOptions& other) const {
  return std::ranges::equal(options_, other.options_, {}, &OptionInfo::is_secret,
                            &OptionInfo::is_secret);
}

std::shared_ptr<const PinnedOptions> AssignorOptions::pin(std::string_view group) {
  return std::make_shared<Pin>(shared_from_this(), group, stored_.group_overrides(group), true);
}

std::shared_ptr<const PinnedOptions> AssignorOptions::propose(std::string_view group,
                                                              const Overrides& overrides) {
  return std::make_shared<Pin>(shared_from_this(), group, overrides, false);
}

ProposedOptions AssignorOptions::propose_for_run(std::string_view group, const RunOptions& values,
                                                 const GroupTables* tables) {
  std::vector<std::string> known;
  for (const OptionInfo* option : options_) {
    if (option->declaration->scope == MUSTER_OPTION_GROUP) known.emplace_back(option_name(option));
  }
  if (co_partitioned_ != nullptr) known.emplace_back(co_partitioned_option);
  Overrides kept =
      tables != nullptr ? stored_.group_overrides(group, *tables) : stored_.group_overrides(group);
  Overrides all;
  for (const auto& [name, value] : values) {
    if (std::ranges::count(known, name) == 0) {
      return std::unexpected("'" + name + "' is not one of its group configs" +
                             suggestion_and_choices(name, known, "they are: " + listed(known)));
    }
    if (value == base::hidden_value && declared_->find(name)->is_secret) continue;
    all.emplace(name, value);
    kept.erase(name);
  }
  all.insert(kept.begin(), kept.end());
  if (const auto valid = declared_->check_group(all, kept, definition_); !valid) {
    return std::unexpected(valid.error());
  }
  return propose(group, all);
}

std::shared_ptr<const AssignorOptions::Values> AssignorOptions::evaluate(
    const Overrides& overrides) const {
  const auto is_overridden = [&](std::string_view name) { return overrides.contains(name); };
  const bool joins_topics = co_partitioned_ != nullptr && is_overridden(co_partitioned_option) &&
                            declared_->evaluate(*co_partitioned_, overrides).boolean;
  if (host_wide_ && !joins_topics && std::ranges::none_of(options_, is_overridden, option_name))
    return host_wide_;
  auto values = std::make_shared<Values>();
  values->joins_topics = joins_topics;
  std::string plain = joins_topics ? std::string(co_partitioned_option) + "=true" : "";
  std::string shown = plain;
  for (const OptionInfo* option : options_) {
    const OptionValue& value =
        values->by_handle.emplace_back(declared_->evaluate(*option, overrides));
    values->key += value.none ? "-" : std::to_string(value.text.size()) + ":" + value.text;
    const std::string name = option->declaration->name;
    if (identifies_assignor(exported_, name) &&
        value.text != declared_default(*declared_, *option)) {
      const std::string start = (plain.empty() ? "" : "; ") + name + "=";
      plain.append(start).append(value.text);
      shown.append(start).append(declared_->shown(name, value.text));
      if (follows_leaders(*declared_, *option)) values->flags |= MUSTER_ASSIGNOR_FOLLOWS_LEADERS;
    }
  }
  values->text = base::sealed_options(std::move(shown), plain);
  return values;
}

const AssignorOptions::Values& AssignorOptions::values_for(std::string_view group) {
  if (group.empty()) return *host_wide_;
  if (const Values* pinned = Pin::of_this_thread(this, group)) return *pinned;
  const std::lock_guard lock(mutex_);
  // Of several runs for the group, the newest is the one whose result counts.
  const auto [first, last] = running_.equal_range(group);
  const auto values =
      first != last ? std::prev(last)->second : evaluate(stored_.group_overrides(group));
  return *retained_.try_emplace(values->key, values).first->second;
}

const OptionValue& AssignorOptions::read(void* self, std::int32_t handle, muster_str group) {
  static const OptionValue none;
  auto& own = *static_cast<AssignorOptions*>(self);
  const auto index = static_cast<std::size_t>(handle);
  if (index >= own.options_.size()) return none;
  const bool per_group = own.options_[index]->declaration->scope == MUSTER_OPTION_GROUP;
  return own.values_for(per_group && group.data != nullptr ? from_abi(group) : "").by_handle[index];
}

}  // namespace muster::host
