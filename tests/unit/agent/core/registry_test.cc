#include "agent/reconcile/registry.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace skep::agent {
namespace registry_test {

using testing::HasSubstr;

/// Returns the path of the named reconciler's first probe.
std::string first_docker_request(const Reconcilers& reconcilers, std::string_view name) {
  const auto reconciler =
      std::ranges::find(reconcilers, name, [](const auto& entry) { return entry->name(); });
  return std::get<CallDocker>((*reconciler)->probes().front()).path;
}

TEST(RegistryTest, OnlyTheSettingsReconcilerSeesAPendingImage) {
  Context context;
  context.spec.node = NodeId("sw1");
  context.spec.peers = {{.node = NodeId("sw1"), .private_address = "10.77.0.11"}};
  context.spec.galera.run = true;
  context.spec.consul.image = "consul:1";
  context.spec.engine.images = {"consul:1"};
  context.applied_spec = context.spec;
  context.spec.consul.image = "consul:2";
  context.spec.engine.images = {"consul:2"};

  const Reconcilers pending = default_registry(context);
  EXPECT_THAT(first_docker_request(pending, "images"), HasSubstr("consul:1"));
  EXPECT_EQ(pending.back()->name(), "settings");
  EXPECT_THAT(first_docker_request(pending, "settings"), HasSubstr("consul:2"));

  context.applied_spec.reset();
  const Reconcilers applying = default_registry(context);
  EXPECT_THAT(first_docker_request(applying, "images"), HasSubstr("consul:2"));
  EXPECT_TRUE(applying.back()->probes().empty());
}

TEST(RegistryTest, OnlyAPurgeReadsTheInstallRecord) {
  Context context;
  context.spec.node = NodeId("sw1");
  context.spec.peers = {{.node = NodeId("sw1"), .private_address = "10.77.0.11"}};
  context.spec.down = true;
  const auto first_file = [&context] {
    const auto last = std::move(default_registry(context).back());
    EXPECT_EQ(last->name(), "engine");
    return std::get<ReadFile>(last->probes().front()).path;
  };
  EXPECT_NE(first_file(), "/var/lib/skep/undo/packages");
  context.spec.purge = true;
  EXPECT_EQ(first_file(), "/var/lib/skep/undo/packages");
}

}  // namespace registry_test
}  // namespace skep::agent
