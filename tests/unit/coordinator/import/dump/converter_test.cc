#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/coordinator/import/dump/convert.h"

namespace skep::coordinator::dump {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Converter, RewritesWhatWouldNotReplicate) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"CREATE TABLE t (engine INT) ENGINE=Aria PAGE_CHECKSUM=1 COMMENT='ENGINE=CSV';",
       "CREATE TABLE t (engine INT) ENGINE=InnoDB COMMENT='ENGINE=CSV';"},
      {"CREATE TABLE t (i INT) /*!50100 PARTITION BY KEY (i) (PARTITION p ENGINE = MyISAM) */;",
       "CREATE TABLE t (i INT) /*!50100 PARTITION BY KEY (i) (PARTITION p ENGINE = InnoDB) */;"},
      {"alter table t add engine int, engine memory;",
       "alter table t add engine int, engine InnoDB;"},
      {"CREATE SEQUENCE s increment by 1 cache 1000 nocycle;",
       "CREATE SEQUENCE s increment by 1 NOCACHE nocycle;"},
      {"INSERT DELAYED INTO t VALUES ('ENGINE=CSV');", "INSERT INTO t VALUES ('ENGINE=CSV');"},
      {"SET @a=@@AUTOCOMMIT, @@AUTOCOMMIT=0;", "SET @a=@@AUTOCOMMIT, @skipped=0;"},
      {"SET @@SESSION.wsrep_on=OFF, sql_mode='';", "SET @skipped=0, sql_mode='';"},
      {"/*!40101 SET /* a */ b=1 */;", "SET /*! b=1 */;"},
      {"/*!50112 PREPARE s FROM @a */; /*!50112 EXECUTE s */; DO 1;", "DO 1;"},
      {"SET GLOBAL a=1, b=2;", "SET @skipped=0 , @skipped=0;"},
      {"LOCK TABLES t WRITE; CHANGE MASTER TO MASTER_LOG_POS=4; DO 1;", "DO 1;"},
      {"CREATE SCHEMA a;", "CREATE DATABASE IF NOT EXISTS a;"},
      {"USE mysql; DROP TABLE db; USE skep; DELETE FROM writer; USE a; DROP DATABASE mysql;",
       "USE a;"}};
  for (const auto& [input, expected] : cases) {
    const Converted result = convert(input);
    EXPECT_EQ(result.sql, expected);
    EXPECT_THAT(result.findings.refusals, ElementsAre()) << input;
  }
}

TEST(Converter, RefusesWhatItCannotConvert) {
  for (const std::string input :
       {"CREATE TABLE t (i INT) ENGINE=MRG_MyISAM;",
        "CREATE TABLE t (a INT, b INT AUTO_INCREMENT, PRIMARY KEY (a, b)) ENGINE=MyISAM;",
        "CREATE TABLE t (a TEXT COLLATE utf8mb4_0900_ai_ci);",
        "UPDATE mysql.user SET Host='%';",
        "INSERT INTO mysql.user (User, Password) VALUES ('a', PASSWORD('b'));",
        "INSERT INTO mysql.db VALUES ('%');",
        "DROP TABLE t, mysql.db;",
        "DROP USER a, root;",
        "SET STATEMENT wsrep_on=0 FOR DELETE FROM t;",
        "LOAD DATA INFILE 'a' INTO TABLE t;",
        "CREATE VIEW v AS SELECT 1 FROM mysql.db;",
        "CREATE TABLE t LIKE mysql.db;",
        "ROLLBACK;",
        "CALL p();",
        "EXECUTE IMMEDIATE 'DO 1';",
        "ALTER VIEW v AS SELECT 1;",
        "ALTER TABLE t RENAME TO mysql.t;",
        "RENAME TABLE t TO u, skep.writer TO v;",
        "USE `#mysql50#mysql`;",
        "source other.sql;",
        "\\! id;"}) {
    const Converted result = convert("\n" + input);
    EXPECT_EQ(result.sql, "");
    EXPECT_THAT(result.findings.refusals, ElementsAre(HasSubstr("line 2: "))) << input;
  }
}

TEST(Converter, ChecksTheDumpAgainstTheCluster) {
  EXPECT_THAT(convert("USE live; CREATE TABLE t (i INT);", {.database = "copy"}).findings.refusals,
              ElementsAre(HasSubstr("live.t")));
  EXPECT_THAT(convert("DROP TABLE a; DROP TABLE b;", {}).findings.refusals,
              ElementsAre(HasSubstr("--database")));
  EXPECT_THAT(convert("DO 123456;", {.max_allowed_packet = {8}}).findings.refusals,
              ElementsAre(HasSubstr("max_allowed_packet")));
  const Target target{.database = "a", .tables = {"a.kept", "a.t", "a.u", "b.t"}};
  EXPECT_THAT(convert("DROP TABLE x, t; TRUNCATE u; DROP DATABASE b;", target).findings.overwritten,
              ElementsAre("a.t", "a.u", "b.t"));
}

TEST(Converter, ReportsMissingKeysAndDefiners) {
  const Findings findings = convert(R"(
    CREATE TABLE a (i INT); CREATE TABLE b (i INT); ALTER TABLE b ADD PRIMARY KEY (i);
    CREATE TABLE v (i INT) ENGINE=MyISAM; DROP TABLE v;
    CREATE DEFINER=`gone`@`%` VIEW v AS SELECT 1;)")
                                .findings;
  EXPECT_THAT(findings.without_primary_key, ElementsAre("shop.a"));
  EXPECT_THAT(findings.converted, ElementsAre());
  EXPECT_THAT(findings.missing_definers, ElementsAre("gone@%"));
}

TEST(GrantTables, ConvertsGlobalPrivAndSkipsProtectedUsers) {
  const Converted result = convert(R"(USE mysql;
    INSERT INTO db (Host, Db, User, Select_priv, Drop_priv) VALUES
      ('%','a\\_b','u','Y','N'), ('%','a','app','Y','Y');
    CREATE TABLE global_priv (Host CHAR(9), User CHAR(9), Priv TEXT, PRIMARY KEY (Host, User));
    INSERT INTO global_priv VALUES ('localhost','root','{}'), ('%','app','{}'),
      ('%','u','{"access":256,"authentication_string":"*AB","ssl_type":1,"account_locked":true}');)",
                                   {.declared_users = {"app"}});
  EXPECT_EQ(result.sql, "");
  EXPECT_THAT(
      result.account_statements,
      ElementsAre("CREATE USER IF NOT EXISTS 'u'@'%' IDENTIFIED VIA mysql_native_password "
                  "USING '*AB' REQUIRE SSL ACCOUNT LOCK",
                  "GRANT PROCESS ON *.* TO 'u'@'%'", "GRANT SELECT ON `a\\_b`.* TO 'u'@'%'"));
  EXPECT_THAT(result.findings.protected_accounts, ElementsAre("app@%", "root@localhost"));
}

TEST(GrantTables, AnUnknownPluginNeverLeavesAnAccountWithoutAPassword) {
  const Converted result = convert(
      "INSERT INTO mysql.user (Host, User, plugin, ssl_cipher) VALUES ('%','u','pam',_binary '');");
  EXPECT_THAT(result.account_statements, ElementsAre(HasSubstr("USING 'invalid'")));
  EXPECT_THAT(result.findings.needs_password, ElementsAre("u@%"));
}

}  // namespace
}  // namespace skep::coordinator::dump
