// How MariaDB and garbd are configured for TLS. The measurements are in galera.md 12. Pure.
//
// Each function returns nothing for an identity that the spec does not have.

#pragma once

#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "protocol/spec/tls.h"

namespace skep::agent::database {

/// Returns the provider options, each as NAME=VALUE, for mutual TLS in replication and IST.
std::vector<std::string> tls_provider_options(const protocol::TlsSpec& spec);

/// Returns the server's options for TLS with its clients.
std::vector<std::string> tls_server_options(const protocol::TlsSpec& spec);

/// Returns the text that continues the option file's [sst] section, for mutual TLS in an SST.
std::string tls_sst_options(const protocol::TlsSpec& spec);

/// Returns `mounts` and the directories that those options refer to.
std::vector<docker::Mount> with_tls_mounts(const protocol::TlsSpec& spec,
                                           std::vector<docker::Mount> mounts);

}  // namespace skep::agent::database
