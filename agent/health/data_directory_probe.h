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
  Bytes bytes;                   // Without binary logs and gcache pages, which no SST copies.
  bool sst_in_progress = false;  // sst_in_progress exists.
  Bytes payload{};               // Also without the files that each server creates for itself.
  bool receiving = false;        // .sst exists, into which mariabackup receives a full copy.
  /// When a file was last written, in seconds since 1970. Galera's own files do not count, because
  /// they change with the cluster's traffic even while a transfer is stuck.
  std::int64_t modified = 0;
};

/// Parses du's lines of size, time and path. The last is the total; without it, returns nothing.
std::optional<DataDirectoryUsage> read_data_directory(const EffectResult& result);

}  // namespace skep::agent
