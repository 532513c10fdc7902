#include "common/machine_name.h"

#include <gtest/gtest.h>

namespace skep {

TEST(MachineNameTest, CountsGenerations) {
  EXPECT_EQ(successor_name(NodeId("sw2")).value, "sw2-gen2");
  EXPECT_EQ(successor_name(NodeId("sw2-gen9")).value, "sw2-gen10");
  EXPECT_EQ(machine_generation(NodeId("sw2-gen10")), 10U);
  EXPECT_EQ(configured_name(NodeId("sw2-gen10")).value, "sw2");
}

TEST(MachineNameTest, LeavesSimilarNamesAlone) {
  for (const char* text :
       {"sw2", "gen2", "db-gen", "db-general", "db-gen1", "db-gen02", "a-gen2b"}) {
    const NodeId name(text);
    EXPECT_EQ(configured_name(name), name);
    EXPECT_EQ(configured_name(successor_name(name)), name);
  }
}

}  // namespace skep
