#include "agent/site/following.h"

#include <fmt/format.h>

#include "common/sha256.h"
#include "common/strings.h"
#include "protocol/mariadb/gtid.h"

namespace skep::agent::site {
namespace {

using protocol::SiteSpec;

std::uint32_t source_domain(const SiteSpec& spec) {
  return protocol::binlog_identity(spec.source()->number).domain;
}

bool was_primary(const MemberSample& own, const Record& record) {
  return uuid_of(record.former_history) == uuid_of(own.history);
}

/// Within one epoch, only the primary and the source add transactions. A replica that is an epoch
/// behind has yet to get those of other sites too.
bool is_followed(std::uint32_t domain, const SiteSpec& spec, const Record& record,
                 const MemberSample& member) {
  const auto site = protocol::site_of_domain(domain);
  if (!site || *site == spec.number) return false;
  const bool is_same_epoch = member.record && member.record->leadership == record.leadership;
  return !is_same_epoch || *site == spec.source()->number || *site == record.leadership.primary;
}

std::string gtid_before(const std::string& text) {
  auto gtid = protocol::parse_gtid(text);
  if (!gtid || gtid->sequence == 0) return "";
  --gtid->sequence;
  return protocol::to_string(*gtid);
}

}  // namespace

std::uint64_t follower_id(const SiteSpec& spec) {
  const std::string hash =
      sha256(fmt::format("{} {} {}", spec.resumptions, spec.delay.count(), spec.stop_before));
  return parse_integer<std::uint64_t>(hash.substr(0, 15), 16).value_or(0) + 1;
}

const Record* governing_record(const SiteSpec& spec, const MemberSample& own,
                               const std::optional<Answer>& answer) {
  if (!own.record) return nullptr;
  const Record& record = *own.record;
  if (record.phase != Phase::HandedOver || !was_primary(own, record)) return &record;
  if (!answer || !answer->sample.record) return nullptr;
  const Record& successor = *answer->sample.record;
  const bool has_taken_over =
      successor.leadership == record.leadership && successor.phase != Phase::HandedOver;
  // Without its own GTID, its data is no longer that with which it took over.
  return has_taken_over && successor.inherited.domains.contains(source_domain(spec)) ? &successor
                                                                                     : nullptr;
}

std::optional<GtidPosition> start_position(const SiteSpec& spec, const MemberSample& own,
                                           const Record& record) {
  const bool is_seed = spec.seed.state_uuid == uuid_of(own.history);
  if (!is_seed && !was_primary(own, record)) return std::nullopt;
  GtidPosition position = record.inherited;
  if (is_seed) position.advance_to(GtidPosition::parse(spec.seed.gtid).value_or(GtidPosition{}));
  position.domains.erase(protocol::binlog_identity(spec.number).domain);
  if (!position.domains.contains(source_domain(spec))) return std::nullopt;
  return position;
}

SourceNeeds source_needs(const SiteSpec& spec, const MemberSample& own, const Record* record,
                         const GtidPosition& applied) {
  SourceNeeds needs{.series = own.series};
  if (record != nullptr) {
    const bool is_primary = record->leadership.primary == spec.source()->number;
    // A source that is superseded leaves its history where it was.
    needs.history =
        is_primary || record->phase == Phase::Superseded ? record->history : record->former_history;
  }
  if (const auto last = applied.domains.find(source_domain(spec)); last != applied.domains.end())
    needs.position.domains.insert(*last);
  return needs;
}

live_import::SiteTerms site_terms(const SiteSpec& spec, const Record* record,
                                  const Answer* member) {
  live_import::SiteTerms terms{.own = spec.number,
                               .source = spec.source()->number,
                               .may_connect = member != nullptr && record != nullptr,
                               .delay = spec.stop_before.empty() ? spec.delay : Duration{0},
                               .until = gtid_before(spec.stop_before)};
  if (!terms.may_connect) return terms;
  for (const auto& [domain, last] : member->sample.logged.domains) {
    if (!is_followed(domain, spec, *record, member->sample)) terms.skipped.domains[domain] = last;
  }
  return terms;
}

protocol::ImportSpec import_spec(const protocol::NodeSpec& spec, const Answer* member) {
  const protocol::PairedSite& source = *spec.site->source();
  // An empty host would end the import. The follower does not connect to this one.
  const auto parts = split(member != nullptr ? member->address : "0.0.0.0:0", ':');
  return {.id = follower_id(*spec.site),
          .host = parts.front(),
          .port = parse_integer<std::uint16_t>(parts.back()).value_or(0),
          .user = protocol::site_user(spec.site->number),
          .password = source.password,
          .tls = true,
          .authorities = spec.endpoint.monitor.authorities,
          .ignored_tables = unreplicated_tables()};
}

std::optional<GtidPosition> final_position(const std::optional<live_import::Observation>& seen) {
  if (!seen || !seen->row_is_known) return std::nullopt;
  if (!seen->row) return GtidPosition{};
  // If no member can tell the position, the checkpoint is what the data has at least.
  const bool is_unknowable =
      seen->row->holder == live_import::Holder::Absent && !live_import::resume_position(*seen);
  if (seen->row->exact || is_unknowable) return seen->row->checkpoint;
  return std::nullopt;
}

}  // namespace skep::agent::site
