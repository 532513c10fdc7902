#include "common/base64.h"

#include <gtest/gtest.h>

namespace skep::base64_test {

TEST(Base64Test, MatchesTheVectorsOfRfc4648) {
  for (const auto& [bytes, text] :
       {std::pair{"", ""}, {"f", "Zg=="}, {"fo", "Zm8="}, {"foobar", "Zm9vYmFy"}}) {
    EXPECT_EQ(encode_base64(bytes), text);
    EXPECT_EQ(decode_base64(text), bytes);
  }
}

TEST(Base64Test, DecodesWrappedBinaryData) {
  for (std::string bytes; bytes.size() <= 256; bytes += static_cast<char>(bytes.size())) {
    std::string text = encode_base64(bytes);
    for (std::size_t pos = 76; pos < text.size(); pos += 77) text.insert(pos, "\n");
    EXPECT_EQ(decode_base64(text + "\r\n"), bytes);
  }
}

TEST(Base64Test, RejectsMalformedText) {
  for (const char* text : {"Zg", "Zg=", "Zm9*", "Zm9v-mFy", "Zg==Zg==", "===="}) {
    EXPECT_FALSE(decode_base64(text)) << text;
  }
}

}  // namespace skep::base64_test
