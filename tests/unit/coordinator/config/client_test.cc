#include <gmock/gmock.h>

#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace client_test {

ParsedConfig parse_with(const std::string& line) {
  return parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\n" + line + "\n");
}

TEST(ClientConfigTest, ReadsAllKeys) {
  const ParsedConfig parsed = parse_with(
      "client: {writer_port: 1, reader_port: 2, drain_timeout: 2m, virtual_ip: 10.1.1.9, image: "
      "p}");
  EXPECT_THAT(parsed.errors, testing::IsEmpty());
  EXPECT_EQ(parsed.config.client, (protocol::EndpointSpec{.image = "p",
                                                          .writer_port = 1,
                                                          .reader_port = 2,
                                                          .drain_timeout = Duration{120'000},
                                                          .virtual_ip = "10.1.1.9"}));
}

TEST(ClientConfigTest, TheBridgeAddressFollowsDockersSetting) {
  const ParsedConfig parsed =
      parse_with("client: {docker_bridge: true}\nengine: {settings: {bip: 172.26.0.1/16}}");
  EXPECT_EQ(parsed.config.client.bridge_address, "172.26.0.1");
}

TEST(ClientConfigTest, AnUnpublishedDatabaseHasNoProxyAddress) {
  EXPECT_FALSE(parse_with("client: {publish: false}").config.galera.publish);
  for (const std::string entry : {"virtual_ip: 10.1.1.9", "docker_bridge: true"})
    EXPECT_THAT(parse_with("client: {publish: false, " + entry + "}").errors, testing::SizeIs(1));
}

TEST(ClientConfigTest, NormalizesTheAllowedClients) {
  const auto allowed = [](const std::string& list) {
    return parse_with("client: {allow: " + list + "}").config.allowed_clients.value();
  };
  EXPECT_THAT(allowed("[10.1.0.0/16, 192.0.2.7, 192.0.2.7/32]"),
              testing::ElementsAre("10.1.0.0/16", "192.0.2.7/32"));
  EXPECT_THAT(allowed("[]"), testing::IsEmpty());
}

TEST(ClientConfigTest, RejectsInvalidValues) {
  for (const std::string entry :
       {"writer_port: 3306", "writer_port: 3308", "reader_port: 8300", "drain_timeout: 30",
        "drain_timeout: 11m", "virtual_ip: 10.1.1.9/24", "virtual_ip: 127.0.0.2",
        "allow: 10.1.0.0/16", "allow: [10.1.1.9/24]", "allow: [app.example.com]",
        "tls: {names: ['a,DNS:b']}", "tls: {names: [10.1.1]}", "tls: {names: [db], key: k}",
        "tls: {certificate: c, key: k, ca: a}"}) {
    EXPECT_EQ(parse_with("client: {" + entry + "}").errors.size(), 1U) << entry;
  }
}

TEST(ClientConfigTest, TlsSettingsNeedTls) {
  for (const std::string line : {"client: {tls: {names: [DB.1.example.com, 192.0.2.7]}}",
                                 "users: {app: {require_tls: true}}",
                                 "galera: {settings: {require_secure_transport: ON}}"}) {
    EXPECT_THAT(parse_with(line).errors, testing::IsEmpty()) << line;
    EXPECT_EQ(parse_with(line + "\nsecurity: {tls: false}").errors.size(), 1U) << line;
  }
}

TEST(ClientConfigTest, UsesTheBundledImageByDefault) {
  EXPECT_EQ(parse_with("").config.client.image, "skep/proxy:1");
}

}  // namespace client_test
}  // namespace skep::coordinator
