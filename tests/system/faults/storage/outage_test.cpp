// Real ENOSPC and EMFILE: retriable errors, a truthful /readyz, and recovery without any request.
#include <gmock/gmock.h>
#include <sys/resource.h>

#include "support/eventually.hpp"
#include "support/paths.hpp"
#include "topics.hpp"
#include "workload.hpp"

namespace muster::sockets::storage {
namespace {

constexpr std::int16_t coordinator_not_available = 15;
constexpr std::int16_t kafka_storage_error = 56;

bool becomes_ready(const Served& host) {
  return testing::eventually([&] { return host.get("/readyz").starts_with("HTTP/1.1 200"); });
}

// Returns the last offset that was acknowledged.
std::int64_t commit_until_refused(Client& client, std::int64_t offset) {
  std::int16_t error = 0;
  while (offset < 20'000 && (error = commit(client, "g", offset + 1, 30'000)) == 0) ++offset;
  EXPECT_EQ(error, coordinator_not_available);
  return offset;
}

TEST(StorageOutage, EndsWhenAFullDiskHasRoomAgain) {
  const ScratchFolder disk;
  const std::string mount = "mount -t tmpfs -o size=48m none " + disk.path().string();
  if (run("unshare -rm " + mount).code != 0) GTEST_SKIP() << "no right to mount a small disk";
  const Served host({"host.data_dir=" + disk.path().string(), "offset.metadata.max.bytes=30000"},
                    {}, {"unshare", "-rm", "sh", "-c", mount + R"( && exec "$0" "$@")"});
  const std::string filler =
      "/proc/" + std::to_string(host.pid()) + "/root" + disk.path().string() + "/filler";
  Client client(host.port());
  find_loaded_coordinator(client, "g");
  ASSERT_EQ(create(client, "t"), 0);
  std::int64_t offset = 0;
  for (const std::size_t round : {1U, 2U}) {
    std::ofstream(filler) << std::string(std::size_t{48} << 20, 'x');
    EXPECT_EQ(append(client, "t", 500'000), kafka_storage_error);
    EXPECT_THAT(host.get("/readyz"), ::testing::HasSubstr("'embedded' cannot store data"));
    offset = commit_until_refused(client, offset);
    EXPECT_THAT(host.get("/readyz"), ::testing::HasSubstr("'rocksdb' cannot store data"));
    std::filesystem::remove(filler);
    ASSERT_TRUE(becomes_ready(host));
    EXPECT_EQ(committed(client, "g"), offset);
    EXPECT_EQ(append(client, "t"), 0);
    EXPECT_EQ(stored_offsets(client, "t").size(), round);
  }
  EXPECT_EQ(commit(client, "g", 1), 0);
}

// The check that follows a failed start fails too, because its directory is on the same disk.
TEST(StorageOutage, AtTheStartIsNotTakenForAMistakeInTheConfiguration) {
  const ScratchFolder disk;
  const std::string path = disk.path().string();
  const std::string mount = "mount -t tmpfs -o size=16k none " + path;
  if (run("unshare -rm " + mount).code != 0) GTEST_SKIP() << "no right to mount a small disk";
  // TSan maps a file of its own in TMPDIR, which must not be full.
  const Finished served =
      run("unshare -rm sh -c '" + mount + " && env -u TMPDIR TMP=" + path + " " +
          testing::program_path("muster") +
          " serve --set listener.bind=127.0.0.1:0 --set admin.bind= --data-dir " + path + "/data'");
  EXPECT_THAT(served.output, ::testing::HasSubstr("is full"));
  EXPECT_EQ(served.code, 1);
}

TEST(StorageOutage, OfTheBrokersDatabaseEndsAndLeavesNoTopicBehind) {
  const Served host({}, {}, {"env", "--ignore-signal=XFSZ"});
  Client client(host.port());
  find_loaded_coordinator(client, "g");
  rlimit normal{};
  ASSERT_EQ(::prlimit(host.pid(), RLIMIT_FSIZE, nullptr, &normal), 0);
  const rlimit none{0, normal.rlim_max};
  ASSERT_EQ(::prlimit(host.pid(), RLIMIT_FSIZE, &none, nullptr), 0);
  EXPECT_EQ(create(client, "t"), kafka_storage_error);
  EXPECT_THAT(host.get("/readyz"), ::testing::HasSubstr("'embedded' cannot store data"));
  ASSERT_EQ(::prlimit(host.pid(), RLIMIT_FSIZE, &normal, nullptr), 0);
  ASSERT_TRUE(becomes_ready(host));
  EXPECT_EQ(create(client, "t"), 0);
}

TEST(StorageOutage, EndsWhenFileDescriptorsAreFreeAgain) {
  const ScratchFolder data;
  const std::vector<std::string> settings{"host.data_dir=" + data.path().string(), "store.sync=os",
                                          "offset.metadata.max.bytes=30000"};
  Served host(settings);
  Client client(host.port());
  find_loaded_coordinator(client, "g");
  ASSERT_EQ(create(client, "t"), 0);
  rlimit normal{};
  ASSERT_EQ(::prlimit(host.pid(), RLIMIT_NOFILE, nullptr, &normal), 0);
  const rlimit none{3, normal.rlim_max};
  ASSERT_EQ(::prlimit(host.pid(), RLIMIT_NOFILE, &none, nullptr), 0);
  EXPECT_EQ(append(client, "t"), kafka_storage_error);
  const std::int64_t offset = commit_until_refused(client, 0);
  ASSERT_EQ(::prlimit(host.pid(), RLIMIT_NOFILE, &normal, nullptr), 0);
  ASSERT_TRUE(becomes_ready(host));
  EXPECT_THAT(host.log(), ::testing::HasSubstr("Too many open files"));
  EXPECT_EQ(commit(client, "other", 1), 0);
  EXPECT_EQ(append(client, "t"), 0);
  host.kill();

  const Served restarted(settings);
  Client reader(restarted.port());
  find_loaded_coordinator(reader, "g");
  EXPECT_EQ(committed(reader, "g"), offset);
  EXPECT_THAT(stored_offsets(reader, "t"), ::testing::ElementsAre(0));
}

}  // namespace
}  // namespace muster::sockets::storage
