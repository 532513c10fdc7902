// Observes the data directory and the containers that use it.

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

/// A recovered position. It is valid until the member starts.
struct CachedPosition {
  std::uint64_t generation = 0;
  database::Position position;
};

struct Facts {
  bool empty = true;                   // The directory has nothing but lost+found.
  bool sst_interrupted = false;        // An SST has begun to overwrite the data.
  bool sst_requested = false;          // An SST may not have begun yet. Recovery finds out.
  bool was_intact = false;             // See database::kIntactName.
  bool sst_abandoned = false;          // The member requested an SST that never began.
  bool bootstrap_unconfirmed = false;  // The cluster's first bootstrap began here.
  bool non_galera_data = false;        // See database::is_non_galera_database().
  bool interrupted_ddl = false;        // See database::has_interrupted_ddl().
  std::optional<database::SavedState> saved;
  std::optional<database::Ahead> ahead;       // From skep-ahead.
  std::optional<datadir::Reversal> reversal;  // Until it is recorded.
  std::optional<docker::Container> member;
  std::optional<docker::Container> recovery;
  std::vector<std::string> recovery_log;
  std::optional<std::int64_t> seconds_since_recovery;  // Since the container exited.
  std::optional<CachedPosition> cached;
  std::optional<std::string> config;
  std::optional<std::uint64_t> token_epoch;  // The epoch of an unused start token.

  bool running() const { return member && member->running(); }
  /// Returns whether a position can be recovered from the data.
  bool has_state() const;
};

std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// Parses the results of probes(). Fails if Docker or a required file could not be read.
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

/// Returns "GENERATION UUID:SEQNO\n".
std::string serialize(const CachedPosition& cached);

}  // namespace skep::agent::position
