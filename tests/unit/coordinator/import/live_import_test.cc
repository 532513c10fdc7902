#include <gmock/gmock.h>

#include "coordinator/import/live/checksums.h"
#include "coordinator/import/live/compatibility.h"
#include "coordinator/import/live/follow.h"
#include "coordinator/import/live/rows.h"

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
  source.variables.erase("gtid_binlog_pos");
  EXPECT_THAT(check_access(source, cluster), has_only_problem("MySQL"));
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
