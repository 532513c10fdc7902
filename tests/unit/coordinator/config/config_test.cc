#include "coordinator/config/config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/ipv4.h"
#include "common/random.h"
#include "coordinator/config/host_name.h"
#include "coordinator/config/limits.h"
#include "coordinator/config/spelling.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/config.h"
#include "coordinator/render/errors.h"
#include "tests/support/golden.h"

namespace skep::coordinator {
namespace config_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// Returns "LINE:COLUMN KEY" for each error.
std::vector<std::string> locations(const std::vector<Diagnostic>& errors) {
  std::vector<std::string> all;
  for (const Diagnostic& error : errors) {
    all.push_back(std::to_string(error.line) + ":" + std::to_string(error.column) + " " +
                  error.key);
  }
  return all;
}

std::string only_error(const std::string& text) {
  const ParsedConfig parsed = parse_config("vega.yaml", text);
  return parsed.errors.size() == 1 ? parsed.errors[0].message
                                   : std::to_string(parsed.errors.size()) + " errors";
}

constexpr const char* kMinimal = "cluster: vega\nnodes: [sw1, sw2, sw3]\n";

TEST(ConfigTest, RejectsAnOptionInTwoSpellings) {
  const auto parsed = parse_config(
      "skep.yaml", "cluster: vega\nnodes: [sw1]\ngalera: {settings: {back-log: 5, back_log: 6}}\n");
  EXPECT_EQ(parsed.errors.size(), 1U);
}

TEST(ConfigTest, VersionIsAReleaseSeriesThatMatchesTheImage) {
  const auto with = [](const std::string& galera) {
    return parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\ngalera: {" + galera + "}\n");
  };
  EXPECT_EQ(with("version: 10.10").config.galera.series, "10.10");
  EXPECT_EQ(with("version: '11.8', image: 'mariadb:11.8.3'").errors.size(), 0U);
  EXPECT_EQ(with("version: 11.8.3").errors.size(), 1U);
  EXPECT_EQ(with("version: 11.8, image: 'mariadb:10.11'").errors.size(), 1U);
}

TEST(ConfigTest, LeavesSpaceForTheNamesOfReplacements) {
  EXPECT_THAT(only_error("cluster: vega\nnodes: [sw1-gen2]\n"), HasSubstr("reserved"));
  EXPECT_THAT(only_error("cluster: vega\nnodes: [" + std::string(57, 'a') + "]\n"),
              HasSubstr("too long"));
}

TEST(ConfigTest, AllowsOneArbitratorBesideTwoDataNodes) {
  const std::string start = "cluster: vega\nnodes: [{name: sw1, role: arbitrator}, sw2";
  const ParsedConfig parsed = parse_config("vega.yaml", start + ", sw3]\n");
  ASSERT_THAT(parsed.errors, IsEmpty());
  EXPECT_EQ(parsed.config.nodes[0].role, NodeRole::Arbitrator);
  EXPECT_EQ(parsed.config.nodes[1].role, NodeRole::Data);
  EXPECT_THAT(only_error(start + "]\n"), HasSubstr("at least two data nodes"));
  EXPECT_THAT(only_error(start + ", {name: sw3, role: arbitrator}]\n"), HasSubstr("only one"));
}

TEST(ConfigTest, FillsEveryDefault) {
  const ParsedConfig parsed = parse_config("vega.yaml", kMinimal);
  ASSERT_THAT(parsed.errors, IsEmpty());
  EXPECT_THAT(parsed.warnings, IsEmpty());
  const Config& config = parsed.config;
  EXPECT_EQ(config.provider, "local");
  ASSERT_EQ(config.nodes.size(), 3U);
  EXPECT_EQ(config.nodes[2].name.value, "sw3");
  EXPECT_EQ(config.nodes[2].line, 2);
  EXPECT_EQ(config.galera.image, "");
  EXPECT_EQ(config.galera.cluster_name, "vega");
  EXPECT_EQ(config.consul.image, "skep/consul:1.8.7");
  EXPECT_EQ(config.probe_image, "skep/probe:1");
  EXPECT_EQ(config.overlay_subnet, "10.78.0.0/24");
}

TEST(ConfigTest, ReadsEveryKey) {
  const ParsedConfig parsed = parse_config("vega.yaml", R"(cluster: vega
provider: hosts
nodes:
  - {name: sw1, address: 169.50.1.1, private_address: 10.0.8.11, user: admin, port: 2222, key: k, disk: /dev/vdb}
  - {name: sw2, address: 10.0.8.12}
  - {name: sw3, address: 10.0.8.13}
network: {private: 10.0.8.0/24, subnet: 10.99.0.0/24, probe_image: p:1}
disks: {layout: plain, file_system: xfs, docker: 40GiB, mysql: 80GiB, data_path: /srv/db}
resolv: {search: [example.com], upstream: [10.0.80.11]}
engine: {log_max_size: 20m, log_max_file: 5, labels: [dc=tor01], insecure_registries: ["r:5000"]}
consul: {image: c:1, datacenter: tor01, recursors: [10.0.80.12]}
galera:
  image: g:1
  cluster_name: orders
  client: {port: 3316}
  buffer_pool: 1GiB
  gcache: 256MiB
  settings: {max_connections: 400}
)");
  ASSERT_THAT(locations(parsed.errors), IsEmpty());
  const Config& config = parsed.config;
  EXPECT_EQ(config.nodes[0].user, "admin");
  EXPECT_EQ(config.nodes[0].port, 2222);
  EXPECT_EQ(config.nodes[0].disk, "/dev/vdb");
  EXPECT_EQ(config.nodes[1].private_address, "10.0.8.12");
  EXPECT_EQ(config.disk.layout, protocol::Layout::Plain);
  EXPECT_EQ(config.disk.file_system, protocol::FileSystem::Xfs);
  EXPECT_EQ(config.disk.mysql, gib(80));
  EXPECT_EQ(config.disk.mysql_path, "/srv/db");
  EXPECT_EQ(config.resolv.upstream, std::vector<std::string>{"10.0.80.11"});
  EXPECT_EQ(config.engine.log_max_file, 5U);
  EXPECT_EQ(config.consul.datacenter, "tor01");
  EXPECT_EQ(config.galera.client_port, 3316);
  EXPECT_EQ(config.galera.settings.back(), "max_connections=400");
}

TEST(ConfigTest, ReportsAllErrorsInFileOrder) {
  const std::string text = R"(cluster: vega
provider: local

disks:
  docker: 60%
  # the database's share
  mysql: "80"

nodes:
  - name: sw1
  - name: sw1
  - sw2
  - name: "sw_3"

galera:
  imgae: skep/mariadb:10.11

network:
  subnet: 172.100.100.0/24
)";
  const ParsedConfig parsed = parse_config("vega.yaml", text);
  EXPECT_THAT(locations(parsed.errors),
              ElementsAre("7:10 disks.mysql", "11:11 nodes[1].name", "13:11 nodes[3].name",
                          "16:3 galera.imgae", "19:11 network.subnet"));
  golden::expect("faults.txt", config_errors_text("vega.yaml", parsed.errors));
}

TEST(ConfigTest, ReportsLocationOfSyntaxErrors) {
  for (const char* text : {"cluster: vega\nnodes: [sw1, sw2\nprovider: local\n", "a: b: c\n",
                           "cluster: \"vega\n", "\tcluster: vega\n", "- 1\n- {\n"}) {
    const ParsedConfig parsed = parse_config("vega.yaml", text);
    ASSERT_FALSE(parsed.errors.empty()) << text;
    EXPECT_GE(parsed.errors[0].line, 1) << text;
    EXPECT_GE(parsed.errors[0].column, 1) << text;
  }
}

TEST(ConfigTest, WarnsAboutNodeCountsWithPoorFaultTolerance) {
  const auto warning = [](const std::string& nodes) {
    const ParsedConfig parsed =
        parse_config("vega.yaml", "cluster: vega\nnodes: [" + nodes + "]\n");
    EXPECT_THAT(parsed.errors, IsEmpty()) << nodes;
    return parsed.warnings.empty() ? "" : parsed.warnings[0].message;
  };
  EXPECT_THAT(warning("sw1"), HasSubstr("no redundancy"));
  EXPECT_THAT(warning("sw1, sw2"), HasSubstr("the other loses quorum"));
  EXPECT_EQ(warning("sw1, sw2, sw3"), "");
  EXPECT_THAT(warning("sw1, sw2, sw3, sw4"), HasSubstr("no more failures than 3"));
}

TEST(ConfigTest, RejectsInvalidPublicOrOverlappingSubnets) {
  const auto network = [](const std::string& line) { return only_error(kMinimal + line); };
  EXPECT_THAT(network("network: {subnet: 172.100.100.0/24}"), HasSubstr("is a public range"));
  EXPECT_EQ(network("network: {subnet: 172.100.100.0/24, public_subnet: true}"), "0 errors");
  EXPECT_THAT(network("network: {subnet: 10.78.0.5/24}"), HasSubstr("in the network 10.78.0.0/24"));
  EXPECT_THAT(network("network: {subnet: 10.78.0.0}"), HasSubstr("has no prefix length"));
  EXPECT_THAT(network("network: {subnet: banana}"), HasSubstr("is not a subnet"));
  EXPECT_THAT(network("network: {subnet: 127.0.0.0/8, public_subnet: true}"),
              HasSubstr("is a reserved range"));
  EXPECT_THAT(network("network: {subnet: 10.78.0.0/25}"), HasSubstr("too small"));
  EXPECT_THAT(network("network: {subnet: 172.17.4.0/24}"), HasSubstr("overlaps"));
  EXPECT_THAT(network("network: {subnet: 10.77.0.0/24}\nlocal: {subnet: 10.77.0.0/16}"),
              HasSubstr("overlaps local.subnet"));
}

TEST(ConfigTest, RejectsOverlayThatOverlapsDockerNetworks) {
  const auto overlay = [](const std::string& subnet) {
    return only_error(kMinimal + ("network: {subnet: " + subnet + "}"));
  };
  EXPECT_THAT(overlay("172.18.0.0/16"), HasSubstr("Docker's docker_gwbridge"));
  EXPECT_THAT(overlay("172.18.7.0/24"), HasSubstr("Docker's docker_gwbridge"));
  EXPECT_EQ(overlay("10.0.0.0/24"), "0 errors") << "the swarm's address pool avoids it";
  EXPECT_EQ(overlay("172.19.0.0/16"), "0 errors");
  EXPECT_EQ(overlay("10.0.1.0/24"), "0 errors");
}

TEST(ConfigTest, ReportsTabsInIndentation) {
  const auto first = [](const std::string& text) {
    const ParsedConfig parsed = parse_config("vega.yaml", text);
    if (parsed.errors.size() != 1) return std::to_string(parsed.errors.size()) + " errors";
    const Diagnostic& error = parsed.errors[0];
    return std::to_string(error.line) + ":" + std::to_string(error.column) + " " + error.message;
  };
  const std::string message = " YAML does not allow tabs for indentation; use spaces";
  EXPECT_EQ(first("cluster: vega\nnodes:\n\t- sw1\n\t- sw2\n"), "3:1" + message);
  EXPECT_EQ(first("cluster: vega\nnodes:\n  - sw1\n  \t- sw2\n"), "4:3" + message);
  EXPECT_EQ(first("cluster: vega\nnodes: [sw1]\nlocal:\n\tcores: 3\n"), "4:1" + message);
  EXPECT_EQ(first("cluster: vega\nnodes: [sw1]\n\tlocal: x\n"), "3:1" + message);
  EXPECT_THAT(first("cluster: vega\nnodes: [sw1\n\t, sw2]\nlocal: {cores: 1"),
              HasSubstr("invalid YAML: "));
}

TEST(ConfigTest, ValidatesAndSuggestsHostNames) {
  EXPECT_TRUE(config::is_host_name("sw-1"));
  for (const char* name : {"", "-sw", "sw-", "sw_1", "SW1", "10", "sw.1", "sw 1", "ü"}) {
    EXPECT_FALSE(config::is_host_name(name)) << name;
  }
  EXPECT_FALSE(config::is_host_name(std::string(64, 'a')));
  EXPECT_EQ(config::suggest_host_name("sw_3"), "sw-3");
  EXPECT_EQ(config::suggest_host_name("SW 3"), "sw-3");
  EXPECT_EQ(config::suggest_host_name("_"), "");
}

TEST(ConfigTest, RejectsHostsWithoutAddresses) {
  const ParsedConfig parsed = parse_config("vega.yaml",
                                           "cluster: vega\nprovider: hosts\nnodes:\n"
                                           "  - sw1\n"
                                           "  - {name: sw2}\n"
                                           "  - {name: sw3, address: 10.0.8.13}\n"
                                           "  - {name: sw4, address: 10.0.9.14}\n"
                                           "network: {private: 10.0.8.0/24}\n");
  std::string all;
  for (const Diagnostic& error : parsed.errors) all += error.key + ": " + error.message + "\n";
  EXPECT_THAT(all, HasSubstr("nodes[0]: the hosts provider needs an address"));
  EXPECT_THAT(all, HasSubstr("nodes[1].address: missing"));
  EXPECT_THAT(all, HasSubstr("nodes.sw4.private_address: missing"));
}

TEST(ConfigTest, RejectsTwoNodesOnOneMachine) {
  const auto hosts = [](const std::string& nodes) {
    const ParsedConfig parsed =
        parse_config("vega.yaml", "cluster: vega\nprovider: hosts\nnodes:\n" + nodes +
                                      "network: {private: 10.0.8.0/24}\n");
    std::string all;
    for (const Diagnostic& error : parsed.errors) all += error.key + ": " + error.message + "\n";
    return all;
  };
  EXPECT_EQ(hosts("  - {name: sw1, address: 10.0.8.11}\n  - {name: sw2, address: 10.0.8.11}\n"),
            "nodes.sw2.address: 10.0.8.11:22 is already used on line 4\n"
            "nodes.sw2.private_address: 10.0.8.11 is already used on line 4\n");
  EXPECT_EQ(hosts("  - {name: sw1, address: 10.0.8.11}\n"
                  "  - {name: sw2, address: 192.0.2.7, private_address: 10.0.8.11}\n"),
            "nodes.sw2.private_address: 10.0.8.11 is already used on line 4\n");
  // Nodes may share an address if their SSH ports differ.
  EXPECT_EQ(hosts("  - {name: sw1, address: 192.0.2.7, port: 2201, private_address: 10.0.8.11}\n"
                  "  - {name: sw2, address: 192.0.2.7, port: 2202, private_address: 10.0.8.12}\n"),
            "");
}

TEST(ConfigTest, RejectsEmptyNodeName) {
  EXPECT_THAT(only_error("cluster: vega\nnodes: [{name: sw1}, {name: \"\"}]\n"),
              HasSubstr("must not be empty"));
}

TEST(ConfigTest, RejectsReservedClientPort) {
  const auto port = [](const std::string& number) {
    return only_error(std::string(kMinimal) + "galera: {client: {port: " + number + "}}\n");
  };
  EXPECT_EQ(port("8300"), "8300 is used by Consul; choose a different port");
  EXPECT_EQ(port("22"), "22 is used by SSH; choose a different port");
  EXPECT_EQ(port("3316"), "0 errors");
}

TEST(ConfigTest, RejectsManagedOrMalformedMariaDbOptions) {
  EXPECT_THAT(
      only_error(std::string(kMinimal) + "galera: {settings: {wsrep-cluster-address: x}}\n"),
      HasSubstr("Skep manages this option"));
  EXPECT_THAT(
      only_error(std::string(kMinimal) + "galera: {settings: {wsrep_provider_options: x}}\n"),
      HasSubstr("expected NAME=VALUE"));
  EXPECT_THAT(only_error(std::string(kMinimal) +
                         "galera: {settings: {wsrep_node_incoming_address: AUTO}}\n"),
              HasSubstr("Skep manages this option"));
  EXPECT_THAT(only_error(std::string(kMinimal) + "galera: {settings: {wsrep_status_file: x}}\n"),
              HasSubstr("Skep manages this option"));
  EXPECT_THAT(only_error(std::string(kMinimal) + "galera: {settings: {loose-log-error: x}}\n"),
              HasSubstr("Skep manages this option"));
  EXPECT_THAT(only_error(std::string(kMinimal) + "galera: {settings: {\"a\\nb\": x}}\n"),
              HasSubstr("not a valid MariaDB option name"));
  EXPECT_THAT(
      only_error(std::string(kMinimal) + "galera: {settings: {sql_mode: \"x\\n[mysqld]\"}}\n"),
      HasSubstr("control character"));
}

TEST(ConfigTest, RejectsMalformedDockerLabel) {
  EXPECT_EQ(only_error(std::string(kMinimal) + "engine: {labels: [dc=tor01, tor01]}\n"),
            "\"tor01\" is not a key=value label such as dc=tor01");
}

TEST(ConfigTest, RejectsOversizedInputAndAliases) {
  EXPECT_THAT(only_error(std::string(kMaxConfigSize.count + 1, '#')), HasSubstr("larger than"));
  EXPECT_FALSE(parse_config("f", std::string(5'000, '[')).errors.empty());
  EXPECT_FALSE(parse_config("f", std::string(50'000, '{')).errors.empty());
  std::string wide = "nodes: [";
  for (int i = 0; i < 20'000; ++i) wide += "a,";
  EXPECT_FALSE(parse_config("f", wide + "a]").errors.empty());
  EXPECT_THAT(only_error("a: &x [1]\nb: *x\n"), HasSubstr("alias"));
}

TEST(ConfigTest, EveryStarterIsValid) {
  for (const ProviderType* provider : provider_types()) {
    const ParsedConfig parsed = parse_config("skep.yaml", starter_config(*provider, "vega"));
    EXPECT_THAT(locations(parsed.errors), IsEmpty());
    EXPECT_EQ(parsed.config.provider, provider->name());
  }
}

class StarterTest : public testing::TestWithParam<const char*> {};

TEST_P(StarterTest, IsValidWithAllSettingsUncommented) {
  std::string text = starter_config(provider_type(GetParam()), "vega");
  for (auto at = text.find("\n# "); at != std::string::npos; at = text.find("\n# ", at + 1)) {
    text.erase(at + 1, 2);
  }
  EXPECT_THAT(locations(parse_config("skep.yaml", text).errors), IsEmpty()) << text;
}

INSTANTIATE_TEST_SUITE_P(Providers, StarterTest, testing::Values("local", "hosts", "softlayer"));

constexpr const char* kGuests = R"(cluster: vega
provider: softlayer
nodes:
  - sw1
  - {name: sw2, cores: 8, memory: 16GiB, datacenter: mon01}
  - {name: sw3, flavor: B1_2X4X25, disks: [100GB, 200GiB]}
softlayer:
  credentials: {command: [pass, show, softlayer]}
  domain: example.com
  datacenter: tor01
  os: UBUNTU_LATEST_64
  cores: 4
  memory: 8GiB
  boot_disk: 100GB
  disks: [25GB]
  storage: local
  nic_mbps: 10
  billing: monthly
  public_vlan: 1111111
  private_vlan: 2222222
  tags: [dockerhost]
  post_install: https://example.com/x
  ssh_over: public
  trust_first_use: true
  extra: {dedicatedAccountHostOnlyFlag: true, supplementalCreateObjectOptions.bootMode: HVM,
          placementGroupId: 4711, notes: 007}
)";

TEST(ConfigTest, ReadsEveryKeyOfAGuest) {
  const ParsedConfig parsed = parse_config("vega.yaml", kGuests);
  ASSERT_THAT(locations(parsed.errors), IsEmpty());
  const Config& config = parsed.config;
  const GuestShape& first = guest_shape(config.nodes[0]);
  EXPECT_EQ(first.datacenter, "tor01");
  EXPECT_EQ(first.cores, 4U);
  EXPECT_EQ(first.memory, gib(8));
  EXPECT_EQ(first.boot_disk_gb, 100U);
  EXPECT_TRUE(first.local_disks);
  EXPECT_FALSE(first.hourly);
  EXPECT_EQ(first.nic_mbps, 10U);
  EXPECT_EQ(first.public_vlan, 1111111U);
  EXPECT_EQ(first.lines.at("os"), 11);
  EXPECT_EQ(guest_shape(config.nodes[1]).datacenter, "mon01");
  EXPECT_EQ(guest_shape(config.nodes[1]).lines.at("datacenter"), 5);
  EXPECT_EQ(guest_shape(config.nodes[1]).os, "UBUNTU_LATEST_64");
  EXPECT_EQ(guest_shape(config.nodes[2]).flavor, "B1_2X4X25");
  EXPECT_THAT(guest_shape(config.nodes[2]).disks_gb, ElementsAre(100U, 200U));
  EXPECT_FALSE(first.same_as(guest_shape(config.nodes[1])));
  EXPECT_EQ(softlayer_config(config).extra.at("dedicatedAccountHostOnlyFlag"), "true");
  EXPECT_EQ(softlayer_config(config).extra.at("supplementalCreateObjectOptions.bootMode"),
            "\"HVM\"");
  EXPECT_EQ(softlayer_config(config).extra.at("placementGroupId"), "4711");
  EXPECT_EQ(softlayer_config(config).extra.at("notes"), "\"007\"")
      << "007 is not a valid JSON number";
  EXPECT_EQ(config.overlay_subnet, "172.30.0.0/24");
}

// The nodes would reject btrfs only after their guests were paid for.
TEST(ConfigTest, EnterpriseLinuxGuestsUseXfs) {
  using protocol::FileSystem;
  const std::string text = starter_config(provider_type("softlayer"), "vega");
  EXPECT_EQ(parse_config("f", text).config.disk.file_system, FileSystem::Automatic);
  const ParsedConfig btrfs = parse_config(
      "f", std::string(text).insert(text.find("  docker: 10GiB"), "  file_system: btrfs\n"));
  ASSERT_EQ(btrfs.errors.size(), 1U);
  EXPECT_EQ(btrfs.errors[0].key, "disks.file_system");
  EXPECT_THAT(btrfs.errors[0].message, HasSubstr("Enterprise Linux; use xfs"));
  EXPECT_EQ(parse_config("f", kGuests).config.disk.file_system, FileSystem::Automatic);
}

TEST(ConfigTest, NewClustersGetTheDockerThatWasTested) {
  const auto version = [](const std::string& text, const char* system) {
    return protocol::version_for(parse_config("f", text).config.packages.engine_versions, system);
  };
  const std::string starter = starter_config(provider_type("softlayer"), "vega");
  EXPECT_EQ(version(starter, "el9"), "29");
  EXPECT_EQ(version(starter, "debian13"), "");
  EXPECT_EQ(version(kGuests, "el9"), "") << "an existing file keeps its meaning";
}

TEST(ConfigTest, StorageDriverSettlesTheDiskOrConflictsWithIt) {
  const auto with_driver = [](const std::string& rest) {
    return parse_config("f", starter_config(provider_type("local"), "vega") +
                                 "engine: {storage_driver: " + rest + "}\n");
  };
  std::string on_el = starter_config(provider_type("softlayer"), "vega");
  on_el.insert(on_el.find("  version: {el8"), "  storage_driver: btrfs\n");
  EXPECT_EQ(with_driver("devicemapper").config.disk.layout, protocol::Layout::Lvm);
  EXPECT_EQ(with_driver("overlay2").config.disk.file_system, protocol::FileSystem::Xfs);
  EXPECT_TRUE(with_driver("devicemapper, version: 24.0.9").errors.empty());
  for (const ParsedConfig& parsed :
       {with_driver("aufs"), with_driver("devicemapper, version: 25"),
        with_driver("devicemapper}\ndisks: {layout: plain"),
        with_driver("btrfs}\ndisks: {file_system: xfs"), parse_config("f", on_el)}) {
    ASSERT_EQ(parsed.errors.size(), 1U);
    EXPECT_EQ(parsed.errors[0].key, "engine.storage_driver");
  }
}

TEST(ConfigTest, ReportsInvalidSoftLayerSettings) {
  const ParsedConfig parsed = parse_config("vega.yaml", R"(cluster: vega
provider: softlayer
nodes: [sw1, {name: sw2, address: 10.0.0.1}, sw3]
softlayer:
  credentials: {api_key: abc}
  flavor: B1_1X2X25
  cores: 2
  os: A
  image: B
  disks: [25]
  public_vlan: 17
  post_install: http://example.com/x
  endpoint: http://example.com/rest/v3.1/
  tags: [Upper]
  ssh_over: public
)");
  EXPECT_THAT(locations(parsed.errors),
              testing::UnorderedElementsAre(
                  "1:1 softlayer.datacenter", "1:1 softlayer.domain", "3:35 nodes[1].address",
                  "5:1 softlayer.credentials", "5:26 softlayer.credentials.api_key",
                  "7:10 softlayer.cores", "9:10 softlayer.image", "10:11 softlayer.disks",
                  "11:16 softlayer.public_vlan", "12:17 softlayer.post_install",
                  "13:13 softlayer.endpoint", "14:1 softlayer.tags", "15:1 softlayer.ssh_over"));
}

TEST(ConfigTest, AllowsPlainHttpOnlyToLoopback) {
  const auto errors = [](const std::string& url) {
    const std::string text =
        "cluster: vega\nprovider: softlayer\nnodes: [sw1]\n"
        "softlayer: {credentials: {file: a}, domain: example.com, datacenter: tor01, endpoint: '" +
        url + "'}\n";
    return parse_config("f", text).errors.size();
  };
  EXPECT_EQ(errors("http://127.0.0.1:8080/rest/v3.1/"), 0U);
  EXPECT_EQ(errors("http://127.0.0.1:x@example.com/rest/v3.1/"), 1U);
}

TEST(ConfigTest, SurvivesAnyInput) {
  const std::string good = starter_config(provider_type("hosts"), "vega") +
                           "extra: {a: [1, {b: c}], d: \"x\\ty\", e: 'z'}\n";
  constexpr std::uint64_t kSeed = 20261123;
  SCOPED_TRACE("seed " + std::to_string(kSeed));
  SeededRandom random(kSeed);
  constexpr std::string_view kLetters = "{}[]:,-#&*!|>'\"%@`\n\t \0\x80\xff~?<=a0/.";
  for (int round = 0; round < 3000; ++round) {
    std::string text = good;
    for (std::uint64_t i = random.below(12) + 1; i > 0; --i) {
      const auto at = static_cast<std::size_t>(random.below(text.size()));
      const auto length = static_cast<std::size_t>(random.below(30));
      const char c = kLetters[static_cast<std::size_t>(random.below(kLetters.size()))];
      switch (random.below(4)) {
        case 0:
          text[at] = c;
          break;
        case 1:
          text.erase(at, length);
          break;
        case 2:
          text.insert(at, std::string(length, c));
          break;
        default:
          text.insert(at, text.substr(text.size() / 2, length));
          break;
      }
      if (text.empty()) text = "x";
    }
    const ParsedConfig parsed = parse_config("f", text);
    for (const Diagnostic& error : parsed.errors) EXPECT_GE(error.line, 1);
  }
}

TEST(SpellingTest, SuggestsClosestWord) {
  const std::vector<std::string> known{"image", "settings", "gcache", "client"};
  EXPECT_EQ(config::edit_distance("imgae", "image"), 1U);
  EXPECT_EQ(config::closest_match("imgae", known), "image");
  EXPECT_EQ(config::closest_match("setings", known), "settings");
  EXPECT_EQ(config::closest_match("replication", known), std::nullopt);
}

TEST(SubnetTest, RecognizesPrivateRanges) {
  const auto is = [](const char* text) { return is_private(*parse_subnet(text)); };
  EXPECT_TRUE(is("10.0.0.0/8"));
  EXPECT_TRUE(is("172.31.0.0/16"));
  EXPECT_FALSE(is("172.32.0.0/16"));
  EXPECT_FALSE(is("0.0.0.0/0"));
  EXPECT_FALSE(parse_ipv4("10.0.0.010"));
  EXPECT_FALSE(parse_ipv4("10.0.0"));
  EXPECT_FALSE(parse_subnet("10.0.0.0/33"));
}

}  // namespace config_test
}  // namespace skep::coordinator
