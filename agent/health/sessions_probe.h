// Reads the longest transaction and the longest-running statements, for display, and sees whether
// clients are waiting to commit or for a lock.
//
// The query takes longer the more sessions there are. It therefore has a connection and a worker of
// its own, and its failure says nothing about the member's health.

#pragma once

#include "agent/health/probe.h"

namespace skep::agent {

/// Prepares a session for reading the process list, whatever the server's defaults are. InnoDB
/// reports the start of a transaction in the system's time zone.
inline constexpr const char* kProcessListSession =
    "SET NAMES utf8mb4, wsrep_sync_wait = 0, sql_mode = '', time_zone = 'SYSTEM',"
    " sql_big_selects = 1, sql_select_limit = 4000, max_statement_time = 2";

class SessionsProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

/// Reads the statement digests of performance_schema (agent/workload/digests.h).
class DigestsProbe final : public Probe {
 public:
  bool enabled(const HealthState& state) const override;
  Effect request(const HealthState& state) const override;
  Duration on_result(const EffectResult& result, HealthState& state, Tick now) const override;
};

}  // namespace skep::agent
