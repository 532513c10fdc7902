// Decides the next step in updating, installing and holding packages.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Returns the probes of a preview if that is the next step, and otherwise none.
std::vector<Effect> follow_up_probes(const Facts& facts, const Desired& desired);

/// Returns the next step. `results` must end with those of follow_up_probes(). Fails like
/// check_conflicts() and accept_preview().
Result<Decision> decide(const Facts& facts, const Desired& desired,
                        std::span<const EffectResult> results);

/// Given update-initramfs.conf, returns the change that resumes updates if Skep suspended them.
std::optional<Change> restore_initramfs_updates(const std::optional<std::string>& config);

}  // namespace skep::agent::packages
