#include "agent/clients/galera_tls.h"

#include "agent/clients/sst_guard.h"
#include "agent/clients/tls_files.h"
#include "common/strings.h"

namespace skep::agent::database {

using protocol::TrustDomain;

std::vector<std::string> tls_provider_options(const protocol::TlsSpec& spec) {
  if (spec.find(TrustDomain::Galera) == nullptr) return {};
  return {"socket.ssl=yes", "socket.ssl_ca=" + tls::ca_path(TrustDomain::Galera),
          "socket.ssl_cert=" + tls::certificate_path(TrustDomain::Galera),
          "socket.ssl_key=" + tls::key_path(TrustDomain::Galera)};
}

std::vector<std::string> tls_server_options(const protocol::TlsSpec& spec) {
  if (spec.find(TrustDomain::Client) == nullptr) return {};
  return {"ssl_ca=" + tls::ca_path(TrustDomain::Client),
          "ssl_cert=" + tls::certificate_path(TrustDomain::Client),
          "ssl_key=" + tls::key_path(TrustDomain::Client), "tls_version=TLSv1.2,TLSv1.3"};
}

std::string tls_sst_options(const protocol::TlsSpec& spec) {
  if (spec.find(TrustDomain::Galera) == nullptr) return "";
  const std::vector<std::string> lines{
      // Unlike ssl-mode, this never falls back to plain text and needs no openssl program.
      "encrypt=4",
      // Under the names ssl-ca and so on, the server's options for clients would take precedence.
      "tca=" + tls::ca_path(TrustDomain::Galera),
      "tcert=" + tls::certificate_path(TrustDomain::Galera),
      "tkey=" + tls::key_path(TrustDomain::Galera),
      // A joiner keeps listening after a failed handshake. A donor must not keep connecting.
      "\n[sst" + std::string(kJoinerGroupSuffix) + "]",
      "sockopt=forever,interval=0.01",
  };
  return join(lines, "\n") + "\n";
}

std::vector<docker::Mount> with_tls_mounts(const protocol::TlsSpec& spec,
                                           std::vector<docker::Mount> mounts) {
  for (const TrustDomain domain : {TrustDomain::Galera, TrustDomain::Client}) {
    if (spec.find(domain) == nullptr) continue;
    const std::string directory = tls::directory(domain);
    mounts.push_back({.source = directory, .target = directory, .read_only = true});
  }
  return mounts;
}

}  // namespace skep::agent::database
