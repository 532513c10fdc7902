#include "common/names.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace skep {
namespace names_test {

TEST(NamesTest, AreInTheOrderOfTheLibrary) {
  const std::vector<std::string> names{"", {'\0'}, "a", "ab", "b", "Z", "\x7f", "\xc3\xa4", "\xff"};
  for (const std::string& a : names) {
    for (const std::string& b : names) EXPECT_EQ(NameOrder{}(a, b), a < b) << a << " " << b;
  }
}

}  // namespace names_test
}  // namespace skep
