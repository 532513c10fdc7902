#include <gmock/gmock.h>

#include "coordinator/import/live/checksums.h"
#include "coordinator/import/live/compatibility.h"
#include "coordinator/import/live/follow.h"
#include "coordinator/import/live/local_writes.h"
#include "coordinator/import/live/outline.h"
#include "coordinator/import/live/rows.h"
#include "coordinator/import/live/saved_seed.h"
#include "protocol/mariadb/open_accounts.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::live_import {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

auto has_only_problem(const char* text) {
  return ElementsAre(Field(&Obstacle::problem, HasSubstr(text)));
}

struct ImportCompatibilityTest : testing::Test {
  ServerFacts source{.variables = {{"version", "10.11.9-MariaDB"},
                                   {"gtid_binlog_pos", "0-700-5,1700-1-1"},
                                   {"log_bin", "ON"},
                                   {"binlog_format", "ROW"},
                                   {"slaves_running", "0"},
                                   {"server_id", "1"}},
                     .privileges = {"ALL PRIVILEGES"},
                     .databases = {{"shop", "utf8mb4_bin"}},
                     .size = gib(1)};
  ServerFacts cluster{.variables = {{"version", "11.8.3-MariaDB"},
                                    {"log_bin", "ON"},
                                    {"log_slave_updates", "ON"},
                                    {"wsrep_gtid_mode", "ON"},
                                    {"wsrep_gtid_domain_id", "700"},
                                    {"server_id", "7000"}}};

  ServerFacts with(const char* name, const char* value) const {
    ServerFacts changed = source;
    changed.variables[name] = value;
    return changed;
  }
};

TEST_F(ImportCompatibilityTest, ChecksVersionAndPrivileges) {
  EXPECT_THAT(check_access(source, cluster), IsEmpty());
  EXPECT_THAT(check_access(with("version", "12.0.1"), cluster), has_only_problem("newer"));
  EXPECT_THAT(check_access(with("version", "10.2.44"), cluster), has_only_problem("older"));
  source.privileges = {"SELECT", "SHOW VIEW", "EVENT", "REPLICATION SLAVE", "BINLOG MONITOR"};
  EXPECT_EQ(check_access(source, cluster).at(0).problem, "the account lacks TRIGGER");
}

TEST_F(ImportCompatibilityTest, FollowsSomeVersionsOfMysql) {
  source.variables.erase("gtid_binlog_pos");
  for (const char* version : {"5.7.44-log", "8.0.33", "8.4.2"})
    EXPECT_THAT(check_access(with("version", version), cluster), IsEmpty());
  for (const char* version : {"5.6.51", "9.1.0"})
    EXPECT_THAT(check_access(with("version", version), cluster), has_only_problem("only 5.7"));
  cluster.variables["version"] = "10.11.9-MariaDB";
  EXPECT_THAT(check_access(with("version", "8.0.33"), cluster), has_only_problem("11.4"));
}

TEST_F(ImportCompatibilityTest, GivesAStatementForEachObstacleOfMysql) {
  source.login = {"'mover'@'%'", "caching_sha2_password"};
  source.variables["ssl_cipher"] = "AES";
  EXPECT_THAT(check_mysql(source, cluster, true), IsEmpty());
  source.variables["binlog_transaction_compression"] = "ON";
  source.json_columns = {{{"shop", "a`b"}, "doc", true}};
  EXPECT_THAT(
      incompatible("old", check_mysql(source, cluster, false)).explanation.fix,
      AllOf(Contains("SET PERSIST binlog_transaction_compression = 'OFF';"),
            Contains(HasSubstr("ALTER USER 'mover'@'%' IDENTIFIED WITH mysql_native_password")),
            Contains(
                AllOf(HasSubstr("`shop`.`a``b` MODIFY `doc` LONGTEXT"), HasSubstr("NOT NULL")))));
}

TEST_F(ImportCompatibilityTest, FilesNeedTheSameFormatAndAnEmptyCluster) {
  EXPECT_THAT(check_files(source, cluster), has_only_problem("not MariaDB 10.11"));
  source.variables["version"] = "11.8.1-MariaDB";
  source.variables["innodb_data_file_path"] = "ibdata1:12M:autoextend";
  cluster.occupied = {"skep"};
  EXPECT_THAT(check_files(source, cluster), IsEmpty());
  EXPECT_THAT(check_files(with("innodb_page_size", "8192"), cluster), has_only_problem("page"));
  EXPECT_THAT(check_files(with("innodb_encrypt_log", "ON"), cluster), has_only_problem("encrypt"));
  cluster.occupied.insert("other");
  EXPECT_THAT(check_files(source, cluster), has_only_problem("other"));
}

TEST_F(ImportCompatibilityTest, ChecksReplicationSettings) {
  EXPECT_THAT(check_replication(source, cluster), IsEmpty());
  const char* cases[][3] = {{"log_bin", "OFF", "no binary log"},
                            {"binlog_format", "MIXED", "MIXED"},
                            {"slaves_running", "1", "other servers"},
                            {"server_id", "7000", "server_id"},
                            {"gtid_binlog_pos", "0-1-5,700-1-1", "domain"},
                            {"lower_case_table_names", "1", "lower_case"}};
  for (const auto& [name, value, problem] : cases)
    EXPECT_THAT(check_replication(with(name, value), cluster), has_only_problem(problem));
  cluster.variables["log_bin"] = "OFF";
  EXPECT_THAT(check_replication(source, cluster), has_only_problem("the cluster writes no"));
}

TEST_F(ImportCompatibilityTest, NeedsSpaceAndEmptyDatabases) {
  cluster.databases = source.databases;
  EXPECT_THAT(check_contents(source, cluster, {{NodeId("sw1"), gib(2)}}), IsEmpty());
  EXPECT_THAT(check_contents(source, cluster, {{NodeId("sw1"), mib(2)}}), has_only_problem("sw1"));
  cluster.occupied = {"shop"};
  EXPECT_THAT(check_contents(source, cluster, {}), has_only_problem("already have tables"));
}

TEST(LiveImportTest, ParsesAUrlWithoutRevealingItsPassword) {
  const auto source = parse_source_url("mysql://a%40b:p@:/%22@db.example:3310/");
  ASSERT_TRUE(source);
  EXPECT_EQ(source->url(), "mariadb://a%40b@db.example:3310");
  EXPECT_THAT(client_option_file(*source).reveal(), HasSubstr(R"(password="p@:/\"")"));
  for (const char* url :
       {"http://u:secret@h", "mysql://u:secret", "mysql://u:secret@h:70000", "mysql://u:secret@",
        "mysql://u:secret@h/shop", "mysql://u%0A:secret@h", "mysql://u:secret@localhost"}) {
    const auto refused = parse_source_url(url);
    ASSERT_FALSE(refused) << url;
    EXPECT_THAT(refused.error().message, Not(HasSubstr("secret")));
  }
  EXPECT_FALSE(check_password(Secret("a\nhost=other")));
}

TEST(LiveImportTest, APositionHasTheHighestGtidOfEachDomain) {
  const GtidPosition position = GtidPosition::parse("0-1-9,0-1-8,2-3-4,").value();
  EXPECT_EQ(position.text(), "0-1-9,2-3-4");
  EXPECT_EQ(position.distance_to(GtidPosition::parse("0-1-12,2-3-1,5-1-1").value()), 4U);
  EXPECT_FALSE(GtidPosition::parse("NULL"));
}

TEST(LiveImportTest, FilePositionsAreOrderedByTheNumberOfTheFile) {
  const auto remainder = [](const char* from, const char* to) {
    return SourcePosition::parse(from).value().remainder_to(SourcePosition::parse(to).value());
  };
  EXPECT_EQ(remainder("log.999999:900", "log.1000000:4"), "the logs up to log.1000000");
  EXPECT_EQ(remainder("log.1000000:4", "log.999999:900"), "");
  EXPECT_EQ(remainder("log.000001:4", "log.000001:4"), "");
  EXPECT_EQ(remainder("log.000001:4", "log.000001:14"), "10 B");
  EXPECT_EQ(remainder("0-1-5", "0-1-7"), "2 transactions");
}

TEST(LiveImportTest, TheClusterMayHaveMoreIndexesButNotMoreColumns) {
  const Outline source{"a\ttable a.t", "a\tcolumn a.t.id int", "a\ttrigger a.log"};
  Outline cluster = source;
  cluster.insert({"a\tindex a.t (id)", "b\ttable b.t"});
  EXPECT_THAT(outline_differences(source, cluster, {"a"}), IsEmpty());
  cluster.erase("a\ttrigger a.log");
  cluster.insert("a\tcolumn a.t.more int");
  EXPECT_THAT(outline_differences(source, cluster, {"a"}),
              ElementsAre("the cluster lacks the trigger a.log",
                          "only the cluster has the column a.t.more int"));
}

TEST(LiveImportTest, AnyStatementThatNamesATableMayHaveChangedIt) {
  const LocalWrites writes{.tables = {"`a`.`rows`"},
                           .statements = {"!RENAME TABLE a.ex TO tmp,", "!  `q``r` TO Ex2"}};
  for (const char* table : {"rows", "ex", "tmp", "q`r", "ex2"})
    EXPECT_TRUE(writes.may_have_changed({"a", table})) << table;
  for (const char* table : {"e", "row", "mp"})
    EXPECT_FALSE(writes.may_have_changed({"a", table})) << table;
}

TEST(LiveImportTest, ASavedSeedKeepsBytesThatAreNotUtf8) {
  const test::TempDirectory directory;
  EXPECT_FALSE(read_saved_seed(directory.path()).value());
  const Catalog catalog{
      {{"shop", "latin1_bin"}}, "t\xe9", "\xff", {{"DO '\xe9'", {.database = "shop"}}}};
  ASSERT_TRUE(save_seed(directory.path(), {"old:3306", "uuid", "0-1-5", catalog}));
  const Catalog read = read_saved_seed(directory.path()).value().value().catalog;
  EXPECT_EQ(read.databases, catalog.databases);
  EXPECT_EQ(read.tables + read.accounts + read.programs.at(0).statement,
            "t\xe9\xff"
            "DO '\xe9'");
}

TEST(LiveImportTest, RowsKeepNullApartFromText) {
  const protocol::Table table{.columns = {{"a", "text"}, {"b", "text"}, {"c", "uuid"}}};
  EXPECT_EQ(row_literal(table, {"1", "NULL", "0", "NULL", "0", "'"}).value(),
            "(NULL,_binary'NULL','''')");
  EXPECT_FALSE(row_literal(table, {"1"}));
}

TEST(LiveImportTest, FiltersSequencesAndUnrelatedDatabasesButNotAccounts) {
  EXPECT_THAT(make_import_spec({.unrelated = {"my_lab"}}, false, {{"shop", "ids"}})->ignored_tables,
              AllOf(Contains("my\\_lab.%"), Contains("shop.ids"), Not(Contains("mysql.%"))));
}

TEST(LiveImportTest, ASourceCannotMakeTheSpecsTooLargeToSend) {
  const protocol::TableName sequence{"shop", "ids"};
  EXPECT_TRUE(make_import_spec({}, false, std::vector(4'000, sequence)));
  EXPECT_FALSE(make_import_spec({}, false, std::vector(5'000, sequence)));
}

TEST(LiveImportTest, DistrustsItsRecord) {
  const auto record = parse_record(R"({"url": "mariadb://u@h", "unrelated": ["a", "mysql"]})");
  EXPECT_THAT(record.value().unrelated, ElementsAre("a"));
  for (const char* text : {"", "[]", R"({"url": 1})", R"({"url": "mariadb://u:p@h"})",
                           R"({"url": "mariadb://u@h", "databases": ["skep"]})"})
    EXPECT_EQ(parse_record(text).error().code, Code::Corrupt) << text;
}

TEST(LiveImportTest, NamesTheAccountsThatHaveGainedRights) {
  EXPECT_THAT(
      accounts_with_new_rights({"1 a@%", "2 b@%", "3 c@%"}, {"1 a@%", "2 b@%", "4 b@%", "5 d e@%"}),
      ElementsAre("b@%", "d e@%"));
}

TEST(LiveImportTest, APlaceholderTakesNoLoginFromAnAccountOfTheCluster) {
  const auto placeholder = [](const std::string& account) {
    return protocol::create_placeholders_sql({account}, {"root@localhost", "app@%"});
  };
  EXPECT_THAT(placeholder("root@%"), AllOf(HasSubstr("'root'@'%'"), HasSubstr("ACCOUNT LOCK")));
  EXPECT_THAT(placeholder("a@b@10.%"), HasSubstr("'a@b'@'10.%'"));
  for (const char* account : {"app@%", "app@10.%", "@%", "mysql.sys@localhost", "a_role"})
    EXPECT_EQ(placeholder(account), "") << account;
}

TEST(LiveImportTest, EveryMemberMustEqualTheSource) {
  std::vector<Reading> readings;
  for (const char* name : {"source", "sw1", "sw2"})
    readings.push_back(
        {NodeId(name), {.kind = protocol::TableKind::Table, .rows = 2, .checksum = 7}});
  EXPECT_EQ(difference_from_source(readings), "");
  readings[2].table.checksum = 8;
  EXPECT_EQ(difference_from_source(readings), "source: 2 rows; sw2: 2 rows, other values");
}

}  // namespace
}  // namespace skep::coordinator::live_import
