// Quirks are unusual host states, such as an occupied port or a disk with old data.
//
// Skep must either cope with a quirk or report a reason code that identifies it. The simulated
// operator applies the fix only after seeing that code, so a wrong diagnosis fails the run.

#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "common/reason.h"
#include "tests/fakes/fake_docker.h"
#include "tests/sim/models/host_model.h"

namespace skep::sim {

struct QuirkTarget {
  HostModel& host;
  fakes::FakeDocker& engine;
};

struct Quirk {
  std::string_view name;
  void (*apply)(const QuirkTarget&);
  /// The operator calls `fix` once Skep reports one of these. Empty if Skep must cope by itself.
  std::vector<ReasonCode> reasons;
  void (*fix)(const QuirkTarget&);
  /// Whether to repeat the fix on every report, because the ledger that recorded it may be lost.
  bool repeat_fix = false;
  /// A second quirk that `apply` also sets up, and that shows only after this one is fixed.
  const Quirk* next = nullptr;
};

std::span<const Quirk> host_quirks();
std::span<const Quirk> docker_quirks();

std::span<const Quirk> disk_quirks();

/// All of the above. A machine may start with one of these.
const std::vector<Quirk>& initial_quirks();

/// Quirks that appear while the cluster is running.
std::span<const Quirk> runtime_quirks();

}  // namespace skep::sim
