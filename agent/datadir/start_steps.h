// The steps of a start. Private to StartPlanner, which lists them in order.

#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "agent/datadir/start_action.h"
#include "agent/datadir/token.h"

namespace skep::agent::datadir {

/// The input of one step, and the actions that it has planned. `facts` does not reflect them.
struct StartPlan {
  const StartFacts& facts;
  std::optional<Token>& token;  // Set by consume_token().
  std::vector<StartAction> actions{};

  bool is_ordered(Order order) const { return token && token->order == order; }

  void add(StartAction action) { actions.push_back(std::move(action)); }
  void write(Directory directory, std::string_view name, std::string text);
  /// Removes those of `names` that the data directory has.
  void remove(std::initializer_list<std::string_view> names);
  /// Galera accepts a start position only if grastate.dat has the same UUID.
  void write_grastate(std::string_view uuid, bool safe_to_bootstrap = false);
  /// Records the server's release series. This must precede opening existing data.
  void record_series();
  void recover_position();
  /// Moves everything in the data directory to VOLUME/replaced.EPOCH. Requires a token.
  void set_data_aside();
};

// start_checks.cc: when to refuse.

/// Returns whether grastate.dat has another UUID than the pinned one.
bool is_from_another_cluster(const StartFacts& facts);
/// Returns whether there is no database, or only that of an unconfirmed first bootstrap.
bool may_create_database(const StartFacts& facts);
std::optional<Refuse> check_series(const StartFacts& facts);
std::optional<Refuse> check_join(const StartFacts& facts);
std::optional<Refuse> check_forced_sst(const StartFacts& facts);

// start_repair.cc: making sense of what the previous run left behind.

void close_previous_run(StartPlan& plan);
void prepare_directories(StartPlan& plan);
void recover_if_possibly_ahead(StartPlan& plan);
void verify_ahead(StartPlan& plan);
void mark_interrupted_ddl(StartPlan& plan);
void undo_sst_request(StartPlan& plan);

// start_binlog.cc: a binary log that the settings no longer name.

/// Returns the base name of the last run's binary log, or "" if it had none or log_bin names it.
std::string previous_binary_log(const StartFacts& facts);
void retire_binary_log(StartPlan& plan);

// start_launch.cc: carrying out the token, or joining without one.

void consume_token(StartPlan& plan);
void prepare_launch(StartPlan& plan);
void launch(StartPlan& plan);

}  // namespace skep::agent::datadir
