#include "common/bounded_output.h"

#include <gmock/gmock.h>

#include "common/limits.h"

namespace skep {
namespace bounded_output_test {

using testing::ElementsAre;

TEST(BoundedOutputTest, KeepsShortOutputUnchanged) {
  BoundedOutput output({10});
  output.add("01234");
  output.add("56789");

  EXPECT_EQ(output.text(), "0123456789");
}

TEST(BoundedOutputTest, DropsTheMiddleAndReportsItsSize) {
  BoundedOutput output({8});
  output.add("0123456789");
  output.add("abcdef");

  EXPECT_EQ(output.text(), "0123\n[... 8 bytes cut ...]\ncdef");
}

TEST(BoundedOutputTest, StaysBoundedForLongOutput) {
  BoundedOutput output({1000});
  for (int i = 0; i < 10'000; ++i) output.add("0123456789");

  EXPECT_LT(output.text().size(), 1100U);
  EXPECT_THAT(output.text(), testing::HasSubstr("[... 99000 bytes cut ...]"));
}

class LineSplitterTest : public testing::Test {
 protected:
  LineSplitter splitter;
  std::vector<std::string> lines;
  LineSplitter::Sink sink = [this](std::string_view line) { lines.emplace_back(line); };
};

TEST_F(LineSplitterTest, AssemblesLinesFromChunks) {
  splitter.add("on", sink);
  splitter.add("e\r\ntwo\n\nth", sink);
  EXPECT_THAT(lines, ElementsAre("one", "two", ""));
  EXPECT_EQ(splitter.last(), "th");

  splitter.finish(sink);
  EXPECT_THAT(lines, ElementsAre("one", "two", "", "th"));
  EXPECT_EQ(splitter.last(), "th");
}

TEST_F(LineSplitterTest, SplitsAnOverlongLine) {
  splitter.add(std::string(kMaxLineLength.count + 5, 'x'), sink);
  splitter.finish(sink);

  ASSERT_EQ(lines.size(), 2U);
  EXPECT_EQ(lines[0].size(), kMaxLineLength.count);
  EXPECT_EQ(lines[1].size(), 5U);
}

}  // namespace bounded_output_test
}  // namespace skep
