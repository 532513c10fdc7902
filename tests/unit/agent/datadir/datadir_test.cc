#include <gtest/gtest.h>

#include "agent/datadir/reversal.h"
#include "agent/datadir/set_aside.h"
#include "tests/fakes/wsrep_status.h"

namespace skep::agent::datadir {
namespace datadir_test {

using fakes::reversal_message;
using fakes::wsrep_status_file;

TEST(ReversalTest, ParsesGalerasMessage) {
  EXPECT_EQ(parse_reversal(wsrep_status_file(reversal_message(86, 25))),
            (database::Ahead{.own = 86, .cluster = 25}));
  EXPECT_FALSE(parse_reversal(wsrep_status_file(reversal_message(25, 86))));
  EXPECT_FALSE(parse_reversal(wsrep_status_file(reversal_message(86, 25).substr(0, 129))));
  EXPECT_FALSE(parse_reversal(""));
}

TEST(ReversalTest, IgnoresTheMessageInsideAnotherOne) {
  for (const char* prefix : {"Slave SQL: Query: '", R"(x\n)", R"(x\"\n\"msg\": \")", "WSREP: x "}) {
    EXPECT_FALSE(parse_reversal(wsrep_status_file(prefix + reversal_message(86, 25)))) << prefix;
  }
}

std::string name_for(const std::vector<std::string>& volume, const std::vector<std::string>& log) {
  protocol::NodeSpec spec;
  spec.disk.mysql_path = "/v";
  return set_aside_path(spec, volume, log);
}

TEST(SetAsideTest, NeverReusesAName) {
  EXPECT_EQ(name_for({"data", "replaced.7"}, {}), "/v/inconsistent.1");
  EXPECT_EQ(name_for({"inconsistent.10-t", "inconsistent.9"}, {}), "/v/inconsistent.11");
}

TEST(SetAsideTest, OnlyANewLostVoteNeedsAcknowledgement) {
  const auto found = find_set_aside({}, {"data", "replaced.3", "resynced.1", "inconsistent.1",
                                         "inconsistent.1+acknowledged", "inconsistent.2"});
  ASSERT_EQ(found.size(), 4U);
  for (const auto& data : found)
    EXPECT_EQ(data.needs_acknowledgement, data.name() == "inconsistent.2");
  EXPECT_EQ(name_for({"inconsistent.1+acknowledged"}, {}), "/v/inconsistent.2");
}

TEST(SetAsideTest, InterruptedDataNeedsAcknowledgementToo) {
  EXPECT_TRUE(find_set_aside({}, {"interrupted.1"}).at(0).needs_acknowledgement);
}

TEST(SetAsideTest, LabelsTheDirectoryWithTheTable) {
  const std::string vote =
      "initiates vote on u:7,9081:  Can't find record in 'm', Error_code: 1032";
  EXPECT_EQ(name_for({}, {vote}), "/v/inconsistent.1-m");
  EXPECT_EQ(name_for({}, {"Could not execute Update_rows_v1 event on table r.m; x", vote}),
            "/v/inconsistent.1-r.m");
}

TEST(SetAsideTest, DropsAnUnsafeLabel) {
  for (const std::string& table :
       std::vector<std::string>{"../data", "a b", "$(id)", "*", "\x1b[2J", std::string(300, 'a')}) {
    EXPECT_EQ(name_for({}, {"x event on table " + table + ";"}), "/v/inconsistent.1");
  }
}

}  // namespace datadir_test
}  // namespace skep::agent::datadir
