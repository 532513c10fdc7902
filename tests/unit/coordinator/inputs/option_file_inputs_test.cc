#include "coordinator/inputs/option_file_inputs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "common/files.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace option_file_inputs_test {

class OptionFileInputsTest : public testing::Test {
 protected:
  OptionFileInputsTest() {
    write_config("my.cnf");
    EXPECT_TRUE(replace_file(directory / "my.cnf", "[mysqld]\nback_log=9\n!includedir conf.d\n"));
    EXPECT_TRUE(replace_file(directory / "conf.d/a.cnf", "[mariadb]\nmax_connections=9\n"));
  }
  void write_config(const std::string& option_file) {
    EXPECT_TRUE(replace_file(
        config, "cluster: vega\nnodes: [sw1]\ngalera: {config_file: " + option_file + "}\n"));
  }
  Result<ClusterContext> load_as_the_service() {
    return load_context(config, &findings, copied_option_files(directory / ".skep"));
  }

  test::TempDirectory directory;
  std::string config = directory / "skep.yaml";
  ConfigFindings findings;
};

TEST_F(OptionFileInputsTest, TheServiceGetsTheSameOptionsWithoutTheOriginals) {
  const ClusterContext original = load_context(config).value();
  ASSERT_THAT(original.config.galera.settings, testing::Contains("max_connections=9"));
  ASSERT_TRUE(copy_option_files(original));
  std::filesystem::remove(directory / "my.cnf");
  std::filesystem::remove_all(directory / "conf.d");

  EXPECT_EQ(load_as_the_service().value().config.galera.settings, original.config.galera.settings);
}

TEST_F(OptionFileInputsTest, TheCopyOfAnotherFileIsNotUsed) {
  ASSERT_TRUE(copy_option_files(load_context(config).value()));
  write_config("other.cnf");

  ASSERT_FALSE(load_as_the_service());
  EXPECT_THAT(findings.errors.at(0).message, testing::HasSubstr("sudo skep up"));
}

}  // namespace option_file_inputs_test
}  // namespace skep::coordinator
