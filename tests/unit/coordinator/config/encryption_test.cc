#include <gmock/gmock.h>

#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace encryption_test {

const std::string kThumbprint = "9GB4K0XsXQ3r7lJm1uYw5ZcTnVd2HaEeRf6iOpL8kMs";

ParsedConfig parse_disks(const std::string& entries) {
  return parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\ndisks: {" + entries + "}\n");
}

TEST(EncryptionConfigTest, ReadsTheServers) {
  EXPECT_EQ(parse_disks("").config.disk.encryption, protocol::EncryptionSpec{});
  const auto parsed = parse_disks("encryption: tang, tang: {'http://t:7500': " + kThumbprint + "}");
  EXPECT_THAT(parsed.errors, testing::IsEmpty());
  EXPECT_EQ(
      parsed.config.disk.encryption,
      (protocol::EncryptionSpec{protocol::Encryption::Tang, {{"http://t:7500", kThumbprint}}}));
}

TEST(EncryptionConfigTest, RejectsWhatCouldNotUnlockOrWouldTrustAnyServer) {
  const std::vector<std::string> cases{
      "encryption: true",
      "encryption: tang",
      "encryption: tang, tang: {}",
      "encryption: tang, tang: ['http://t']",
      "encryption: tang, tang: {'http://t': any}",
      "encryption: tang, tang: {'http://t': }",
      "encryption: tang, tang: {'http://t/': " + kThumbprint + "}",
      "encryption: tang, tang: {'http://:7500': " + kThumbprint + "}",
      "encryption: tang, tang: {'http:///t': " + kThumbprint + "}",
      "encryption: tang, tang: {'http://t:75000': " + kThumbprint + "}",
      "encryption: tang, tang: {'http://t:port': " + kThumbprint + "}",
      "encryption: tang, tang: {'http://t\"': " + kThumbprint + "}",
      "encryption: system-disk, tang: {'http://t': " + kThumbprint + "}",
      "encryption: system-disk, layout: plain"};
  for (const std::string& text : cases) EXPECT_EQ(parse_disks(text).errors.size(), 1U) << text;
}

}  // namespace encryption_test
}  // namespace skep::coordinator
