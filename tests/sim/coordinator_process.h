// Simulates successive `skep` commands, by driving the real coordinator core. It also owns what
// outlives a command: the ledger, and the service's copy of skep.yaml.
//
// One run in ten uses the real SQLite ledger. See storage/ledger_storage.h for its crash behavior.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/core/core.h"
#include "coordinator/model/ledger/ledger.h"
#include "tests/sim/environment.h"
#include "tests/sim/network.h"
#include "tests/sim/provider.h"
#include "tests/sim/storage/ledger_storage.h"

namespace skep::sim {

/// What the operator's acceptance of a price puts in an OrderApproval.
inline constexpr const char* kApprovedPrice = "approved";

class CoordinatorProcess {
 public:
  CoordinatorProcess(Environment& env, Network& network, SimProvider& provider,
                     const ConfigFile& config, Site site = Site::First);

  /// Starts a command or the service. Does nothing if one is already running. The operator confirms
  /// the purchases, removals and upgrades that are meant to be in skep.yaml.
  void run(coordinator::Request request);
  /// Interrupts the current command. Then runs `down` if it was `up`, and otherwise `up`.
  void run_opposite_command();
  /// Takes a backup of the ledger, and switches to the previous one if no operation has run since.
  void restore_backup();
  /// Switches to a new, empty ledger.
  void lose_ledger();
  /// Switches to a ledger with the content of `copy` and a new instance ID, as an import does.
  /// `changes` must raise the term. The previous ledger is then one of former_ledgers().
  void import_state(const coordinator::ClusterState& copy, const coordinator::FactUpdates& changes);

  /// Ctrl-C.
  void interrupt();
  /// SIGKILL.
  void kill();
  /// Cuts the power of the coordinator's host. It is back for the next command.
  void cut_power();
  /// Shifts UTC time. Monotonic time is unaffected.
  void shift_clock(Duration offset) { clock_offset_ += offset; }
  /// Applies to both ledgers, which share a disk.
  void fill_disk(bool full) {
    storage_->set_full(full);
    if (other_storage_ != nullptr) other_storage_->set_full(full);
  }
  bool is_running() const { return core_ != nullptr; }

  /// The result of the last command. Empty if it crashed or is still running.
  const std::optional<coordinator::View>& final_view() const { return final_view_; }
  bool has_succeeded() const { return final_view_ && !final_view_->error; }
  ReasonCode failure_reason() const {
    return final_view_ && final_view_->error ? final_view_->error->reason : Reason::None;
  }
  /// Requires is_running().
  coordinator::View view() const;
  /// The kind of the current or last command.
  coordinator::RunKind run_kind() const { return run_kind_; }
  bool wipes_data() const { return wipes_data_; }
  Tick started_at() const { return started_at_; }
  /// The ledger's acknowledged contents.
  const coordinator::Ledger& ledger() const { return storage_->acknowledged(); }
  /// Returns the unfinished operation that runs first, or null. Valid until the next write.
  const coordinator::Operation* current_operation() const;
  /// The kind in force, which differs from skep.yaml until a rebuild has run.
  bool has_classic_swarm() const;
  /// Returns the names in the roster of the current or last command, or of one that read `config`.
  std::vector<NodeId> roster() const { return roster(loaded_config_); }
  std::vector<NodeId> roster(const coordinator::Config& config) const;
  /// skep.yaml as the current or last command read it.
  const coordinator::Config& loaded_config() const { return loaded_config_; }
  const LedgerStorage& storage() const { return *storage_; }
  /// False from the loss or restore of a ledger until the next complete `up`.
  bool has_current_ledger() const { return other_storage_ == nullptr; }
  /// Returns ledger(), followed by the other copy unless has_current_ledger().
  std::vector<const coordinator::Ledger*> ledgers() const;
  const std::vector<std::unique_ptr<LedgerStorage>>& former_ledgers() const { return former_; }
  Site site() const { return site_; }
  /// Counts how often the operator has changed from one copy to another.
  int ledger_switches() const { return switches_; }
  /// Whether both ledgers were rejected repeatedly. Only `skep state adopt` could fix that.
  bool are_both_ledgers_stale() const { return swaps_ >= kMaxLedgerSwaps; }
  /// Called with true when a requested wipe starts, and with false when a `down` finishes.
  std::function<void(bool wiping)> on_wipe = [](bool) {};
  /// Called when --lose-after, or a recovery that excludes nodes, gives up the commits above
  /// `seqno`.
  std::function<void(std::int64_t seqno)> on_loss_accepted = [](std::int64_t) {};
  /// If set, it is called before and after each transaction, and kills the process by returning
  /// true.
  std::function<bool(bool written)> crashes_at_write;

 private:
  struct Executor;

  void answer_prompts(coordinator::UpRequest& request) const;
  void dispatch(std::span<const coordinator::Event> events);
  void dispatch(const coordinator::Event& event) { dispatch(std::span(&event, 1)); }
  /// Batches the messages that arrive before the loop's next turn.
  void enqueue(coordinator::MessageReceived&& received);
  Result<void> save(std::vector<coordinator::Entry> entries);
  void record(const coordinator::Entry& entry);
  void write_ledger(const std::function<Result<void>()>& write);
  void terminate();
  void record(const protocol::Message& message);
  void run_async(Duration min, Duration max, std::function<coordinator::Event()> work);
  /// Like run_async(), for work over SSH. `Done` is the event that reports its result.
  template <typename Done, typename Work>
  void run_over_ssh(Duration min, Duration max, const NodeId& node, Work work);
  const char* trace_source() const { return site_ == Site::First ? "skep" : "skep-2"; }
  void load_archives();
  void schedule_tick();
  Now now() const;
  void choose_ledger();
  void switch_ledger(std::unique_ptr<LedgerStorage> other);

  Environment& env_;
  Network& network_;
  SimProvider& provider_;
  const ConfigFile& config_;
  const Site site_;
  coordinator::Config loaded_config_;
  coordinator::Config applied_config_;  ///< From the last `up` or recovery. The service uses it.
  std::unique_ptr<LedgerStorage> storage_;
  std::unique_ptr<coordinator::Ledger> ledger_;  ///< Open only while a command runs.
  std::unique_ptr<LedgerStorage> backup_;
  std::unique_ptr<LedgerStorage> other_storage_;  ///< Kept until one ledger is confirmed.
  std::vector<std::unique_ptr<LedgerStorage>> former_;
  static constexpr int kMaxLedgerSwaps = 12;
  int switches_ = 0;
  int swaps_ = 0;  ///< Since the last successful `up`.
  std::unique_ptr<coordinator::Core> core_;
  std::string build_;  ///< The running version.
  std::set<std::string> bundled_images_;
  std::optional<coordinator::View> final_view_;
  coordinator::RunKind run_kind_ = coordinator::RunKind::Up;
  bool wipes_data_ = false;
  std::optional<std::int64_t> lose_after_;
  std::vector<coordinator::Event> inbox_;
  /// Incremented on start and exit, to cancel pending callbacks.
  std::uint64_t run_id_ = 0;
  std::uint64_t command_count_ = 0;
  Tick started_at_{};
  Duration clock_offset_{0};
};

}  // namespace skep::sim
