// What the agent expects of an installed identity, and which file is at fault if it falls short.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/effects/identity.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::tls {

/// Returns the probe for the node's identity in `domain`.
InspectIdentity inspect(const protocol::NodeSpec& spec, protocol::TrustDomain domain);

/// Returns the name of the reconciler whose service uses the identity in `domain`.
const char* consumer(protocol::TrustDomain domain);

/// Returns the revision (tls_files.h) of these files. The certificate determines the key.
std::string revision_of(std::string_view authorities, std::string_view certificate);

struct BadFile {
  ReasonCode reason{};
  std::string message;  // Begins with the path.
  bool modified =
      false;  // Otherwise the file is as it was installed, and has expired, for example.
};

/// Returns nullopt if all files are valid, and are the ones that the agent installed.
std::optional<BadFile> find_bad_file(protocol::TrustDomain domain, const InstalledIdentity& found);

/// Returns how the operator obtains a valid certificate instead of one that has this defect.
std::string renewal_advice(const protocol::IdentitySpec& identity, ReasonCode defect);

}  // namespace skep::agent::tls
