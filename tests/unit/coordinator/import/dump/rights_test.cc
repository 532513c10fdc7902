// Whatever gives anybody rights is written by Skep, and listed.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/load_grants.h"
#include "tests/unit/coordinator/import/dump/convert.h"

namespace skep::coordinator::dump {
namespace rights_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

std::vector<std::string> final_programs(const std::string& dump) {
  std::vector<std::string> statements;
  for (const Program& program : convert(dump).programs) statements.push_back(program_sql(program));
  return statements;
}

TEST(AccountStatements, AreRebuiltPostponedAndListed) {
  const Converted result = convert(R"(
    CREATE USER a@10.0.0.1 /* c */ IDENTIFIED BY "it's" /*!80000 x */;
    GRANT SELECT ON t TO b IDENTIFIED VIA ed25519 USING PASSWORD('p'); -- c
    GRANT r TO CURRENT_USER(); GRANT PROXY ON a TO b; SET ROLE r; INSTALL PLUGIN p SONAME 'p';)");
  EXPECT_EQ(result.sql, "");
  EXPECT_EQ(result.account_statements.at(0),
            "CREATE USER IF NOT EXISTS a@10.0.0.1 IDENTIFIED BY 'it''s'");
  EXPECT_THAT(
      result.findings.account_statements,
      ElementsAre("CREATE USER IF NOT EXISTS a@10.0.0.1 IDENTIFIED BY '...'",
                  "GRANT SELECT ON `shop`.t TO b IDENTIFIED VIA ed25519 USING PASSWORD('...')",
                  "GRANT r TO root@localhost", "SET ROLE r",
                  "INSTALL PLUGIN IF NOT EXISTS p SONAME 'p'"));
  EXPECT_THAT(result.findings.accounts, ElementsAre("a@10.0.0.1", "b@%"));
}

TEST(AccountStatements, NeverChangeAProtectedAccount) {
  for (const std::string input :
       {"DROP USER root@localhost;", "SET PASSWORD = 'x';", "GRANT ALL ON *.* TO mysql;",
        "GRANT ALL ON a.to TO root@localhost IDENTIFIED BY 'x';",
        "ALTER USER 'root '@localhost ACCOUNT LOCK;",
        "ALTER USER 'root\\0x'@localhost ACCOUNT LOCK;", "RENAME USER a TO skep_monitor;",
        "DROP USER a, CURRENT_USER;", "REVOKE ADMIN OPTION FOR r FROM root@localhost;",
        "SET PASSWORD FOR a = '', PASSWORD FOR root = '';", "SET DEFAULT ROLE r FOR a, @x = f();",
        "CREATE USER a / b;"})
    EXPECT_THAT(convert(input).account_statements, IsEmpty()) << input;
}

TEST(AccountStatements, TakeNoSqlFromTheRowsOfGrantTables) {
  EXPECT_THAT(convert(R"(USE mysql;
    INSERT INTO user (Host, User, max_updates) VALUES ('%','u','1, evil');
    INSERT INTO tables_priv (Host, User, Db, Table_name, Table_priv)
      VALUES ('%','u','a','t','Select,ALL ON *.* TO evil #');
    INSERT INTO procs_priv (Host, User, Routine_type, Proc_priv)
      VALUES ('%','u','*.* TO evil #','Execute');)")
                  .account_statements,
              ElementsAre("CREATE USER IF NOT EXISTS 'u'@'%' IDENTIFIED VIA mysql_native_password",
                          "GRANT SELECT ON `a`.`t` TO 'u'@'%'"));
}

TEST(AccountStatements, AreRefusedAmongTheProgramsOfADump) {
  const std::string event = "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1;\n";
  const std::string restore = "/*!50003 SET sql_mode = @saved_sql_mode */;\n";
  for (const std::string change :
       {"CREATE USER evil;\n", "INSERT INTO mysql.db (User) VALUES ('evil');\n"}) {
    EXPECT_THAT(convert(event + change + restore).findings.refusals,
                ElementsAre(HasSubstr("line 2: ")));
    EXPECT_THAT(convert(change + event + restore + change).findings.refusals, IsEmpty());
  }
}

TEST(Programs, KeepTheirDefinersAndAreListed) {
  const std::string dump = R"(
    /*!50001 CREATE VIEW v AS SELECT 1 AS a */;
    /*!50003 CREATE*/ /*!50017 DEFINER=event@db.example*/ /*!50003 TRIGGER g BEFORE INSERT ON t FOR EACH ROW DO 1 */;
    CREATE PROCEDURE other.p() DO 1; /*!50001 DROP VIEW IF EXISTS v*/;
    /*!50001 CREATE ALGORITHM=MERGE */ /*!50013 DEFINER=`r` SQL SECURITY DEFINER */ /*!50001 VIEW `v` AS select 2 */;)";
  EXPECT_EQ(convert(dump).sql, "");
  EXPECT_THAT(final_programs(dump),
              ElementsAre("CREATE ALGORITHM=MERGE DEFINER=`r` VIEW `v` /*! AS select 2 */",
                          "CREATE DEFINER=`event`@`db.example` TRIGGER g /*! BEFORE INSERT ON t "
                          "FOR EACH ROW DO 1 */",
                          "CREATE DEFINER=`root`@`localhost` PROCEDURE other.p () DO 1"));
  EXPECT_THAT(
      convert(dump).findings.definers,
      ElementsAre(Pair("event@db.example", ElementsAre("shop.g")), Pair("r", ElementsAre("shop.v")),
                  Pair("root@localhost", ElementsAre("other.p"))));
}

TEST(Programs, StayDropped) {
  EXPECT_THAT(final_programs(R"(
    CREATE VIEW a AS SELECT 1; CREATE VIEW b AS SELECT 1; DROP VIEW a, b;
    CREATE FUNCTION f() RETURNS INT RETURN 1; DROP FUNCTION F;
    CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW DO 1; DROP TABLE t;
    CREATE PROCEDURE other.p() DO 1; DROP DATABASE other;)"),
              IsEmpty());
}

TEST(Programs, AProvisionalCopyHasOnlyTheRightsOfTheStandIn) {
  const auto programs = convert(R"(CREATE DEFINER=root@localhost VIEW v AS SELECT f();
    CREATE FUNCTION f() RETURNS INT SQL SECURITY INVOKER RETURN 1;)")
                            .programs;
  EXPECT_EQ(provisional_sql(programs.at(0), {"s", "h"}),
            "CREATE DEFINER=`s`@`h` SQL SECURITY INVOKER VIEW v AS SELECT f()");
  EXPECT_EQ(provisional_sql(programs.at(1), {"s", "h"}),
            "CREATE DEFINER=`s`@`h` FUNCTION f () RETURNS INT SQL SECURITY DEFINER RETURN 1");
}

TEST(Programs, RunOnlyInAScriptThatUsesThem) {
  const std::string dump = R"(CREATE TABLE t (i INT); INSERT INTO t VALUES (1);
    CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW DO 1; CREATE FUNCTION a.f() RETURNS INT RETURN 1;
    CREATE TABLE u (i INT); INSERT INTO u VALUES (1); DO SETVAL(s, 1, 0);)";
  EXPECT_FALSE(convert(dump).runs_programs);
  for (const char* use : {"INSERT INTO t VALUES (2);", "INSERT INTO v VALUES (2);",
                          "DELETE FROM u;", "SET @a = a.f();"})
    EXPECT_TRUE(convert(dump + use).runs_programs) << use;
}

TEST(Programs, ComeFromRowsUnlessTheDumpDefinesThem) {
  EXPECT_THAT(final_programs(R"(USE a; CREATE PROCEDURE p() DO 1;
    INSERT INTO mysql.proc (db, name, type, definer, security_type, sql_data_access, body) VALUES
      ('a','p','PROCEDURE','u@%','DEFINER','NO_SQL','DO 2'), ('a','q','PROCEDURE','role','DEFINER','NO_SQL','DO 3'),
      ('mysql','r','PROCEDURE','u@%','DEFINER','NO_SQL','DO 4');)"),
              ElementsAre(HasSubstr("p () DO 1"),
                          "CREATE OR REPLACE DEFINER=`role` PROCEDURE `q` () NO SQL SQL SECURITY "
                          "DEFINER COMMENT ''\nDO 3"));
}

TEST(Programs, EventsAreDisabledIfTheyWouldRun) {
  const std::string dump = "CREATE EVENT a.e ON SCHEDULE EVERY 1 DAY DO DO 1;";
  EXPECT_THAT(convert(dump).findings.disabled_events, IsEmpty());
  EXPECT_THAT(convert(dump, {.runs_events = true}).findings.disabled_events, ElementsAre("a.e"));
}

TEST(Databases, AreListedAsChangedOrRead) {
  const Findings findings =
      convert(
          "CREATE VIEW v AS SELECT a.i FROM lab.a; DROP TABLE t, b.t; USE c; USE skep; DO "
          "mysql.f();",
          {.database = "shop", .databases = {"shop", "lab", "mysql", "secret"}})
          .findings;
  EXPECT_THAT(findings.databases, ElementsAre("b", "c", "shop"));
  EXPECT_THAT(findings.read_databases, ElementsAre("lab"));
}

TEST(Databases, AGrantHasNoWildcards) {
  EXPECT_EQ(grant_on_database("ALL", "m_sq%\\`"), "ALL ON `m\\_sq\\%\\\\```.*");
  const std::string longest(61, 'a');
  EXPECT_EQ(grant_on_database("ALL", longest + "_%"), "ALL ON `" + longest + "\\__`.*");
}

}  // namespace rights_test
}  // namespace skep::coordinator::dump
