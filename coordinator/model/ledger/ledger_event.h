// The entries of the event log that `skep events` prints.

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/ids.h"
#include "common/time.h"

namespace skep::coordinator {

enum class EventKind : std::uint8_t {
#define EVENT(kind, name) kind,
#include "coordinator/model/ledger/event_kinds.def"
#undef EVENT
};

constexpr auto enum_names(EventKind) {
  return std::to_array<std::string_view>({
#define EVENT(kind, name) name,
#include "coordinator/model/ledger/event_kinds.def"
#undef EVENT
  });
}

/// Events are telemetry: no safety decision depends on them, and old ones are deleted.
struct LedgerEvent {
  std::int64_t number = 0;  // Assigned by the ledger, in increasing order.
  Utc at;
  NodeId node;  // Empty if the event is about the whole cluster.
  /// Empty if the event is about a whole node or the cluster.
  std::string reconciler;
  EventKind kind{};
  std::string message;  // The message, for people.
  Duration duration{0};

  bool operator==(const LedgerEvent&) const = default;
};

}  // namespace skep::coordinator
