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

struct QuirkTarget {
  HostModel& host;
  fakes::FakeDocker& engine;
};

struct Quirk {
  std::string_view name;
  void (*apply)(const QuirkTarget&);
  /// The operator calls `clear` once Skep reports one of these. Empty if Skep must cope by itself.
  std::vector<Reason> reasons;
  void (*fix)(const QuirkTarget&);
  /// He does it as often as it is said: a ledger may have been lost that knew of it.
  bool repeat_fix = false;
  /// What stands behind it, and is said only then; it was laid with it.
  const Quirk* next = nullptr;
};

/// Of its own system and programs.
std::span<const Quirk> host_quirks();
/// Of the engine, and what runs in it.
std::span<const Quirk> docker_quirks();

/// Of its disks.
std::span<const Quirk> disk_quirks();

/// All kinds.
const std::vector<Quirk>& initial_quirks();

/// What somebody does on a host that runs; cleared away in the same way.
std::span<const Quirk> runtime_quirks();

}  // namespace skep::sim
