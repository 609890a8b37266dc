// The metadata of the offsets that Muster commits for partitions without one.
#include <muster/protocol/steering.hpp>

#include <gtest/gtest.h>

namespace muster::groups::start_metadata_test {

using protocol::is_start_offset;
using protocol::metadata_of_start;

TEST(StartMetadata, IsBase64ForEveryLengthOfOffset) {
  EXPECT_EQ(metadata_of_start(0), "bAAA/muster/start/0/");
  EXPECT_EQ(metadata_of_start(42), "bAAA/muster/start/42");
  EXPECT_EQ(metadata_of_start(123), "bAAA/muster/start/123///");
  EXPECT_EQ(metadata_of_start(1234), "bAAA/muster/start/1234//");
}

TEST(StartMetadata, IsRecognizedOnlyAtItsOffsetAlsoInTheFormOfRelease030) {
  for (const char* metadata : {"bAAA/muster/start/7/", "muster-start 7"}) {
    EXPECT_TRUE(is_start_offset(7, metadata)) << metadata;
    EXPECT_FALSE(is_start_offset(8, metadata)) << metadata;
  }
  for (const char* metadata : {"", "muster-start", "muster-start 70", "bAAA/muster/start/"}) {
    EXPECT_FALSE(is_start_offset(7, metadata)) << metadata;
  }
}

}  // namespace muster::groups::start_metadata_test
