// Wraps a reconciler so that it is safe to run at any point of `skep down`.
//
// Teardown removes Skep's Docker configuration last. Until then, the wrapper starts a stopped
// Docker (after a reboot, for example) and restarts a hung one, because the containers and the
// swarm membership still exist. Afterward, no reconciler may query the stopped daemon or start it.
//
// If Skep has not configured Docker, installed it or ever mounted the volumes, the daemon belongs
// to someone else and `skep up` was refused on this host. Such a daemon, or one whose owner is
// unknown, is left alone together with its containers and its swarm.

#pragma once

#include <memory>
#include <string>

#include "agent/reconcilers/reconciler.h"

namespace skep::agent {

/// A file whose presence shows that teardown is unfinished, such as Skep's Docker configuration.
struct TeardownMarker {
  std::string path;
  /// An optional further condition on the file's contents.
  bool (*is_set)(const std::string& text) = [](const std::string& /*text*/) { return true; };
};

class TeardownReconciler : public Reconciler {
 public:
  /// The conditions under which the inner reconciler runs.
  enum class Needs : std::uint8_t {
    Nothing,  // It runs only while the marker is set, with or without Docker.
    Docker,   // It needs a running Docker daemon. The wrapper starts one if the marker is set.
    NoMarker  // It also runs after the marker is gone.
  };

  /// `docker_hung` means that requests to Docker keep timing out, so it may need a restart.
  TeardownReconciler(std::unique_ptr<Reconciler> inner, TeardownMarker marker, Needs needs,
                     bool docker_hung);

  std::string_view name() const override { return inner_->name(); }
  protocol::Stage stage() const override { return inner_->stage(); }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  std::unique_ptr<Reconciler> inner_;
  TeardownMarker marker_;
  Needs needs_;
  bool docker_hung_;
};

}  // namespace skep::agent
