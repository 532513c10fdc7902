#include "coordinator/ssh/saved_image.h"

#include <gmock/gmock.h>

#include "common/reasons/docker.h"

namespace skep::coordinator::install {
namespace saved_image_test {

/// Returns a tar member of 200 bytes.
std::string member(std::string name, std::string text) {
  name.resize(124);
  name += "00000000310";
  name.resize(512);
  text.resize(200, ' ');
  text.resize(512);
  return name + text;
}

TEST(SavedImageTest, FindsTheIdInBothLayouts) {
  const std::string id(64, 'a');
  for (const std::string& config : {id + ".json", "blobs/sha256/" + id}) {
    const std::string tar =
        member("layer.tar", "") + member("manifest.json", R"([{"Config":")" + config + "\"}]");
    EXPECT_EQ(saved_image_id(tar), "sha256:" + id);
    EXPECT_EQ(saved_image_id(tar.substr(0, 1550)), "");
  }
}

TEST(SavedImageTest, RejectsOtherFiles) {
  for (const char* manifest : {"", "[]", "[1]", "[{},{}]", R"([{"Config":"x.json"}])"})
    EXPECT_EQ(saved_image_id(member("manifest.json", manifest)), "") << manifest;
  EXPECT_EQ(saved_image_id(std::string(2000, '7')), "");
  EXPECT_EQ(read_saved_image("/nonexistent.tar").error().reason, Reason::ImageArchiveMissing);
}

}  // namespace saved_image_test
}  // namespace skep::coordinator::install
