// Converts new MyISAM, Aria and MEMORY tables to InnoDB before they get their first row. Pure.
// See "Converting new tables" in README.md.

#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "agent/effects/effect.h"
#include "protocol/mariadb/tables.h"

namespace skep::agent::catalog {

/// Makes writes to MyISAM tables wait, which the member would otherwise refuse.
class WriteDelay {
 public:
  void set_active(bool active) { active_ = active; }

  /// Returns when to call next(), or nullopt while it is inactive or awaits a result.
  std::optional<Tick> due() const;
  /// Returns statements that run for up to a minute. Call on_result() exactly once for them.
  RunSql next();
  void on_result(const EffectResult& result, Tick now);

 private:
  bool active_ = false;
  bool in_flight_ = false;
  Tick due_{};
};

class TableConverter {
 public:
  void set_active(bool active) { active_ = active; }

  /// These are like those of WriteDelay. The statements of the two must run concurrently.
  std::optional<Tick> due() const;
  RunSql next(Tick now);
  void on_result(const EffectResult& result, Tick now);

 private:
  enum class Awaiting : std::uint8_t { Nothing, Activity, Tables, Conversion };

  bool active_ = false;
  Awaiting awaiting_ = Awaiting::Nothing;
  Tick due_{};
  Tick listing_due_{};
  bool relist_ = false;               // The next listing is to be repeated soon.
  std::uint64_t created_tables_ = 0;  // The server's count of CREATE TABLE statements.
  std::deque<protocol::TableName> tables_;
};

}  // namespace skep::agent::catalog
