// A plugin's library, opened as a host opens it, and the little that an assignor's host offers.
// Tests and benches only.
#pragma once

#include <muster/abi/host.h>
#include <muster/abi/plugin.h>
#include <muster/testing/fake_run_output.hpp>

#include <memory>
#include <string>

namespace muster::assignors {

// What the library of org.muster.assignor.NAME says it is; it stays open. Throws if it is not one
// export of this interface with this name.
const muster_plugin& load_plugin(const std::string& name, const std::string& interface_id);

// Keeps a memo and reasons between its `begin_run` and `end_run`, and nothing otherwise.
testing::FakeRunOutput& run_output();

// A host whose only service is `run_output()`, and an error sink into a string.
const muster_host& host_of_assignors();
muster_error_sink errors_into(std::string& message);

}  // namespace muster::assignors
