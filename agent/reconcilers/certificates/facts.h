// Observes the node's keys and installed identities, and validates the certificates in the spec.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/tls_identity.h"
#include "agent/effects/effect.h"

namespace skep::agent::certificates {

/// An identity of the spec, and where the node keeps it.
struct Target {
  protocol::IdentitySpec spec;
  ReadKey key_file;
  InspectIdentity files;
};

std::vector<Target> targets(const protocol::NodeSpec& spec);

/// What is known about one identity.
struct Facts {
  const Target& target;
  GeneratedKey key;                      // A supplied key has no request.
  std::string revision;                  // Of the installed files. Empty if there are none.
  std::optional<tls::BadFile> bad_file;  // Among the installed files.
  std::optional<x509::Defect> defect{};  // Of desired().

  x509::Identity desired() const {
    return {target.spec.authorities, target.spec.certificate, key.key};
  }
  std::string desired_revision() const {
    return tls::revision_of(target.spec.authorities, target.spec.certificate);
  }
  bool is_current() const { return !defect && !bad_file && revision == desired_revision(); }
};

std::vector<Effect> probes(const std::vector<Target>& targets);
/// Validates each certificate in the spec with the key that probes() has found.
std::vector<Effect> follow_up_probes(const std::vector<Target>& targets,
                                     std::span<const EffectResult> results);
/// Parses the results of both, and fails if any probe did. The facts refer to `targets`.
Result<std::vector<Facts>> read(const std::vector<Target>& targets,
                                std::span<const EffectResult> results);

}  // namespace skep::agent::certificates
