#include "agent/core/spec_validation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "agent/core/fencing.h"
#include "common/reasons/agent.h"

namespace skep::agent {
namespace spec_validation_test {

class SpecValidationTest : public testing::Test {
 protected:
  /// Sets `field` to `value` for one validation.
  void expect_refused(const std::string& name, std::string& field, const std::string& value) {
    const std::string before = std::exchange(field, value);
    const auto result = validate_spec(spec);
    field = before;
    ASSERT_FALSE(result) << value;
    EXPECT_EQ(result.error().reason, Reason::InvalidSpec);
    EXPECT_THAT(result.error().message, testing::StartsWith(name + " has"));
  }

  protocol::NodeSpec spec;
};

TEST_F(SpecValidationTest, AcceptsUnusualValuesThatTheParserAccepts) {
  spec.disk.device = "/dev/disk/by-path/pci-0000:00:1f.2-ata-1";
  spec.disk.mysql_path = "/srv/db+1/données";
  spec.galera.image = "r.example:5000/a/b@sha256:00";
  spec.galera.cluster_name = "My cluster.2";
  spec.galera.settings = {"init_connect=\"SET @a='#';\tDO 1\"", "skip_name_resolve"};
  spec.packages.extra = {"g++"};
  spec.http_proxy = {Secret("http://a:b%21@proxy:3128/"), {".example.org", "10.0.0.0/8"}};
  spec.accounts.users = {{.name = "a.b", .grants = {{{"SHOW VIEW"}, "a$%", "*"}}}};
  EXPECT_TRUE(validate_spec(spec));
}

TEST_F(SpecValidationTest, RefusesPathsThatEscape) {
  for (const char* path : {"", "/", "opt", "/opt/../etc", "/a b", "/a:/etc"})
    expect_refused("disk.mysql_path", spec.disk.mysql_path, path);
  expect_refused("disk.device", spec.disk.device, "/dev/../etc/shadow");
  expect_refused("image_sources.archives.sha256", spec.image_sources.archives.emplace_back().sha256,
                 "../x");
}

TEST_F(SpecValidationTest, RefusesARepositoryThatRunsAProgram) {
  expect_refused("backup.repository", spec.backup.repository.location, "rclone:remote");
  spec.backup.repository.environment["RESTIC_PASSWORD_COMMAND"] = Secret("id");
  EXPECT_FALSE(validate_spec(spec));
}

TEST_F(SpecValidationTest, RefusesExtraLinesInFiles) {
  expect_refused("disk.docker_path", spec.disk.docker_path, "/a\nExecStartPre=/bin/id");
  expect_refused("endpoint.virtual_ip", spec.endpoint.virtual_ip, "10.0.0.1\n}");
  expect_refused("galera.settings", spec.galera.settings.emplace_back(), "!include /tmp/a");
  expect_refused("galera.settings", spec.task.emplace().server.settings.emplace_back(), "a\nb");
}

TEST_F(SpecValidationTest, RefusesOptionsAndShellSyntax) {
  expect_refused("packages.extra", spec.packages.extra.emplace_back(), "-oAPT::X=id");
  expect_refused("galera.image", spec.galera.image, "--privileged");
  expect_refused("peers.node", spec.peers.emplace_back().node.value, "a;id");
  expect_refused("peers.overlay_address", spec.peers.back().overlay_address, "`id`");
}

TEST_F(SpecValidationTest, AnInvalidSpecIsNotAccepted) {
  protocol::Assign assign;
  assign.instance = decltype(assign.instance)("ledger");
  assign.spec = {.cluster = ClusterId("c"), .node = NodeId("sw1"), .peers = {{NodeId("sw1")}}};
  EXPECT_TRUE(accept_assign({}, NodeId("sw1"), assign));
  assign.spec.engine.settings["hosts"] = R"(["tcp://0.0.0.0:2375"])";
  EXPECT_FALSE(accept_assign({}, NodeId("sw1"), assign));
}

}  // namespace spec_validation_test
}  // namespace skep::agent
