// A running service has its certificate in memory. It reads the files again at its next start, and
// so do both ends of an SST.

#include "common/reasons/certificates.h"

#include "agent/clients/tls_identity.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "protocol/reconciler_names.h"

namespace skep::agent::preconditions {
namespace {

Problem bad_file_problem(const Node& node, const protocol::IdentitySpec& identity,
                         const tls::BadFile& file) {
  std::string fix = "skep up  # installs the file again";
  if (node.spec.report_drift)
    fix = "Undo the change, or remove `drift: report` from skep.yaml and run `skep up`.";
  if (!file.modified) fix = tls::renewal_advice(identity, file.reason);
  return {.message = file.message,
          .explanation = {.cause = "TLS could fail after a restart or in a state transfer, so Skep "
                                   "restarts no member until the file is valid.",
                          .fix = {fix}},
          .reconciler = file.modified ? protocol::reconciler::kCertificates : ""};
}

}  // namespace

Probes probe_certificates(const Node& node) {
  Probes probes;
  for (const protocol::IdentitySpec& identity : node.spec.tls.identities)
    probes.emplace_back(tls::inspect(node.spec, identity.domain));
  return probes;
}

Finding check_certificates(const Node& node, Results results) {
  std::optional<Problem> problem;
  for (std::size_t i = 0; i < results.size(); ++i) {
    const protocol::IdentitySpec& identity = node.spec.tls.identities[i];
    ASSIGN_OR_RETURN(const auto found, as<InstalledIdentity>(results[i]));
    const auto file = tls::find_bad_file(identity.domain, found);
    if (!file) continue;
    // Docker starts with an expired certificate, and needs a restart to load a new one. A
    // certificate that no longer suits the node's role is about to be replaced.
    const bool harmless = identity.domain == protocol::TrustDomain::Engine ||
                          file->reason == Reason::CertificateUnsuitable;
    if (harmless && !file->modified) continue;
    if (problem) {
      problem->explanation.evidence.push_back(file->message);
    } else {
      problem = bad_file_problem(node, identity, *file);
    }
  }
  return problem;
}

}  // namespace skep::agent::preconditions
