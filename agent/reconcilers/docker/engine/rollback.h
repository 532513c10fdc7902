// Returns Docker to the options that last worked if it rejects new ones.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/docker/engine/daemon_config.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::engine {

/// Returns whether Docker has rejected `options`, so that Facts::working applies instead.
bool is_rejected(const Facts& facts, const std::string& options);

/// Returns the probe for Facts::complaint, if one is needed: the log of a Docker that has failed,
/// or the validation of new options.
std::optional<RunTool> complaint_probe(const Facts& facts, const Desired& desired);
/// Returns Docker's error message from the result of that probe, or "".
std::string read_complaint(const EffectResult& result);

/// Returns the change that records new `options` as rejected if Docker finds them invalid or has
/// failed to start with them. `config` must have been built from them.
std::optional<Change> detect_rejection(const Facts& facts, const std::string& options,
                                       const DaemonConfig& config);

/// Call this once Docker runs with its configuration. Records `options` as working, or fails with
/// Reason::EngineSettingsRejected.
Result<Decision> conclude(const Facts& facts, const Desired& desired, const std::string& options);

}  // namespace skep::agent::engine
