#include <gmock/gmock.h>

#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace packages_test {

ParsedConfig parse_with(const std::string& lines) {
  return parse_config("skep.yaml", "cluster: vega\nnodes: [sw1]\n" + lines + "\n");
}

TEST(PackagesConfigTest, ReadsAllKeys) {
  const ParsedConfig parsed = parse_with(
      "packages: {update: true, extra: [g++]}\n"
      "http_proxy: {url: 'http://me:p%40ss@proxy:3128', no_proxy: [.example.com]}\n"
      "engine: {version: {el9: 20.10, ubuntu24.04: 28}, repository: 'https://m/docker/',\n"
      "         repository_key: 'file:///etc/key'}");
  EXPECT_THAT(parsed.errors, testing::IsEmpty());
  EXPECT_EQ(parsed.config.packages,
            (protocol::PackagesSpec{.update = true,
                                    .extra = {"g++"},
                                    .engine_versions = {{"el9", "20.10"}, {"ubuntu24.04", "28"}},
                                    .engine_repository = "https://m/docker",
                                    .engine_repository_key = "file:///etc/key"}));
  EXPECT_EQ(proxy_environment(parsed.config.http_proxy).at("no_proxy"),
            "localhost,127.0.0.1,.example.com");
}

TEST(PackagesConfigTest, ClassicSwarmRejectsANewerEngine) {
  EXPECT_EQ(parse_with("swarm: classic\nengine: {version: 20.10.24}").errors.size(), 0U);
  EXPECT_EQ(parse_with("swarm: classic\nengine: {version: {el9: 23}}").errors.size(), 1U);
}

TEST(PackagesConfigTest, ClassicSwarmRejectsALocalSystemWithoutItsEngine) {
  EXPECT_EQ(parse_with("swarm: classic\nlocal: {system: debian11}").errors.size(), 0U);
  EXPECT_EQ(parse_with("swarm: classic\nlocal: {system: debian12}").errors.size(), 1U);
}

TEST(PackagesConfigTest, RejectsInvalidValuesWithoutShowingLogins) {
  for (const char* line :
       {"packages: {extra: [--nogpgcheck]}", "packages: {extra: [openssh-server-]}",
        "engine: {version: latest}", "engine: {version: {rocky9: 28}}",
        "engine: {repository: 'https://me:hunter2@m'}",
        "engine: {repository: 'https://m/linux/centos'}", "http_proxy: {url: 'me:hunter2@p'}"}) {
    const ParsedConfig parsed = parse_with(line);
    ASSERT_EQ(parsed.errors.size(), 1U) << line;
    EXPECT_THAT(parsed.errors[0].message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

}  // namespace packages_test

}  // namespace skep::coordinator
