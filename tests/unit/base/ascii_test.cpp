#include <base/ascii.hpp>

#include <gtest/gtest.h>

namespace muster::base::ascii_test {

TEST(Ascii, CaseChangesOnlyTheLettersAToZ) {
  EXPECT_EQ(lower_case("@AZ[`az{\xC4"), "@az[`az{\xC4");
  EXPECT_EQ(upper_case("@AZ[`az{\xE4"), "@AZ[`AZ{\xE4");
  EXPECT_TRUE(same_ignoring_case("Sasl_SSL", "sASL_ssl"));
  EXPECT_FALSE(same_ignoring_case("[", "{"));
  EXPECT_FALSE(same_ignoring_case("ssl", "ss"));
  EXPECT_TRUE(contains_ignoring_case("my-Orders", "oRDer"));
  EXPECT_TRUE(contains_ignoring_case("", ""));
  EXPECT_FALSE(contains_ignoring_case("order", "orders"));
}

TEST(Ascii, LettersAndDigitsExcludeTheirNeighbours) {
  for (const char c : std::string_view("09AZaz")) EXPECT_TRUE(is_letter_or_digit(c)) << c;
  for (const char c : std::string_view("/:@[`{\xE4")) EXPECT_FALSE(is_letter_or_digit(c)) << c;
}

TEST(Ascii, TrimRemovesOnlyTheGivenBlanksAtTheEnds) {
  EXPECT_EQ(trim(" \t\n\v\f\ra b\x01 "), "a b\x01");
  EXPECT_EQ(trim(" \ta\n ", " "), "\ta\n");
  EXPECT_EQ(java_trim("\x01 a b\xA0\x1F"), "a b\xA0");
  const std::string_view blank = "  ";
  EXPECT_EQ(java_trim(blank), "");
  EXPECT_EQ(trim(blank), "");
  EXPECT_EQ(static_cast<const void*>(trim(blank).data()), blank.data());
}

TEST(Ascii, HexKeepsLeadingZeros) {
  EXPECT_EQ(hex_byte(0x0A) + hex_byte(0xFF), "0aff");
  EXPECT_EQ(hex_number(0x0123456789ABCDEFU), "0123456789abcdef");
}

}  // namespace muster::base::ascii_test
