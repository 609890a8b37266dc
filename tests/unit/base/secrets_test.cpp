#include <base/secrets.hpp>

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace muster::base {
namespace {

std::string without_secret(std::string_view secret, std::string_view text) {
  SecretFilter filter;
  filter.add(secret);
  return filter.hide(text);
}

TEST(SecretFilter, HidesThePartsOfAValueButNotItsKeys) {
  constexpr std::string_view configs =
      R"(limit=5,jaas=Module password="a,b=c d";,url=x://me:tiger@h,key=YWJjZA==)";
  EXPECT_EQ(without_secret(configs, configs), "[hidden]");
  EXPECT_EQ(without_secret(configs, "line 5: limit, password=a,b=c d"),
            "line 5: limit, password=[hidden]");
  EXPECT_EQ(without_secret(configs, "tiger or YWJjZA=="), "[hidden] or [hidden]");
}

TEST(SecretFilter, HidesWhatWasCutOrOverlaps) {
  EXPECT_EQ(without_secret("0123456789abc", "got 012345678"), "got [hidden]");
  EXPECT_EQ(without_secret("abcd,abcde1,cdef", "abcdef abcde2"), "[hidden] [hidden]e2");
}

TEST(RememberedSecrets, BelongToOnePluginAndOnlyThoseOfGroupsExpire) {
  remember_secret("one", "tiger", /*of_group=*/false);
  remember_secret("one", "zebra", /*of_group=*/true);
  EXPECT_EQ(hide_secrets("one/export", "tiger zebra"), "[hidden] [hidden]");
  EXPECT_EQ(hide_secrets("other", "tiger"), "tiger");
  for (int i = 0; i < 300; ++i)
    remember_secret("one", std::to_string(i) + std::string(32'000, 'x'), /*of_group=*/true);
  EXPECT_EQ(hide_secrets("one", "tiger zebra"), "[hidden] zebra");
}

TEST(SealedOptions, EqualOnlyTheSameValues) {
  const std::string sealed = sealed_options("a=[hidden]; b=1", "a=x; b=1");
  EXPECT_TRUE(same_options(sealed, "a=x; b=1"));
  EXPECT_FALSE(same_options(sealed, sealed_options("a=[hidden]; b=1", "a=y; b=1")));
  EXPECT_FALSE(same_options(sealed, sealed + "; c=keep"));
  EXPECT_EQ(sealed_options("b=1", "b=1"), "b=1");
}

TEST(SealedOptions, AreShownWithoutTheDigestAndWithoutOlderValues) {
  const std::string sealed = sealed_options("a=[hidden]; b=1", "a=x; b=1");
  EXPECT_EQ(shown_options(sealed + "; c=keep", ""), "a=[hidden]; b=1; c=keep");
  EXPECT_EQ(shown_options("a=x; b=1", sealed), "a=[hidden]; b=1");
  EXPECT_EQ(shown_options("a=old; er; b=1", sealed), "a=[hidden]");
  EXPECT_EQ(shown_options("b=1; gone.configs=k=v; w", ""), "b=1; gone.configs=[hidden]");
  EXPECT_EQ(shown_options("", sealed), "");
}

}  // namespace
}  // namespace muster::base
