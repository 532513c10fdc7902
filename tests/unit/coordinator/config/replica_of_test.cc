#include <gmock/gmock.h>

#include "coordinator/options/binary_log.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace replica_of_test {

ParsedConfig parse_replica(const std::string& value) {
  return parse_config("skep.yaml", "cluster: lyra\nnodes: [sw1]\nreplica_of: " + value + "\n");
}

TEST(ReplicaOfTest, ReadsThePairingFileAndTheDelay) {
  const ParsedConfig parsed = parse_replica("{pairing_file: lyra.pairing, delay: 1h}");
  EXPECT_TRUE(parsed.errors.empty());
  EXPECT_EQ(parsed.config.replica_of.pairing_file, "lyra.pairing");
  EXPECT_EQ(parsed.config.replica_of.delay, std::chrono::hours(1));
}

TEST(ReplicaOfTest, RejectsIncompleteSections) {
  for (const char* value : {"vega", "{delay: 1h}", "{pairing_file: a, delay: soon}"})
    EXPECT_EQ(parse_replica(value).errors.size(), 1U) << value;
}

TEST(ReplicaOfTest, TheLocalDomainFollowsTheNumberOfTheSite) {
  const std::vector<std::string> parsed = parse_replica("{pairing_file: a}").config.galera.settings;
  std::vector<std::string> lines = parsed;
  options::change_local_domain(lines, 0, 2);
  EXPECT_THAT(lines, testing::Contains("gtid_domain_id=705"));
  options::change_local_domain(lines, 2, 0);
  EXPECT_EQ(lines, parsed);
}

}  // namespace replica_of_test
}  // namespace skep::coordinator
