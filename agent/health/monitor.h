// Pulse: looks at the member, Consul, the engine and the disks, each at its own pace.  Pure.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/clients/database.h"
#include "agent/effects/effect.h"
#include "agent/health/readings.h"
#include "agent/health/start_check.h"
#include "agent/reconcile/context.h"
#include "agent/reconcile/reconcile_loop.h"
#include "common/time.h"
#include "protocol/messages.h"

namespace skep::agent {

class Pulse {
 public:
  enum class Look : std::uint8_t {
    Member,
    Container,
    Process,
    Consul,
    Engine,
    Leader,
    Disk,
    DataFolder,
    Programs,
    Sentinel
  };
  static constexpr std::size_t kLooks = 10;

  explicit Pulse(std::string socket) : socket_(std::move(socket)) {}

  /// The goal, what is kept, and how far the node has come decide which looks are worth it.
  void aim(Context context);
  void reached(protocol::Stage stage);

  /// Those that are due and not under way; each is to be answered once.
  std::vector<std::pair<Look, Effect>> looks(Tick now);
  void answered(Look look, const Answer& answer, Tick now);

  /// The member's container has started or ended, as Docker's events tell.
  void container_event(const std::string& action, Tick now);
  /// A line of the member's log.  True when it says Synced.
  bool log_line(const std::string& line, Tick now);

  /// The member's view changes: looked at now and often for a moment, until the change is through.
  void view_changed(Tick now);

  /// True once after the member's container was found running anew: follow its log.
  bool take_started() { return std::exchange(started_, false); }

  /// The engine was told to start a container, and this came of it.
  void start_answered(const Answer& answer);

  /// The member is on its way to Synced: its samples are wanted often.
  bool joining() const { return running_.value_or(false) && member_.state != "Synced"; }

  /// Of the next sample, the member and the engine alone.
  protocol::GaleraSample member(Tick now) const;
  std::string engine_fault() const;
  std::uint32_t good_samples() const { return good_; }
  /// Galera, roles, disks, good samples and age; the rest is the caller's to fill in.
  protocol::Health sample(Tick now) const;

  /// The goal wants it to run.
  bool member_expected() const;
  Serving serving(Tick now, bool engine_hangs) const;
  const database::Intake& intake() const { return intake_; }
  /// Highest position of the pinned history that was seen; -1: none.
  std::int64_t position() const { return position_; }
  std::string container() const { return "db-" + context_.spec.node.value; }

  std::optional<Tick> due() const;

 private:
  struct Turn {
    Tick due{};
    bool under_way = false;
  };

  /// Which looks are worth it now.
  struct Wanted {
    std::array<bool, kLooks> each{};
    bool& operator[](Look look) { return each[static_cast<std::size_t>(look)]; }
  };

  Wanted wanted() const;
  /// No member is to run here; one may, from before.
  bool stands_by() const;
  Effect effect(Look look) const;
  Turn& turn(Look look) { return turns_[static_cast<std::size_t>(look)]; }
  Duration pace(Look look, Tick now) const;
  void member_answered(const Answer& answer, Tick now);
  void container_answered(const Answer& answer, Tick now);
  void process_answered(const Answer& answer, Tick now);
  void data_folder_answered(const Answer& answer, Tick now);
  void sentinel_answered(const Answer& answer, Tick now);
  void runs(bool running, Tick now);

  std::string socket_;
  Context context_;
  std::array<Turn, kLooks> turns_{};
  protocol::GaleraSample member_;
  std::optional<Tick> member_at_;
  Tick running_since_{};
  std::string phase_;
  std::string consul_role_;
  std::string swarm_role_;
  std::string swarm_node_;  // the engine knows no "self" in a path
  Disks disks_;
  StartCheck start_;
  protocol::GaleraTransfer transfer_;
  std::optional<Tick> grown_at_;  // when its files last grew
  std::optional<protocol::Sentinel> sentinel_;
  Tick sentinel_at_{};
  std::optional<Tick> view_changed_at_;
  std::string start_words_;
  std::int64_t position_ = -1;
  std::uint32_t starts_in_vain_ = 0;
  std::uint32_t good_ = 0;
  bool aimed_ = false;
  protocol::Stage stage_ = protocol::Stage::Enrolled;
  std::optional<bool> running_;   // the container; nothing: not known yet
  bool may_have_served_ = false;  // it ran before this life of the agent, or its log says so
  bool synced_since_start_ = false;
  bool frozen_ = false;  // as the engine told it last, since the member has not answered
  Tick applied_at_{};    // the last row that its looks saw come, or its start
  database::Intake intake_;
  std::string refuses_;          // what the member says to whom it does not answer
  bool nobody_listens_ = false;  // at the member's socket, at the last look
  bool container_wanted_ = false;
  bool process_wanted_ = false;  // whether the member's runs, where neither it nor its engine tells
  bool started_ = false;
  bool leader_ = false;
  bool transfer_marked_ = false;  // sst_in_progress lies there
  bool transfer_runs_ = false;
  bool sentinel_missing_ = false;
  bool first_of_view_ = false;  // this member writes the sentinel
  bool engine_answers_ = true;
};

}  // namespace skep::agent
