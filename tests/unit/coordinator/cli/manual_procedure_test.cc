// Checks packaging/docs/manual-procedure.md and its example against the code.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/strings.h"
#include "coordinator/cli/parser/command_line.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/inputs/account_inputs.h"
#include "coordinator/policy/spec/spec_builder.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/config.h"
#include "source_root.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/fakes/softlayer/server.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace manual_procedure_test {

using testing::Contains;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const std::string kExample = SOURCE_ROOT "/packaging/examples/manual-procedure/skep.yaml";
const std::string kGuide = SOURCE_ROOT "/packaging/docs/manual-procedure.md";

std::string contents(const std::string& path) {
  return read_file(path)->value();
}

std::string messages(const std::vector<Diagnostic>& diagnostics) {
  std::string text;
  for (const Diagnostic& item : diagnostics) text += item.key + ": " + item.message + "\n";
  return text;
}

/// Returns the errors in a small skep.yaml that also has `line`.
std::string errors_with(const std::string& line) {
  return messages(parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\n" + line).errors);
}

/// Turns "a.b: c" into "a: {b: c}".
std::string nested(const std::string& setting) {
  const std::size_t dot = setting.find('.');
  if (dot > setting.find(':')) return setting;
  return setting.substr(0, dot) + ": {" + nested(setting.substr(dot + 1)) + "}";
}

/// Returns all that the guide has in backquotes, and the `skep` commands in its code blocks.
std::vector<std::string> quoted_in_guide() {
  std::vector<std::string> quoted;
  for (const std::string& line : split_lines(contents(kGuide))) {
    if (line.starts_with("    skep ")) quoted.push_back(trim(line.substr(0, line.find('#'))));
    const auto parts = split(line, '`');
    for (std::size_t i = 1; i < parts.size(); i += 2) quoted.push_back(parts[i]);
  }
  return quoted;
}

/// Returns the spec of the last node, if the example had `count` nodes.
protocol::NodeSpec example_spec(int count = 3) {
  Config config = parse_config(kExample, contents(kExample)).config;
  for (int i = 4; i <= count; ++i) config.nodes.push_back({.name = node(i)});
  ClusterState state;
  for (int i = 1; i <= count; ++i)
    state.apply(Put{{{fact::kPrivateAddress.of(node(i)), "10.1.0." + std::to_string(i)}}});
  const Request request = UpRequest{};
  const Fleet fleet = make_fleet(config, Tick{});
  const PolicyInput input{config, request, state, fleet, Now{}};
  return build_spec(input, build_common_spec(input, {}), fleet.nodes.back());
}

TEST(ManualProcedureTest, TheGuideNamesOnlyExistingCommandsAndKeys) {
  ASSERT_THAT(errors_with(nested("consul.colour: x")), HasSubstr("unknown key"));
  const std::vector<std::string> quoted = quoted_in_guide();
  ASSERT_THAT(quoted, testing::IsSupersetOf({"skep check", "consul.servers"}));
  for (const std::string& text : quoted) {
    if (text.starts_with("skep ")) {
      EXPECT_EQ(parse_command_line(split_fields(text.substr(text.find(' ')))).error, "") << text;
    } else if (contains(text, ": ")) {
      EXPECT_EQ(errors_with(nested(text)), "") << text;
    } else if (!text.starts_with("man ")) {
      EXPECT_THAT(errors_with(nested(text + ": x")), Not(HasSubstr("known key"))) << text;
    }
  }
}

TEST(ManualProcedureTest, TheExampleIsValidAndHasItsFiles) {
  ASSERT_EQ(messages(parse_config(kExample, contents(kExample)).errors), "");
  auto context = load_context(kExample);
  const auto inputs = read_account_inputs(context->config.accounts);
  ASSERT_TRUE(inputs) << inputs.error().message;
  EXPECT_THAT(inputs->scripts.at("01-schema.sql"), HasSubstr("CREATE TABLE"));
}

TEST(ManualProcedureTest, TheExampleOrdersTheSameGuests) {
  fakes::FakeSoftLayer service("skep", "k");
  service.fingerprint = lab::md5_fingerprint;
  lab::SoftLayerServer server(service, 0);
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", contents(kExample)));
  ASSERT_TRUE(replace_file(directory / "login", "username = skep\napi_key = k\n", 0600));
  auto context = load_context(directory / "skep.yaml");
  softlayer_config(context->config).credentials.file = directory / "login";
  softlayer_config(context->config).endpoint = server.base();
  softlayer_config(context->config).route_check.reset();
  ASSERT_TRUE(open_ledger(*context));
  const auto provider = std::move(*make_provider(*context));

  const auto quote = provider->quote(context->roster);
  ASSERT_TRUE(quote) << quote.error().message;
  for (const NodeConfig& entry : context->roster)
    ASSERT_TRUE(provider->order(entry, quote->approval.at(entry.name)));
  ASSERT_TRUE(provider->order(context->roster[0], ""));  // Polls the guest, and tags it.

  const auto guests = service.billed(Tick{});
  ASSERT_EQ(guests.size(), 3U);
  const auto expected = nlohmann::json::parse(R"({
    "hostname": "sw1", "domain": "example.com", "datacenter": {"name": "tor01"},
    "startCpus": 1, "maxMemory": 1024, "hourlyBillingFlag": true, "localDiskFlag": true,
    "operatingSystemReferenceCode": "UBUNTU_22_64", "networkComponents": [{"maxSpeed": 100}],
    "blockDevices": [{"device": "0", "diskImage": {"capacity": 25}},
                     {"device": "2", "diskImage": {"capacity": 25}}],
    "primaryNetworkComponent": {"networkVlan": {"id": 1111111}},
    "primaryBackendNetworkComponent": {"networkVlan": {"id": 2222222}}})");
  const nlohmann::json& order = guests[0].order;
  for (const auto& item : expected.items()) EXPECT_EQ(order.at(item.key()), item.value());
  EXPECT_THAT(guests[0].tags, Contains("dockerhost"));
  EXPECT_EQ(service.keys().at(order.at("sshKeys").at(0).value("id", 0)).label, "swarm");
}

TEST(ManualProcedureTest, TheExamplePreparesTheSameHosts) {
  const protocol::NodeSpec spec = example_spec();
  EXPECT_TRUE(spec.packages.update);
  EXPECT_THAT(spec.packages.extra, ElementsAre("git", "net-tools"));
  EXPECT_THAT(spec.motd, ElementsAre("This Docker host is managed by Skep."));
  EXPECT_EQ(spec.disk.layout, protocol::Layout::Lvm);
  EXPECT_EQ(spec.disk.file_system, protocol::FileSystem::Btrfs);
  EXPECT_EQ(spec.disk.storage_driver, protocol::StorageDriver::Btrfs);
  EXPECT_TRUE(spec.disk.autodefrag);
  EXPECT_EQ(spec.resolv, (protocol::ResolvSpec{{"example.com"}, {"10.0.80.11", "10.0.80.12"}}));
}

TEST(ManualProcedureTest, TheExampleRunsTheSameServices) {
  const protocol::NodeSpec spec = example_spec();
  EXPECT_EQ(spec.swarm.kind, protocol::SwarmKind::Classic);
  EXPECT_THAT(spec.peers, testing::Each(Field(&protocol::Peer::swarm_manager, true)));
  EXPECT_THAT(spec.engine.labels, ElementsAre("dc=tor01", "instance_type=public_cloud"));
  EXPECT_EQ(spec.engine.settings.at("dns-search"), R"(["example.com"])");
  EXPECT_EQ(spec.consul.datacenter, "tor01");
  EXPECT_EQ(spec.consul.recursors, spec.resolv.upstream);
  EXPECT_TRUE(spec.consul.register_containers);
  EXPECT_EQ(spec.network.name, "mariadb");
  EXPECT_EQ(spec.network.subnet, "172.30.0.0/24");
  EXPECT_EQ(spec.endpoint.bridge_address, "172.17.0.1");
  EXPECT_EQ(spec.galera.cluster_name, "galera");
}

TEST(ManualProcedureTest, FurtherNodesAreConsulClients) {
  for (const int count : {4, 5}) {
    const protocol::NodeSpec spec = example_spec(count);
    EXPECT_EQ(spec.consul.bootstrap_expect, 3U);
    EXPECT_FALSE(spec.self().consul_server);
    EXPECT_FALSE(spec.self().swarm_manager);
  }
}

TEST(ManualProcedureTest, RejectsUnsafeValuesOfItsSettings) {
  for (const char* line :
       {"consul: {servers: 1}", "consul: {servers: 4}", "disks: {autodefrag: true}", "motd: [a]",
        R"(motd: "\e[2J")", "client: {docker_bridge: true, publish: false}"})
    EXPECT_THAT(errors_with(line), Not(IsEmpty())) << line;
}

}  // namespace manual_procedure_test
}  // namespace skep::coordinator
