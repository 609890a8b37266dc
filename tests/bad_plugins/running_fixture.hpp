// A fixture that is an assignor, run by a shard. Tests only; one thread.
#pragma once

#include <muster/abi/plugin.h>

#include <gmock/gmock.h>

#include <dlfcn.h>

#include <cstring>
#include <stdexcept>
#include <string>

#include "support/paths.hpp"

namespace muster::testing {

// The library stays mapped, as in a host.
inline const muster_export& export_of_fixture(const std::string& fixture) {
  const std::string file = muster::testing::bad_plugin_path(fixture);
  void* library = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error(dlerror());
  void* symbol = dlsym(library, MUSTER_PLUGIN_ENTRY_NAME);
  muster_plugin_entry_fn entry = nullptr;
  std::memcpy(&entry, &symbol, sizeof entry);
  return entry(MUSTER_ABI_MAJOR)->exports[0];
}

// What a shard says of a fixture's run: `rig` is an OffloadedRig over the view.
template <class Rig>
std::string fault_of(const std::string& fixture, Rig& rig) {
  const muster_export& exported = export_of_fixture(fixture);
  rig.assignors.add(exported.interface_id, exported.name, exported.table, nullptr);
  rig.assign(fixture);
  if (rig.observer.faults.empty()) return "none: " + rig.results.at(0);
  EXPECT_NE(rig.outcomes.at(0), MUSTER_OK);
  EXPECT_EQ(rig.results.at(0), "");
  std::string fault = rig.observer.faults.at(0);
  EXPECT_THAT(fault, ::testing::StartsWith(fixture + " "));
  return fault.substr(fault.find(": ") + 2);
}

}  // namespace muster::testing
