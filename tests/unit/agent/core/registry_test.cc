#include "agent/reconcile/registry.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace skep::agent {
namespace registry_test {

using testing::HasSubstr;

/// The first thing that this room asks the engine.
std::string asks(const Rooms& rooms, std::string_view name) {
  const auto room = std::ranges::find(rooms, name, [](const auto& one) { return one->name(); });
  return std::get<CallDocker>((*room)->looks().front()).path;
}

TEST(CatalogueTest, OnlyTheLastRoomKnowsOfAnImageWhoseTurnHasNotCome) {
  Context context;
  context.spec.node = NodeId("sw1");
  context.spec.peers = {{.node = NodeId("sw1"), .private_address = "10.77.0.11"}};
  context.spec.galera.run = true;
  context.spec.galera.image = "mariadb:1";
  context.spec.engine.images = {"mariadb:1"};
  context.made = context.spec;
  context.spec.galera.image = "mariadb:2";
  context.spec.engine.images = {"mariadb:2"};

  const Rooms waits = catalogue(context);
  EXPECT_THAT(asks(waits, "images"), HasSubstr("mariadb:1"));
  EXPECT_EQ(waits.back()->name(), "settings");
  EXPECT_THAT(asks(waits, "settings"), HasSubstr("mariadb:2"));

  context.made.reset();
  const Rooms renews = catalogue(context);
  EXPECT_THAT(asks(renews, "images"), HasSubstr("mariadb:2"));
  EXPECT_TRUE(renews.back()->looks().empty());
}

TEST(CatalogueTest, OnlyADownThatPurgesAsksWhichPackagesCameWithSkep) {
  Context context;
  context.spec.node = NodeId("sw1");
  context.spec.peers = {{.node = NodeId("sw1"), .private_address = "10.77.0.11"}};
  context.spec.down = true;
  const auto first_file = [&context] {
    const auto last = std::move(catalogue(context).back());
    EXPECT_EQ(last->name(), "engine");
    return std::get<ReadFile>(last->looks().front()).path;
  };
  EXPECT_NE(first_file(), "/var/lib/skep/undo/packages");
  context.spec.purge = true;
  EXPECT_EQ(first_file(), "/var/lib/skep/undo/packages");
}

}  // namespace registry_test
}  // namespace skep::agent
