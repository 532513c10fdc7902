#include "agent/clients/tls_identity.h"

#include "agent/clients/docker.h"
#include "agent/clients/service_users.h"
#include "agent/clients/tls_files.h"
#include "common/reasons/certificates.h"
#include "protocol/reconciler_names.h"

namespace skep::agent::tls {

using protocol::TrustDomain;

InspectIdentity inspect(const protocol::NodeSpec& spec, TrustDomain domain) {
  InspectIdentity probe{.directory = directory(domain)};
  if (domain == TrustDomain::Engine) {
    probe.group = kManagerUser;
    probe.usage.names = {"IP:" + spec.self().private_address};
  } else {
    probe.group = domain == TrustDomain::Consul ? kConsulUser : kDatabaseUser;
    probe.usage.client = domain != TrustDomain::Client;
  }
  if (domain == TrustDomain::Consul && spec.self().consul_server)
    probe.usage.names = {"DNS:server." + spec.consul.datacenter + ".consul"};
  return probe;
}

const char* consumer(TrustDomain domain) {
  if (domain == TrustDomain::Engine) return protocol::reconciler::kEngine;
  if (domain == TrustDomain::Consul) return protocol::reconciler::kConsul;
  return protocol::reconciler::kGalera;
}

// A fingerprint for each file shows later which of them was changed.
std::string revision_of(std::string_view authorities, std::string_view certificate) {
  return docker::fingerprint(authorities) + docker::fingerprint(certificate);
}

std::optional<BadFile> find_bad_file(TrustDomain domain, const InstalledIdentity& found) {
  const std::optional<x509::Defect>& defect = found.defect;
  const ReasonCode reason = defect ? defect->reason : Reason::CertificateModified;
  const auto modified = [&](const std::string& path, const std::string& predicate) {
    return BadFile{reason, path + " " + predicate, true};
  };
  const std::string path = defect ? identity_file(directory(domain), defect->part) : "";
  if (reason == Reason::CertificateUnreadable) return modified(path, defect->predicate);
  if (found.revision.empty()) return modified(revision_path(domain), "is missing");
  if (!found.revision.ends_with(docker::fingerprint(found.certificate))) {
    std::string predicate = "is not the certificate that Skep installed";
    if (reason != Reason::CertificateModified) predicate = defect->predicate;
    if (reason == Reason::CertificateKeyMismatch) predicate = "does not match " + path;
    return modified(certificate_path(domain), predicate);
  }
  if (!found.revision.starts_with(docker::fingerprint(found.authorities)))
    return modified(ca_path(domain), "has other CA certificates than Skep installed");
  if (!defect) return std::nullopt;
  if (defect->part == x509::Part::Key || reason == Reason::CertificateModified)
    return modified(path, defect->predicate);
  return BadFile{reason, path + " " + defect->predicate};
}

std::string renewal_advice(const protocol::IdentitySpec& identity, ReasonCode defect) {
  if (defect == Reason::CertificateNotYetValid)
    return "Check the clocks of this node and of the machine that runs skep.";
  if (!identity.supplied_key.empty())
    return "Replace the certificate that skep.yaml names, then run `skep up`.";
  return "Check the node's clock, then run `skep up`, which renews certificates.";
}

}  // namespace skep::agent::tls
