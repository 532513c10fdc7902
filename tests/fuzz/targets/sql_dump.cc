// The target for the dumps that `skep import` reads.

#include <algorithm>

#include "common/check.h"
#include "coordinator/import/dump/converter.h"
#include "tests/fuzz/targets/targets.h"

namespace skep::fuzz {
namespace {

namespace dump = coordinator::dump;

constexpr const char* kTablesDump = R"(/*!40101 SET @OLD=@@SQL_MODE, NAMES utf8mb4 */;
CREATE DATABASE /*!32312 IF NOT EXISTS*/ `shop` COLLATE utf8mb4_bin;
USE `shop`;
DROP TABLE IF EXISTS `t`, u;
CREATE TABLE `t` (`id` int NOT NULL, a text, PRIMARY KEY (`id`)) ENGINE=MyISAM ROW_FORMAT=FIXED;
LOCK TABLES `t` WRITE; -- A comment
INSERT INTO `t` VALUES (1,'a\'b;'),(2,0x00ff);
UNLOCK TABLES;
)";
constexpr const char* kRoutinesDump = R"(CREATE SEQUENCE s increment by 1 cache 1000 ENGINE=Aria;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`%`*/ TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET @a=1;;
CREATE PROCEDURE p() BEGIN SELECT 1; END ;;
DELIMITER ;
)";
constexpr const char* kAccountsDump = R"(CREATE USER `a`@`%` IDENTIFIED BY PASSWORD '*00';
GRANT SELECT ON shop.* TO `a`@`%`;
USE mysql;
CREATE TABLE global_priv (`Host` char(255), `User` char(128), `Priv` longtext);
INSERT INTO global_priv VALUES ('%','b','{"access":3,"plugin":"mysql_native_password"}');
INSERT INTO db (Host, Db, User, Select_priv) VALUES ('%','shop','b','Y');
INSERT INTO user (Host, User, Password, max_connections) VALUES ('%','c','*00',5);
)";

/// Returns no statements if the dump is rejected.
std::vector<dump::Statement> split_dump(std::string_view text, std::size_t read_size) {
  dump::Splitter splitter;
  std::vector<dump::Statement> statements;
  const auto append = [&](const auto& more) {
    if (more) statements.insert(statements.end(), more->begin(), more->end());
    return more.has_value();
  };
  for (std::size_t at = 0; at < text.size(); at += read_size) {
    if (!append(splitter.feed(text.substr(at, read_size)))) return {};
  }
  if (!append(splitter.finish())) return {};
  return statements;
}

bool convert_dump(std::string_view text) {
  const auto statements = split_dump(text, text.size());
  const auto sql = &dump::Statement::text;
  CHECK(std::ranges::equal(statements, split_dump(text, 61), {}, sql, sql),
        "the statements depend on read boundaries");
  const dump::Target destination{.database = "shop", .collations = {"utf8mb4_bin"}};
  dump::Converter converter(destination);
  for (const dump::Statement& statement : statements) converter.convert(statement);
  std::move(converter).finish();
  return !statements.empty();
}

}  // namespace

Target sql_dump() {
  return {{kTablesDump, kRoutinesDump, kAccountsDump}, convert_dump};
}

}  // namespace skep::fuzz
