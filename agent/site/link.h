// Talks to the site that this one follows, or to its partner, and chooses the member to follow.
// Pure.

#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "agent/site/queries.h"

namespace skep::agent::site {

/// What a member of the other site has answered.
struct Answer {
  std::string address;
  MemberSample sample;
  Tick at{};
};

/// What a member must offer to be followed.
struct SourceNeeds {
  std::string history{};    // Empty if it is not known yet.
  std::string series{};     // This site's. The source's must not be newer.
  GtidPosition position{};  // This site's last GTID in the source's domain.
};

enum class Fitness : std::uint8_t { Fit, Behind, LacksBinlogs, NewerSeries, OtherHistory };

/// Parses the result of a RunRemoteSql that sets its session up, and then runs sample_queries().
Result<MemberSample> read_remote_sample(const EffectResult& result);

class Link {
 public:
  /// `addresses` are those at which `other` may have members, the likeliest first.
  void set_target(const protocol::NodeSpec& spec, const protocol::PairedSite& other,
                  std::vector<std::string> addresses);
  void clear_target();

  /// Returns when to call next(), or nullopt while the link is idle or awaits results.
  std::optional<Tick> due(Duration interval) const;
  /// Returns effects to run in order. They also store `report`, if given. With `causal`, the answer
  /// has all that the other site has committed. Call on_results() exactly once with their results.
  std::vector<Effect> next(const std::optional<Report>& report, bool causal, Tick now);
  /// Moves on to another member unless this one meets `needs`, which is null on the primary.
  void on_results(std::span<const EffectResult> results, const SourceNeeds* needs, Tick now);

  /// The member at `address` has said that its binlogs do not reach back to this site's position.
  void note_missing_binlogs(const std::string& address, Tick now);

  /// Returns the latest answer, however old.
  const std::optional<Answer>& last_answer() const { return answer_; }
  /// Returns it only if it is recent enough to act on.
  const Answer* recent_answer(Tick now) const;
  Fitness fitness(const Answer& answer, const SourceNeeds& needs) const;
  /// Returns whether all members of the other site's view lack the binlogs.
  bool do_all_lack_binlogs() const;
  /// Returns why the latest attempt has failed, or "".
  const std::string& error() const { return error_; }

 private:
  void try_next_address();

  std::optional<RunRemoteSql> login_;  // Without an address.
  SiteNumber own_ = 0;
  SiteNumber other_ = 0;
  std::vector<std::string> addresses_;
  std::string address_;    // Of the member that is asked.
  std::size_t tried_ = 0;  // The members that were passed over since one was last kept.

  bool in_flight_ = false;
  std::optional<Tick> asked_at_;  // Unset if the next member is to be asked at once.
  std::optional<Answer> answer_;
  std::string error_;
  std::set<std::string> lacking_;
  Tick lacking_since_{};
};

}  // namespace skep::agent::site
