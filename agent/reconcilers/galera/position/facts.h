// What lies in the database's folder, and what runs on it.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/datadir/reversal.h"
#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::position {

/// A position that was found and kept: it stays true until a member starts here.
struct CachedPosition {
  std::uint64_t generation = 0;
  database::Position position;
};

struct Facts {
  bool empty = true;            // nothing but lost+found
  bool sst_interrupted = false;    // sst_in_progress, and what was there before is gone
  bool sst_requested = false;  // sst_in_progress, and it may not have begun: a recovery tells
  bool was_intact = false;       // when the member started (database.h)
  bool sst_abandoned = false;         // it asked, was not ahead of its group, and no copy came
  bool bootstrap_unconfirmed = false;  // a first seed began here and was never confirmed
  bool non_galera_data = false;    // its data are a backup, or the like (database.h)
  bool interrupted_ddl = false;          // it ended in a schema change (database.h)
  std::optional<database::SavedState> saved;
  std::optional<database::Ahead> ahead;       // as kept beside the data
  std::optional<datadir::Reversal> reversal;  // Until it is recorded.
  std::optional<docker::Container> member;
  std::optional<docker::Container> recovery;
  std::vector<std::string> recovery_log;
  std::optional<std::int64_t> seconds_since_recovery;  // seconds since that ended
  std::optional<CachedPosition> cached;
  std::optional<std::string> config;
  std::optional<std::uint64_t> token_epoch;  // of a token that no member took

  bool running() const { return member && member->running(); }
  /// A directory that a position can be recovered from.
  bool has_state() const;
};

std::vector<Effect> probes(const protocol::NodeSpec& spec);
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

/// "ROUND UUID:SEQNO\n".
std::string serialize(const CachedPosition& cached);

}  // namespace skep::agent::census
