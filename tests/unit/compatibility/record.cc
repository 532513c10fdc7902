#include "tests/unit/compatibility/record.h"

#include <gtest/gtest.h>
#include <sqlite3.h>

#include <fstream>

#include "agent/backup/catalog/record_fields.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/base64.h"
#include "common/strings.h"
#include "coordinator/state/encryption.h"
#include "coordinator/state/sealing.h"
#include "coordinator/store/ledger_codec.h"
#include "coordinator/store/ledger_fields.h"
#include "protocol/encoding/state_file.h"
#include "protocol/version.h"
#include "tests/support/sample_messages.h"
#include "tests/support/temp_directory.h"
#include "tests/unit/compatibility/interfaces.h"
#include "tests/unit/compatibility/types.h"

namespace skep::compatibility {
namespace {

using coordinator::StateFile;

/// Prints the statements that recreate a ledger.
constexpr const char* kDumpLedger = R"sql(
  SELECT 'PRAGMA user_version = ' || user_version FROM pragma_user_version;
  SELECT sql FROM sqlite_master WHERE name NOT LIKE 'sqlite_%';
  SELECT printf('INSERT INTO facts VALUES (%Q, %Q, %Q)', name, subject, value) FROM facts;
  SELECT printf('INSERT INTO intents VALUES (%d, %Q, %Q, %Q, %Q, %d, %Q)',
                id, kind, node, params, state, opened_at_ms, outcome) FROM intents;
  SELECT printf('INSERT INTO events VALUES (%d, %d, %Q, %Q, %Q, %Q, %d)',
                number, at_ms, node, reconciler, kind, message, duration_ms) FROM events;
  SELECT printf('INSERT INTO writes VALUES (%d, %d)', id, count) FROM writes;)sql";

std::string filled_json(const Json& document) {
  return fill_lines(split_lines(document.dump(0)));
}

StateFile smallest_state() {
  StateFile state{.cluster = "vega", .files = {{"secrets/gossip_key.1", "a"}}};
  state.facts.apply({{coordinator::fact::kClusterId, ClusterId("00ff")}});
  return state;
}

template <typename T>
T example_fact() {
  if constexpr (std::same_as<T, coordinator::JsonObject>) return {"{}"};
  return example<T>();
}

/// Has every fact, and every kind of operation and intent.
StateFile complete_state() {
  using namespace coordinator;
  StateFile state = smallest_state();
  const NodeId node("sw1");
#define FACT(key, name, type) state.facts.apply({{fact::key, example_fact<type>()}});
#define NODE_FACT(key, name, type) FACT(key.of(node), name, type)
#define NAMED_FACT(key, name, type) FACT(key.of("a"), name, type)
#include "coordinator/model/ledger/facts.def"
#undef FACT
#undef NODE_FACT
#undef NAMED_FACT
  std::vector<Operation> operations;
  for_each_alternative(OperationParams{},
                       [&](auto params) { operations.push_back({.params = example(params)}); });
  state.facts.apply({{fact::kFinishedOperations, operations}});
  for_each_alternative(IntentParams{}, [&](auto params) {
    state.intents.push_back({std::ssize(state.intents) + 1, node, example(params)});
  });
  state.events = {{1, example<Utc>(), node, "a", EventKind::ReconcilerReady, "b", Duration(500)}};
  return state;
}

std::string ledger_sql(const StateFile& state) {
  const test::TempDirectory directory;
  const std::string path = directory / "ledger.db";
  const auto ledger = coordinator::open_sqlite_ledger(path).value();
  EXPECT_TRUE(ledger->put(state.facts.to_updates()));
  for (const auto& intent : state.intents) EXPECT_TRUE(ledger->begin(intent));
  for (const auto& event : state.events) EXPECT_TRUE(ledger->record(event));

  std::string sql;
  const auto append = [](void* text, int /*count*/, char** row, char** /*names*/) {
    static_cast<std::string*>(text)->append(row[0]).append(";\n");
    return 0;
  };
  sqlite3* database = nullptr;
  sqlite3_open(path.c_str(), &database);
  EXPECT_EQ(sqlite3_exec(database, kDumpLedger, append, &sql, nullptr), SQLITE_OK);
  sqlite3_close(database);
  return sql;
}

Json encrypted_states() {
  const Secret key = coordinator::generate_recovery_key();
  const Secret sealing_key = coordinator::parse_recovery_key(key.reveal())->sealing_key;
  const auto exported =
      coordinator::encrypt_export(encode(smallest_state()), Secret(kExportPassphrase));
  return {{"export", encode_base64(exported.value())},
          {"recovery_key", key.reveal()},
          {"sealed", encode_json(seal_state(smallest_state(), sealing_key).value())}};
}

Json sample_messages() {
  Json messages = Json::array();
  for (const protocol::Envelope& envelope : protocol::messages_of_all_kinds()) {
    messages.push_back(Json::from_msgpack(encode(envelope)));
    messages.back().back().erase("spec");  // It is one of the node's files.
  }
  return messages;
}

Json sample_node_files() {
  const agent::Claim claim{.cluster = ClusterId("00ff"),
                           .node = NodeId("sw1"),
                           .bus = "pci-0000:00:05.0",
                           .serial = "SK-0007",
                           .size = gib(8),
                           .file_system = protocol::FileSystem::Xfs,
                           .approved = true,
                           .steps = {{agent::kPartitionStep, agent::Progress::Done},
                                     {agent::kPhysicalStep, agent::Progress::Started}},
                           .grown_to = gib(9),
                           .storage_driver = protocol::StorageDriver::DeviceMapper};
  return {{"state", Json::parse(encode_state(example<protocol::PersistentState>()))},
          {"spec", Json::from_msgpack(encode(protocol::sample_spec()))},
          {"disk_claim", Json::parse(encode_claim(claim))}};
}

std::string sample_snapshot_tags() {
  std::string text;
  for_each_alternative(backup::Record{}, [&](auto record) {
    record = example(record);
    if constexpr (requires { record.stream; }) record.stream.id.value.assign(64, 'a');
    if constexpr (requires { record.damaged; }) record.damaged.front().value.assign(64, 'a');
    if constexpr (requires { record.position; }) record.position.uuid = kExampleUuid;
    if constexpr (requires { record.timeline; }) record.timeline = kExampleUuid;
    if constexpr (requires { record.message; }) record.message = "50%,escaped";
    text += fill_lines(backup::encode_tags(record));
  });
  return text;
}

}  // namespace

void record_release(const std::filesystem::path& directory) {
  const std::filesystem::path samples = directory / "samples";
  std::filesystem::create_directories(samples);
  for (const auto& [name, list] : kInterfaces)
    std::ofstream(directory / name) << format_listing(list());
  std::ofstream(directory / "versions.json")
      << filled_json({{"ledger", coordinator::kLedgerFormat}, {"protocol", protocol::kVersion}});
  std::ofstream(samples / "ledger.sql") << ledger_sql(complete_state());
  std::ofstream(samples / "state-export") << encode(complete_state());
  std::ofstream(samples / "encrypted.json") << filled_json(encrypted_states());
  std::ofstream(samples / "messages.json") << filled_json(sample_messages());
  std::ofstream(samples / "node.json") << filled_json(sample_node_files());
  std::ofstream(samples / "snapshot-tags.txt") << sample_snapshot_tags();
}

}  // namespace skep::compatibility
