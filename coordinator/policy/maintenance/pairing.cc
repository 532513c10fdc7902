// Two rules keep the GTIDs of the sites apart. Each pairing gives its replica a number that no site
// has had. And a cluster that may have been the primary under some number is never seeded with that
// number again: the seed may lack some of its transactions, whose GTIDs it would then reuse.

#include "coordinator/policy/maintenance/pairing.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/explanation.h"
#include "common/ipv4.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/policy/security/client_tls.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

/// The limit for the `cluster` setting.
constexpr std::size_t kMaxSiteNameLength = 32;
/// Each pairing is part of every spec.
constexpr std::size_t kMaxPairings = 16;
constexpr std::size_t kMaxPairingAddresses = 64;
/// A number only has to stay in the specs until the primary has dropped its account.
constexpr std::size_t kMaxUnpairedSites = 8;

bool is_site_name(const std::string& name) {
  const auto is_allowed = [](char c) { return is_letter_digit_or("-", c); };
  return !name.empty() && name.size() <= kMaxSiteNameLength && name == to_lower(name) &&
         std::ranges::all_of(name, is_allowed);
}

bool is_site_address(const std::string& address) {
  const std::vector<std::string> parts = split(address, ':');
  return parts.size() == 2 && parse_ipv4(parts[0]) && parse_integer<std::uint16_t>(parts[1]);
}

Error pairing_refusal(const std::string& obstacle, std::string fix) {
  return refusal(Reason::PairingRefused, obstacle + ". Nothing was changed",
                 {.fix = {std::move(fix)}});
}

Result<void> check_client_ca_settled(const ClusterState& state) {
  if (credential_state(state.facts, Credential::ClientCa).phase == RotationPhase::Settled)
    return {};
  return pairing_refusal("paired clusters share the client CA, and its rotation is unfinished",
                         "skep rotate client-ca --finish");
}

/// Fails unless the other pairings allow `replica`.
Result<void> check_other_pairings(const ClusterState& state, const Pairing& replica) {
  const Pairing* partner = promotable_pairing(state);
  if (replica.promotable && partner != nullptr && partner->name != replica.name) {
    return pairing_refusal(
        "only one replica can be promotable, and " + partner->name + " is",
        "Leave out --promotable, or run `skep replica remove " + partner->name + "`.");
  }
  if (state.get(fact::kPairedSites).size() >= kMaxPairings &&
      find_pairing(state, replica.name) == nullptr) {
    return pairing_refusal("a cluster can have at most " + plural(kMaxPairings, "replica"),
                           "skep replica remove NAME");
  }
  return {};
}

/// Without a report, a primary that is running counts as open.
bool may_be_open_primary(const ClusterState& state,
                         const std::optional<protocol::SiteStatus>& status) {
  if (!is_gate_open(state, fact::kBootstrapGate) || state.has(fact::kDown)) return false;
  if (!status || status->role == protocol::SiteRole::Unknown) return is_primary_site(state);
  return status->role != protocol::SiteRole::Replica &&
         status->role != protocol::SiteRole::Superseded &&
         status->role != protocol::SiteRole::Unconfirmed;
}

/// Only partners change roles, so any later epoch than the pairing's may have been this site's.
bool may_have_been_primary(const ClusterState& state,
                           const std::optional<protocol::SiteStatus>& status,
                           const SeedParams& seed) {
  return seed.primary.promotable && latest_leadership(state, status).epoch > seed.leadership.epoch;
}

}  // namespace

Result<void> check_pairing_syntax(const Pairing& pairing) {
  if (!is_site_name(pairing.name))
    return Error{Code::Invalid,
                 "a cluster's name has up to 32 lower-case letters, digits and hyphens"};
  if (pairing.number > protocol::kMaxSiteNumber)
    return Error{Code::Invalid,
                 fmt::format("a site's number is at most {}", protocol::kMaxSiteNumber)};
  if (pairing.addresses.size() > kMaxPairingAddresses ||
      !std::ranges::all_of(pairing.addresses, is_site_address))
    return Error{Code::Invalid, "expected the members' addresses, such as 10.0.8.11:3306"};
  if (!pairing.subnet.empty()) RETURN_IF_ERROR(parse_subnet(pairing.subnet));
  return {};
}

Result<void> check_site_settings(const Config& config, bool is_promotable) {
  if (!config.backup.binlog.enabled) {
    return pairing_refusal("a paired cluster needs backups with archived binlogs",
                           "Set backup.repository, and leave backup.binlog.enabled at true.");
  }
  if (!config.security.tls)
    return pairing_refusal("paired clusters need TLS", "Set security.tls to true.");
  if (has_supplied_certificate(config)) {
    return pairing_refusal("paired clusters verify each other with Skep's own client CA",
                           "Remove client.tls.certificate, with its key and CA.");
  }
  if (!config.galera.publish) {
    return pairing_refusal("paired clusters connect to each other's published ports",
                           "Set client.publish to true.");
  }
  if (is_promotable && config.replica_of.delay != Duration{0}) {
    return pairing_refusal("a promotable replica cannot have a delay",
                           "Remove replica_of.delay, or pair without --promotable.");
  }
  return {};
}

Result<void> require_primary_site(const ClusterState& state,
                                  const std::optional<protocol::SiteStatus>& status,
                                  const std::string& action) {
  if (!state.has(fact::kLeadership)) return {};
  if (latest_leadership(state, status).primary != site_number(state)) {
    return refusal(Reason::NotPrimarySite,
                   "cannot " + action + ": this cluster is not the primary. Nothing was changed",
                   {.fix = {"Run the command on the primary, which `skep status` names."}});
  }
  if (!is_paired(state) || !status || status->role == protocol::SiteRole::Primary) return {};
  return refusal(
      Reason::NotPrimarySite,
      fmt::format("cannot {}: this site is closed, and its role is {}. Nothing was changed", action,
                  protocol::to_string(status->role)),
      {.fix = {"skep why"}});
}

Result<void> require_primary_site(const PolicyInput& input, const std::string& action) {
  return require_primary_site(input.state, current_site_status(input.fleet, input.now.tick),
                              action);
}

Result<void> require_unpaired(const ClusterState& state, const std::string& action,
                              const std::string& cause) {
  if (!is_paired(state)) return {};
  return refusal(Reason::ClusterIsPaired,
                 "cannot " + action + " while the cluster is paired. Nothing was changed",
                 {.cause = cause, .fix = {"skep replica remove NAME  # on the primary"}});
}

protocol::SiteNumber next_site_number(const ClusterState& state,
                                      const std::optional<protocol::SiteStatus>& status) {
  protocol::SiteNumber highest = site_number(state);
  if (status) highest = std::max(highest, status->highest_number);
  for (const Pairing& pairing : state.get(fact::kPairedSites))
    highest = std::max(highest, pairing.number);
  for (const protocol::SiteNumber number : state.get(fact::kUnpairedSites))
    highest = std::max(highest, number);
  return highest + 1;
}

Result<void> check_can_pair(const Config& config, const ClusterState& state,
                            const std::optional<protocol::SiteStatus>& status,
                            const Pairing& replica) {
  RETURN_IF_ERROR(check_pairing_syntax(replica));
  if (replica.name == config.cluster)
    return Error{Code::Invalid, "the replica needs another `cluster` name than " + config.cluster};
  RETURN_IF_ERROR(require_primary_site(state, status, "add a replica"));
  if (is_paired(state) && !status)
    return pairing_refusal("no member reports which site is the primary", "skep status");
  RETURN_IF_ERROR(check_other_pairings(state, replica));
  RETURN_IF_ERROR(check_site_settings(config, replica.promotable));
  RETURN_IF_ERROR(check_client_ca_settled(state));
  if (state.has(fact::kImportSource))
    return pairing_refusal("a live import is running", "skep import cutover  # or abort");
  if (replica.number < next_site_number(state, status))
    return pairing_refusal("another replica was added meanwhile", "Run the same command again.");
  return {};
}

FactUpdates record_pairing(const ClusterState& state, const Pairing& replica) {
  FactUpdates facts = record_unpairing(state, replica.name);
  std::vector<Pairing> paired = state.get(fact::kPairedSites);
  std::erase_if(paired, [&](const Pairing& each) { return each.name == replica.name; });
  paired.push_back(replica);
  facts.set(fact::kPairedSites, std::move(paired));
  if (!state.has(fact::kLeadership))
    facts.set(fact::kLeadership, protocol::Leadership{.epoch = 1, .primary = site_number(state)});
  return facts;
}

FactUpdates record_unpairing(const ClusterState& state, const std::string& name) {
  const Pairing* ended = find_pairing(state, name);
  if (ended == nullptr) return {};
  std::vector<Pairing> paired = state.get(fact::kPairedSites);
  std::erase(paired, *ended);
  std::vector<protocol::SiteNumber> unpaired = state.get(fact::kUnpairedSites);
  if (unpaired.size() >= kMaxUnpairedSites) unpaired.erase(unpaired.begin());
  unpaired.push_back(ended->number);
  return {{fact::kPairedSites, std::move(paired)}, {fact::kUnpairedSites, std::move(unpaired)}};
}

bool awaits_seed(const Config& config, const ClusterState& state) {
  if (state.has(fact::kStateUuid)) return false;
  return state.has(fact::kLeadership) ? !is_primary_site(state) : config.replica_of.enabled();
}

Result<void> check_can_seed(const Config& config, const ClusterState& state,
                            const std::optional<protocol::SiteStatus>& status,
                            const SeedParams& seed) {
  RETURN_IF_ERROR(check_pairing_syntax(seed.primary));
  RETURN_IF_ERROR(check_site_settings(config, seed.primary.promotable));
  RETURN_IF_ERROR(check_client_ca_settled(state));
  if (may_be_open_primary(state, status)) {
    return refusal(Reason::SeedRefused, "this cluster is a serving primary. Nothing was changed",
                   {.fix = {"Run the command on the replica.",
                            "skep down  # first, if another cluster has really taken over"}});
  }
  const protocol::SiteNumber present = site_number(state);
  if (seed.number > present) return {};
  if (seed.number == present && !may_have_been_primary(state, status, seed)) return {};
  return refusal(
      Reason::SeedRefused, "the pairing file is outdated. Nothing was changed",
      {.cause = "This cluster has since been the primary, or has been paired again.",
       .fix = {"skep replica add " + config.cluster + "  # on the primary, for a new file"}});
}

FactUpdates record_seed(const ClusterState& state, const SeedParams& seed) {
  const protocol::SiteSeed copy{.state_uuid = state.get(fact::kStagedPosition).uuid,
                                .gtid = state.get(fact::kStagedGtid)};
  FactUpdates facts{
      {fact::kSiteNumber, seed.number}, {fact::kPairedSites, std::vector<Pairing>{seed.primary}},
      {fact::kUnpairedSites, kUnset},   {fact::kSiteSeed, copy},
      {fact::kSiteRequest, kUnset},     {fact::kStopBefore, kUnset}};
  // With the same pairing as before, the ledger may know of a later switch than the file does.
  if (seed.number != site_number(state)) facts.set(fact::kLeadership, seed.leadership);
  return facts;
}

Result<void> check_replicas_have_series(const PolicyInput& input, const std::string& series) {
  if (!is_primary_site(input.state)) return {};
  const protocol::SiteStatus status =
      current_site_status(input.fleet, input.now.tick).value_or(protocol::SiteStatus{});
  for (const Pairing& replica : input.state.get(fact::kPairedSites)) {
    const auto report =
        std::ranges::find(status.replicas, replica.number, &protocol::ReplicaReport::number);
    const std::string reported = report == status.replicas.end() ? "" : report->series;
    if (!reported.empty() && !protocol::is_older_series(reported, series)) continue;
    return refusal(
        Reason::ReplicaNotUpgraded,
        fmt::format("cannot upgrade to MariaDB {}: the replica {} has {}", series, replica.name,
                    reported.empty() ? "not reported its release series" : reported),
        {.cause = "A replica cannot follow a primary of a later release series.",
         .fix = {"Upgrade " + replica.name + " first, and wait until it follows again.",
                 "skep replica remove " + replica.name + "  # or give it up"}});
  }
  return {};
}

}  // namespace skep::coordinator
