#include "common/explanation.h"

#include <gtest/gtest.h>

#include "common/reasons/storage.h"

namespace skep {
namespace explanation_test {

Error disk_refusal() {
  return refusal(Reason::NoUsableDisk, "no disk",
                 {.cause = "Both hold data.", .evidence = {"vda", "vdb"}, .fix = {"add one"}});
}

TEST(ExplanationTest, FullTextLabelsEachPartOnce) {
  EXPECT_EQ(full_text(disk_refusal()),
            "no disk\n"
            "  Cause     Both hold data.\n"
            "  Evidence  vda\n"
            "            vdb\n"
            "  Fix       add one");
  EXPECT_EQ(full_text("no disk", {}), "no disk");
}

TEST(ExplanationTest, OneLineHasNoLineBreaks) {
  EXPECT_EQ(one_line(disk_refusal()),
            "no disk. Cause: Both hold data. Evidence: vda, vdb. Fix: add one");
  EXPECT_EQ(one_line("denied\n  by the registry\n", {.evidence = {"a\nb"}}),
            "denied by the registry. Evidence: a b");
  EXPECT_EQ(one_line(""), "");
}

TEST(ExplanationTest, AddingContextKeepsReasonAndExplanation) {
  const Error error = disk_refusal().within("sw1");
  EXPECT_EQ(error.code, Code::Refused);
  EXPECT_EQ(error.reason, Reason::NoUsableDisk);
  EXPECT_EQ(error.explanation, disk_refusal().explanation);
}

}  // namespace explanation_test
}  // namespace skep
