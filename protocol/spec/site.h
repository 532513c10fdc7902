// The part of a node spec that pairs the cluster with others. Each paired cluster is a *site*. One
// is the primary, and the others are its replicas. agent/site/README.md has the rules.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/secret.h"
#include "common/time.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/encoding/is.h"
#include "protocol/mariadb/binlog_settings.h"

namespace skep::protocol {

/// Which site is the primary. Each switch or promotion starts a new epoch, and the highest counts.
/// It is unrelated to the epoch of a bootstrap.
struct Leadership {
  std::uint64_t epoch = 0;  // 0 if nothing is known. The first pairing starts at 1.
  SiteNumber primary = 0;
  bool operator==(const Leadership&) const = default;
};

void fields(Is<Leadership> auto& m, auto&& f) {
  f("epoch", m.epoch);
  f("primary", m.primary);
}

/// A site that this one is paired with.
struct PairedSite {
  SiteNumber number = 0;
  std::string name{};  // Its `cluster` setting. For display.
  /// The two sites can change roles. A site has at most one such *partner*.
  bool promotable = false;
  /// The members that were known at the pairing, as "10.0.8.11:3306". Agents learn of later ones.
  std::vector<std::string> addresses{};
  Secret password{};  // With which each of the two logs in to the other.
  bool operator==(const PairedSite&) const = default;
};

void fields(Is<PairedSite> auto& m, auto&& f) {
  f("number", m.number);
  f("name", m.name);
  f("promotable", m.promotable);
  f("addresses", m.addresses);
  f("password", m.password);
}

enum class SiteAction : std::uint8_t {
  Switch,   // The primary hands its role to its partner.
  Promote,  // The site becomes the primary without the present one's consent.
  Confirm,  // After a full outage, the primary opens without having heard from its partner.
};

constexpr EnumNames<3> enum_names(SiteAction) {
  return {"switch", "promote", "confirm"};
}

/// An operator's decision. It is carried out at most once, and only while the coordinator that sent
/// it is connected.
struct SiteRequest {
  std::uint64_t id = 0;  // Not 0, and higher than SiteStatus::last_request.
  SiteAction action = SiteAction::Switch;
  std::uint64_t epoch = 0;  // It has no effect in any other epoch.
  bool operator==(const SiteRequest&) const = default;
};

void fields(Is<SiteRequest> auto& m, auto&& f) {
  f("id", m.id);
  f("action", m.action);
  f("epoch", m.epoch);
}

/// The restored copy from which a replica starts.
struct SiteSeed {
  std::string state_uuid{};  // Of the copy. Data with another UUID follows nothing.
  std::string gtid{};        // The primary's last transaction in it.
  bool operator==(const SiteSeed&) const = default;
};

void fields(Is<SiteSeed> auto& m, auto&& f) {
  f("state_uuid", m.state_uuid);
  f("gtid", m.gtid);
}

struct SiteSpec {
  SiteNumber number = 0;
  std::vector<PairedSite> paired{};    // Empty once the last pairing has ended.
  std::vector<SiteNumber> unpaired{};  // The primary drops the accounts of these.
  Leadership known{};                  // The latest that the ledger has.
  SiteSeed seed{};                     // Empty unless the cluster was seeded as a replica.
  std::optional<SiteRequest> request{};

  // These apply while the site is a replica.
  Duration delay{0};          // How far it stays behind on purpose.
  std::string stop_before{};  // A GTID. It applies all that precedes it, without any delay.
  /// Rises each time that the operator resumes, which clears the error of a failed transaction.
  std::uint64_t resumptions = 0;
  bool differs = false;  // A comparison has found tables that differ from the source's.

  /// Returns null if no site can change roles with this one.
  const PairedSite* partner() const {
    for (const PairedSite& site : paired) {
      if (site.promotable) return &site;
    }
    return nullptr;
  }
  /// Returns the site that this one follows while it is a replica, or null if it is not paired.
  const PairedSite* source() const {
    return partner() != nullptr || paired.empty() ? partner() : &paired.front();
  }
  bool operator==(const SiteSpec&) const = default;
};

void fields(Is<SiteSpec> auto& m, auto&& f) {
  f("number", m.number);
  f("paired", m.paired);
  f("unpaired", m.unpaired);
  f("known", m.known);
  f("seed", m.seed);
  f("request", m.request);
  f("delay_ms", m.delay);
  f("stop_before", m.stop_before);
  f("resumptions", m.resumptions);
  f("differs", m.differs);
}

/// Returns the account with which `site` logs in to the sites that it is paired with.
inline std::string site_user(SiteNumber site) {
  return "skep_site_" + std::to_string(site);
}

/// Each returns an account with which `site` compares its tables with its source's. They have the
/// password of site_user(). The lister opens views, so it can read no rows.
inline std::string site_reader(SiteNumber site) {
  return site_user(site) + "_reader";
}
inline std::string site_lister(SiteNumber site) {
  return site_user(site) + "_lister";
}

/// Returns the table in the schema `skep` whose one row `site` writes on the site that it follows.
/// Its column `position` has the GTIDs that `site` has applied, or is empty if it needs no binlogs.
inline std::string site_report_table(SiteNumber site) {
  return "site_report_" + std::to_string(site);
}

}  // namespace skep::protocol
