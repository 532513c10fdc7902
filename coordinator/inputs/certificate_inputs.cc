#include "coordinator/inputs/certificate_inputs.h"

#include <utility>

#include "common/files.h"
#include "common/ipv4.h"
#include "common/reasons/certificates.h"
#include "common/strings.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/inputs/console_certificate.h"
#include "coordinator/pki/client_certificate.h"
#include "coordinator/runtime/this_process.h"
#include "protocol/limits.h"

namespace skep::coordinator {
namespace {

struct CertificateInput {
  std::string key;  // Under client.tls.
  std::string path;

  Error defect(ReasonCode reason, const std::string& predicate) const {
    return {Code::Invalid,
            "client.tls." + key + ": " + path + " " + predicate,
            reason,
            {.cause = "Applications could not verify the members. Nothing was changed.",
             .fix = {"Correct the file or `client.tls`, then run `skep check`.",
                     "Or remove certificate, key and ca, and Skep issues its own certificate."}}};
  }
};

CertificateInput certificate_input(const ClientTlsConfig& tls, x509::Part part) {
  if (part == x509::Part::Key) return {"key", tls.key_file};
  if (part == x509::Part::Authorities) return {"ca", tls.ca_file};
  return {"certificate", tls.certificate_file};
}

Result<std::string> read_pem_input(const ClientTlsConfig& tls, x509::Part part) {
  const CertificateInput input = certificate_input(tls, part);
  const auto reject = [&](const std::string& predicate) {
    return input.defect(Reason::CertificateUnreadable, predicate);
  };
  auto text = read_file(input.path);
  if (!text) return reject("cannot be read (" + text.error().message + ")");
  if (!*text) return reject("does not exist");
  if ((*text)->size() > protocol::kMaxStringSize.count)
    return reject("is larger than " + format_bytes(protocol::kMaxStringSize));
  if (part != x509::Part::Key && contains(**text, "PRIVATE KEY-----"))
    return reject("contains a private key, but is handed to others");
  return std::move(**text);
}

Result<x509::Identity> read_current_certificate(const ClusterContext& context) {
  return read_certificate_inputs(context.config.client_tls, SystemClock().now().utc);
}

}  // namespace

Result<x509::Identity> read_certificate_inputs(const ClientTlsConfig& tls, Utc now) {
  if (tls.certificate_file.empty()) return x509::Identity{};
  ASSIGN_OR_RETURN(const auto certificate, read_pem_input(tls, x509::Part::Certificate));
  ASSIGN_OR_RETURN(const auto key, read_pem_input(tls, x509::Part::Key));
  ASSIGN_OR_RETURN(const auto authorities, read_pem_input(tls, x509::Part::Authorities));

  x509::Identity identity{authorities, certificate, Secret(key)};
  x509::Usage usage;
  for (const std::string& name : tls.names)
    usage.names.push_back((parse_ipv4(name) ? "IP:" : "DNS:") + name);
  if (const auto found = x509::find_defect(identity, usage, now))
    return certificate_input(tls, found->part).defect(found->reason, found->predicate);
  return identity;
}

Result<void> check_certificate_inputs(const ClusterContext& context) {
  if (!check_state_access(context)) return {};
  RETURN_IF_ERROR(read_current_certificate(context));
  RETURN_IF_ERROR(read_console_certificate(context.config.console));
  return {};
}

Result<void> copy_certificate_inputs(const ClusterContext& context) {
  if (context.config.client_tls.certificate_file.empty()) return {};
  if (!check_state_access(context)) {
    print_stderr("skep: the files of client.tls are only read by `sudo skep up`.\n");
    return {};
  }
  ASSIGN_OR_RETURN(const auto identity, read_current_certificate(context));
  RETURN_IF_ERROR(create_state_directory(context));
  return store_supplied_certificate(context.state_dir, identity);
}

Result<void> add_certificate_change(const ClusterContext& context, ClientTlsConfig applied,
                                    std::vector<PlanLine>& lines) {
  if (!check_state_access(context)) return {};
  ASSIGN_OR_RETURN(const auto desired, read_current_certificate(context));
  if (!load_supplied_certificate(context.state_dir, applied)) return {};  // Before the first `up`.
  const bool same_ca = desired.authorities == applied.supplied.authorities;
  if (same_ca && desired.certificate == applied.supplied.certificate) return {};
  const std::string& file = context.config.client_tls.certificate_file;
  lines.push_back({.action = PlanAction::ChangeSetting,
                   .target = "client.tls.certificate",
                   .detail = file.empty() ? "issued by Skep" : file,
                   .consequence = same_ca ? "applied online"
                                          : "applied online; applications must trust the new CA"});
  return {};
}

}  // namespace skep::coordinator
