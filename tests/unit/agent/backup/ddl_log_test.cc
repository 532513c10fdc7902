// What mariadb-backup gets to see of the schema changes during a backup.

#include "agent/backup/mariadb/ddl_log.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <future>

#include "agent/backup/jobs/ddl_log_filter.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep::backup::ddl_log_test {
namespace {

class DdlLog : public ::testing::Test {
 protected:
  DdlLog() { EXPECT_EQ(::mkfifo(fifo.c_str(), 0600), 0); }

  /// Returns what a reader of the FIFO gets, or "failed".
  std::string filtered(const std::string& log) {
    EXPECT_TRUE(replace_file(data / "ddl.log", log));
    auto serving =
        std::async(std::launch::async, serve_ddl_log, fifo, data.path(), std::stop_token());
    const Descriptor input(::open(fifo.c_str(), O_RDONLY | O_CLOEXEC));
    std::string text;
    EXPECT_TRUE(collect_into(text, mib(16))(input.get()));
    return serving.get() ? text : "failed";
  }

  test::TempDirectory data;
  std::string fifo = data / "fifo";
};

std::string entry(const std::string& fields) {
  return "2027-01-04 21:23:45\t" + fields + "\n";
}

TEST_F(DdlLog, LeavesOutWhatWouldDeleteFinalFilesOrFailTheBackup) {
  EXPECT_TRUE(replace_file(data / "app/reused.frm", ""));
  for (const char* harmful :
       {"DROP\tDATABASE\t0\tapp\t\t\t\t0\t\t\t", "CREATE\tDATABASE\t0\tgone\t\t\t\t0\t\t\t",
        "DROP\tMyISAM\t0\tapp\treused\t1\t\t0\t\t\t",
        "ALTER\tAria\t1\tapp\tt\t1\tInnoDB\t1\tapp\tt\t2"}) {
    EXPECT_EQ(filtered(entry(harmful)), "") << harmful;
  }
}

TEST_F(DdlLog, KeepsWhatOtherEnginesNeedHoweverMuchItIs) {
  std::string log;
  while (log.size() < mib(1).count) {
    log += entry("DROP\tAria\t0\tapp\tgone\t1\t\t0\t\t\t") +
           entry("ALTER\tInnoDB\t0\tapp\tt\t1\tMyISAM\t0\tapp\tt\t2") +
           entry("RENAME\tAria\t0\tapp\ta\t1\tAria\t0\tapp\tb\t1");
  }
  EXPECT_TRUE(filtered(log) == log);
}

TEST_F(DdlLog, AnEndlessLineFailsTheBackup) {
  EXPECT_EQ(filtered(std::string(99'999, 'x')), "failed");
}

TEST_F(DdlLog, NeedsNoReader) {
  std::stop_source stop;
  auto serving = std::async(std::launch::async, serve_ddl_log, fifo, data.path(), stop.get_token());
  stop.request_stop();
  EXPECT_TRUE(serving.get());
}

TEST(DdlRemovals, AJoinerRemovesOnlyTheDataFilesOfOtherEngines) {
  for (const char* harmful : {"app", "app/t.frm", "app/t#P#*"}) {
    EXPECT_FALSE(is_needed_removal(harmful)) << harmful;
  }
  EXPECT_TRUE(is_needed_removal("app/t.MAD"));
  EXPECT_TRUE(is_needed_removal("app/t.MYI"));
}

}  // namespace
}  // namespace skep::backup::ddl_log_test
