#include "common/mountinfo.h"

#include <gmock/gmock.h>

namespace skep::mountinfo_test {

using testing::ElementsAre;
using testing::FieldsAre;
using testing::IsEmpty;

TEST(Mountinfo, ParsesLinesWithAndWithoutOptionalFields) {
  EXPECT_THAT(parse_mountinfo("36 25 0:32 /docker /mnt rw shared:1 master:2 - btrfs /dev/vdb rw\n"
                              "37 25 254:3 / /a\\040b rw - xfs /dev/vdc rw\n"),
              ElementsAre(FieldsAre("0:32", "/docker", "/mnt", "btrfs", "/dev/vdb"),
                          FieldsAre("254:3", "/", "/a b", "xfs", "/dev/vdc")));
}

TEST(Mountinfo, AcceptsAnEmptySource) {
  EXPECT_THAT(parse_mountinfo("36 25 0:32 / /run rw - tmpfs  rw\n"),
              ElementsAre(FieldsAre("0:32", "/", "/run", "tmpfs", "")));
}

TEST(Mountinfo, SkipsMalformedLines) {
  EXPECT_THAT(parse_mountinfo("\n27 1\n27 1 254:1 / / rw -\n27 - xfs /dev/a rw\n"), IsEmpty());
}

TEST(Mountinfo, DecodesOnlyCompleteOctalEscapes) {
  EXPECT_EQ(unescape_kernel_path("a\\134\\040"), "a\\ ");
  EXPECT_EQ(unescape_kernel_path("a\\089\\04"), "a\\089\\04");
}

}  // namespace skep::mountinfo_test
