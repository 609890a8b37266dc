// Damage in a log of three segments, found at startup or on the first read.
#include <gmock/gmock.h>

#include <algorithm>

#include "filled_batch.hpp"
#include "log/disk_storage.hpp"

namespace muster::embedded::test::older_segments {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// The parameter says whether startup verifies the batches. It does so only for listed topics.
class OlderSegments : public ::testing::TestWithParam<bool> {
 protected:
  static constexpr std::int64_t batch_bytes = 100;
  static constexpr std::int64_t per_segment = 5;

  // Real segments have 64 MiB, so this splits a small one.
  void SetUp() override {
    {
      const auto storage = *DiskStorage::open(pristine_.path(), id_of(1));
      if (GetParam()) {
        ASSERT_TRUE(storage->apply({{{"t", id_of(1), 1, {}}}, {}}));
      }
      const auto log = storage->open(id_of(1), 0, 0)->log;
      for (std::int64_t at = 0; at < 3 * per_segment; ++at) {
        ASSERT_TRUE(log->append({filled_batch(batch_bytes, at), {at, at, at}}));
      }
    }
    reset();
  }

  void reset() const {
    fs::remove_all(folder_.path());
    fs::copy(pristine_.path(), folder_.path(), fs::copy_options::recursive);
    for (const char* kind : {".log", ".index"}) {
      const Buffer all = database::File(file(0, kind)).read_all();
      fs::remove(file(0, kind));
      const std::size_t third = all.size() / 3;
      for (const int segment : {0, 1, 2}) {
        database::File(file(segment, kind), database::File::Mode::write)
            .write(0, Bytes(all).subspan(static_cast<std::size_t>(segment) * third, third));
      }
    }
  }

  std::string file(int segment, const char* kind) const {
    return segment_path(folder_.path() / "segments" / id_of(1).to_string() / "0",
                        segment * per_segment * batch_bytes, kind);
  }

  // The first error on the way to reading every batch, or "whole".
  std::string outcome(const std::string& boot = DiskStorage::this_boot()) const {
    const auto storage = DiskStorage::open(folder_.path(), id_of(1), boot);
    if (!storage) return storage.error().what;
    const auto opened = (*storage)->open(id_of(1), 0, 0);
    if (!opened) return opened.error().what;
    for (std::int64_t at = opened->log->offsets().start; at < 3 * per_segment; ++at) {
      const auto read = opened->log->read({at, at + 1, batch_bytes});
      if (!read) return read.error().what;
      if (!std::ranges::equal(bytes_of(read), filled_batch(batch_bytes, at).bytes)) return "lost";
    }
    return "whole";
  }

  static void flip(const std::string& path, std::size_t at) {
    const database::File opened(path, database::File::Mode::write);
    Buffer bytes = opened.read_all();
    bytes[at] ^= 1;
    opened.write(0, bytes);
  }

  void expect_of_each_harm(const std::string& path, const std::string& expected) const {
    for (const std::string& boot : {DiskStorage::this_boot(), std::string("after a reboot")}) {
      for (const int harm : {0, 1, 2}) {
        reset();
        if (harm == 0) fs::remove(path);
        if (harm == 1) fs::resize_file(path, fs::file_size(path) / 2);
        if (harm == 2) flip(path, fs::file_size(path) / 2);
        EXPECT_THAT(outcome(boot), HasSubstr(expected))
            << path << ", harm " << harm << ", " << boot;
      }
    }
  }

  ScratchFolder pristine_, folder_;
};

TEST_P(OlderSegments, HaveTheirIndexesRebuilt) {
  for (const int segment : {0, 1, 2}) expect_of_each_harm(file(segment, ".index"), "whole");
}

TEST_P(OlderSegments, AreNamedIfTheirLogIsDamaged) {
  for (const int segment : {0, 1, 2})
    expect_of_each_harm(file(segment, ".log"), file(segment, ".log"));
}

TEST_P(OlderSegments, AreNamedIfAFieldOutsideTheChecksumIsDamaged) {
  for (const std::size_t at : {7U, 11U, 15U, 16U, 107U}) {
    reset();
    flip(file(0, ".log"), at);
    EXPECT_THAT(outcome(), HasSubstr(file(0, ".log"))) << at;
  }
}

TEST_P(OlderSegments, AreMissedIfAllTheirFilesAreGone) {
  for (const int segment : {0, 1, 2}) {
    reset();
    for (const char* kind : {".log", ".index", ".producers"}) fs::remove(file(segment, kind));
    EXPECT_THAT(outcome(), HasSubstr(file(std::max(segment, 1), ".log") + " is missing"));
  }
}

TEST_P(OlderSegments, AreDeletedAfterAnInterruptedTrim) {
  const Buffer index = database::File(file(0, ".index")).read_all();
  ASSERT_TRUE((*DiskStorage::open(folder_.path(), id_of(1)))->open(id_of(1), 0, 0)->log->trim(11));
  database::File(file(0, ".index"), database::File::Mode::write).write(0, index);
  EXPECT_EQ(outcome(), "whole");
  EXPECT_FALSE(fs::exists(file(0, ".index")));
}

INSTANTIATE_TEST_SUITE_P(Log, OlderSegments, ::testing::Bool());

}  // namespace muster::embedded::test::older_segments
