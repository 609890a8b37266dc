// What the rigs of all kinds of assignors have in common: one export, driven through its C table as
// the host does. Tests only; one thread.
#pragma once

#include <muster/abi/plugin.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>

#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <muster/sdk/types.hpp>
#include <muster/testing/fake_base_assignor.hpp>
#include <muster/testing/fake_run_output.hpp>
#include <muster/testing/rig_host.hpp>
#include <muster/testing/rig_sinks.hpp>

namespace muster::testing {

// Copies a view and gives it loads and progress as the host does: only if the assignor asks, and
// then always. The copy is valid as long as this object and the original.
class LoadFilter {
 public:
  explicit LoadFilter(std::uint32_t flags) : flags_(flags) {}

  muster_partition_assignor_view apply(muster_partition_assignor_view view) {
    filter(view, view.topic_first, view.topic_count);
    return view;
  }
  muster_share_assignor_view apply(muster_share_assignor_view view) {
    group_ = apply(*view.group);
    view.group = &group_;
    return view;
  }
  muster_task_assignor_view apply(muster_task_assignor_view view) {
    filter(view, view.task_first, view.subtopology_count);
    return view;
  }
  // The number of partitions or tasks in the last view.
  std::uint32_t units() const { return units_; }

 private:
  template <class View>
  void filter(View& view, const std::uint32_t* first, std::uint32_t count) {
    units_ = count == 0 ? 0 : first[count];
    view.loads = column(MUSTER_ASSIGNOR_WANTS_LOADS, view.loads, loads_, {-1, -1, -1});
    view.progress =
        column(MUSTER_ASSIGNOR_WANTS_PROGRESS, view.progress, progress_, {-1, 0, -1, 0, 0});
  }
  template <class T>
  const T* column(std::uint32_t flag, const T* given, std::vector<T>& filled, const T& unknown) {
    if ((flags_ & flag) != flag) return nullptr;
    if (given != nullptr) return given;
    filled.assign(units_, unknown);
    return filled.data();
  }

  std::uint32_t flags_;
  std::uint32_t units_ = 0;
  std::vector<muster_load> loads_;
  std::vector<muster_progress> progress_;
  muster_partition_assignor_view group_{};
};

// Kind: `Table` and `View` of the interface, its `interface_id`, what it is called in complaints
// (`name`), the `Result` of a run, and the `Collector` of what the assignor says: (view, &result),
// table(), and check() for when it has said all.
template <class Kind>
class AssignorRigOf {
 public:
  using View = typename Kind::View;
  using Result = typename Kind::Result;

  // `which`: the export's name, or nothing for the first assignor of this kind in the plugin.
  explicit AssignorRigOf(const muster_plugin* plugin, std::string_view which = {})
      : export_(find(plugin, which)), options(export_) {}
  AssignorRigOf(const AssignorRigOf&) = delete;
  AssignorRigOf& operator=(const AssignorRigOf&) = delete;
  ~AssignorRigOf() {
    if (instance_ != nullptr) table().destroy(instance_);
  }

  Result assign(const View& view) {
    // At the first assign, so that a test can set options before.
    if (instance_ == nullptr) instance_ = create();
    return run(instance_, view);
  }

  // The MUSTER_ASSIGNOR_... flags that the assignor declares.
  std::uint32_t flags() const { return sdk::member_or(table(), &Kind::Table::flags); }

  // Returns why the assignor refuses the options of `group` (empty: the host-wide values), or an
  // empty string if it accepts them.
  std::string validate_options(std::string_view group = {}) {
    const auto validate = sdk::member_or(table(), &Kind::Table::validate_options);
    if (validate == nullptr) return {};
    if (instance_ == nullptr) instance_ = create();
    ErrorText error;
    const muster_code code = validate(instance_, sdk::to_str(group), error.table());
    if (code == MUSTER_OK) return {};
    return error.text.empty() ? "refused with code " + std::to_string(code) : error.text;
  }

  // What is wrong with "the same view, the same result": nothing, or one sentence. Each view runs
  // in an instance of its own, then all in one instance again and again in shuffled order.
  std::string impurity(const std::vector<const View*>& views, std::uint32_t seed = 1) {
    std::vector<Outcome> alone;
    for (const auto* view : views) {
      const Life life{*this};
      alone.push_back(outcome(life.self, *view));
    }
    const Life life{*this};
    std::minstd_rand random(seed);
    for (std::size_t left = 4 * views.size(); left > 0; --left) {
      const std::size_t at = random() % views.size();
      if (outcome(life.self, *views[at]) == alone[at]) continue;
      return "view " + std::to_string(at) + " produced a different result on a second run";
    }
    return {};
  }

 private:
  using Outcome = std::tuple<Result, std::string, decltype(FakeRunOutput::reasons)>;
  struct Life {
    explicit Life(AssignorRigOf& of) : rig(of), self(of.create()) {}
    Life(const Life&) = delete;
    Life& operator=(const Life&) = delete;
    ~Life() { rig.table().destroy(self); }
    AssignorRigOf& rig;
    void* self;
  };

  static const muster_export& find(const muster_plugin* plugin, std::string_view which) {
    for (std::uint32_t i = 0; plugin != nullptr && i < plugin->export_count; ++i) {
      const muster_export& at = plugin->exports[i];
      if (std::string_view{at.interface_id} != Kind::interface_id) continue;
      if (which.empty() || which == at.name) return at;
    }
    throw std::logic_error("the plugin has no such " + std::string{Kind::name});
  }
  const typename Kind::Table& table() const {
    return *static_cast<const typename Kind::Table*>(export_.table);
  }
  static const void* get_service(void* self, muster_str id) {
    const auto& rig = *static_cast<const AssignorRigOf*>(self);
    if (sdk::to_view(id) == MUSTER_SERVICE_BASE_ASSIGNOR) return rig.base.table();
    if (sdk::to_view(id) == MUSTER_SERVICE_RUN_OUTPUT) return rig.output.table();
    return rig.host.table()->get_service(rig.host.table()->self, id);
  }
  void* create() {
    ErrorText error;
    void* self = table().create(&services_, options.table(), error.table());
    if (self == nullptr) throw std::logic_error("create failed: " + error.text);
    return self;
  }
  Result run(void* self, const View& given) {
    LoadFilter filter(flags());
    const View view = filter.apply(given);
    base.set_view(view);
    output.begin_run(filter.units());
    Result out;
    typename Kind::Collector sink(view, &out);
    if constexpr (requires { sink.allow_unassigned(); }) {
      if ((flags() & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0) sink.allow_unassigned();
    }
    ErrorText error;
    out.code = table().assign(self, &view, sink.table(), error.table());
    base.clear_view();
    output.end_run();
    out.error = error.text;
    if (out.code == MUSTER_OK) {
      sink.check();
      if (out.problem.empty()) out.problem = output.problem();
    } else {
      out.problem = "failed with code " + std::to_string(out.code) + ": " + out.error;
    }
    return out;
  }
  Outcome outcome(void* self, const View& view) {
    Result result = run(self, view);
    return {std::move(result), output.memo, output.reasons};
  }

  const muster_export& export_;
  FakeMetadata metadata_;
  void* instance_ = nullptr;
  muster_host services_{sizeof services_, MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR, "rig", this,
                        &get_service};

 public:
  RigHost host{&metadata_};
  RigOptions options;
  FakeBaseAssignor base;
  FakeRunOutput output;
};

}  // namespace muster::testing
