// Finds out whether a table's files are corrupt, by reading the table.
//
// MariaDB notices a damaged page only when a statement needs it, and then logs the table. Clients
// can forge such lines, so a line only makes the table a *suspect*. The coordinator names suspects
// too, to learn whether the other members can read what one of them cannot.

#pragma once

#include <string_view>
#include <vector>

#include "agent/health/probe.h"
#include "protocol/report/table_check.h"

namespace skep::agent {

/// Reads all rows and indexes of one suspect at a time. That takes as long as the table is large,
/// unless it fails early.
class CorruptionProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  void on_start(HealthState& state, Tick now) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// If `line` of MariaDB's log complains about the files of a table, makes that a suspect.
void suspect_table_in(std::string_view line, HealthState& state, Tick now);

/// Has the corrupt tables read again once their results are old, as they may have been dropped or
/// rebuilt since. Forgets the other old results, unless the coordinator has asked for them.
void expire_table_checks(HealthState& state, Tick now);

/// Returns the latest result for each table that has been read since the server started.
std::vector<protocol::TableCheck> report_table_checks(const HealthState& state);

}  // namespace skep::agent
