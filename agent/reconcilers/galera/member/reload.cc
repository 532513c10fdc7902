#include "agent/reconcilers/galera/member/reload.h"

#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/tls_files.h"
#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/reasons/galera.h"

namespace skep::agent::galera {
namespace {

constexpr const char* kLoadedRevisionsPath = "/run/skep/member-certificates";
/// Long enough to get a connection of its own. That of the health probes must keep replicating.
constexpr Duration kReloadTimeout = 2 * kQuickLaneTimeout;

}  // namespace

std::vector<Effect> revision_probes() {
  return {tls::read_revision(protocol::TrustDomain::Galera),
          tls::read_revision(protocol::TrustDomain::Client),
          ReadFile{.path = kLoadedRevisionsPath}};
}

Result<CertificateRevisions> read_revisions(std::span<const EffectResult> results) {
  std::vector<std::string> texts;
  for (const EffectResult& result : results) {
    ASSIGN_OR_RETURN(auto text, file_text(result));
    texts.push_back(text.value_or(""));
  }
  return CertificateRevisions{.installed = texts[0] + texts[1], .loaded = texts[2]};
}

Change record_certificates(const CertificateRevisions& revisions) {
  return {.description = "record the certificates that MariaDB starts with",
          .effect = ReplaceFile{.path = kLoadedRevisionsPath, .text = revisions.installed}};
}

Change reload_certificates(const CertificateRevisions& revisions, const NodeId& node) {
  return {
      .description = "reload MariaDB's certificates",
      // With wsrep_on, a member that lacks quorum would reject the statement.
      .effect = RunSql{.socket = std::string(database::kSocket),
                       .statements = {"SET SESSION wsrep_on=OFF", "FLUSH LOCAL SSL"},
                       .timeout = kReloadTimeout},
      .failure_reason = Reason::CertificateReloadFailed,
      .failure_explanation = {.cause = "MariaDB keeps using its previous certificates.",
                              .fix = {"Check the log: skep logs " + node.value + " --container db",
                                      "A restart also loads them: skep restart " + node.value}},
      .followed_by = {record_certificates(revisions).effect}};
}

}  // namespace skep::agent::galera
