// Tests for the provider of existing machines.

#include "coordinator/providers/hosts/hosts.h"

#include <gtest/gtest.h>

#include "common/files.h"
#include "coordinator/providers/registry.h"
#include "coordinator/ssh/ssh_installer.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace hosts_test {

Config two_hosts() {
  Config config;
  config.path = "vega.yaml";
  config.private_subnet = "10.0.8.0/24";
  config.nodes = {
      {.name = NodeId("sw1"),
       .address = "203.0.113.5",
       .private_address = "10.0.8.11",
       .user = "admin",
       .port = 2222,
       .key = "/k"},
      {.name = NodeId("sw2"), .address = "sw2.example", .private_address = "10.0.8.12"}};
  return config;
}

TEST(Hosts, DescribesConfiguredMachines) {
  const Config config = two_hosts();
  HostsProvider provider(config, "");

  const auto all = provider.describe(config.nodes);

  ASSERT_TRUE(all);
  ASSERT_EQ(all->size(), 2U);
  EXPECT_EQ(all->at(0).ssh_address, "203.0.113.5");
  EXPECT_EQ(all->at(0).ssh_port, 2222);
  EXPECT_EQ(all->at(0).ssh_user, "admin");
  EXPECT_EQ(all->at(0).private_address, "10.0.8.11");
  EXPECT_TRUE(all->at(1).running);
  EXPECT_TRUE(all->at(1).host_key.empty()) << "the key is pinned on first use";
}

TEST(Hosts, PinsTheHostKeysOfTheConfiguration) {
  const std::string key =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
  const auto parse = [](const std::string& entry) {
    return parse_config("skep.yaml",
                        "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                        "nodes: [{name: sw1, address: 10.0.8.11}]\nhost_keys:\n  " +
                            entry);
  };
  for (const std::string address : {"10.0.8.11", "10.0.8.11:22"}) {
    const ParsedConfig parsed = parse(address + ": " + key + " root@sw1");
    ASSERT_TRUE(parsed.errors.empty());
    EXPECT_EQ(HostsProvider(parsed.config, "").discover()->machines.at(0).host_key, key);
  }
  EXPECT_EQ(parse("10.0.8.12: " + key).errors.size(), 1U) << "sw1 would not be pinned";
  EXPECT_EQ(parse("10.0.8.11: " + key.substr(0, 40)).errors.size(), 1U) << "truncated";
  EXPECT_EQ(parse("10.0.8.11: SHA256:fingerprint").errors.size(), 1U);
}

ParsedConfig parse_with_jump_host(const std::string& value) {
  return parse_config("skep.yaml",
                      "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                      "nodes: [{name: sw1, address: 10.0.8.11}]\nssh:\n  jump_host: " +
                          value);
}

TEST(Hosts, AreReachedThroughTheJumpHost) {
  const ParsedConfig parsed =
      parse_with_jump_host("{address: '2001:db8::1', user: anna@corp, port: 2222, key: /k}");
  ASSERT_TRUE(parsed.errors.empty());

  const auto jump = HostsProvider(parsed.config, "").discover()->machines.at(0).jump_host;

  ASSERT_TRUE(jump);
  EXPECT_EQ(std::tie(jump->address, jump->user, jump->port, jump->key),
            std::tuple("2001:db8::1", "anna@corp", 2222, "/k"));
}

TEST(Hosts, RejectAnInvalidJumpHost) {
  for (const char* value :
       {"anna@bastion", "{user: anna}", "{address: 'bastion:22'}", "{address: -oProxyCommand=x}",
        "{address: '$(id)'}", "{address: 'a b'}", "{address: a, user: '-l'}",
        "{address: a, user: '%u;'}", "{address: a, port: 0}", "{address: a, host_key: 'SHA256:x'}",
        "{address: a}\nhost_keys: {10.0.8.11: ssh-ed25519 "
        "AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl}"}) {
    const auto errors = parse_with_jump_host(value).errors;
    ASSERT_EQ(errors.size(), 1U) << value;
    EXPECT_TRUE(errors[0].key.starts_with("ssh.jump_host")) << value;
  }
}

TEST(Hosts, UsesRelay) {
  const Config config = two_hosts();

  const auto environment = HostsProvider(config, "").prepare();

  ASSERT_TRUE(environment);
  EXPECT_EQ(environment->private_subnet, "10.0.8.0/24");
  EXPECT_TRUE(environment->listen.empty());
}

TEST(Hosts, RejectsNodeWithoutAddress) {
  const Config config = two_hosts();

  const auto machine = HostsProvider(config, "").order({.name = NodeId("sw9")}, "");

  ASSERT_FALSE(machine);
  EXPECT_EQ(machine.error().code, Code::NotFound);
}

TEST(Hosts, DestroyForgetsTheHostKey) {
  const Config config = two_hosts();
  const test::TempDirectory directory;
  const std::string pinned = install::known_hosts_path(directory.path(), NodeId("sw1"));
  ASSERT_TRUE(replace_file(pinned, "sw1 ssh-ed25519 AAAA\n"));
  HostsProvider provider(config, directory.path());

  for (int i = 0; i < 2; ++i) EXPECT_TRUE(provider.destroy(NodeId("sw1"), "203.0.113.5:2222"));

  EXPECT_FALSE(read_file(pinned)->has_value());
}

}  // namespace hosts_test
}  // namespace skep::coordinator
