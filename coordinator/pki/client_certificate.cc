#include "coordinator/pki/client_certificate.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/certificates.h"
#include "coordinator/pki/account_store.h"

namespace skep::coordinator {
namespace {

constexpr const char* kSuppliedCertificateCopy = "/secrets/client_certificate";

}  // namespace

Result<void> store_supplied_certificate(const std::string& directory,
                                        const x509::Identity& identity) {
  const Json copy{{"certificate", identity.certificate},
                  {"key", identity.key.reveal()},
                  {"ca", identity.authorities}};
  return store_copy(directory, directory + kSuppliedCertificateCopy, dump_json(copy));
}

Result<void> load_supplied_certificate(const std::string& directory, ClientTlsConfig& tls) {
  if (tls.certificate_file.empty()) return {};
  ASSIGN_OR_RETURN(const auto text, read_file(directory + kSuppliedCertificateCopy));
  const Json copy = parse_json(text.value_or("")).value_or(Json());
  tls.supplied = {.authorities = json_string(copy, "ca"),
                  .certificate = json_string(copy, "certificate"),
                  .key = Secret(json_string(copy, "key"))};
  const auto chain = x509::describe(tls.supplied.certificate);
  if (!chain) {
    return refusal(Reason::CertificateUnreadable, "Skep has no copy of " + tls.certificate_file,
                   {.fix = {"sudo skep up"}});
  }
  tls.expires = std::ranges::min(*chain, {}, &x509::Description::not_after).not_after;
  return {};
}

std::string client_ca_path(const std::string& directory) {
  return directory + "/client-ca.pem";
}

Result<void> publish_client_ca(const std::string& directory, const std::string& authorities) {
  const std::string path = client_ca_path(directory);
  if (const auto old = read_file(path); old && old->value_or("") == authorities) return {};
  return authorities.empty() ? remove_file(path) : replace_file(path, authorities);
}

}  // namespace skep::coordinator
