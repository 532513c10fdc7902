#include "agent/core/spec_validation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "agent/core/fencing.h"
#include "common/reasons/agent.h"
#include "common/strings.h"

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
  spec.galera.settings = {"init_connect=\"SET @a='#';\tDO 1\"",
                          "skip_external_locking",
                          "hot.key_buffer_size=8M",
                          "init_file=/opt/init.sql",
                          "plugin_load_add=auth_ed25519",
                          "wsrep_provider_options=gcs.fc_limit=64;evs.send_window=8"};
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

/// Returns the lines with which MariaDB's option file can reach the option `name`. The integration
/// test of the server's settings shows that the real server takes them.
std::vector<std::string> spellings_of(const std::string& name) {
  std::string hyphenated = name;
  std::ranges::replace(hyphenated, '_', '-');
  const std::vector<std::string> prefixes{"",         "loose-",   "LOOSE_",   "enable-", "skip_",
                                          "disable-", "maximum-", "autoset_", "plugin-", "hot."};
  std::vector<std::string> lines;
  for (const std::string& stem : {name, to_upper(hyphenated), name.substr(0, name.size() - 2)}) {
    for (const std::string& outer : prefixes) {
      for (const std::string& inner : prefixes) {
        for (const char* value : {"", "=0", " = /tmp/x # y"})
          lines.push_back(outer + inner + stem + value);
      }
    }
  }
  return lines;
}

TEST_F(SpecValidationTest, RefusesEverySpellingOfAnOptionThatDefeatsAuthentication) {
  std::string& line = spec.galera.settings.emplace_back();
  for (const char* name : {"skip_grant_tables", "bootstrap", "init_file", "init_slave",
                           "plugin_dir", "datadir", "handlersocket_port", "wsrep_notify_cmd",
                           "wsrep_sst_method", "proxy_protocol_networks", "ssl_ca"}) {
    for (const std::string& spelling : spellings_of(name)) {
      line = spelling;
      ASSERT_FALSE(validate_spec(spec)) << spelling;
    }
  }
}

TEST_F(SpecValidationTest, RefusesAnOptionThatHidesInAnotherLine) {
  const std::string padding(4'085, 'a');
  for (const std::string& line : std::vector<std::string>{
           "loose_zz=" + padding + "skip-grant-tables", "loose_zz=1\nskip-grant-tables",
           " skip-grant-tables", "!includedir /var/lib/mysql", "[client]",
           "init_file=/etc/mysql/conf.d/skep.cnf", "init_file=/opt/../var/lib/mysql/a/b.CSV",
           "wsrep_provider_options=socket.ssl=no", "wsrep-provider-options=gcs.fc_limit=1",
           "wsrep_provider_options=gcs.fc_limit=1\"\\;socket.ssl=no"}) {
    expect_refused("galera.settings", spec.galera.settings.emplace_back("max_connections=9"), line);
  }
  expect_refused("galera.cluster_name", spec.galera.cluster_name, padding);
}

TEST_F(SpecValidationTest, RefusesSuchAnOptionForEveryServerOfATask) {
  protocol::TaskSpec& task = spec.task.emplace();
  for (auto* server : {&task.server, &task.previous, &task.job.emplace().server.emplace()}) {
    expect_refused("galera.settings", server->settings.emplace_back("max_connections=9"),
                   "skip_grant_tables");
  }
}

TEST_F(SpecValidationTest, NamesTheOptionAndTheReasonButNotTheValue) {
  spec.galera.settings = {"skip-grant-tables=hunter2"};
  EXPECT_THAT(validate_spec(spec).error().message,
              testing::AllOf(testing::HasSubstr("skip-grant-tables (anybody could log in"),
                             testing::HasSubstr("keeps its previous spec"),
                             testing::Not(testing::HasSubstr("hunter2"))));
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
