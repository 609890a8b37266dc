// What RocksDB reports, in sentences for whoever runs the host.
#pragma once

#include <rocksdb/status.h>

#include <string>

#include <muster/abi/types.h>

namespace muster::database {

[[nodiscard]] std::string describe(const rocksdb::Status& status, const std::string& folder);
// `what` names the file. The message adds the remedies.
[[nodiscard]] std::string describe_damage(const std::string& what, const std::string& folder);
[[nodiscard]] muster_code code_of(const rocksdb::Status& status);
// Nothing if it is well, else a Failure that says why.
void require(const rocksdb::Status& status, const std::string& folder);

}  // namespace muster::database
