#include "agent/runtime/executor/keys.h"

#include <gmock/gmock.h>
#include <sys/stat.h>

#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep::agent::executor {
namespace keys_test {

using testing::HasSubstr;

class KeysTest : public testing::Test {
 protected:
  test::TempDirectory directory;
  GenerateKey desired{directory / "tls/key.pem",
                      directory / "tls/request.pem",
                      "sw1",
                      {"DNS:sw1", "IP:10.77.0.11"}};

  std::string text(const std::string& path) { return read_file(path)->value_or(""); }
};

TEST_F(KeysTest, CreatesAPrivateKeyAndARequest) {
  ASSERT_TRUE(ensure_key(desired));

  EXPECT_THAT(text(desired.key_path), HasSubstr("BEGIN PRIVATE KEY"));
  EXPECT_THAT(text(desired.request_path), HasSubstr("BEGIN CERTIFICATE REQUEST"));
  struct stat info {};
  ASSERT_EQ(::stat(desired.key_path.c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777U, 0600U);
}

TEST_F(KeysTest, SecondRunChangesNothing) {
  ASSERT_TRUE(ensure_key(desired));
  const std::string key = text(desired.key_path);
  const std::string request = text(desired.request_path);

  ASSERT_TRUE(ensure_key(desired));

  EXPECT_EQ(text(desired.key_path), key);
  EXPECT_EQ(text(desired.request_path), request);
}

TEST_F(KeysTest, NewNamesReplaceTheRequestButNotTheKey) {
  ASSERT_TRUE(ensure_key(desired));
  const std::string key = text(desired.key_path);
  const std::string request = text(desired.request_path);
  desired.names = {"DNS:sw1", "IP:10.77.0.12"};

  ASSERT_TRUE(ensure_key(desired));

  EXPECT_EQ(text(desired.key_path), key);
  EXPECT_NE(text(desired.request_path), request);
}

TEST_F(KeysTest, RegeneratesATruncatedRequest) {
  ASSERT_TRUE(ensure_key(desired));
  ASSERT_TRUE(replace_file(desired.request_path, "-----BEGIN CERT"));

  ASSERT_TRUE(ensure_key(desired));

  EXPECT_THAT(text(desired.request_path), HasSubstr("END CERTIFICATE REQUEST"));
}

TEST_F(KeysTest, NeverReplacesAKeyItCannotRead) {
  ASSERT_TRUE(replace_file(desired.key_path, "what is this"));

  EXPECT_FALSE(ensure_key(desired));
  EXPECT_EQ(text(desired.key_path), "what is this");
}

TEST_F(KeysTest, RejectsAnInvalidName) {
  desired.names = {"IP:not-an-address"};

  EXPECT_FALSE(ensure_key(desired));
}

}  // namespace keys_test
}  // namespace skep::agent::executor
