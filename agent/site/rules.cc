#include "agent/site/rules.h"

#include <algorithm>
#include <utility>

namespace skep::agent::site {
namespace {

using protocol::SiteAction;
using protocol::SiteRole;
using protocol::SiteSpec;

/// A node that is cut off from the coordinator may have a request that was withdrawn long ago.
bool is_requested(SiteAction action, const SiteSpec& spec, const Knowledge& known) {
  const auto& request = spec.request;
  return request && known.spec_is_current && request->action == action &&
         request->epoch == known.record->leadership.epoch && request->id > known.record->request;
}

bool is_confirmed(const SiteSpec& spec, const Knowledge& known) {
  const Leadership newest = newest_leadership(spec, known);
  const auto confirms = [&](const SiteMark& mark) {
    return mark.gate == GateState::Unmarked || mark.confirmed_epoch == newest.epoch;
  };
  const bool partner_agrees = known.partner_record && known.partner_record->leadership == newest &&
                              !known.partner_is_promoting;
  return spec.partner() == nullptr || partner_agrees || known.confirmed_epoch == newest.epoch ||
         confirms(known.mark) || std::ranges::any_of(known.other_marks, confirms);
}

bool is_handed_to_us(const SiteSpec& spec, const Knowledge& known) {
  const Record& record = *known.record;
  return record.phase == Phase::HandedOver && record.leadership.primary == spec.number &&
         record.leadership == newest_leadership(spec, known);
}

/// The ledger knows that the site is the primary, but the data was restored to an earlier point.
bool has_forgotten_promotion(const SiteSpec& spec, const Knowledge& known) {
  return spec.known.primary == spec.number && spec.known.epoch > known.record->leadership.epoch &&
         spec.known == newest_leadership(spec, known);
}

/// Keeps the domains of the clusters' own transactions, which are the ones that sites follow.
GtidPosition of_sites(GtidPosition position) {
  std::erase_if(position.domains,
                [](const auto& entry) { return !protocol::site_of_domain(entry.first); });
  return position;
}

std::optional<Decision> promote(const SiteSpec& spec, const Knowledge& known) {
  if (!known.final_position) return std::nullopt;
  Record record = *known.record;
  const bool is_forced = is_requested(SiteAction::Promote, spec, known);
  const bool confirms = is_forced || is_handed_to_us(spec, known);
  const Leadership newest = newest_leadership(spec, known);
  record.leadership = {newest.primary == spec.number ? newest.epoch : newest.epoch + 1,
                       spec.number};
  if (is_forced) record.request = spec.request->id;
  if (record.phase != Phase::HandedOver) record.former_history = record.history;
  record.phase = Phase::Serving;
  record.history = known.history;
  record.inherited.advance_to(*known.final_position);
  record.inherited.advance_to(of_sites(known.logged));
  record.inherited_at = record.heartbeat;
  return Decision{std::move(record), confirms};
}

/// What the partner has inherited says which of this site's transactions it lacks.
Record supersede(const SiteSpec& spec, const Knowledge& known) {
  Record record = *known.record;
  const Leadership newest = newest_leadership(spec, known);
  if (record.leadership != newest) record.inherited = {};
  record.leadership = newest;
  record.phase = Phase::Superseded;
  if (known.partner_record && known.partner_record->leadership == newest) {
    record.inherited = known.partner_record->inherited;
    record.inherited_at = known.partner_record->inherited_at;
  } else if (known.partner_report && known.partner_report->leadership == newest) {
    const auto position = GtidPosition::parse(known.partner_report->progress.position);
    record.inherited = position.value_or(record.inherited);
  }
  return record;
}

Record refresh(const SiteSpec& spec, const Knowledge& known, Record record) {
  record.leadership = newest_leadership(spec, known);
  if (record.history != known.history)
    record.inherited.domains.erase(protocol::binlog_identity(spec.number).domain);
  record.history = known.history;
  record.highest_number = std::max(record.highest_number, spec.number);
  for (const protocol::PairedSite& site : spec.paired)
    record.highest_number = std::max(record.highest_number, site.number);
  return record;
}

bool have_all_members_closed(const Knowledge& known) {
  const auto has_closed = [&](const SiteMark& mark) {
    return mark.gate == GateState::Closed && mark.closed_for == known.record->request;
  };
  return known.other_marks.size() + 1 >= known.members && has_closed(known.mark) &&
         std::ranges::all_of(known.other_marks, has_closed);
}

bool has_partner_applied_all(const Knowledge& known) {
  const auto& report = known.partner_report;
  return report && report->leadership == known.record->leadership &&
         report->closed_for == known.record->request;
}

Record continue_switch(const SiteSpec& spec, const Knowledge& known, Record record) {
  const bool is_aborted =
      known.spec_is_current && (!spec.request || spec.request->id != record.request);
  if (is_aborted || spec.partner() == nullptr || known.switching_for > kSwitchTimeout) {
    record.phase = Phase::Serving;
  } else if (record.phase == Phase::Closing) {
    if (have_all_members_closed(known)) record.phase = Phase::Closed;
  } else if (has_partner_applied_all(known)) {
    record.leadership = {record.leadership.epoch + 1, spec.partner()->number};
    record.phase = Phase::HandedOver;
    record.former_history = std::exchange(record.history, "");
  }
  return record;
}

Decision decide_as_primary(SiteRole role, const SiteSpec& spec, const Knowledge& known) {
  Record record = refresh(spec, known, *known.record);
  if (role == SiteRole::Switching) return {continue_switch(spec, known, std::move(record))};
  record.phase = Phase::Serving;  // A full outage ends a switch.
  if (role == SiteRole::Unconfirmed && is_requested(SiteAction::Confirm, spec, known)) {
    record.request = spec.request->id;
    return {.record = std::move(record), .confirms = true};
  }
  if (role == SiteRole::Primary && is_requested(SiteAction::Switch, spec, known)) {
    record.request = spec.request->id;
    record.phase = Phase::Closing;
  }
  return {std::move(record)};
}

}  // namespace

Leadership newest_leadership(const SiteSpec& spec, const Knowledge& known) {
  Leadership newest = spec.known;
  const auto consider = [&newest](const auto& row) {
    if (row && row->leadership.epoch > newest.epoch) newest = row->leadership;
  };
  consider(known.record);
  consider(known.partner_record);
  consider(known.partner_report);
  return newest;
}

SiteRole role_of(const SiteSpec& spec, const Knowledge& known) {
  if (!known.record) return SiteRole::Unknown;
  const Record& record = *known.record;
  const bool has_partner = spec.partner() != nullptr;
  if (record.leadership.primary != spec.number) {
    if (has_forgotten_promotion(spec, known)) return SiteRole::Promoting;
    if (has_partner && is_requested(SiteAction::Promote, spec, known)) return SiteRole::Promoting;
    // A replica of the former primary gets this phase through the binlog, but is not meant by it.
    return has_partner && record.phase == Phase::Superseded ? SiteRole::Superseded
                                                            : SiteRole::Replica;
  }
  if (newest_leadership(spec, known).primary != spec.number) return SiteRole::Superseded;
  if (record.phase == Phase::HandedOver)
    return has_partner ? SiteRole::Promoting : SiteRole::Replica;
  if (!is_confirmed(spec, known)) return SiteRole::Unconfirmed;
  return record.phase == Phase::Serving ? SiteRole::Primary : SiteRole::Switching;
}

std::optional<SiteMark> wanted_mark(const SiteSpec& spec, const Knowledge& known) {
  const Leadership newest = newest_leadership(spec, known);
  const SiteRole role = role_of(spec, known);
  if (role == SiteRole::Primary) return SiteMark{GateState::Open, newest.epoch};
  if (role == SiteRole::Switching)
    return SiteMark{GateState::Closed, newest.epoch, known.record->request};
  // The record shows a forced promotion only at its end, so the mark must warn the old primary.
  if (role == SiteRole::Promoting && is_requested(SiteAction::Promote, spec, known))
    return SiteMark{.gate = GateState::Closed, .closed_for = spec.request->id};
  // A primary keeps serving while its record is being created or repaired.
  if (role == SiteRole::Unknown && newest.primary == spec.number) return std::nullopt;
  return SiteMark{GateState::Closed};
}

std::optional<Decision> next_record(const SiteSpec& spec, const Knowledge& known) {
  const SiteRole role = role_of(spec, known);
  const bool is_ours = newest_leadership(spec, known).primary == spec.number;
  std::optional<Decision> decision;
  switch (role) {
    case SiteRole::Unknown:
      if (is_ours) decision = Decision{refresh(spec, known, {})};
      break;
    case SiteRole::Primary:
    case SiteRole::Unconfirmed:
    case SiteRole::Switching:
      decision = decide_as_primary(role, spec, known);
      break;
    case SiteRole::Promoting:
      decision = promote(spec, known);
      break;
    case SiteRole::Superseded:
      if (!is_ours) decision = Decision{supersede(spec, known)};
      break;
    case SiteRole::Replica:
      break;
  }
  return decision && decision->record != known.record ? decision : std::nullopt;
}

Report report_of(const Record& record) {
  return {.leadership = record.leadership,
          .closed_for = record.phase == Phase::Closed ? record.request : 0,
          .progress = {.position = record.inherited.text()}};
}

}  // namespace skep::agent::site
