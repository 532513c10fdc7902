#include "coordinator/inputs/host_inputs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "common/files.h"
#include "common/reasons/commands.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/state/transfer.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::host_inputs_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

const std::string kKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + std::string(43, 'A');

/// Returns the outputs of OpenTofu for the nodes swN at 10.0.8.N, and a secret.
std::string outputs_for(const std::vector<std::string>& numbers) {
  std::vector<std::string> nodes;
  std::vector<std::string> keys;
  for (const std::string& n : numbers) {
    nodes.push_back("\"sw" + n + R"(": {"address": "10.0.8.)" + n + "\"}");
    keys.push_back("\"10.0.8." + n + "\": \"" + kKey + '"');
  }
  return R"({"password": {"sensitive": true, "type": "string", "value": "hunter2"},
             "skep": {"sensitive": false, "type": [], "value": {"nodes": {)" +
         join(nodes, ",") + R"(}, "host_keys": {)" + join(keys, ",") + "}}}}";
}

std::string node_names(const Result<ClusterContext>& context) {
  if (!context) return context.error().message;
  std::vector<std::string> names;
  for (const NodeConfig& node : context->config.nodes) names.push_back(node.name.value);
  return join(names, " ");
}

class HostInputsTest : public testing::Test {
 protected:
  HostInputsTest() {
    write_config("{command: [./hosts]}");
    write_script("touch ran; cat hosts.json");
    list_hosts({"1", "2", "3"});
  }
  void write_config(const std::string& source) {
    EXPECT_TRUE(replace_file(config,
                             "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                             "hosts_from: " +
                                 source + "\n"));
  }
  void write_script(const std::string& body) {
    EXPECT_TRUE(replace_file(directory / "hosts", "#!/bin/sh\n" + body + "\n", 0755));
  }
  void list_hosts(const std::vector<std::string>& numbers) {
    EXPECT_TRUE(replace_file(directory / "hosts.json", outputs_for(numbers)));
  }
  /// Returns whether the script has run since the last call.
  bool has_run() { return std::filesystem::remove(directory / "ran"); }

  Result<ClusterContext> ask(OnSourceFailure on_failure = OnSourceFailure::Fail) {
    return with_current_hosts(load_context_without_hosts(config, &findings).value(), on_failure,
                              findings);
  }
  std::string complaint() { return ask() ? "" : findings.errors.at(0).message; }
  void apply() {
    const ClusterContext context = ask().value();
    EXPECT_TRUE(ensure_cluster_id(context));
    EXPECT_TRUE(save_applied_config(context));
    EXPECT_TRUE(has_run());
  }
  Result<ClusterContext> load_as_the_service(const std::string& digest) {
    return with_submitted_hosts(load_context_without_hosts(config).value(), digest, nullptr, {});
  }

  test::TempDirectory directory;
  std::string config = directory / "skep.yaml";
  ConfigFindings findings;
};

TEST_F(HostInputsTest, RunsTheCommandInTheDirectoryOfSkepYaml) {
  const auto before = std::filesystem::current_path();
  const auto context = ask();
  EXPECT_EQ(node_names(context), "sw1 sw2 sw3");
  EXPECT_THAT(context.value().text, Not(HasSubstr("hunter2")));
  EXPECT_EQ(std::filesystem::current_path(), before);
}

TEST_F(HostInputsTest, UsesNoShell) {
  write_config("{command: [cat, 'hosts.json; touch ran']}");
  EXPECT_THAT(complaint(), HasSubstr("cat exited with status 1"));
  EXPECT_FALSE(has_run());
}

TEST_F(HostInputsTest, ReadsAFile) {
  write_config("{file: hosts.json}");
  EXPECT_EQ(node_names(ask()), "sw1 sw2 sw3");
  std::filesystem::remove(directory / "hosts.json");
  EXPECT_EQ(complaint(), "hosts.json: no such file");
}

TEST_F(HostInputsTest, ReportsAFailedCommandWithoutItsOutput) {
  const auto expect_complaint = [&](const std::string& script, const std::string& text) {
    write_script(script);
    EXPECT_THAT(complaint(), AllOf(HasSubstr(text), Not(HasSubstr("hunter2")))) << script;
  };
  expect_complaint("cat hosts.json; echo hunter2 >&2; exit 3", "./hosts exited with status 3");
  expect_complaint("true", "the output of ./hosts is empty");
  expect_complaint("yes hunter2", "printed more than");
  write_config("{command: [./hosts], timeout: 1s}");
  expect_complaint("echo hunter2; exec sleep 60", "timed out after 1s");
}

TEST_F(HostInputsTest, OtherLoadsUseTheAppliedHostsAndRunNothing) {
  EXPECT_THAT(node_names(load_context(config)), HasSubstr("no `skep up` has applied"));
  EXPECT_FALSE(has_run());
  apply();
  list_hosts({"1", "2"});

  EXPECT_EQ(node_names(load_context(config)), "sw1 sw2 sw3");
  EXPECT_EQ(node_names(load_applied_context(config)), "sw1 sw2 sw3");
  EXPECT_TRUE(is_applied(load_context(config).value()));
  EXPECT_FALSE(has_run());
  EXPECT_FALSE(is_applied(ask().value()));
}

TEST_F(HostInputsTest, OnlyCommandsThatBringInHostsAsk) {
  apply();
  write_script("touch ran; exit 1");
  const Invocation invocation{.config = config};
  EXPECT_EQ(run_command(invocation, EventsOptions{}), 0);
  EXPECT_EQ(run_command(invocation, CheckOptions{.config_only = true}), 0);
  EXPECT_FALSE(has_run());
  for (const CommandOptions& options :
       std::vector<CommandOptions>{CheckOptions{}, PlanOptions{}, UpOptions{}}) {
    EXPECT_EQ(run_command(invocation, options), 2);
    EXPECT_TRUE(has_run());
  }
}

TEST_F(HostInputsTest, FallsBackOnlyIfAskedTo) {
  apply();
  write_script("exit 1");
  EXPECT_EQ(node_names(ask(OnSourceFailure::UseRecordedHosts)), "sw1 sw2 sw3");
  EXPECT_TRUE(findings.errors.empty());
  EXPECT_FALSE(ask());
}

TEST_F(HostInputsTest, AVanishedHostStaysInTheRosterAsDeleted) {
  const ClusterContext before = ask().value();
  for (const NodeConfig& node : before.config.nodes)
    ASSERT_TRUE(open_ledger(before).value()->put({roster_update(node)}));
  list_hosts({"1", "2"});

  const NodeConfig vanished = ask().value().node("sw3").value();
  EXPECT_EQ(vanished.listing, Listing::Deleted);
  EXPECT_EQ(vanished.address, "10.0.8.3");
}

TEST_F(HostInputsTest, TheServiceGetsExactlyTheHostsThatTheClientSaw) {
  apply();
  const std::string applied = sha256(load_context(config).value().text);
  list_hosts({"1", "2"});
  const ClusterContext client = ask().value();
  ASSERT_TRUE(has_run());
  EXPECT_EQ(load_as_the_service(sha256(client.text)).error().reason, Reason::ServiceConfigDiffers);
  ASSERT_TRUE(submit_hosts(client));

  EXPECT_EQ(node_names(load_as_the_service(sha256(client.text))), "sw1 sw2");
  // A member of the group and `skep recover` do not get the hosts that root has left unconfirmed.
  EXPECT_EQ(node_names(load_as_the_service(applied)), "sw1 sw2 sw3");
  EXPECT_EQ(node_names(load_as_the_service("")), "sw1 sw2 sw3");
  EXPECT_FALSE(load_as_the_service(sha256(read_required_file(config).value())));
  EXPECT_FALSE(has_run());
}

TEST_F(HostInputsTest, TheHostsOfAnUnfinishedFirstUpAreKnown) {
  ASSERT_TRUE(submit_hosts(ask().value()));
  EXPECT_EQ(node_names(load_context(config)), "sw1 sw2 sw3");
}

TEST_F(HostInputsTest, TheHostKeyOfAReplacementStaysPinned) {
  apply();
  list_hosts({"1", "2", "4"});
  ASSERT_TRUE(save_machine_settings(ask().value()));

  const auto context = load_context(config);
  EXPECT_EQ(node_names(context), "sw1 sw2 sw3");
  EXPECT_EQ(find_host_key(context.value().config.host_keys, "10.0.8.4", 22), kKey);
}

TEST_F(HostInputsTest, AnExportHasTheHosts) {
  apply();
  const ClusterContext context = load_context(config).value();
  const auto state = export_state(context.state_dir, "vega", *open_ledger(context).value(), Utc{});
  const test::TempDirectory other;
  std::filesystem::copy_file(config, other / "skep.yaml");
  ASSERT_TRUE(write_state_files(other / ".skep", state.value()));

  EXPECT_EQ(node_names(load_context(other / "skep.yaml")), "sw1 sw2 sw3");
}

TEST_F(HostInputsTest, AHostListInSkepYamlIsIgnored) {
  ASSERT_TRUE(replace_file(config, ask().value().text));
  EXPECT_FALSE(load_context(config));
  list_hosts({"1"});
  EXPECT_EQ(node_names(ask()), "sw1");
}

}  // namespace skep::coordinator::host_inputs_test
