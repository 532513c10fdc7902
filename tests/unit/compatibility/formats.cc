#include "agent/backup/catalog/record_fields.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "agent/clients/data_files.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/check.h"
#include "coordinator/model/ledger/ledger_event.h"
#include "coordinator/store/ledger_fields.h"
#include "protocol/encoding/fields.h"
#include "protocol/encoding/state_file.h"
#include "tests/support/sample_binlog.h"
#include "tests/unit/compatibility/interfaces.h"
#include "tests/unit/compatibility/types.h"

namespace skep::compatibility {
namespace {

template <typename T>
void list_fact(Listing& listing, const char* scope, const std::string& name) {
  if constexpr (std::same_as<T, coordinator::JsonObject>) {
    listing[scope].insert(name + ":json");
  } else {
    listing[scope].insert(name + ":" + list_type<T>(listing, name));
  }
}

}  // namespace

/// A message's subject is its kind, which is sent as a number.
Listing list_protocol() {
  Listing listing;
  int kind = 0;
  for_each_alternative(protocol::Message{},
                       [&](const auto& body) { list_type(listing, std::to_string(++kind), body); });
  return listing;
}

Listing list_ledger() {
  using namespace coordinator;
  Listing listing;
#define FACT(key, name, type) list_fact<type>(listing, "facts", name);
#define NODE_FACT(key, name, type) list_fact<type>(listing, "facts_by_node", name);
#define NAMED_FACT(key, name, type) list_fact<type>(listing, "facts_by_name", name);
#include "coordinator/model/ledger/facts.def"
#undef FACT
#undef NODE_FACT
#undef NAMED_FACT
  for_each_alternative(IntentParams{}, [&](const auto& params) {
    const std::string kind(protocol::to_string(Intent{.params = params}.kind()));
    listing["intents"].insert(kind + ":" + list_type(listing, "intents." + kind, params));
  });
  list_type<IntentState>(listing, "intent_state");
  list_type<IntentOutcome>(listing, "intent_outcome");
  list_type<EventKind>(listing, "event_kind");
  list_type<Credential>(listing, "credential_name");
  using enum Code;
  listing["code"] = {NUMBERED(Invalid),     NUMBERED(NotFound), NUMBERED(Refused),
                     NUMBERED(Unavailable), NUMBERED(TimedOut), NUMBERED(Corrupt),
                     NUMBERED(Internal),    NUMBERED(Denied)};
  return listing;
}

/// The contents of the state and spec files are part of list_protocol().
Listing list_node_files() {
  using namespace agent::database;
  Listing listing{{"paths", {protocol::kStatePath, protocol::kSpecPath, agent::kClaimPath}},
                  {"disk", {agent::kVolumeGroup, agent::kWholeDiskPath}},
                  {"disk.steps", {agent::kPartitionStep, agent::kPhysicalStep, agent::kMountStep}},
                  {"disk.uuid", {agent::planned_uuid(ClusterId("00ff"), NodeId("sw1"), "mysql")}}};
  for (const std::string_view name :
       {kAheadName, kVerifyingAheadName, kIntactName, kInterruptedDdlName, kTokenName, kEpochName,
        kClusterUuidName, kBootstrappingName, kRestoreEpochName, kStagedName}) {
    listing["markers"].emplace(name);
  }
  return listing;
}

Listing list_repository() {
  Listing listing;
  for_each_alternative(backup::Record{}, [&](const auto& record) {
    const std::string kind = backup::encode_tags(record).front();
    list_type(listing, kind, record);
    listing[kind].insert("/" + backup::content_name(record));
  });
  // Stored fingerprints are compared with newly computed ones.
  namespace binlog = backup::binlog;
  const auto add = [&](const binlog::Transaction& transaction) {
    const std::string& computed = transaction.fingerprint;
    listing["fingerprints"].insert(computed);
    const std::string as_in_1_0 = computed.substr(0, computed.find('@'));
    if (binlog::is_same_transaction(as_in_1_0, computed)) listing["fingerprints"].insert(as_in_1_0);
    return binlog::Next::Continue;
  };
  using namespace binlog::sample;
  CHECK(parse(file_start() + rows({1}) + ddl({2}), {add}).has_value(), "a valid binlog");
  listing["gtid"] = {fmt::format("domain={}", kIdentity.domain),
                     fmt::format("local_domain={}", kIdentity.local_domain),
                     fmt::format("server_id={}", kIdentity.server_id)};
  return listing;
}

}  // namespace skep::compatibility
