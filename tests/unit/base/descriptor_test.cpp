#include <base/descriptor.hpp>

#include <fcntl.h>
#include <gtest/gtest.h>

namespace muster::base::descriptor_test {

int open_one() { return ::open("/dev/null", O_RDONLY | O_CLOEXEC); }
bool is_open(int number) { return ::fcntl(number, F_GETFD) >= 0; }

TEST(OwnedDescriptor, IsClosedByItsLastOwnerOrWhenItIsReplaced) {
  const int first = open_one();
  const int second = open_one();
  {
    Descriptor owner(first);
    Descriptor next(std::move(owner));
    owner = Descriptor();
    EXPECT_TRUE(is_open(first));
    next = Descriptor(second);
    EXPECT_FALSE(is_open(first));
    EXPECT_TRUE(is_open(second));
  }
  EXPECT_FALSE(is_open(second));
}

TEST(OwnedDescriptor, StaysOpenWhenReleased) {
  const Descriptor next(Descriptor(open_one()).release());
  EXPECT_TRUE(is_open(next.get()));
}

}  // namespace muster::base::descriptor_test
