// The ledger's facts and intents as a value. Policies read it and return entries to write.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "coordinator/model/ledger.h"

namespace skep::coordinator {

/// Changes facts.
struct Put {
  FactUpdates facts;
};

/// Opens an intent.
struct Begin {
  Intent intent;
};

/// Closes the newest open intent that has this node and these parameters. One must exist.
struct End {
  NodeId node;
  IntentParams params;
  IntentState state = IntentState::Done;
  IntentOutcome outcome{};

  static End done(const Intent& intent, std::string message);
  static End failed(const Intent& intent, std::string message);
};

using Entry = std::variant<Put, Begin, End>;

struct Record {
  Facts facts;
  std::vector<Intent> intents;  // Oldest first.

  /// Reads one fact, like Facts::get(), Facts::find() and Facts::has().
  template <typename T>
  const T& get(Fact<T> key) const {
    return facts.get(key);
  }
  template <typename T>
  std::optional<T> find(Fact<T> key) const {
    return facts.find(key);
  }
  template <typename T>
  bool has(Fact<T> key) const {
    return facts.has(key);
  }

  /// Returns the newest intent with these parameters, in any state, or null.
  const Intent* intent(const IntentParams& params) const;
  /// Returns the open intent of this kind and node, or null.
  const Intent* open(IntentKind kind, const NodeId& node) const;

  void apply(const Entry& entry);
};

/// Returns the names separated by spaces: "sw1 sw2".
std::string joined(const std::vector<NodeId>& nodes);

/// Returns the enrolled nodes that have this private address, sorted by name.
std::vector<NodeId> installed_at(const Record& record, std::string_view address);

/// Returns the current incarnation.
Incarnation round_of(const Record& record);

/// Returns whether fact::kQuorateGate or fact::kBootstrapGate has opened in this incarnation.
bool opened(const Record& record, Fact<Incarnation> gate);

bool down_begun(const Record& record);
bool down_done(const Record& record);

/// Reads all facts and intents.
Record read_record(const Ledger& ledger);

/// Writes the entries in one synced transaction.
Result<void> write(Ledger& ledger, const std::vector<Entry>& entries);

/// Returns the updates that remove what the ledger knows about the machines of `nodes`.
FactUpdates without_machines(const Ledger& ledger, std::span<const NodeId> nodes);

}  // namespace skep::coordinator
