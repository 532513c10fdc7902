// Asks the package manager what a transaction would do, and records that before it happens.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "agent/reconcilers/host/packages/transaction.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Returns whether `transaction` has been previewed and recorded since the host booted.
bool is_previewed(const Facts& facts, const Transaction& transaction);

/// Returns probes that list Docker's versions and simulate `transaction`. They use the network.
std::vector<Effect> preview_probes(const Facts& facts, const Desired& desired,
                                   const Transaction& transaction);

/// Returns the change after which is_previewed() holds. `results` must end with those of
/// preview_probes(). Fails like diagnose(), or with Reason::EngineVersionUnavailable or
/// Reason::KernelModuleMissing.
Result<Decision> accept_preview(const Facts& facts, const Desired& desired,
                                const Transaction& transaction,
                                std::span<const EffectResult> results);

struct Preview {
  Names installed;  // With apt, this includes upgraded packages.
  Names removed;
};

/// Parses the output of `apt-get --simulate`, or the transaction table of dnf 4, dnf 5 or yum.
Preview parse_preview(const std::string& text);

}  // namespace skep::agent::packages
