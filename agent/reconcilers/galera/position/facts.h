// Observes the data directory and the containers that use it.
//
// They determine the member's position: the cluster UUID and seqno of its last transaction.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/datadir/contents.h"
#include "agent/datadir/reversal.h"
#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::position {

/// A recovered position. It is valid until the member starts.
struct CachedPosition {
  /// The number of the coordinator's recovery request that this position answers.
  std::uint64_t generation = 0;
  database::Position position;
};

struct Facts {
  datadir::Contents data;
  bool bootstrap_unconfirmed = false;  // The cluster's first bootstrap began here.
  /// Set if the file skep-ahead records that the member had a higher seqno than the cluster.
  std::optional<database::Ahead> ahead;
  /// Galera's own report that the member was ahead, until it is moved to skep-ahead.
  std::optional<datadir::Reversal> reversal;
  std::optional<docker::Container> member;
  /// The temporary container that recovers the position from the data.
  std::optional<docker::Container> recovery;
  std::vector<std::string> recovery_log;
  std::string last_write{};  // When a long recovery last wrote to the data directory, for display.
  std::optional<std::int64_t> seconds_since_recovery;  // Since the container exited.
  std::optional<CachedPosition> cached;
  std::optional<std::string> config;
  /// If a start token (a single-use order, such as to bootstrap) is still unused: the number of the
  /// bootstrap attempt for which it was written.
  std::optional<std::uint64_t> token_epoch;

  bool running() const { return member && member->running(); }
  /// Returns whether a position can be recovered from the data.
  bool has_state() const;
};

std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// Returns the probe for Facts::last_write, once a recovery has run for minutes.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results);
/// Parses the results of probes(). Fails if Docker or a required file could not be read.
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

/// Returns "GENERATION UUID:SEQNO\n".
std::string serialize(const CachedPosition& cached);

}  // namespace skep::agent::position
