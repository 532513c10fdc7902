#include <gmock/gmock.h>

#include "common/files.h"
#include "common/reasons/backup.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/backup/setup.h"
#include "coordinator/cli/known_secrets.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/repository_access.h"
#include "coordinator/state/transfer.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace backup_inputs_test {

class BackupInputsTest : public testing::Test {
 protected:
  Secret stored_password() const { return read_repository_access(context.state_dir)->password; }

  test::TempDirectory home;
  ClusterContext context{.config = {.backup = {.enabled = true, .repository = "rest:http://h/"}},
                         .state_dir = home / ".skep"};
};

TEST_F(BackupInputsTest, GeneratesThePasswordOnlyOnce) {
  EXPECT_FALSE(read_backup_inputs(context));
  ASSERT_TRUE(copy_backup_inputs(context));
  const Secret first = stored_password();
  ASSERT_TRUE(create_backup_password(context, Secret("from a concurrent command")));
  EXPECT_EQ(*read_file(home / "backup.password"), first.reveal() + "\n");

  ASSERT_TRUE(remove_file(home / "backup.password"));
  ASSERT_TRUE(copy_backup_inputs(context));
  EXPECT_EQ(stored_password(), first);
}

TEST_F(BackupInputsTest, ANamedPasswordFileMustContainText) {
  context.config.backup.password_file = home / "mine";
  EXPECT_FALSE(copy_backup_inputs(context));
  for (const char* text : {"\n", "\xff\xfe"}) {
    ASSERT_TRUE(replace_file(home / "mine", text));
    EXPECT_FALSE(copy_backup_inputs(context));
  }
}

TEST_F(BackupInputsTest, KeepsAndRedactsAReplacedPassword) {
  for (const char* password : {"old", "new"})
    ASSERT_TRUE(store_repository_access(context.state_dir, {.password = Secret(password)}));
  EXPECT_THAT(known_secrets(context), testing::IsSupersetOf({Secret("old"), Secret("new")}));
}

TEST_F(BackupInputsTest, PlanShowsAChangedLogin) {
  context.config.backup.environment_file = home / "env";
  ASSERT_TRUE(replace_file(home / "env", "# Login\nexport RESTIC_REST_PASSWORD='a=b'\r\n"));
  ASSERT_TRUE(copy_backup_inputs(context));
  EXPECT_THAT(known_secrets(context), testing::Contains(Secret("a=b")));
  std::vector<PlanLine> lines;
  ASSERT_TRUE(add_backup_input_changes(context, lines));
  EXPECT_TRUE(lines.empty());

  ASSERT_TRUE(replace_file(home / "env", "RESTIC_REST_PASSWORD=c\n"));
  ASSERT_TRUE(add_backup_input_changes(context, lines));
  EXPECT_EQ(lines.at(0).target, "backup.environment_file");
}

TEST_F(BackupInputsTest, ThePruneLoginStaysOnThisComputer) {
  context.config.backup.environment_file = home / "nodes";
  context.config.backup.prune = {.repository = "rest:http://h/",
                                 .environment_file = home / "prune"};
  ASSERT_TRUE(replace_file(home / "nodes", "RESTIC_REST_PASSWORD=appends\n"));
  ASSERT_TRUE(replace_file(home / "prune", "RESTIC_REST_PASSWORD=appends\n"));
  EXPECT_EQ(copy_backup_inputs(context).error().reason, Reason::PruneLoginOnNode);

  ASSERT_TRUE(replace_file(home / "prune", "RESTIC_REST_PASSWORD=deletes\n"));
  ASSERT_TRUE(copy_backup_inputs(context));
  EXPECT_EQ(read_prune_login(context).value().environment.begin()->second, Secret("deletes"));
  EXPECT_THAT(known_secrets(context), testing::Contains(Secret("deletes")));
  // The specs and the sealed state are made from these files.
  const auto state = export_state(context.state_dir, "vega", *read_ledger(context).value(), {}, 0);
  EXPECT_THAT(encode(state.value()), testing::HasSubstr("appends"));
  EXPECT_THAT(encode(state.value()), testing::Not(testing::HasSubstr("deletes")));

  context.config.backup.prune.reset();
  ASSERT_TRUE(copy_backup_inputs(context));
  EXPECT_FALSE(read_prune_login(context));
}

TEST_F(BackupInputsTest, RejectsOtherVariablesWithoutQuotingThem) {
  for (const char* text : {"RESTIC_PASSWORD_COMMAND=hunter2", "hunter2"}) {
    const auto variables = parse_backup_environment(text);
    ASSERT_FALSE(variables);
    EXPECT_THAT(variables.error().message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

}  // namespace backup_inputs_test
}  // namespace skep::coordinator
