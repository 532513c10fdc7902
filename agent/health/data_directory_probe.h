// Measures the data directory, to follow an SST and to know how much space a joiner needs.

#pragma once

#include <optional>

#include "agent/health/probe.h"

namespace skep::agent {

class DataDirectoryProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

struct DataDirectoryUsage {
  Bytes bytes;                   // Without binary logs, which an SST does not copy.
  bool sst_in_progress = false;  // sst_in_progress exists.
  Bytes payload{};               // Also without the files that each server creates for itself.
  bool receiving = false;        // .sst exists, into which mariabackup receives a full copy.
};

/// Parses du's output, whose last line is the total. Returns nothing if that is missing.
std::optional<DataDirectoryUsage> read_data_directory(const EffectResult& result);

}  // namespace skep::agent
