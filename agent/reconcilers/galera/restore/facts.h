// Observes the staged copy and, if the volume has missed a restore, its data and containers.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::restore {

/// The data directory of a volume that has not recorded the spec's restore.
struct PresentData {
  bool empty = true;
  std::string uuid{};  // From grastate.dat. Empty if that is missing or damaged.
  std::optional<docker::Container> member{};
  bool has_recovery_container = false;
};

struct Facts {
  std::vector<std::string> volume{};  // The volume's top-level entries.
  std::string staged_uuid{};          // Empty if there is no staged copy.
  std::optional<PresentData> present{};
};

std::string staged_directory(const protocol::NodeSpec& spec);

/// Returns no probes for an arbitrator, which has no data.
std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// Returns the probes for Facts::present, if it is needed.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results);
/// Parses the results of both sets of probes. Fails if Docker or a file could not be read.
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::restore
