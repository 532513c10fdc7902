#include "agent/reconcilers/galera/arbitrator/facts.h"

#include <cstdint>
#include <utility>

#include "agent/clients/consul.h"
#include "agent/clients/database.h"
#include "agent/clients/garbd.h"
#include "agent/clients/tls_files.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::arbitrator {
namespace {

constexpr std::uint32_t kLogLines = 5;

/// Indexes into the results of probes().
enum ProbeIndex : std::uint8_t {
  kInfo,
  kContainer,
  kNetwork,
  kLog,
  kAttempts,
  kDockerUnit,
  kDirectory,
  kView,
  kRevision,
  kServing,
  kPublished,
};

void read_consul(std::span<const EffectResult> results, Facts& facts) {
  const auto serving = consul::has_instances(results[kServing]);
  const auto published = http_body(results[kPublished]);
  facts.consul_available = serving && published;
  if (!facts.consul_available) return;
  facts.members_serve = *serving;
  facts.published = galera::parse_view(published->value_or(""));
}

}  // namespace

std::vector<Effect> probes(const protocol::NodeSpec& spec) {
  const std::string name = database::container_name(spec);
  return {docker::get_info(),
          docker::inspect_container(name),
          docker::inspect_network(spec.network.name),
          docker::get_logs(name, kLogLines),
          ReadFile{.path = std::string(kStartAttemptsPath)},
          InspectUnit{.unit = "docker.service"},
          ListDirectory{.path = std::string(garbd::kWorkDirectory)},
          ReadFile{.path = std::string(garbd::kViewPath)},
          tls::read_revision(protocol::TrustDomain::Galera),
          consul::get(spec.consul.acl.node_token, std::string(galera::kServingPath)),
          consul::get(spec.consul.acl.node_token, std::string(galera::kViewKey) + "?raw")};
}

Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto info, docker::read_info(results[kInfo]));
  ASSIGN_OR_RETURN(auto container, docker::read_container(results[kContainer]));
  ASSIGN_OR_RETURN(auto attempts, read_attempts(results[kAttempts], results[kDockerUnit]));
  ASSIGN_OR_RETURN(auto directory, as<DirectoryListing>(results[kDirectory]));
  ASSIGN_OR_RETURN(auto view, file_text(results[kView]));
  ASSIGN_OR_RETURN(auto revision, file_text(results[kRevision]));

  Facts facts{.info = std::move(info),
              .container = std::move(container),
              .start_attempts = std::move(attempts),
              .has_work_directory = directory.names.has_value(),
              .has_view_file = view.has_value(),
              .view = galera::parse_saved_view(view.value_or("")),
              .revision = revision.value_or("")};
  // The network reconciler reports problems with the network.
  const auto network = docker::read_network(results[kNetwork]);
  // On a global network, an endpoint of this name may be another machine's.
  if (network && *network && !(*network)->global)
    facts.has_endpoint = contains((*network)->endpoints, database::container_name(spec));
  if (auto log = docker::read_log(results[kLog])) facts.log = std::move(*log);
  read_consul(results, facts);
  return facts;
}

}  // namespace skep::agent::arbitrator
