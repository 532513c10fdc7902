#include "agent/clients/sst_guard.h"

#include <gtest/gtest.h>

namespace skep::agent::database {
namespace sst_guard_test {

TEST(SstGuardTest, DonorSendsOnlyAnIstToAnotherSeries) {
  const auto joiner = guard_sst({"--role", "joiner", "--address", "10.78.0.12"}, "11.8");
  ASSERT_EQ(joiner->back(), "10.78.0.12:4444/mariadb-11.8");
  std::vector<std::string> donor{"--role", "donor", "--address", joiner->back() + "//1"};
  EXPECT_EQ(*guard_sst(donor, "11.8"), donor);
  EXPECT_FALSE(guard_sst(donor, "10.11"));
  donor.emplace_back("--bypass");
  EXPECT_TRUE(guard_sst(donor, "10.11"));
}

TEST(SstGuardTest, DonorSendsOnlyAnIstToAJoinerThatKeepsItsData) {
  const auto joiner =
      guard_sst({"--role", "joiner", "--address", "10.78.0.12"}, "11.8", /*keeps_data=*/true);
  std::vector<std::string> donor{"--role", "donor", "--address", joiner->back() + "//1"};
  EXPECT_FALSE(guard_sst(donor, "11.8"));
  donor.emplace_back("--bypass");
  EXPECT_TRUE(guard_sst(donor, "11.8"));
}

TEST(SstGuardTest, RefusesAJoinerOfUnknownSeries) {
  EXPECT_FALSE(guard_sst({"--role", "donor", "--address", "a:4444/xtrabackup_sst//1"}, "11.8"));
  EXPECT_FALSE(guard_sst({"--role", "donor", "--address"}, "11.8"));
}

TEST(SstGuardTest, AllowsOnlyMethodsThatTheImageCanEncrypt) {
  EXPECT_TRUE(check_sst_method("mariabackup", /*can_encrypt_rsync=*/false));
  EXPECT_TRUE(check_sst_method("rsync", /*can_encrypt_rsync=*/true));
  EXPECT_FALSE(check_sst_method("rsync", /*can_encrypt_rsync=*/false));
  EXPECT_FALSE(check_sst_method("mysqldump", /*can_encrypt_rsync=*/true));
}

}  // namespace sst_guard_test
}  // namespace skep::agent::database
