// Measures the data directory, to follow an SST and to know how much space a joiner needs.

#pragma once

#include <optional>

#include "agent/health/probe.h"

namespace skep::agent {

class DataDirectoryProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const Answer& answer, HealthState& state, Tick now) const override;
};

struct DataFolder {
  Bytes bytes;              // Without binary logs, which an SST does not copy.
  bool unfinished = false;  // sst_in_progress exists.
};

/// Parses du's output, whose last line is the total. Returns nothing if that is missing.
std::optional<DataFolder> read_data_folder(const Answer& answer);

}  // namespace skep::agent
