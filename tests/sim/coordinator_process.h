// Simulates successive `skep` commands, by driving the real coordinator core. It also owns what
// outlives a command: skep.yaml and the ledger.
//
// One run in ten uses the real SQLite ledger. See storage/ledger_storage.h for its crash behavior.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/core/core.h"
#include "coordinator/model/ledger.h"
#include "tests/sim/environment.h"
#include "tests/sim/network.h"
#include "tests/sim/storage/ledger_storage.h"

namespace skep::sim {

/// Creates machines and installs agents. Calls return at once; CoordinatorProcess adds the delay.
class ProviderApi {
 public:
  virtual ~ProviderApi() = default;
  virtual Result<coordinator::ProviderEnvironment> prepare() = 0;
  virtual Result<std::vector<coordinator::Machine>> describe() = 0;
  virtual Result<coordinator::Machine> order(const NodeId& node) = 0;
  virtual Result<void> reachable(const NodeId& node) = 0;
  virtual Result<coordinator::EnrollmentResult> install(
      const NodeId& node, const coordinator::AgentEnrollment& home) = 0;
};

class CoordinatorProcess {
 public:
  CoordinatorProcess(Environment& env, Network& network, ProviderApi& provider,
                     coordinator::Config config);

  /// Starts a command or the service. Does nothing if one is already running.
  void run(const coordinator::Request& request);
  /// Changes a random setting in skep.yaml, for the next command to read.
  void change_settings();
  void use_xfs() { config_.disk.file_system = protocol::FileSystem::Xfs; }
  /// Misspells the node's name in skep.yaml for up to a minute.
  void misspell_node(const NodeId& node);
  /// Removes the node from skep.yaml and adds it back later.
  void remove_from_config(const NodeId& node);
  /// Interrupts the current command. Then runs `down` if it was `up`, and otherwise `up`.
  void run_opposite_command();
  /// Takes a backup of the ledger and switches to the previous backup, if there is one.
  void restore_backup();
  /// Switches to a new, empty ledger.
  void lose_ledger();
  /// Removes the node's machine from the ledger. Returns false if the write fails.
  bool forget_machine(const NodeId& node);
  /// Runs `skep disk give`. Returns false if a command is running or the write fails.
  bool give_disk(const NodeId& node, const agent::Disk& disk);
  /// Sets the node's disk in skep.yaml.
  void configure_disk(const NodeId& node, const std::string& device);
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
  /// Requires is_running().
  coordinator::View view() const;
  /// The kind of the current or last command.
  coordinator::RunKind operation() const { return operation_; }
  bool wipes_data() const { return wipes_data_; }
  Tick started_at() const { return started_at_; }
  /// The ledger's acknowledged contents.
  const coordinator::Ledger& ledger() const { return storage_->acknowledged(); }
  const coordinator::Config& config() const { return config_; }
  /// skep.yaml as the current or last command read it.
  const coordinator::Config& loaded_config() const { return loaded_config_; }
  bool uses_hosts_provider() const { return config_.provider == coordinator::ProviderKind::Hosts; }
  const LedgerStorage& storage() const { return *storage_; }
  /// False from the loss or restore of a ledger until the next complete `up`.
  bool has_current_ledger() const { return !ledger_switched_; }
  /// Whether both ledgers were rejected repeatedly. Only `skep adopt` could fix that.
  bool are_both_ledgers_stale() const { return swaps_ >= kMaxLedgerSwaps; }
  /// Called with true when a requested wipe starts, and with false when a `down` finishes.
  std::function<void(bool wiping)> on_wipe = [](bool) {};
  /// Called when --lose-after, or a recovery that excludes nodes, gives up the commits above
  /// `seqno`.
  std::function<void(std::int64_t seqno)> on_loss_accepted = [](std::int64_t) {};

 private:
  void dispatch(std::span<const coordinator::Event> events);
  void dispatch(const coordinator::Event& event) { dispatch(std::span(&event, 1)); }
  /// Batches the messages that arrive before the loop's next turn.
  void enqueue(coordinator::MessageReceived&& received);
  bool perform(const coordinator::Action& action);
  Result<void> save(std::vector<coordinator::Entry> entries);
  void record(const coordinator::Entry& entry);
  bool write_ledger(const std::function<Result<void>()>& write);
  void terminate();
  void record(const protocol::Message& message);
  void run_async(Duration min, Duration max, std::function<coordinator::Event()> work);
  void schedule_tick();
  Now now() const;
  void choose_ledger();
  void switch_ledger(std::unique_ptr<LedgerStorage> other);

  Environment& env_;
  Network& network_;
  ProviderApi& provider_;
  coordinator::Config config_;
  coordinator::Config loaded_config_;
  coordinator::Config applied_config_;  ///< From the last `up` or recovery. The service uses it.
  std::optional<coordinator::NodeConfig> removed_node_;
  std::unique_ptr<LedgerStorage> storage_;
  std::unique_ptr<coordinator::Ledger> ledger_;  ///< Open only while a command runs.
  std::unique_ptr<LedgerStorage> backup_;
  std::unique_ptr<LedgerStorage> other_storage_;  ///< Kept until one ledger is confirmed.
  static constexpr int kMaxLedgerSwaps = 12;
  bool ledger_switched_ = false;
  int swaps_ = 0;  ///< Since the last successful `up`.
  std::unique_ptr<coordinator::Core> core_;
  std::string build_;  ///< The running version.
  std::optional<coordinator::View> final_view_;
  coordinator::RunKind operation_ = coordinator::RunKind::Up;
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
