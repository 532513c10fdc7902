
#include <gmock/gmock.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/runtime/executor/identities.h"
#include "common/files.h"
#include "tests/support/temp_directory.h"
#include "tests/support/test_certificates.h"

namespace skep::agent::executor {
namespace keys_test {

using testing::HasSubstr;
using testing::StartsWith;

class KeysTest : public testing::Test {
 protected:
  test::TempDirectory directory;
  std::string path = directory / "keys/galera.pem";

  GeneratedKey stored(const std::string& label) { return read_key({path, label}).value(); }
  static unsigned mode(const std::string& file) {
    struct stat info {};
    return ::stat(file.c_str(), &info) == 0 ? info.st_mode & 0777U : 0;
  }
};

TEST_F(KeysTest, CreatesAPrivateKeyAndAStableRequest) {
  ASSERT_TRUE(generate_key({path, "sw1/1"}));
  EXPECT_EQ(mode(path), 0600U);
  EXPECT_THAT(stored("sw1/1").key.reveal(), HasSubstr("BEGIN PRIVATE KEY"));
  const std::string request = stored("sw1/1").request;
  EXPECT_THAT(request, StartsWith("-----BEGIN CERTIFICATE REQUEST"));
  EXPECT_EQ(stored("sw1/1").request, request);
}

TEST_F(KeysTest, IgnoresAKeyThatIsMissingDamagedOrLabeledDifferently) {
  EXPECT_TRUE(stored("sw1/10").key.empty());
  ASSERT_TRUE(generate_key({path, "sw1/10"}));
  EXPECT_TRUE(stored("sw1/1").key.empty());
  const Secret first = stored("sw1/10").key;
  ASSERT_TRUE(generate_key({path, "sw1/10"}));
  ASSERT_TRUE(replace_file(path, "sw1/10\n" + first.reveal() + stored("sw1/10").request));
  EXPECT_TRUE(stored("sw1/10").key.empty()) << "the request belongs to another key";
}

TEST_F(KeysTest, InspectsTheFilesAndModesOfAnInstalledIdentity) {
  const InstallIdentity install{directory / "galera", ::getegid(), test::self_signed(), "r1"};
  const std::string key = install.directory + "/key.pem";
  const auto problem = [&] {
    const auto found =
        inspect_identity({install.directory, install.group}, SystemClock().now().utc);
    return found.defect ? found.defect->predicate : "";
  };
  EXPECT_EQ(problem(), "is missing");
  ASSERT_TRUE(install_identity(install));
  EXPECT_EQ(problem(), "");
  EXPECT_EQ(mode(key), 0640U);
  for (const mode_t wrong : {0600U, 0644U}) {
    ASSERT_EQ(::chmod(key.c_str(), wrong), 0);
    EXPECT_EQ(problem(), "has the wrong owner or mode");
    ASSERT_TRUE(install_identity(install));
    EXPECT_EQ(problem(), "");
  }
}

}  // namespace keys_test
}  // namespace skep::agent::executor
