#include "agent/runtime/watchers/engine_json.h"

#include <gtest/gtest.h>

#include "common/random.h"

namespace skep::agent {
namespace engine_json_test {

TEST(EngineJsonTest, ParsesAContainerEvent) {
  const auto event = parse_docker_event(
      R"({"status":"die","id":"c0","Type":"container","Action":"die",)"
      R"("Actor":{"ID":"c0","Attributes":{"exitCode":"137","name":"db-sw1"}},"time":1})");

  ASSERT_TRUE(event);
  const auto& first = std::get<ContainerEvent>(*event);
  EXPECT_EQ(first.container, "db-sw1");
  EXPECT_EQ(first.action, "die");
}

TEST(EngineJsonTest, ReportsOnlyStateChangesOfSwarmNodes) {
  const std::string head = R"({"Type":"node","Action":"update","Actor":{"ID":"n0","Attributes":{)";
  const auto changed =
      parse_docker_event(head + R"("name":"sw4","state.new":"ready","state.old":"down"}}})");
  ASSERT_TRUE(changed);
  EXPECT_TRUE(std::holds_alternative<SwarmEvent>(*changed));
  // Managers send such updates every few seconds.
  EXPECT_FALSE(parse_docker_event(head + R"("name":"sw4"}}})"));
}

TEST(EngineJsonTest, IgnoresOtherAndMalformedEvents) {
  for (const char* line : {"", "{", "[]", "null", R"({"Type":"network","Action":"connect"})",
                           R"({"Type":"container","Action":7,"Actor":{"Attributes":{"name":"a"}}})",
                           R"({"Type":"container","Action":"die","Actor":[]})"}) {
    EXPECT_FALSE(parse_docker_event(line)) << line;
  }
}

TEST(EngineJsonTest, ConvertsTheStartTimeForTheLogApi) {
  EXPECT_EQ(parse_start_time(R"({"State":{"StartedAt":"2026-11-23T02:17:27.123456789Z"}})"),
            "1795400247.123456789");
  EXPECT_EQ(parse_start_time(R"({"State":{"StartedAt":"1970-01-01T00:00:00Z"}})"), std::nullopt);
  EXPECT_EQ(parse_start_time(R"({"State":{"StartedAt":"0001-01-01T00:00:00Z"}})"), std::nullopt);
  EXPECT_EQ(parse_start_time("{}"), std::nullopt);
  EXPECT_EQ(parse_start_time(R"({"message":"No such container: db-sw1"})"), std::nullopt);
}

TEST(EngineJsonTest, SurvivesCorruptInput) {
  constexpr std::uint64_t kSeed = 42;
  RecordProperty("seed", std::to_string(kSeed));
  SeededRandom random(kSeed);
  const std::string event =
      R"({"Type":"container","Action":"die","Actor":{"Attributes":{"name":"db-sw1"}}})";
  const std::string inspect = R"({"State":{"StartedAt":"2026-11-23T02:17:27.123456789Z"}})";
  for (int i = 0; i < 5'000; ++i) {
    std::string first = event;
    std::string other = inspect;
    first[random.below(first.size())] = static_cast<char>(random.next());
    other[random.below(other.size())] = static_cast<char>(random.next());
    static_cast<void>(parse_docker_event(first));
    static_cast<void>(parse_start_time(other));
  }
}

}  // namespace engine_json_test
}  // namespace skep::agent
