// CoordinatorLife: the operator's `skep up` and `skep down`, run again and again: the real core,
// its ledger, its worker.
//
// What of the ledger outlives a crash, a power cut, a full disk: ledger_storage.h.  In one history
// of ten it is the real SQLite one.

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

/// Where machines come from and how an agent gets onto one; answers at once, the life draws how
/// long it took.
class ProviderApi {
 public:
  virtual ~ProviderApi() = default;
  virtual Result<coordinator::ProviderEnvironment> prepare() = 0;
  virtual Result<std::vector<coordinator::Machine>> describe() = 0;
  virtual Result<coordinator::Machine> order(const NodeId& node) = 0;
  virtual Result<void> reachable(const NodeId& node) = 0;
  virtual Result<coordinator::EnrollmentResult> install(const NodeId& node,
                                                const coordinator::AgentEnrollment& home) = 0;
};

class CoordinatorProcess {
 public:
  CoordinatorProcess(Environment& env, Network& network, ProviderApi& provider,
                  coordinator::Config config);

  /// One command, or the service; nothing where one runs.
  void run(const coordinator::Request& request);
  /// The operator writes another skep.yaml; the next command reads it.
  void change_settings();
  void use_xfs() { config_.disk.file_system = protocol::FileSystem::Xfs; }
  /// A typing mistake in skep.yaml: this node is called otherwise, for the length of one command.
  void misspell_node(const NodeId& node);
  /// A node is taken out of skep.yaml, and written there again some time later.
  void remove_from_config(const NodeId& node);
  /// Another operator ends the command that runs, and wants the contrary.
  void run_opposite_command();
  /// The state folder comes back from a backup, or is gone: a new one is begun.  Who is told by a
  /// command that it is not the ledger tries the other.
  void restore_backup();
  void lose_ledger();
  /// The machine of a node is to end: the ledger knows nothing of it any more.  False: it cannot be
  /// written.
  bool forget_machine(const NodeId& node);
  /// `skep disk give`, between two commands.  False: the ledger does not have it.
  bool give_disk(const NodeId& node, const agent::Disk& disk);
  /// Somebody writes into skep.yaml which disk that is.
  void configure_disk(const NodeId& node, const std::string& device);
  /// Ctrl-C.
  void interrupt();
  /// SIGKILL.
  void kill();
  /// The power of its host fails; it is back before the next command.
  void cut_power();
  /// Somebody sets the computer's clock, or a time server does; deadlines know nothing of it.
  void shift_clock(Duration offset) { clock_offset_ += offset; }
  /// Of the computer, whichever ledger lies there.
  void fill_disk(bool full) {
    storage_->set_full(full);
    if (other_storage_ != nullptr) other_storage_->set_full(full);
  }
  bool is_running() const { return core_ != nullptr; }

  /// How the last one ended by itself; nothing: none has, or another runs.
  const std::optional<coordinator::View>& final_view() const { return final_view_; }
  coordinator::View view() const;
  /// What the last one was to do.
  coordinator::OperationKind operation() const { return operation_; }
  bool wipes_data() const { return wipes_data_; }
  Tick started_at() const { return started_at_; }
  /// What the last process knew to be written.
  const coordinator::Ledger& ledger() const { return storage_->acknowledged(); }
  const coordinator::Config& config() const { return config_; }
  /// By the last command, or the one that runs.
  const coordinator::Config& loaded_config() const { return loaded_config_; }
  /// No provider but a person.
  bool uses_hosts_provider() const { return config_.provider == coordinator::ProviderKind::Hosts; }
  const LedgerStorage& storage() const { return *storage_; }
  /// No other ledger is in its place, nor was one since the last command that ended well.
  bool has_current_ledger() const { return !ledger_switched_; }
  /// Each of the two was tried several times, and each says that it is not the one: `skep adopt`.
  bool are_both_ledgers_stale() const { return swaps_ >= kMaxLedgerSwaps; }
  /// What it was told to wipe is being wiped: rows are given up from here to the end of the `down`.
  std::function<void(bool wiping)> on_wipe = [](bool) {};
  /// A recovery seeds without a member, or a person names a loss: what stands above is given up.
  std::function<void(std::int64_t seqno)> on_loss_accepted = [](std::int64_t) {};

 private:
  void dispatch(std::span<const coordinator::Event> events);
  void dispatch(const coordinator::Event& event) { dispatch(std::span(&event, 1)); }
  /// As the loop does: what has come by its next turn is handed on together.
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

  Environment& env_;
  Network& network_;
  ProviderApi& provider_;
  void choose_ledger();
  void switch_ledger(std::unique_ptr<LedgerStorage> other);

  coordinator::Config config_;
  coordinator::Config loaded_config_;
  coordinator::Config applied_config_;  // by the last `up` or recovery: the service goes by it
  std::optional<coordinator::NodeConfig> removed_node_;
  std::unique_ptr<LedgerStorage> storage_;
  std::unique_ptr<coordinator::Ledger> ledger_;  // while a command runs
  std::unique_ptr<LedgerStorage> backup_;           // as it was some time ago
  std::unique_ptr<LedgerStorage> other_storage_;            // the other, while it is not known which is right
  static constexpr int kMaxLedgerSwaps = 12;
  bool ledger_switched_ = false;
  int swaps_ = 0;  // since an `up` ended well
  std::unique_ptr<coordinator::Core> core_;
  std::string build_;  // of the program that runs it
  std::optional<coordinator::View> final_view_;
  coordinator::OperationKind operation_ = coordinator::OperationKind::Up;
  bool wipes_data_ = false;
  std::optional<std::int64_t> lose_after_;
  std::vector<coordinator::Event> inbox_;
  std::uint64_t run_id_ = 0;
  std::uint64_t command_count_ = 0;
  Tick started_at_{};  // the last one
  Duration clock_offset_{0};
};

}  // namespace skep::sim
