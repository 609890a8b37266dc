// See access_file.hpp.
#include "log/access_file.hpp"

#include <algorithm>
#include <stdexcept>

#include <base/durable_file.hpp>

#include "log/rocks_keys.hpp"
#include "log/segment_reader.hpp"

namespace muster::embedded {
namespace {

constexpr const char* access_generation_key = "access.generation";

void create_private_folder(const std::filesystem::path& folder) {
  database::create_durably(folder);
  std::filesystem::permissions(folder, std::filesystem::perms::owner_all);
}

}  // namespace

std::int64_t AccessFile::recorded_generation() const {
  if (!database_.files().exists()) return 0;
  const auto stored = value_or_throw(database_.get(access_generation_key));
  return stored ? number_value(*stored).value_or(0) : 0;
}

AccessFile::Contents AccessFile::read() const {
  const std::int64_t recorded = recorded_generation();
  const bool exists = std::filesystem::exists(path_);
  Contents found{exists ? decode_access(database::File(path_).read_all()) : DecodedAccess{}, {}};
  if (found.newer_format) {
    throw std::runtime_error(path_.string() +
                             " has a format version that this release does not support");
  }
  const std::string name = path_.string() + " (ACLs and SCRAM credentials)";
  if (found.acls_lost || found.credentials_lost) {
    found.damage = name + " is corrupt or truncated";
  } else if (found.state.generation < recorded) {
    found.damage = name + (exists ? " is older than the database" : " is missing");
  }
  if (found.state.generation < recorded) found.acls_lost = found.credentials_lost = true;
  return found;
}

void AccessFile::write(const AccessState& state) {
  create_private_folder(path_.parent_path());
  const protocol::Buffer bytes = encode_access(state);
  const base::FileResult replaced = base::replace_file(path_, protocol::as_text(bytes));
  if (!replaced) throw sdk::Failure(MUSTER_UNAVAILABLE, replaced.error());
  // The change is committed. The next one records its generation if this fails.
  const auto recorded = database_.put(access_generation_key, to_value(state.generation), true);
  if (!recorded) database_.log(MUSTER_LOG_WARN, recorded.error().what);
}

void AccessFile::repair(const sdk::Findings& out) {
  Contents found = read();
  AccessState& state = found.state;
  if (found.damage.empty()) {
    // A repaired database may have lost its record of the file.
    if (state.generation != recorded_generation()) write(state);
    return;
  }
  out.damage(found.damage);
  if (std::filesystem::exists(path_)) {
    const auto backup = database::create_backup_folder(database_.folder()) / "security";
    create_private_folder(backup);
    std::filesystem::copy_file(path_, backup / "access");
    database::File(backup / "access").sync();
    database::File(backup).sync();
    out.note("the original ACLs and SCRAM credentials are in " + backup.string());
  }
  if (found.acls_lost) {
    deny_everything(state.acls);
    out.loss(
        "ACLs. Four new ACLs deny User:* everything, so only super users have access. Create the "
        "lost ACLs again, then delete these four");
  }
  if (found.credentials_lost) {
    // An outdated credential may be one that was revoked.
    state.credentials.clear();
    out.loss("all stored SCRAM credentials; the users of sasl.users.file can still log in");
  }
  state.generation = std::max(state.generation, recorded_generation()) + 1;
  write(state);
}

}  // namespace muster::embedded
