// Record: what the ledger holds, as values: a decision reads it, and says what is to be written
// next.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "coordinator/model/ledger.h"

namespace skep::coordinator {

/// Facts, synced.  An empty value is a fact that no longer is.
struct Put {
  std::map<std::string, std::string> facts;
};
/// An intent, synced, before its effect.
struct Begin {
  Intent intent;
};
/// Its end, after the proof: the open one of this kind, node and detail.
struct End {
  std::string kind;
  NodeId node;
  std::string detail;
  IntentState state = IntentState::Done;
  std::string result;
};

using Entry = std::variant<Put, Begin, End>;

/// Facts are asked for by name a thousand times a round: found by hash, without a string of its
/// own.
struct FactHash {
  using is_transparent = void;  // NOLINT(readability-identifier-naming): the library's name
  std::size_t operator()(std::string_view name) const {
    return std::hash<std::string_view>{}(name);
  }
};

struct Record {
  std::unordered_map<std::string, std::string, FactHash, std::equal_to<>> facts;
  std::vector<Intent> intents;  // in the order in which they were begun

  /// Empty where there is none.
  const std::string& fact(std::string_view name) const;
  std::uint64_t number(std::string_view name, std::uint64_t otherwise = 0) const;
  std::int64_t position(std::string_view name) const;  // -1 where there is none

  /// The newest of this kind with this detail; null where there is none.
  const Intent* intent(std::string_view kind, std::string_view detail) const;
  /// The open one of this kind and node; null where there is none.
  const Intent* open(std::string_view kind, const NodeId& node) const;

  void apply(const Entry& entry);
};

/// "node/sw1/agent_key".
std::string of_node(const NodeId& node, std::string_view what);
/// "sw1 sw2".
std::string joined(const std::vector<NodeId>& nodes);
/// Who has an agent on record at this private address, in the order of their names.
std::vector<NodeId> installed_at(const Record& record, std::string_view address);

/// What lies between one `down` and the next: swarm, overlay and open gates belong to a round.
std::uint64_t round_of(const Record& record);
/// "round 2": the detail of this round's intents.
std::string round_detail(const Record& record);

/// Gates stay open for the rest of the round once they have opened: "quorate", "seeded".
bool opened(const Record& record, std::string_view gate);

bool down_begun(const Record& record);
bool down_done(const Record& record);

/// Everything in the ledger, read once at the start.
Record read_record(const Ledger& ledger);

/// All of them, or none: what belongs together is never found by half.
Result<void> write(Ledger& ledger, const std::vector<Entry>& entries);

/// The facts by which the ledger forgets these nodes' machines, to be put in one stroke.
std::map<std::string, std::string> without_machines(const Ledger& ledger,
                                                    std::span<const NodeId> nodes);

}  // namespace skep::coordinator
