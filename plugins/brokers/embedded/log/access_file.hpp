// The file of ACLs and SCRAM credentials. It lies outside the database, because a database repair
// returns keys to older values without knowing which. Each change replaces the file atomically. The
// database records its generation, so that a missing or outdated file is noticed.
// One thread at a time. Every function throws if the files cannot be accessed.
#pragma once

#include <filesystem>
#include <string>

#include "log/rocks_database.hpp"
#include "security/access_state.hpp"

namespace muster::embedded {

class AccessFile {
 public:
  explicit AccessFile(RocksDatabase& database)
      : database_(database), path_(database.folder() / "security" / "access") {}

  struct Contents : DecodedAccess {
    std::string damage;  // names the file; empty if there is none
  };
  // Changes nothing. Without a file or a record of one, the state is empty and has generation 0.
  Contents read() const;
  // These two require an active database. The state is durable when they return.
  void write(const AccessState& state);
  // Keeps a copy of a damaged file, and denies everything if ACLs may have been lost.
  void repair(const sdk::Findings& out);

 private:
  std::int64_t recorded_generation() const;

  RocksDatabase& database_;
  const std::filesystem::path path_;
};

}  // namespace muster::embedded
