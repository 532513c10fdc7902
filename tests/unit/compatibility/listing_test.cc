// Checks that a listing tells breaking changes from additions.

#include <gmock/gmock.h>

#include "tests/unit/compatibility/types.h"

namespace skep::compatibility {
namespace listing_test {

using testing::ElementsAre;
using testing::IsEmpty;

enum class Color : std::uint8_t { Red, Green };

constexpr protocol::EnumNames<2> enum_names(Color) {
  return {"red", "green"};
}

struct Lamp {
  std::optional<std::uint32_t> watts;
  std::vector<Color> colors;
};

void fields(const Lamp& m, auto&& f) {
  f("watts", m.watts);
  f("colors", m.colors);
}

std::vector<std::string> changes_since(const std::string& released) {
  Listing current;
  list_type<Lamp>(current, "lamp");
  return missing(parse_listing(released), current);
}

TEST(ListingTest, AllowsNewFieldsAndEnumerators) {
  EXPECT_THAT(changes_since("lamp watts:uint32?"), IsEmpty());
  EXPECT_THAT(changes_since("lamp colors:[enum]\nlamp.colors \"green\""), IsEmpty());
}

TEST(ListingTest, FindsWhatWasRemovedRenamedOrRetyped) {
  EXPECT_THAT(changes_since("lamp.switch on:bool"), ElementsAre("lamp.switch"));
  EXPECT_THAT(changes_since("lamp power:uint32?"), ElementsAre("lamp power:uint32?"));
  EXPECT_THAT(changes_since("lamp watts:uint32"), ElementsAre("lamp watts:uint32"));
  EXPECT_THAT(changes_since("lamp.colors \"blue\""), ElementsAre("lamp.colors \"blue\""));
}

TEST(ListingTest, RoundTripsLongAndEmptyEntries) {
  const Listing listing{{"a", {std::string(60, 'x'), std::string(60, 'y')}}, {"b", {}}};
  EXPECT_EQ(parse_listing(format_listing(listing)), listing);
}

}  // namespace listing_test
}  // namespace skep::compatibility
