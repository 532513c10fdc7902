// Legacy: what a host brings along from before it was given to Skep, and how it goes.
//
// Some of it Skep copes with by itself.  The rest it must refuse, or wait for, with words by which
// a person clears it away; here one does so as soon as a command, or its screen, says them.

#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "common/reason.h"
#include "tests/fakes/fake_docker.h"
#include "tests/sim/models/host_model.h"

namespace skep::sim {

struct Estate {
  HostModel& host;
  fakes::FakeDocker& engine;
};

struct Legacy {
  std::string_view name;
  void (*lay)(const Estate&);
  /// The operator calls `clear` once Skep reports one of these. Empty if Skep must cope by itself.
  std::vector<Reason> reasons;
  void (*clear)(const Estate&);
  /// He does it as often as it is said: a ledger may have been lost that knew of it.
  bool again = false;
  /// What stands behind it, and is said only then; it was laid with it.
  const Legacy* then = nullptr;
};

/// Of its own system and programs.
std::span<const Legacy> legacies_of_hosts();
/// Of the engine, and what runs in it.
std::span<const Legacy> legacies_of_engines();

/// Of its disks.
std::span<const Legacy> legacies_of_disks();

/// All kinds.
const std::vector<Legacy>& legacies();

/// What somebody does on a host that runs; cleared away in the same way.
std::span<const Legacy> mishaps();

}  // namespace skep::sim
