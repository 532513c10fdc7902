// The decisions and stream handling of the jobs that make and restore backups.

#include <fcntl.h>
#include <gtest/gtest.h>

#include <future>

#include "agent/backup/jobs/mbstream.h"
#include "agent/backup/jobs/upload_spool.h"
#include "agent/backup/mariadb/foreign_stream.h"
#include "agent/backup/mariadb/scratch_options.h"
#include "agent/backup/mariadb/tool_errors.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/restore/fixed_settings.h"
#include "agent/backup/restore/verification.h"
#include "common/reasons/backup.h"
#include "common/reasons/policy.h"
#include "common/spawn.h"
#include "common/strings.h"

namespace skep::backup::jobs_test {
namespace {

constexpr const char* kBackupPosition = "e6ab775d-05d6-11f2-8067-621ac0559f6b:29";

std::string number(std::uint64_t value, int size) {
  std::string bytes;
  for (int i = 0; i < size; ++i, value >>= 8U) bytes += static_cast<char>(value & 0xffU);
  return bytes;
}

std::string chunk(char type, const std::string& path) {
  return "XBSTCK01" + number(0, 1) + type + number(path.size(), 4) + path;
}

std::string payload(const std::string& path, const std::string& content) {
  return chunk('P', path) + number(content.size(), 8) + number(0, 12) + content;
}

Result<StreamSummary> forward(const std::string& input, std::string& output, int capacity = 1 << 20,
                              const PathCheck& check_path = {}) {
  Pipe from = make_pipe().value();
  Pipe to = make_pipe().value();
  ::fcntl(to.write.get(), F_SETPIPE_SZ, capacity);
  EXPECT_TRUE(write_fully(from.write.get(), input));
  from.write.close();
  auto summary = forward_mbstream(
      from.read.get(), to.write.get(), Duration{0}, [] { return false; },
      [](const StreamSummary&) { return Result<void>{}; }, check_path);
  to.write.close();
  EXPECT_TRUE(collect_into(output, mib(1))(to.read.get()));
  return summary;
}

TEST(Mbstream, KnowsWhichFilesHaveNotEnded) {
  std::string output;
  const auto summary = forward(payload("a", "1") + payload("xtrabackup_info", "partial = N\n") +
                                   chunk('E', "xtrabackup_info"),
                               output);
  EXPECT_EQ(summary.value().open_files, std::set<std::string>{"a"});
  EXPECT_EQ(summary.value().info, "partial = N\n");
}

TEST(ForeignStream, NoPathThatLeadsOutsideIsPassedOn) {
  for (const std::string path : {"../evil", "/evil", "a/../../evil", "a/b/evil", "evil.ibd.qp"}) {
    for (const std::string& input :
         {payload(path, "x"), chunk('R', "a") + number(path.size(), 4) + path}) {
      std::string output;
      EXPECT_FALSE(forward(input, output, 1 << 20, check_stream_path)) << path;
      EXPECT_EQ(output.find("evil"), std::string::npos);
    }
  }
  EXPECT_TRUE(check_stream_path("./shop/p#P#p0.ibd"));
}

TEST(ForeignStream, MustBeAFullBackupOfTheSameSeries) {
  const auto info = [](const std::string& version, const std::string& partial) {
    return "tool_version = 11.8.1\nserver_version = " + version + "\npartial = " + partial +
           "\nincremental = N\n";
  };
  EXPECT_TRUE(check_backup_info(info("11.8.3-MariaDB-log", "N"), "11.8"));
  EXPECT_FALSE(check_backup_info(info("10.11.9-MariaDB", "N"), "11.8"));
  EXPECT_FALSE(check_backup_info(info("11.8.3-MariaDB", "Y"), "11.8"));
  EXPECT_FALSE(check_backup_info("", "11.8"));
}

TEST(ForeignStream, KeepsNoOptionThatNamesAFileOrAPlugin) {
  EXPECT_EQ(format_options("[mysqld]\ninnodb_page_size=8192\nplugin_load=evil\n!include /x\n"
                           "innodb_undo_directory=/etc\ninnodb_page_size=1 init_file=/x\n"),
            "[mysqld]\ninnodb_page_size=8192\n");
}

TEST(Mbstream, PassesEveryByteAndReadsThePosition) {
  for (const std::string prefix : {"xtrabackup_", "mariadb_backup_"}) {
    const std::string forged = payload(prefix + "binlog_info", "forged.000001\t4\t\n");
    const std::string input =
        chunk('S', "a") + number(7, 8) + chunk('R', "a") + number(1, 4) + "b" + chunk('D', "b") +
        payload(prefix + "galera_info", std::string(kBackupPosition) + " 700\n") +
        payload(prefix + "binlog_info", "mysql-bin.000003\t379\t700-7000-26\n") +
        payload("app/t.ibd", forged) + chunk('E', "app/t.ibd");
    std::string output;
    const StreamSummary summary = forward(input, output).value();
    EXPECT_EQ(output, input);
    EXPECT_EQ(summary.size.count, input.size());
    EXPECT_EQ(to_string(summary.position.value()), kBackupPosition);
    EXPECT_EQ(summary.binlog.value().file, "mysql-bin.000003");
    EXPECT_EQ(summary.binlog.value().offset, 379U);
  }
}

TEST(Mbstream, RejectsEveryTruncatedChunk) {
  const std::string whole = payload("ibdata1", "pages");
  for (std::size_t size = 1; size < whole.size(); ++size) {
    std::string output;
    EXPECT_FALSE(forward(whole.substr(0, size), output)) << size;
  }
}

TEST(Mbstream, StopsWhenTheUploadStalls) {
  std::string output;
  const auto summary = forward(payload("ibdata1", std::string(20'000, 'x')), output, 4096);
  ASSERT_FALSE(summary);
  EXPECT_EQ(summary.error().code, Code::TimedOut);
}

TEST(UploadSpool, AcceptsInputDuringAStallAndKeepsItsOrder) {
  std::string part;
  for (int i = 0; part.size() < mib(70).count; ++i)
    part += std::to_string(i) + std::string(999, 'x');
  Pipe from = make_pipe().value();
  Pipe to = make_pipe().value();
  auto moving = std::async(std::launch::async, [&] {
    const Descriptor output = std::move(to.write);
    return move_with_spool(from.read.get(), output.get(),
                           {testing::TempDir(), Duration{10}, [](Bytes) { return true; }}, {});
  });
  EXPECT_TRUE(write_fully(from.write.get(), part));
  std::string output;
  auto reading = std::async(std::launch::async, collect_into(output, gib(1)), to.read.get());
  EXPECT_TRUE(write_fully(from.write.get(), part));
  from.write.close();
  EXPECT_TRUE(moving.get());
  EXPECT_TRUE(reading.get());
  EXPECT_TRUE(output == part + part);
}

TEST(UploadSpool, LeavesTheInputWaitingIfThereIsNoSpace) {
  Pipe from = make_pipe().value();
  const Pipe to = make_pipe().value();
  ::fcntl(to.write.get(), F_SETPIPE_SZ, 4096);
  EXPECT_TRUE(write_fully(from.write.get(), std::string(5'000, 'x')));
  from.write.close();
  std::stop_source stop;
  const auto refuse = [&](Bytes) {
    stop.request_stop();
    return false;
  };
  EXPECT_FALSE(move_with_spool(from.read.get(), to.write.get(),
                               {testing::TempDir(), Duration{0}, refuse}, stop.get_token()));
  std::string rest;
  EXPECT_TRUE(collect_into(rest, mib(1))(from.read.get()));
  EXPECT_EQ(rest.size(), 5'000U - 4096);
}

bool marks_backup(std::optional<int> status, std::string_view log) {
  return blame_backup(tool_error("mariadbd", status, log)).reason == Reason::BackupDamaged;
}

TEST(Verification, BlamesTheBackupOnlyForItsOwnFaults) {
  EXPECT_TRUE(marks_backup(1, "[ERROR] InnoDB: Database page corruption"));
  EXPECT_TRUE(marks_backup(134, ""));
  EXPECT_FALSE(marks_backup(137, ""));
  EXPECT_FALSE(marks_backup(127, "sh: mariadbd: not found"));
  EXPECT_FALSE(marks_backup(std::nullopt, ""));
  EXPECT_FALSE(marks_backup(1, "write failed: No space left on device"));
}

TEST(Verification, ReportsEachDamagedTableOnce) {
  std::vector<SqlRow> report{{"mysql.db", "check", "warning", "1 client is using the table"},
                             {"mysql.db", "check", "status", "OK"}};
  EXPECT_TRUE(judge_check_report(report));
  report.push_back({"app.t", "check", "Error", "Tablespace is missing"});
  report.push_back({"app.t", "check", "error", "Corrupt"});
  const auto judged = judge_check_report(report);
  ASSERT_FALSE(judged);
  EXPECT_EQ(join(judged.error().explanation.evidence, "|"), "app.t: Tablespace is missing");
}

TEST(BackupFailure, NamesItsCause) {
  const auto reason = [](std::string_view log) {
    return explain_backup_failure(tool_error("mariadb-backup", 1, log)).reason;
  };
  EXPECT_EQ(reason("Was only able to copy log from 1 to 2, not 3; try increasing "
                   "innodb_log_file_size\nmariabackup: Stopping log copying thread."),
            Reason::BackupRedoOverrun);
  EXPECT_EQ(reason("failed to execute query BACKUP STAGE BLOCK_DDL: Deadlock found"),
            Reason::BackupInterrupted);
  EXPECT_EQ(reason("Starting BACKUP STAGE START\nError: cannot read ./app/t.ibd"),
            Reason::BackupToolFailed);
}

TEST(ScratchOptions, TakeOverOnlyWhatConcernsTheData) {
  EXPECT_EQ(scratch_option_file({"log_bin=mysql-bin", "event_scheduler=ON", "init_file=/x",
                                 "ft_.skip_grant_tables", "plugin_load=a\nskip_grant_tables",
                                 "lower_case_table_names=1", "loose_innodb_page_size=8K"}),
            scratch_option_file({}) + "lower_case_table_names=1\nloose_innodb_page_size=8K\n");
  EXPECT_EQ(scratch_option_file({"read_only=ON", "gtid_domain_id=703", "init_slave=DO 0"}),
            scratch_option_file({}));
  EXPECT_EQ(scratch_time_zone({"default_time_zone=+02:00"}), "LOCAL-02:00");
}

TEST(ScratchOptions, GrowWithTheDataAndTheHost) {
  EXPECT_EQ(restore_sizes(mib(20), {}, gib(64), 1), ScratchSizes{});
  EXPECT_EQ(restore_sizes(gib(1024), gib(100), mib(100), 0), ScratchSizes{});
  EXPECT_EQ(restore_sizes(gib(3), gib(1), gib(64), 4), (ScratchSizes{gib(4), mib(512), 4}));
  EXPECT_EQ(restore_sizes(gib(1024), gib(100), gib(64), 96), (ScratchSizes{gib(32), gib(4), 16}));
}

TEST(StagedCopy, KeepsOnlyTheDatabase) {
  for (const char* name : {"mysql-bin.000003", "skep-intact", "xtrabackup_info", "master.info"}) {
    EXPECT_TRUE(is_leftover_file(name)) << name;
  }
  for (const char* name : {"aria_log.00000001", "ibdata1", "undo001", "grastate.dat"}) {
    EXPECT_FALSE(is_leftover_file(name)) << name;
  }
}

TEST(FixedSettings, ABackupThatNeedsOthersIsRefusedButNotBlamed) {
  const std::string options = "[mysqld]\ninnodb_page_size=8192\n";
  EXPECT_TRUE(check_page_size(options, {"innodb_page_size=8K"}));
  const auto checked = check_page_size(options, {});
  ASSERT_FALSE(checked);
  EXPECT_EQ(checked.error().reason, Reason::RestoreNeedsOtherSettings);
  EXPECT_TRUE(folds_table_names({"lower_case_table_names=1"}));
  EXPECT_FALSE(folds_table_names({}));
  EXPECT_TRUE(check_name_is_folded("shop/order@0020items@G0.frm"));
  EXPECT_FALSE(check_name_is_folded("shop/order@0020Items.frm"));
  EXPECT_FALSE(check_name_is_folded("Shop/orders.frm"));
}

}  // namespace
}  // namespace skep::backup::jobs_test
