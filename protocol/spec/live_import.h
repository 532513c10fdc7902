// The server that the cluster follows during a live import, and what each node reports about that.
// agent/live_import/README.md describes how the members choose the one that replicates.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/secret.h"
#include "common/time.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

struct ImportSpec {
  /// Chosen at random whenever the operator starts or resumes the import. A member follows only
  /// while the table skep.import_follower has the same ID, so an old spec has no effect.
  std::uint64_t id = 0;
  std::string host{};  // Empty once the import has ended. Members then remove the connection.
  std::uint16_t port = 0;
  std::string user{};
  Secret password{};
  bool tls = false;
  std::string authorities{};                  // PEM. If set, the source is verified.
  std::vector<std::string> ignored_tables{};  // Patterns for replicate_wild_ignore_table.
  /// The cluster was bootstrapped from data that may or may not contain its last schema change.
  bool interrupted_ddl = false;

  bool has_ended() const { return host.empty(); }
  bool operator==(const ImportSpec&) const = default;
};

void fields(Is<ImportSpec> auto& m, auto&& f) {
  f("id", m.id);
  f("host", m.host);
  f("port", m.port);
  f("user", m.user);
  f("password", m.password);
  f("tls", m.tls);
  f("authorities", m.authorities);
  f("ignored_tables", m.ignored_tables);
  f("interrupted_ddl", m.interrupted_ddl);
}

/// What a node knows about the import. Of the nodes' states, the last in this list is the
/// cluster's.
enum class ImportState : std::uint8_t {
  Waiting,          // The member is not the follower, or has yet to connect.
  Blocked,          // The agent's own statements fail.
  RecordMissing,    // skep.import_follower has no row for this import and this data.
  PositionUnknown,  // The member cannot tell which transaction comes next.
  CannotReceive,    // The follower cannot read the source's binary log.
  CannotApply,      // A transaction has failed. Nobody follows until the operator resumes.
  Following,
};

constexpr EnumNames<7> enum_names(ImportState) {
  return {"waiting",        "blocked",      "record_missing", "position_unknown",
          "cannot_receive", "cannot_apply", "following"};
}

struct ImportStatus {
  std::uint64_t id = 0;  // That of the ImportSpec.
  ImportState state = ImportState::Waiting;
  NodeId follower{};              // For display. Empty while there is none.
  std::string position{};         // The source's GTIDs that are known to be applied.
  std::optional<Duration> lag{};  // Set if the state is Following.
  std::string error{};            // For display.
  bool operator==(const ImportStatus&) const = default;
};

void fields(Is<ImportStatus> auto& m, auto&& f) {
  f("id", m.id);
  f("state", m.state);
  f("follower", m.follower);
  f("position", m.position);
  f("lag_ms", m.lag);
  f("error", m.error);
}

}  // namespace skep::protocol
