#include "common/reasons/state.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <iostream>

#include "common/files.h"
#include "common/random.h"
#include "coordinator/state/transfer.h"
#include "coordinator/store/identity.h"
#include "coordinator/store/ledger_codec.h"

namespace skep::coordinator {
namespace state_test {

using testing::HasSubstr;

StateFile sample_state() {
  StateFile state{.cluster = "vega", .at = Utc(Duration(1'795'595'356'271))};
  state.facts.apply({{fact::kClusterId, ClusterId("00ff")},
                     {fact::kTerm, 3U},
                     {fact::kInstanceId, InstanceId("aa")},
                     {fact::kGeneration, 17U}});
  state.intents = {
      {.id = 1,
       .node = NodeId("sw1"),
       .params = BootstrapIntent{.epoch = 1},
       .state = IntentState::Done,
       .at = Utc(Duration(5)),
       .outcome = {.message = "7"}},
      {.id = 2, .node = NodeId("sw2"), .params = PermitIntent{}, .at = Utc(Duration(6))}};
  state.events = {{.number = 1,
                   .at = Utc(Duration(1'795'595'350'000)),
                   .node = NodeId("sw1"),
                   .reconciler = "disk",
                   .kind = EventKind::ReconcilerReady,
                   .message = "\"quoted\", and\nmore",
                   .duration = Duration(1'500)}};
  state.files = {{"secrets/curve", "public\nsecret\n"}, {"secrets/engine_ca.1", "key\n"}};
  return state;
}

TEST(StateFileTest, RoundTrips) {
  const auto again = decode_state(encode(sample_state()));
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(*again, sample_state());
}

TEST(StateFileTest, RejectsEveryTruncation) {
  const std::string text = encode(sample_state());
  for (std::size_t size = 0; size < text.size(); ++size) {
    const auto part = decode_state(std::string_view(text).substr(0, size));
    ASSERT_FALSE(part) << size;
    ASSERT_FALSE(part.error().message.empty());
  }
  const auto half = decode_state(std::string_view(text).substr(0, text.size() / 2));
  EXPECT_EQ(half.error().code, Code::Corrupt);
  EXPECT_THAT(half.error().message, HasSubstr("truncated"));
}

TEST(StateFileTest, RejectsAnyChangedByte) {
  const std::string text = encode(sample_state());
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string changed = text;
    changed[at] = static_cast<char>(changed[at] ^ 1);
    EXPECT_FALSE(decode_state(changed)) << at;
  }
}

TEST(StateFileTest, RefusesOtherFormatVersions) {
  const auto error_with = [](int format) {
    const std::string current = " " + std::to_string(kLedgerFormat) + " ";
    std::string text = encode(sample_state());
    text.replace(text.find(current), current.size(), " " + std::to_string(format) + " ");
    return decode_state(text).error();
  };
  EXPECT_EQ(error_with(kLedgerFormat + 1).code, Code::Refused);
  EXPECT_EQ(error_with(kLedgerFormat + 1).reason, Reason::LedgerFormatTooNew);
  EXPECT_EQ(error_with(1).reason, Reason::LedgerFormatTooOld);
  EXPECT_THAT(error_with(1).message, HasSubstr("Skep 0.1"));
}

TEST(StateFileTest, RefusesAMalformedValueDespiteAValidChecksum) {
  StateFile state = sample_state();
  state.facts.apply({{fact::kLastStoppedPosition, protocol::Position{"not a UUID", 7}}});
  EXPECT_EQ(decode_state(encode(state)).error().reason, Reason::LedgerCorrupt);
}

TEST(StateFileTest, RejectsForbiddenPaths) {
  for (const char* good :
       {"secrets/curve", "known_hosts.sw1", "node-keys/sw-1", "keys/ssh_key.pub"}) {
    EXPECT_TRUE(is_exportable_path(good)) << good;
  }
  for (const char* bad : {"", "ledger.db", "../skep.yaml", "secrets/../../x", "secrets/", "/etc/x",
                          "secrets/.", "known_hosts.", "known_hosts.a/b", "lock", "secrets/a/b"}) {
    EXPECT_FALSE(is_exportable_path(bad)) << bad;
  }
  StateFile state = sample_state();
  state.files["../authorized_keys"] = "mine";
  EXPECT_THAT(decode_state(encode(state)).error().message, HasSubstr("forbidden path"));
}

class ImportTest : public testing::Test {
 protected:
  ImportTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "skep-XXXXXX").string();
    directory = mkdtemp(pattern.data());
  }
  ~ImportTest() override { std::filesystem::remove_all(directory); }

  std::string directory;
  SeededRandom random{7};
};

TEST_F(ImportTest, RaisesTermAndChangesInstance) {
  const auto term = import_state(directory, sample_state(), random);
  ASSERT_TRUE(term) << term.error().message;
  EXPECT_EQ(*term, 4U);

  auto ledger = open_sqlite_ledger(directory + "/ledger.db");
  ASSERT_TRUE(ledger);
  const auto imported = load_or_create_identity(**ledger, random);
  ASSERT_TRUE(imported);
  EXPECT_EQ(imported->cluster.value, "00ff");
  EXPECT_EQ(imported->term, 4U);
  EXPECT_NE(imported->instance.value, "aa");

  auto again = export_state(directory, "vega", **ledger, sample_state().at);
  ASSERT_TRUE(again);
  StateFile expected = sample_state();
  expected.facts.apply({{fact::kTerm, 4U}, {fact::kInstanceId, imported->instance}});
  EXPECT_EQ(*again, expected);
  struct stat status {};
  ASSERT_EQ(::stat((directory + "/secrets/curve").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0600U);
}

// Members of the service's group need this file for `skep plan`.
TEST_F(ImportTest, AppliedConfigIsGroupReadable) {
  StateFile state = sample_state();
  state.files["applied.yaml"] = "cluster: vega\n";
  ASSERT_TRUE(import_state(directory, state, random));
  struct stat status {};
  ASSERT_EQ(::stat((directory + "/applied.yaml").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777U, 0640U);
}

// A stale alert would suppress a new one for the same node.
TEST_F(ImportTest, DropsActiveAlerts) {
  StateFile state = sample_state();
  state.facts.apply({{fact::kActiveAlert.of("sw2/NodeLost/"), JsonObject{"{}"}}});
  ASSERT_TRUE(import_state(directory, state, random));
  const auto ledger = open_sqlite_ledger(directory + "/ledger.db");
  ASSERT_TRUE(ledger);
  EXPECT_TRUE((*ledger)->facts().all(fact::kActiveAlert).empty());
  EXPECT_EQ((*ledger)->get(fact::kGeneration), 17U);
}

TEST_F(ImportTest, RefusesToOverwriteLedger) {
  ASSERT_TRUE(import_state(directory, sample_state(), random));
  const auto again = import_state(directory, sample_state(), random);
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, Code::Refused);
}

TEST_F(ImportTest, IgnoresWalOfLostLedger) {
  const std::string path = directory + "/ledger.db";
  {
    const auto lost = open_sqlite_ledger(path);
    ASSERT_TRUE(lost);
    ASSERT_TRUE((*lost)->put({{fact::kTerm, 1U}}));
    std::filesystem::copy_file(path + "-wal", directory + "/kept");
  }
  std::filesystem::remove(path);
  std::filesystem::rename(directory + "/kept", path + "-wal");

  ASSERT_TRUE(import_state(directory, sample_state(), random));

  const auto ledger = open_sqlite_ledger(path);
  ASSERT_TRUE(ledger);
  EXPECT_EQ((*ledger)->get(fact::kTerm), 4U);
}

TEST_F(ImportTest, ReplacesInterruptedImport) {
  std::ofstream(directory + "/ledger.db.new") << "partial";
  EXPECT_TRUE(import_state(directory, sample_state(), random));
  EXPECT_FALSE(std::filesystem::exists(directory + "/ledger.db.new"));
}

}  // namespace state_test
}  // namespace skep::coordinator
