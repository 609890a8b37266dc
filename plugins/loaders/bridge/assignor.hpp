// An instance of an assignor whose code is in the runtime. It forwards each callback there.
#pragma once

#include "fields.hpp"
#include "runtime.hpp"
#include "views.hpp"

#include <muster/abi/base_assignor.h>
#include <muster/abi/loader.h>
#include <muster/abi/options.h>
#include <muster/sdk/host.hpp>
#include <muster/sdk/run_output.hpp>
#include <muster/sdk/text.hpp>
#include <muster/sdk/types.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace muster::bridge {

class Assignor {
 public:
  Assignor(Runtime& runtime, std::string_view kind, std::span<const muster_option> declared,
           const sdk::Host& host, const muster_options& values, muster_loader_call& call)
      : runtime_(runtime),
        kind_(kind),
        declared_(declared),
        host_(host),
        output_(host),
        values_(values),
        call_(call) {
    runtime_.log_to(host_);
  }
  Assignor(const Assignor&) = delete;
  Assignor& operator=(const Assignor&) = delete;
  ~Assignor() { runtime_.log_to(std::nullopt); }

  void validate(muster_str group) const { runtime_.ask(host_, call_, request("validate", group)); }

  template <class View, class Sink>
  void assign(const View& view, const Sink& out) const {
    FieldWriter message = request("assign", group_of(view).group_id);
    const std::size_t units = write_view(message, view);
    const std::string done = runtime_.ask(host_, call_, message, [&](const Fields& call) {
      return run_base<Sink>(call, group_of(view).member_count, units);
    });
    const Fields result(done);
    if constexpr (std::is_same_v<Sink, muster_task_sink>) {
      replay(result.numbers(roles[0]), out.self, out.active);
      replay(result.numbers(roles[1]), out.self, out.standby);
      replay(result.numbers(roles[2]), out.self, out.warmup);
    } else {
      replay(result.numbers(roles[0]), out.self, out.assign);
    }
    if (const auto memo = result.find("memo")) output_.remember(sdk::as_bytes(*memo));
    for (const std::string_view bytes : result.all("reason")) {
      const Fields reason(bytes);
      output_.explain(static_cast<std::uint32_t>(reason.number("unit")), reason.text("text"));
    }
  }

 private:
  static constexpr std::array<std::string_view, 3> roles{"assigned", "standby", "warmup"};
  using Pairs = std::vector<std::uint32_t>;
  using PairsByRole = std::array<Pairs, roles.size()>;

  [[nodiscard]] FieldWriter request(std::string_view type, muster_str group) const {
    FieldWriter options;
    for (const muster_option& option : declared_) {
      write_option(options, option, option.scope == MUSTER_OPTION_GROUP ? group : sdk::to_str(""));
    }
    FieldWriter message;
    message.text("type", type)
        .text("kind", kind_)
        .number("purpose", call_.purpose)
        .text("group_id", sdk::to_view(group))
        .text("options", options.bytes());
    return message;
  }

  void write_option(FieldWriter& out, const muster_option& option, muster_str group) const {
    void* const self = values_.self;
    const std::int32_t handle = values_.find(self, sdk::to_str(option.name));
    muster_str item = sdk::to_str("");
    if (option.type == MUSTER_OPTION_LIST) {
      const muster_str* items = nullptr;
      const std::uint32_t count = values_.list(self, handle, group, &items);
      out.array(option.name, count == 0 ? &item : items, count);
      return;
    }
    std::string text(sdk::to_view(values_.string(self, handle, group)));
    const bool is_set = !text.empty() || option.type == MUSTER_OPTION_STRING;
    if (option.type == MUSTER_OPTION_BOOL) {
      text = sdk::text(values_.boolean(self, handle, group) != 0);
    } else if (option.type == MUSTER_OPTION_INT64) {
      text = sdk::text(values_.int64(self, handle, group));
    } else if (option.type == MUSTER_OPTION_FLOAT64) {
      text = sdk::text(values_.float64(self, handle, group));
    }
    item = sdk::to_str(text);
    out.array(option.name, &item, is_set ? 1 : 0);
  }

  // The host's sink checks the indexes.
  template <class Callback>
  static void replay(const Pairs& pairs, void* sink, Callback callback) {
    if (pairs.size() % 2 != 0) throw Fields::malformed();
    for (std::size_t i = 0; i < pairs.size(); i += 2) callback(sink, pairs[i], 1, &pairs[i + 1]);
  }

  template <std::size_t Role>
  static void collect(void* self, std::uint32_t first, std::uint32_t count,
                      const std::uint32_t* members) {
    Pairs& pairs = std::get<Role>(*static_cast<PairsByRole*>(self));
    for (std::uint32_t i = 0; i < count; ++i) {
      if (members[i] != MUSTER_NONE) pairs.insert(pairs.end(), {first + i, members[i]});
    }
  }

  static muster_bytes mask(const Fields& call, std::string_view name, std::size_t size) {
    const std::optional<std::string_view> bytes = call.find(name);
    if (!bytes) return {nullptr, 0};
    if (bytes->size() != size) throw Fields::malformed();
    return sdk::to_bytes(sdk::as_bytes(*bytes));
  }

  template <class Sink>
  FieldWriter run_base(const Fields& call, std::size_t members, std::size_t units) const {
    const muster_selection selection{mask(call, "members", members), mask(call, "units", units)};
    const muster_str name = sdk::to_str(call.text("name"));
    const auto* const base = host_.service<muster_base_assignor_v1>(MUSTER_SERVICE_BASE_ASSIGNOR);
    std::string message = "this host cannot run a base assignor";
    const muster_error_sink error{sizeof error, &message, [](void* self, muster_str text) {
                                    *static_cast<std::string*>(self) = sdk::to_view(text);
                                  }};
    PairsByRole result;
    muster_code code = MUSTER_UNAVAILABLE;
    if (base != nullptr) {
      if constexpr (std::is_same_v<Sink, muster_task_sink>) {
        const Sink sink{sizeof sink, &result, collect<0>, collect<1>, collect<2>};
        code = base->assign_tasks(base->self, name, &selection, &sink, &error);
      } else {
        const Sink sink{sizeof sink, &result, collect<0>};
        code = base->assign_partitions(base->self, name, &selection, &sink, &error);
      }
    }
    FieldWriter done;
    done.text("type", "done");
    if (code != MUSTER_OK) done.text("error", message);
    for (std::size_t role = 0; role < roles.size(); ++role) {
      done.array(roles[role], result[role].data(), result[role].size());
    }
    return done;
  }

  Runtime& runtime_;
  std::string_view kind_;
  std::span<const muster_option> declared_;
  sdk::Host host_;
  sdk::RunOutput output_;
  const muster_options& values_;
  muster_loader_call& call_;
};

}  // namespace muster::bridge
