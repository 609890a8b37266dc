// Appends to a topic of a durable broker, one record after the other, and writes the offset of each
// that was acknowledged to its standard output, until somebody kills it.
//   embedded_appender FOLDER        for ever
//   embedded_appender acls FOLDER   for ever, but DENY ACLs on the topics 0, 1, 2 and so on
//   embedded_appender full FOLDER   to a log on a small disk until that is full, and once there is
//                                   room again; what was said, a line
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <fstream>
#include <string>
#include <thread>

#include <muster/protocol/messages/create_acls_request.hpp>
#include <muster/protocol/messages/create_acls_response.hpp>

#include "filled_batch.hpp"
#include "kit.hpp"
#include "log/disk_storage.hpp"
#include "support/small_disk.hpp"

namespace muster::embedded::test {
namespace {

void append_for_ever(const std::string& folder) {
  BrokerRig rig({{"log.storage", "disk"}, {"log.dir", folder}});
  if (list_offset(rig, "t", -1).error_code != 0) create(rig, "t", 1, {{"retention.ms", "-1"}});
  for (;;) {
    const std::int64_t end = list_offset(rig, "t", -1).offset;
    const auto produced =
        produce(rig, "t", batch(1, {.id = 7, .epoch = 0, .sequence = static_cast<int>(end)}));
    if (produced.error_code != 0) _exit(1);
    const std::string line = std::to_string(produced.base_offset) + '\n';
    if (write(1, line.data(), line.size()) < 0) _exit(1);
  }
}

void deny_for_ever(const std::string& folder) {
  const auto first = (*DiskStorage::open(folder, id_of(1)))->access().value().acls.size();
  BrokerRig rig({{"log.storage", "disk"},
                 {"log.dir", folder},
                 {"authorizer.class.name", "standard"},
                 {"super.users", "User:ANONYMOUS"}});
  for (auto number = first;; ++number) {
    const std::string topic = std::to_string(number);
    const protocol::CreateAclsRequest request{{{2, topic, 3, "User:bob", "*", 2, 2}}};
    if (rig.ask<protocol::CreateAclsResponse>(request, 3)->results.at(0).error_code != 0) _exit(1);
    if (write(1, (topic + '\n').data(), topic.size() + 1) < 0) _exit(1);
  }
}

Stored<void> append(PartitionLog& log) {
  const std::int64_t at = log.offsets().end;
  return log.append({filled_batch(100'000, at), {at, at, at}, nullptr});
}

int fill_a_disk(const std::string& folder) {
  constexpr int skipped = 77;
  if (!muster::testing::mount_small_disk(folder, "size=64m")) return skipped;
  const std::string ballast = folder + "/ballast";
  std::ofstream(ballast) << std::string(std::size_t{40} << 20, 'x');
  auto storage = *DiskStorage::open(folder + "/log", protocol::Uuid{});
  auto log = storage->open(protocol::Uuid{}, 0, 0)->log;
  Stored<void> done;
  while (done) done = append(*log);
  const std::int64_t end = log->offsets().end;
  std::printf("%s\n", done.error().what.c_str());
  const auto again = append(*log);
  std::printf("%s, %s\n", again ? "taken" : "refused",
              log->offsets().end == end ? "as before" : "changed");
  unlink(ballast.c_str());
  for (int i = 0; i < 600 && !(done = append(*log)); ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  for (int i = 0; i < 10 && done; ++i) done = append(*log);
  std::printf("%s\n", done ? "goes on" : "refused");
  log.reset();
  storage.reset();
  storage = *DiskStorage::open(folder + "/log", protocol::Uuid{});
  log = storage->open(protocol::Uuid{}, 0, 0)->log;
  std::printf("%lld more\n", static_cast<long long>(log->offsets().end - end));
  std::int64_t readable = 0;
  while (readable < log->offsets().end) {
    const Buffer bytes = bytes_of(log->read({readable, log->offsets().end, 1, true}));
    if (bytes.size() != 100'000 || bytes.back() != static_cast<std::uint8_t>(readable)) break;
    ++readable;
  }
  std::printf("%s\n", readable == log->offsets().end ? "all readable" : "not all readable");
  return 0;
}

}  // namespace
}  // namespace muster::embedded::test

int main(int argc, char** argv) {
  if (argc == 3 && std::string(argv[1]) == "full") {
    return muster::embedded::test::fill_a_disk(argv[2]);
  }
  if (argc == 3 && std::string(argv[1]) == "acls") muster::embedded::test::deny_for_ever(argv[2]);
  if (argc != 2) return 2;
  muster::embedded::test::append_for_ever(argv[1]);
}
