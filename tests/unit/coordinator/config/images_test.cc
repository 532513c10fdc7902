#include <gmock/gmock.h>

#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace images_test {

ParsedConfig parse_with(const std::string& line) {
  return parse_config("skep.yaml",
                      "cluster: vega\nnodes: [a, b, {name: c, role: arbitrator}]\n" + line + "\n");
}

TEST(ImagesConfigTest, ReadsRegistries) {
  const auto parsed = parse_with("registries:\n  r.example:5000: {user: u, password: {file: p}}");
  ASSERT_THAT(parsed.errors, testing::IsEmpty());
  EXPECT_EQ(parsed.config.registries.at("r.example:5000").password.file, "p");
}

TEST(ImagesConfigTest, RejectsIncompleteLoginsAndDoesNotQuoteAPassword) {
  for (const std::string entry :
       {"docker.io: {user: u, password: hunter2}", "docker.io: {password: {file: p}}",
        "https://r.example: {user: u, password: {file: p}}"}) {
    const auto errors = parse_with("registries:\n  " + entry).errors;
    ASSERT_EQ(errors.size(), 1U) << entry;
    EXPECT_THAT(errors[0].message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

TEST(ImagesConfigTest, TheManagerImageIsANameOrAnArchive) {
  EXPECT_FALSE(parse_with("swarm: classic").config.classic.has_managers());
  const auto archive_of = [](const std::string& value) {
    return parse_with("classic: {manager_image: '" + value + "'}").config.classic.manager_archive;
  };
  EXPECT_EQ(archive_of("r.example/swarm:1.2.9"), "");
  for (const char* path : {"swarm.tar", "./swarm", "/srv/swarm"}) EXPECT_EQ(archive_of(path), path);
}

TEST(ImagesConfigTest, AnArbitratorNeedsAnImageWithGarbd) {
  EXPECT_EQ(parse_with("galera: {image: 'mariadb:11.8'}").errors.size(), 1U);
  EXPECT_EQ(parse_with("galera: {image: 'mariadb:11.8-ubi'}").errors.size(), 0U);
}

}  // namespace images_test
}  // namespace skep::coordinator
