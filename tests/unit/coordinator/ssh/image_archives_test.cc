#include "coordinator/ssh/image_archives.h"

#include <gtest/gtest.h>

#include "common/files.h"
#include "common/reasons/docker.h"
#include "common/sha256.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::install {
namespace image_archives_test {

TEST(ImageArchivesTest, ABundledImageNeedsAListedAndIntactArchive) {
  const skep::test::TempDirectory directory;
  const auto problem = [&] {
    const auto verified = verify_archives(directory.path(), {"consul:1", "skep/mariadb:11.8-2"});
    return verified ? Reason::None : verified.error().reason;
  };
  const std::string text(100'000, 'x');
  EXPECT_EQ(problem(), Reason::ImageArchiveMissing);
  ASSERT_TRUE(replace_file(directory / "SHA256SUMS", sha256(text) + "  mariadb-11.8-2.tar\n"));
  EXPECT_EQ(problem(), Reason::ImageArchiveMissing);
  ASSERT_TRUE(replace_file(directory / "mariadb-11.8-2.tar", text.substr(1)));
  EXPECT_EQ(problem(), Reason::ImageArchiveCorrupt);
  ASSERT_TRUE(replace_file(directory / "mariadb-11.8-2.tar", text));
  EXPECT_EQ(problem(), Reason::None);
}

}  // namespace image_archives_test
}  // namespace skep::coordinator::install
