// What the rigs of all kinds of assignors have in common: one export, driven through its C table as
// the host does. Tests only; one thread.
#pragma once

#include <muster/abi/plugin.h>

#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <muster/testing/rig_host.hpp>
#include <muster/testing/rig_sinks.hpp>

namespace muster::testing {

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

  // What is wrong with "the same view, the same result": nothing, or one sentence. Each view runs
  // in an instance of its own, then all in one instance again and again in shuffled order.
  std::string impurity(const std::vector<const View*>& views, std::uint32_t seed = 1) {
    std::vector<Result> alone;
    for (const auto* view : views) {
      const Life life{*this};
      alone.push_back(run(life.self, *view));
    }
    const Life life{*this};
    std::minstd_rand random(seed);
    for (std::size_t left = 4 * views.size(); left > 0; --left) {
      const std::size_t at = random() % views.size();
      if (run(life.self, *views[at]) == alone[at]) continue;
      return "view " + std::to_string(at) + " produced a different result on a second run";
    }
    return {};
  }

 private:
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
  void* create() {
    ErrorText error;
    void* self = table().create(host.table(), options.table(), error.table());
    if (self == nullptr) throw std::logic_error("create failed: " + error.text);
    return self;
  }
  Result run(void* self, const View& view) const {
    Result out;
    typename Kind::Collector sink(view, &out);
    ErrorText error;
    out.code = table().assign(self, &view, sink.table(), error.table());
    out.error = error.text;
    if (out.code == MUSTER_OK) {
      sink.check();
    } else {
      out.problem = "failed with code " + std::to_string(out.code) + ": " + out.error;
    }
    return out;
  }

  const muster_export& export_;
  FakeMetadata metadata_;
  void* instance_ = nullptr;

 public:
  RigHost host{&metadata_};
  RigOptions options;
};

}  // namespace muster::testing
