// Erases the state of Docker, the swarm and Consul for `skep rebuild`. See README.md.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "protocol/reconciler_names.h"

namespace skep::agent::erasure {

/// Holds the last NodeSpec::rebuild whose erasure is complete and on disk.
inline constexpr const char* kErasedPath = "/var/lib/skep/erased";

class ErasureReconciler : public Reconciler {
 public:
  /// `records` are the files in which other reconcilers describe the erased state.
  ErasureReconciler(const Context& context, std::vector<std::string> records)
      : node_(context.spec.node),
        number_(context.spec.rebuild),
        disk_(context.spec.disk),
        records_(std::move(records)) {}

  std::string_view name() const override { return protocol::reconciler::kErasure; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  Result<Decision> next_step(std::span<const EffectResult> results) const;

  NodeId node_;
  std::uint64_t number_;
  protocol::DiskSpec disk_;
  std::vector<std::string> records_;
};

}  // namespace skep::agent::erasure
