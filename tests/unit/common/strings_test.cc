#include "common/strings.h"

#include <gmock/gmock.h>

#include <cstdint>
#include <set>

namespace skep::strings_test {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(Strings, SplitKeepsEmptyPartsExceptTheLast) {
  EXPECT_THAT(split(",a,,b,", ','), ElementsAre("", "a", "", "b"));
  EXPECT_THAT(split("", ','), IsEmpty());
}

TEST(Strings, CarriageReturnsAreRemovedOnlyOnRequest) {
  EXPECT_THAT(split_lines("a\r\n\nb"), ElementsAre("a\r", "", "b"));
  EXPECT_THAT(split_crlf_lines("a\r\n\nb\n"), ElementsAre("a", "", "b"));
}

TEST(Strings, FieldsAreNeverEmpty) {
  EXPECT_THAT(split_fields("  a\t b\r\n"), ElementsAre("a", "b"));
  EXPECT_THAT(split_fields(" "), IsEmpty());
}

TEST(Strings, ExtractsSubstrings) {
  EXPECT_EQ(first_line("a\nb"), "a");
  EXPECT_EQ(first_line("a"), "a");
  EXPECT_EQ(text_between("x,pid=12,fd=3", "pid=", ","), "12");
  EXPECT_EQ(text_between("pid=12", "pid=", ","), "12");
  EXPECT_EQ(text_between("fd=3,", "pid=", ","), "");
}

TEST(Strings, Trims) {
  EXPECT_EQ(trim("\t a b\r\n"), "a b");
  EXPECT_EQ(trim(" \n"), "");
  EXPECT_EQ(trim("/ a/", "/"), " a");
  EXPECT_EQ(trim_right(" a \n"), " a");
}

TEST(Strings, TruncatesAtCharacterBoundaries) {
  EXPECT_EQ(truncated("a€b", 3), "a");
  EXPECT_EQ(truncated("a€b", 4), "a€");
  EXPECT_EQ(truncated("a€b", 9), "a€b");
  EXPECT_EQ(last_bytes("a€b", 3), "b");
  EXPECT_EQ(last_bytes("a€b", 4), "€b");
  EXPECT_EQ(last_bytes("a€b", 0), "");
  EXPECT_EQ(truncated(std::string(20, '\x80'), 10).size(), 7U);
}

TEST(Strings, ChangesCaseOfAsciiOnly) {
  EXPECT_EQ(to_upper("az-9é"), "AZ-9é");
  EXPECT_EQ(to_lower("AZ-9É"), "az-9É");
}

TEST(Strings, ClassifiesText) {
  EXPECT_TRUE(is_blank(""));
  EXPECT_FALSE(is_blank(" a"));
  EXPECT_TRUE(is_digits("007"));
  EXPECT_FALSE(is_digits(""));
  EXPECT_FALSE(is_digits("-1"));
}

TEST(Strings, ContainsMatchesSubstringsOfTextButWholeItemsOfLists) {
  EXPECT_TRUE(contains("db10", "db1"));
  EXPECT_FALSE(contains(split_fields("db10 db2"), "db1"));
  EXPECT_TRUE(contains(split_fields("db10 db2"), "db2"));
}

TEST(Strings, JoinsAnyRange) {
  EXPECT_EQ(join({"", "a", "b"}, ","), ",a,b");
  EXPECT_EQ(join(std::set<std::string_view>{"b", "a"}, ", "), "a, b");
  EXPECT_EQ(join({}, ","), "");
}

TEST(Strings, Pluralizes) {
  EXPECT_EQ(plural(0, "node"), "0 nodes");
  EXPECT_EQ(plural(1U, "node"), "1 node");
}

TEST(Strings, ParseIntegerIsStrict) {
  EXPECT_EQ(parse_integer<int>("-12"), -12);
  EXPECT_EQ(parse_integer<int>("ff", 16), 255);
  for (const char* text : {"", " 1", "1\n", "+1", "-1", "1.0", "65536"}) {
    EXPECT_EQ(parse_integer<std::uint16_t>(text), std::nullopt) << text;
  }
  int value = 7;
  EXPECT_FALSE(parse_integer_into("1x", value));
  EXPECT_EQ(value, 7);
  EXPECT_TRUE(parse_integer_into("1", value));
  EXPECT_EQ(value, 1);
}

TEST(Strings, ParseLeadingIntegerIgnoresTheRest) {
  EXPECT_EQ(parse_leading_integer<int>("12.4"), 12);
  EXPECT_EQ(parse_leading_integer<int>("v12"), std::nullopt);
}

}  // namespace skep::strings_test
