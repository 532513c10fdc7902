#include "protocol/mariadb/server_settings.h"

#include <gtest/gtest.h>

namespace skep::protocol {
namespace server_settings_test {

std::string sql(std::string_view option) {
  const auto assignment = online_assignment(option);
  return assignment ? assignment->variable + "=" + assignment->value : "restart";
}

TEST(ServerSettingsTest, TranslatesOptionsToSql) {
  EXPECT_EQ(sql("max-connections=400"), "max_connections=400");
  EXPECT_EQ(sql("tmp_table_size=64M"), "tmp_table_size=67108864");
  EXPECT_EQ(sql("long_query_time=0.5"), "long_query_time=0.5");
  EXPECT_EQ(sql("slow_query_log=true"), "slow_query_log=true");
  EXPECT_EQ(sql("sql_mode=\"ANSI,TRADITIONAL\""), "sql_mode='ANSI,TRADITIONAL'");
  EXPECT_EQ(sql("sql_mode="), "sql_mode=''");
  EXPECT_FALSE(online_assignment("default_time_zone=-05:00"));
}

TEST(ServerSettingsTest, NeverPutsUnusualTextIntoSql) {
  for (const char* option : {"sql_mode=x', wsrep_on='OFF", "sql_mode=x\\", "max_connections=1 # a",
                             "loose_max_connections=1", "performance_schema=ON", "general_log"})
    EXPECT_EQ(sql(option), "restart") << option;
  EXPECT_EQ(sql("tmp_table_size=99E"), "tmp_table_size='99E'");
}

TEST(ServerSettingsTest, OnlyDynamicVariablesChangeWithoutRestart) {
  EXPECT_FALSE(needs_restart({.settings = {"a=1", "wait_timeout=9"}}, {.settings = {"a=1"}}));
  EXPECT_TRUE(needs_restart({.settings = {"a=1"}}, {}));
  EXPECT_TRUE(needs_restart({.image = "a"}, {.image = "b"}));
}

TEST(ServerSettingsTest, ParsesAndOrdersSeries) {
  EXPECT_EQ(series_of_image("10.0.0.1:5000/skep/mariadb:10.11-2"), "10.11");
  EXPECT_EQ(series_of_image("10.0.0.1:5000/skep/mariadb@sha256:12"), "");
  EXPECT_EQ(series_of_binary("mariadbd  Ver 11.8.10-MariaDB-0+deb13u1 from Debian"), "11.8");
  EXPECT_TRUE(is_older_series("10.6", "10.11"));
  EXPECT_FALSE(is_older_series("11.8", "10.11"));
}

}  // namespace server_settings_test
}  // namespace skep::protocol
