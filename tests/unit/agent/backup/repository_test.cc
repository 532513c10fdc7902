#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "agent/backup/repository/state_spool.h"
#include "agent/backup/restic/setup.h"
#include "agent/backup/retention/prune_steps.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "tests/fakes/fake_repository.h"
#include "tests/support/temp_directory.h"

namespace skep::backup::repository_test {

using namespace std::chrono_literals;

ReasonCode reason_of(const auto& result) {
  return result ? Reason::None : result.error().reason;
}

TEST(OwnershipTest, OnlyARestoreTakesOverAndOnlyOnce) {
  FakeRepository repository;
  repository.initialized = false;
  const auto claim = [&](const char* name, const char* id, const char* timeline, std::string from) {
    return reason_of(repository.claim({name, ClusterId(id), timeline, std::move(from)}));
  };
  EXPECT_EQ(claim("vega", "a", "t1", ""), Reason::None);
  const BackupRecord backup{.stream = *repository.add(StreamRecord{}),
                            .position = {std::string(protocol::kZeroUuid)}};
  ASSERT_TRUE(repository.add(backup));
  EXPECT_EQ(claim("vega", "a", "t2", backup.id()), Reason::None);
  EXPECT_EQ(claim("lyra", "b", "t3", backup.id()), Reason::RepositoryOfOtherCluster);
  EXPECT_EQ(claim("vega", "b", "t3", ""), Reason::RepositoryAwaitsRestore);
  EXPECT_EQ(claim("vega", "b", "t3", "ffffffff"), Reason::RepositoryAwaitsRestore);
  EXPECT_EQ(claim("vega", "b", "t3", backup.id()), Reason::None);
  EXPECT_EQ(claim("vega", "a", "t2", backup.id()), Reason::RepositoryTakenOver);
  EXPECT_EQ(claim("vega", "a", "t4", backup.id()), Reason::None);
}

TEST(CatalogParserTest, ReadsOwnSnapshotsInAnyPiecesAndIgnoresOthers) {
  const std::string message = R"(a, "b" %2C }{ \)";
  const auto tags = split(join(encode_tags(VerificationRecord{.message = message}), ","), ',');
  auto repaired = tags;
  repaired.emplace_back("repaired");
  Json snapshots = Json::array();
  for (const auto& each :
       {tags, repaired, split("photos", ','), split("skep-binlog,last=x", ',')}) {
    snapshots.push_back({{"id", std::string(64, 'a')}, {"tree", "1"}, {"tags", each}});
  }
  CatalogParser parser;
  for (const char c : dump_json(snapshots)) ASSERT_TRUE(parser.add({&c, 1}));
  const Catalog catalog = std::move(parser).finish();
  ASSERT_EQ(catalog.verifications.size(), 1U);
  EXPECT_EQ(catalog.verifications[0].message, message);
  EXPECT_TRUE(catalog.segments.empty());
  EXPECT_FALSE(CatalogParser().add(R"([{"id": "--all"}])"));
}

TEST(CatalogParserTest, SkipsHugeSnapshotsAndImpossibleOwners) {
  const Json huge{{"id", std::string(64, 'a')}, {"hostname", std::string(mib(17).count, 'x')}};
  const Json own{{"id", std::string(64, 'b')}, {"tree", "1"}, {"tags", encode_tags(StateRecord{})}};
  const Json owner{{"id", std::string(64, 'c')},
                   {"tree", "1"},
                   {"tags", encode_tags(OwnerRecord{.cluster_name = "x; reboot"})}};
  CatalogParser parser;
  ASSERT_TRUE(parser.add(dump_json(Json::array({huge, own, owner}))));
  const Catalog catalog = std::move(parser).finish();
  EXPECT_EQ(catalog.states.size(), 1U);
  EXPECT_TRUE(catalog.owners.empty());
}

TEST(CatalogParserTest, ASnapshotWithoutATreeIsUnreadable) {
  const SnapshotId id(std::string(64, 'a'));
  const Json forged{{"id", id.value}, {"tree", nullptr}, {"tags", encode_tags(StateRecord{})}};
  CatalogParser parser;
  ASSERT_TRUE(parser.add(dump_json(Json::array({forged}))));
  const Catalog catalog = std::move(parser).finish();
  EXPECT_TRUE(catalog.states.empty());
  EXPECT_EQ(catalog.unreadable, std::vector{id});
}

TEST(ResticErrorsTest, ToleratesShortOutagesOnly) {
  const char* failure = "Save(<data/1>) returned error, retrying after 1s: dial tcp: refused";
  ResticErrors errors(Tick{});
  errors.add(failure, Tick(10s));
  errors.add("Save(<data/1>) operation successful after 1 retries", Tick(11s));
  EXPECT_TRUE(errors.outcome(0));
  errors.add(failure, Tick(60s));
  EXPECT_FALSE(errors.should_give_up());
  errors.add(failure, Tick(75s));
  EXPECT_TRUE(errors.should_give_up());
  EXPECT_EQ(reason_of(errors.outcome(130)), Reason::RepositoryUnreachable);
}

TEST(ResticErrorsTest, ToleratesALongOutageInAJob) {
  const char* failure = "Save(<data/1>) returned error, retrying after 1s: dial tcp: refused";
  ResticErrors errors(Tick{}, kLongOutageLimit);
  errors.add(failure, Tick(1h));
  errors.add(failure, Tick(1h + 9min));
  EXPECT_FALSE(errors.should_give_up());
  errors.add(failure, Tick(1h + 10min));
  EXPECT_TRUE(errors.should_give_up());
}

TEST(PruneStepsTest, ContinuesWhileAStepHasMuchToRepack) {
  const auto report = [](const std::string& size) {
    return "\nto repack:          1234 blobs / " + size + "\nthis removes:  1 blobs / 9.000 GiB\n";
  };
  EXPECT_EQ(next_repack_size(gib(1), report("1020.512 MiB"), 5s), gib(2));
  EXPECT_EQ(next_repack_size(gib(4), report("3.990 GiB"), 40s), gib(4));
  EXPECT_EQ(next_repack_size(gib(1), report("20.000 MiB"), 5s), std::nullopt);
  EXPECT_EQ(next_repack_size({}, report("0 B"), 5s), std::nullopt);
}

TEST(PruneStepsTest, LeavesTheUploadsMoreTimeThanItTakes) {
  EXPECT_EQ(pause_after_exclusive(1s), 0s);
  EXPECT_EQ(pause_after_exclusive(10s), 20s);
  EXPECT_EQ(pause_after_exclusive(5min), 330s);
}

TEST(ResticErrorsTest, GivesUpAfterAPermanentErrorInAnUpload) {
  ResticErrors errors(Tick{});
  errors.add("Save(<data/1>) failed: write /mnt/data/1: no space left on device", Tick{});
  EXPECT_TRUE(errors.should_give_up());
  EXPECT_EQ(reason_of(errors.outcome(130)), Reason::RepositoryFull);
}

TEST(ResticSetupTest, KeepsSecretsOutOfArgumentsAndEnvironment) {
  const Secret secret("hunter2");
  for (const char* location : {"s3:host/bucket", "rest:https://host/", "sftp:user@host:/srv"}) {
    const protocol::RepositoryAccess access{
        location,
        secret,
        {{"AWS_SECRET_ACCESS_KEY", secret}, {"RESTIC_REST_PASSWORD", secret}},
        secret};
    const ResticSetup setup = make_restic_setup({.backup = {.repository = access}});
    EXPECT_FALSE(contains(join(setup.argv, " ") + join(setup.environment, " "), "hunter2"));
  }
}

TEST(ResticSetupTest, APathNeedsAMountOfItsOwn) {
  const char* mounts =
      "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n"
      "2 1 8:16 / /opt/mysql rw - xfs /dev/sdb rw\n"
      "3 1 0:50 / /mnt/share rw - nfs4 nas:/share rw\n";
  EXPECT_TRUE(check_own_mount("/mnt/share/vega", "/opt/mysql", mounts));
  EXPECT_FALSE(check_own_mount("/mnt/shared", "/opt/mysql", mounts));
  EXPECT_FALSE(check_own_mount("/opt/mysql/backups", "/opt/mysql", mounts));
}

TEST(StateSpoolTest, UploadsTheNewestStateOnceTheClusterOwnsTheRepository) {
  const test::TempDirectory spool;
  const protocol::BackupSettings settings{.cluster_name = "vega", .cluster = ClusterId("a")};
  FakeRepository repository;
  protocol::SealedState state{settings.cluster, "key", Utc(1s), "old"};
  ASSERT_TRUE(spool_state(spool.path(), state));
  EXPECT_FALSE(upload_spooled_state(spool.path(), repository, settings));
  EXPECT_TRUE(has_spooled_state(spool.path()));
  EXPECT_EQ(reason_of(fetch_state(repository, "key")), Reason::StateNotInRepository);

  state.box = "new";
  ASSERT_TRUE(spool_state(spool.path(), state));
  ASSERT_TRUE(repository.claim(claimant_of(settings)));
  ASSERT_TRUE(upload_spooled_state(spool.path(), repository, settings));
  EXPECT_FALSE(has_spooled_state(spool.path()));
  EXPECT_EQ(fetch_state(repository, "key").value(), state);
  EXPECT_EQ(reason_of(fetch_state(repository, "other")), Reason::RecoveryKeyMismatch);
}

TEST(StateSpoolTest, LaterStatesDoNotHideAnEarlierOne) {
  FakeRepository repository;
  ASSERT_TRUE(repository.add(StateRecord{.key_id = "key", .time = Utc(1s)}, "real"));
  ASSERT_TRUE(repository.add(StateRecord{.key_id = "key", .time = Utc(2s)}, "forged"));
  ASSERT_TRUE(repository.add(StateRecord{.key_id = "key", .time = Utc(3s)},
                             std::string(protocol::kMaxSealedStateSize.count + 1, 'x')));
  ASSERT_TRUE(repository.add(StateRecord{.key_id = "other", .time = Utc(4s)}, "forged"));
  const auto first = fetch_state(repository, "key").value();
  EXPECT_EQ(first.box, "forged");
  EXPECT_EQ(fetch_state(repository, "key", first.newer + 1).value().box, "real");
}

}  // namespace skep::backup::repository_test
