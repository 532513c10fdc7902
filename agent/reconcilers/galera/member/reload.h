// Keeps the certificates that MariaDB has loaded in line with the installed ones (galera.md 12.3).
//
// Galera does not reveal what it has loaded, so the agent records that before each start and after
// each reload.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "agent/reconcilers/reconciler.h"
#include "common/result.h"

namespace skep::agent::galera {

/// Each value combines the revisions (tls_files.h) of the Galera and Client identities.
struct CertificateRevisions {
  std::string installed;  // Empty without TLS.
  std::string loaded;

  bool differ() const { return loaded != installed; }
};

/// Returns the three probes whose results read_revisions() takes.
std::vector<Effect> revision_probes();
/// Fails if a file exists but could not be read.
Result<CertificateRevisions> read_revisions(std::span<const EffectResult> results);

/// Records what a stopped server will load when it starts.
Change record_certificates(const CertificateRevisions& revisions);

/// Makes a server that answers SQL use the installed files for new connections. If that fails, with
/// Reason::CertificateReloadFailed, the server keeps what it had.
Change reload_certificates(const CertificateRevisions& revisions, const NodeId& node);

}  // namespace skep::agent::galera
