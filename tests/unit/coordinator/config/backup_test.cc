#include <gmock/gmock.h>

#include "coordinator/policy/explain/setting_changes.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace backup_test {

ParsedConfig parse_backup(const std::string& value) {
  return parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\nbackup: " + value + "\n");
}

TEST(BackupConfigTest, OnlyThePlaygroundHasADefaultRepository) {
  EXPECT_TRUE(parse_backup("").config.backup.binlog.enabled);
  EXPECT_FALSE(parse_backup("false").config.backup.enabled);
  EXPECT_FALSE(parse_backup("false").config.backup.binlog.enabled);

  const std::string hosts = starter_config(provider_type("hosts"), "vega");
  EXPECT_FALSE(parse_config("skep.yaml", hosts).config.backup.enabled);
  EXPECT_EQ(parse_config("skep.yaml", hosts + "backup: {verify: daily}\n").errors.size(), 1U);
}

TEST(BackupConfigTest, AcceptsEachKindOfRepository) {
  const std::string keys = ", ssh_key_file: id, known_hosts_file: hosts";
  for (const std::string& entries : std::vector<std::string>{
           "/mnt/backups", "s3:s3.amazonaws.com/b", "s3:http://10.0.0.1:9000/b/p",
           "rest:https://h:8000/", "sftp:me@h:/srv" + keys, "sftp://me@h:2222//srv" + keys})
    EXPECT_TRUE(parse_backup("{repository: " + entries + "}").errors.empty()) << entries;
}

TEST(BackupConfigTest, RejectsABadLocationWithoutQuotingIt) {
  for (const std::string location :
       {"", "backups", "rclone:x", "s3://bucket/p", "s3:https://h/", "rest:h", "/mnt/../etc",
        "rest:https://me:hunter2@h/", "sftp://me:hunter2@h/p", "sftp:h:/p", "sftp:me@-oX:/p"}) {
    const auto errors = parse_backup("{repository: \"" + location + "\"}").errors;
    ASSERT_EQ(errors.size(), 1U) << location;
    EXPECT_THAT(errors[0].message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

TEST(BackupConfigTest, PlanShowsTheScheduleAsWritten) {
  for (const std::string text : {"daily 23:59", "sunday 02:00", "every 6h", "every 1m", "off"}) {
    const BackupConfig backup = parse_backup("{schedule: " + text + "}").config.backup;
    EXPECT_EQ(list_backup_settings(backup).at("backup.schedule"), text);
  }
  const Utc first(parse_backup("{schedule: monday 03:00}").config.backup.schedule.offset);
  EXPECT_EQ(std::chrono::weekday(std::chrono::floor<std::chrono::days>(first)).iso_encoding(), 1U);
}

TEST(BackupConfigTest, PlanShowsWhetherBackupsAreReplayed) {
  const BackupConfig backup = parse_backup("{replay: false}").config.backup;
  EXPECT_EQ(list_backup_settings(backup).at("backup.replay"), "false");
}

TEST(BackupConfigTest, PruneNeedsSomethingThatTheNodesLack) {
  const auto parse_prune = [](const std::string& prune) {
    return parse_backup("{repository: 'rest:https://h/', prune: " + prune + "}");
  };
  for (const char* prune : {"{environment_file: env}", "{repository: /srv/restic}"}) {
    EXPECT_TRUE(parse_prune(prune).errors.empty()) << prune;
    EXPECT_TRUE(parse_prune(prune).config.backup.append_only) << prune;
  }
  for (const char* prune : {"{}", "{ca_file: ca}", "{repository: 'rest:https://me:pw@h/'}",
                            "{environment_file: env}, append_only: false"})
    EXPECT_EQ(parse_prune(prune).errors.size(), 1U) << prune;
  EXPECT_TRUE(parse_backup("{prune: {}}").config.backup.prune);
}

TEST(BackupConfigTest, RejectsInvalidValues) {
  for (const char* value :
       {"true", "{schedule: daily 24:00}", "{schedule: every 0m}", "{schedule: daily 02:00 CET}",
        "{verify: every 366d}", "{keep: {last: 0}}", "{binlog: {keep: 7}}", "{ca_file: ca.pem}",
        "{repository: 'sftp:me@h:/p', ssh_key_file: id}"})
    EXPECT_EQ(parse_backup(value).errors.size(), 1U) << value;
}

}  // namespace backup_test
}  // namespace skep::coordinator
