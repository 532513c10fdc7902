// Converts the contents of the ledger (the coordinator's database) to rows and back: facts, which
// are key-value pairs, and intents, which record actions before they start. Both ledger.db and
// `skep state export` use these rows.
//
// Values are JSON. Decoding is strict: an unknown name, a missing or extra member, or a value of
// the wrong type is corruption. Reading such a value as a default could disable a safety check.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/ledger/intent.h"
#include "coordinator/model/ledger/ledger_event.h"

namespace skep::coordinator {

/// The format version of ledger.db and of state exports. Skep 1.0 wrote 2, and 1.1 wrote 3.
inline constexpr int kLedgerFormat = 4;
inline constexpr int kOldestLedgerFormat = 2;

/// Fails with Code::Refused, and Reason::LedgerFormatTooOld or Reason::LedgerFormatTooNew, unless
/// this version can read `version`.
Result<void> check_ledger_format(std::int64_t version);

/// Returns an error with Code::Corrupt and Reason::LedgerCorrupt that starts with `problem`.
Error ledger_corruption(const std::string& problem);

struct FactRow {
  std::string name;     // The fact's stored name, as listed in model/ledger/facts.def.
  std::string subject;  // The node or item that the fact is about. Empty for the whole cluster.
  std::string value;    // JSON. Empty if the update removes the fact.
};

struct IntentRow {
  std::int64_t id = 0;
  std::string kind;
  std::string node;
  std::string params;  // A JSON object whose members depend on the kind.
  std::string state;
  std::int64_t opened_at_ms = 0;  // Unix time.
  std::string outcome;            // A JSON object.
};

FactRow encode_fact(const FactUpdate& update);
IntentRow encode_intent(const Intent& intent);

/// These fail with ledger_corruption(), naming the malformed row. In a fact of an earlier `format`,
/// the members that were added since may be missing, and get their defaults.
Result<FactUpdate> decode_fact(const FactRow& row, std::int64_t format = kLedgerFormat);
Result<Intent> decode_intent(const IntentRow& row);
Result<EventKind> decode_event_kind(std::string_view name);

}  // namespace skep::coordinator
