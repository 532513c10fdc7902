#include "coordinator/render/redactor.h"

#include <gmock/gmock.h>

#include "common/files.h"
#include "coordinator/cli/known_secrets.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace redactor_test {

TEST(RedactorTest, RecognizesSecretsThatItWasNotGiven) {
  Redactor redactor({Secret("unused")});
  EXPECT_EQ(redactor.redact("join SWMTKN-1-a-b failed"), "join [secret] failed");
  EXPECT_EQ(redactor.redact("CREATE USER a IDENTIFIED BY 'pw'"),
            "CREATE USER a IDENTIFIED BY [secret]");
  EXPECT_EQ(redactor.redact("denied (using password: YES)"), "denied (using password: YES)");
}

TEST(RedactorTest, FollowsAPrivateKeyAcrossLines) {
  Redactor redactor({Secret("unused")});
  const std::string header = "-----BEGIN PRIVATE KEY-----";
  EXPECT_EQ(redactor.redact(header + "\nMIGH\n-----END PRIVATE KEY-----"), header + "[secret]");
  EXPECT_EQ(redactor.redact("12:00 " + header), "12:00 " + header);
  EXPECT_EQ(redactor.redact("12:00 " + std::string(64, 'A')), "12:00 [secret]");
  EXPECT_EQ(redactor.redact("12:00 AA=="), "12:00 [secret]");
  EXPECT_EQ(redactor.redact("12:01 ready"), "12:01 ready");
}

TEST(RedactorTest, KnowsEveryVersionOfEveryStoredSecret) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory.path();
  ASSERT_TRUE(replace_file(context.state_dir + "/secrets/gossip_key.1", "first\n"));
  ASSERT_TRUE(replace_file(context.state_dir + "/secrets/gossip_key.2", "second\n"));
  ASSERT_TRUE(replace_file(context.state_dir + "/secrets/password.app.0", "third"));
  EXPECT_EQ(Redactor(known_secrets(context)).redact("first second third fourth"),
            "[secret] [secret] [secret] fourth");
}

}  // namespace redactor_test
}  // namespace skep::coordinator
