#include "agent/reconcilers/host/users/reconciler.h"
#include "common/reasons/host.h"
#include "tests/support/host_fixture.h"

namespace skep::agent::users {
namespace users_test {

using testing::HasSubstr;
using testing::IsEmpty;

class UsersTest : public support::HostFixture {};

TEST_F(UsersTest, ReservesEachIdOnce) {
  ASSERT_TRUE(run<UsersReconciler>());
  ASSERT_TRUE(run<UsersReconciler>());
  EXPECT_EQ(host->changes().size(), 2 * kServiceUsers.size());
  EXPECT_THAT(*host->files.text("/etc/passwd"), HasSubstr("skep-db:x:60901:"));
  EXPECT_THAT(*host->files.text("/etc/group"), HasSubstr("skep-db:x:60901:"));
}

TEST_F(UsersTest, ConvergesAfterAnyPowerCut) {
  EXPECT_GT(support::check_power_cuts<UsersReconciler>(context), 10);
}

TEST_F(UsersTest, RefusesASecondUserWithTheSameId) {
  host->files.put("/etc/passwd", "skep-db:x:60901:60901\nalice:x:60901:100\n");
  EXPECT_THAT(error_text(run<UsersReconciler>()), HasSubstr("usermod --uid NEW_ID alice"));
  EXPECT_THAT(host->changes(), IsEmpty());
}

TEST_F(UsersTest, RefusesItsNameWithAnotherId) {
  host->files.put("/etc/passwd", "skep-db:x:1000:1000\n");
  EXPECT_THAT(error_text(run<UsersReconciler>()), HasSubstr("usermod --uid 60901 skep-db"));
}

TEST_F(UsersTest, RefusesAGroupFromADirectoryService) {
  host->more_tools = [](const RunTool& tool) -> std::optional<EffectResult> {
    if (tool.argv[1] != "group") return std::nullopt;
    return ToolResult{.status = 2, .out = "staff:*:60902:alice\n"};
  };
  EXPECT_THAT(error_text(run<UsersReconciler>()), HasSubstr("groupmod --gid NEW_ID staff"));
}

TEST_F(UsersTest, DoesNotKeepAnExistingMemberDown) {
  const auto tolerates = [&] {
    std::vector<EffectResult> results;
    for (const Effect& probe : probes()) results.push_back(host->execute(probe));
    return UsersReconciler(context).is_tolerable(refusal(Reason::UserIdInUse, ""), results);
  };
  EXPECT_FALSE(tolerates());
  host->files.put("/var/lib/skep/consul/node-id", "");
  EXPECT_TRUE(tolerates());
}

}  // namespace users_test
}  // namespace skep::agent::users
