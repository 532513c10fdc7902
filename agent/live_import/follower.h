// Observes the member's part in a live import, and makes the changes of decide.h. Pure.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/live_import/decide.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::live_import {

class Follower {
 public:
  void set_spec(const protocol::NodeSpec& spec);
  /// In a paired cluster, this takes the place of the spec's import. Without `terms`, the member
  /// follows nothing.
  void set_site_source(const protocol::ImportSpec& source, std::optional<SiteTerms> terms);
  void set_member(bool running);
  /// Galera has installed a view.
  void probe_now() { due_ = Tick{}; }

  /// Returns when to call next(), or nullopt while the follower is idle or awaits results.
  std::optional<Tick> due() const;
  /// Returns effects to run in order. Call on_results() exactly once with their results.
  std::vector<Effect> next(Tick now);
  void on_results(std::span<const EffectResult> results, bool is_writer, Tick now);

  /// Returns nullopt unless there is an import, and the member was recently in the Primary
  /// Component.
  std::optional<protocol::ImportStatus> status(Tick now) const;
  /// Returns the latest observation of the running member.
  const std::optional<Observation>& observation() const { return seen_; }
  /// Returns the error of the last change, or "" if that has succeeded.
  const std::string& change_error() const { return change_error_; }
  bool has_reached_until() const { return standing_.has_reached_until; }

 private:
  enum class Awaiting : std::uint8_t { Nothing, Observation, Change };

  void set_source(const protocol::ImportSpec& source);
  void on_observation(const Observation& seen, bool is_writer, Tick now);
  void track_until(const Observation& seen);

  NodeId node_;
  std::optional<protocol::ImportSpec> spec_;
  Standing standing_;
  bool is_paired_ = false;
  bool running_ = false;
  bool cleaned_up_ = false;  // The import has ended, and the member has no connection.

  Tick due_{};
  Awaiting awaiting_ = Awaiting::Nothing;
  std::vector<Effect> change_;  // For the next call of next().
  std::optional<Tick> vacant_since_;
  std::optional<Tick> held_since_;
  std::optional<Tick> running_since_;
  Tick keeps_status_until_{};  // The replica has stopped only to store its file position.
  std::optional<std::int64_t> recorded_since_;  // The seqno at which the server last forgot.
  Action last_action_ = Action::None;
  Tick next_start_{};
  /// This agent has started the replica with SiteTerms::until, and has not stopped it.
  bool runs_until_ = false;

  std::optional<Observation> seen_;
  std::optional<protocol::ImportStatus> status_;
  Tick observed_at_{};
  std::string change_error_;  // Of the last change, if that failed.
};

}  // namespace skep::agent::live_import
