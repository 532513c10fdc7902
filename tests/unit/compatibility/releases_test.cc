// Holds this version to each recorded release. README.md says what to do about a failure.

#include <gmock/gmock.h>
#include <sqlite3.h>

#include <filesystem>

#include "agent/backup/restic/snapshot_tags.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/base64.h"
#include "common/json_codec.h"
#include "coordinator/providers/registry.h"
#include "coordinator/render/errors.h"
#include "coordinator/state/encryption.h"
#include "coordinator/state/sealing.h"
#include "coordinator/store/ledger_codec.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"
#include "protocol/version.h"
#include "tests/support/golden.h"
#include "tests/support/temp_directory.h"
#include "tests/unit/compatibility/interfaces.h"
#include "tests/unit/compatibility/record.h"

namespace skep::compatibility {
namespace releases_test {

namespace fs = std::filesystem;
using testing::IsEmpty;

const fs::path kReleases = SOURCE_ROOT "/tests/unit/compatibility";
const std::string kThisRelease = fs::path(SKEP_VERSION).stem();  // Without the patch number.

std::vector<std::string> recorded_releases() {
  std::set<std::string> names;
  for (const fs::directory_entry& entry : fs::directory_iterator(kReleases)) {
    if (entry.is_directory()) names.insert(entry.path().filename());
  }
  return {names.begin(), names.end()};
}

/// Expects that reading `stored` and writing it again has only added to it.
void expect_preserved(const Json& stored, const Json& rewritten) {
  for (const Json& change : Json::diff(stored, rewritten))
    EXPECT_EQ(json_string(change, "op"), "add") << json_string(change, "path");
}

std::string to_msgpack(const Json& value) {
  std::string bytes;
  Json::to_msgpack(value, bytes);
  return bytes;
}

TEST(Releases, IncludeThisVersion) {
  if (fs::exists(kReleases / kThisRelease / "versions.json")) return;
  record_release(kThisRelease);
  FAIL() << "Review " << fs::absolute(kThisRelease) << " and move it to " << kReleases;
}

class ReleaseTest : public testing::TestWithParam<std::string> {
 protected:
  std::string text(const std::string& name) const {
    const std::string content = golden::read(kReleases / GetParam() / name);
    EXPECT_NE(content, "") << name;
    return content;
  }
  Json json(const std::string& name) const { return Json::parse(text(name)); }
  Listing listing(const std::string& name) const { return parse_listing(text(name)); }
};

INSTANTIATE_TEST_SUITE_P(Recorded, ReleaseTest, testing::ValuesIn(recorded_releases()));

TEST_P(ReleaseTest, NothingWasRemovedOrChanged) {
  for (const auto& [name, list] : kInterfaces)
    EXPECT_THAT(missing(listing(name), list()), IsEmpty()) << "in " << name;
}

TEST_P(ReleaseTest, AnExtendedFormatHasAHigherVersion) {
  const Json versions = json("versions.json");
  if (coordinator::kLedgerFormat <= json_int(versions, "ledger")) {
    EXPECT_THAT(missing(list_ledger(), listing("ledger.txt")), IsEmpty()) << "Raise kLedgerFormat";
  }
  if (protocol::kVersion <= json_int(versions, "protocol")) {
    EXPECT_THAT(missing(list_protocol(), listing("protocol.txt")), IsEmpty())
        << "Raise kVersionMinor";
  }
}

TEST_P(ReleaseTest, AcceptsItsConfigurations) {
  for (const std::string name : {"local.yaml", "hosts.yaml", "softlayer.yaml"}) {
    const auto errors = coordinator::parse_config(name, text("samples/" + name)).errors;
    EXPECT_TRUE(errors.empty()) << config_errors_text(name, errors);
  }
}

TEST_P(ReleaseTest, ReadsItsLedgerAndStateExport) {
  const test::TempDirectory directory;
  const std::string path = directory / "ledger.db";
  sqlite3* database = nullptr;
  sqlite3_open(path.c_str(), &database);
  const std::string sql = "BEGIN;" + text("samples/ledger.sql") + "COMMIT;";
  EXPECT_EQ(sqlite3_exec(database, sql.c_str(), nullptr, nullptr, nullptr), SQLITE_OK);
  sqlite3_close(database);

  const auto ledger = coordinator::open_sqlite_ledger(path);
  ASSERT_TRUE(ledger) << ledger.error().message;
  const auto state = coordinator::decode_state(text("samples/state-export"));
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_EQ((*ledger)->facts(), state->facts);
  EXPECT_EQ((*ledger)->intents(), state->intents);
  EXPECT_EQ((*ledger)->events({}, 10), state->events);
  EXPECT_EQ(state->files.size(), 1U);
  EXPECT_TRUE((*ledger)->put(state->facts.to_updates()));
}

TEST_P(ReleaseTest, DecryptsItsStates) {
  const Json stored = json("samples/encrypted.json");
  const std::string exported = decode_base64(json_string(stored, "export")).value();
  const auto plain = coordinator::decrypt_export(exported, Secret(kExportPassphrase));
  ASSERT_TRUE(plain) << plain.error().message;
  const auto key = coordinator::parse_recovery_key(json_string(stored, "recovery_key")).value();
  const auto sealed = decode_json<protocol::SealedState>(stored["sealed"]).value();
  EXPECT_EQ(coordinator::recovery_key_id(key.sealing_key), sealed.key_id);
  EXPECT_EQ(open_sealed_state(sealed, key).value(), coordinator::decode_state(*plain).value());
}

TEST_P(ReleaseTest, ReadsItsMessages) {
  for (Json message : json("samples/messages.json")) {
    // The agents of earlier releases may be refused. `skep up` then replaces them over SSH.
    if (GetParam() != kThisRelease) message[0] = protocol::kVersion;
    const auto envelope = protocol::decode(to_msgpack(message));
    ASSERT_TRUE(envelope) << envelope.error().message;
    message[0] = protocol::kVersion;
    expect_preserved(message, Json::from_msgpack(encode(*envelope)));
  }
}

TEST_P(ReleaseTest, ReadsItsFilesOnANode) {
  const Json files = json("samples/node.json");
  const auto state = protocol::decode_state(files["state"].dump()).value();
  expect_preserved(files["state"], Json::parse(encode_state(state)));
  const auto spec = protocol::decode_node_spec(to_msgpack(files["spec"])).value();
  expect_preserved(files["spec"], Json::from_msgpack(encode(spec)));
  const auto claim = agent::decode_claim(files["disk_claim"].dump()).value();
  expect_preserved(files["disk_claim"], Json::parse(encode_claim(claim)));
}

TEST_P(ReleaseTest, ReadsItsSnapshots) {
  for (auto [kind, tags] : listing("samples/snapshot-tags.txt")) {
    tags.insert(kind);
    const auto record = backup::decode_tags({tags.begin(), tags.end()});
    ASSERT_TRUE(record) << kind;
    EXPECT_THAT(backup::encode_tags(*record), testing::IsSupersetOf(tags));
  }
}

}  // namespace releases_test
}  // namespace skep::compatibility
