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
class Supplier {
 public:
  virtual ~Supplier() = default;
  virtual Result<coordinator::Ground> prepare() = 0;
  virtual Result<std::vector<coordinator::Machine>> describe() = 0;
  virtual Result<coordinator::Machine> order(const NodeId& node) = 0;
  virtual Result<void> reachable(const NodeId& node) = 0;
  virtual Result<coordinator::Enrolled> install(const NodeId& node,
                                                const coordinator::Home& home) = 0;
};

class CoordinatorLife {
 public:
  CoordinatorLife(Setting& setting, Network& network, Supplier& supplier,
                  coordinator::Config config);

  /// One command, or the service; nothing where one runs.
  void run(const coordinator::Request& request);
  /// The operator writes another skep.yaml; the next command reads it.
  void change_settings();
  void use_xfs() { config_.disk.file_system = protocol::FileSystem::Xfs; }
  /// A typing mistake in skep.yaml: this node is called otherwise, for the length of one command.
  void name_wrongly(const NodeId& node);
  /// A node is taken out of skep.yaml, and written there again some time later.
  void take_out(const NodeId& node);
  /// Another operator ends the command that runs, and wants the contrary.
  void run_the_contrary();
  /// The state folder comes back from a backup, or is gone: a new one is begun.  Who is told by a
  /// command that it is not the ledger tries the other.
  void restore_backup();
  void lose_ledger();
  /// The machine of a node is to end: the ledger knows nothing of it any more.  False: it cannot be
  /// written.
  bool forget(const NodeId& node);
  /// `skep disk give`, between two commands.  False: the ledger does not have it.
  bool give_disk(const NodeId& node, const agent::Disk& disk);
  /// Somebody writes into skep.yaml which disk that is.
  void name_disk(const NodeId& node, const std::string& device);
  /// Ctrl-C.
  void interrupt();
  /// SIGKILL.
  void kill();
  /// The power of its host fails; it is back before the next command.
  void cut_power();
  /// Somebody sets the computer's clock, or a time server does; deadlines know nothing of it.
  void shift_clock(Duration by) { clock_offset_ += by; }
  /// Of the computer, whichever ledger lies there.
  void fill_disk(bool full) {
    home_->fill(full);
    if (aside_ != nullptr) aside_->fill(full);
  }
  bool runs() const { return core_ != nullptr; }

  /// How the last one ended by itself; nothing: none has, or another runs.
  const std::optional<coordinator::View>& ended() const { return ended_; }
  coordinator::View view() const;
  /// What the last one was to do.
  coordinator::Aim aim() const { return aim_; }
  bool wiped() const { return wipes_; }
  Tick began() const { return began_; }
  /// What the last process knew to be written.
  const coordinator::Ledger& ledger() const { return home_->truth(); }
  const coordinator::Config& config() const { return config_; }
  /// By the last command, or the one that runs.
  const coordinator::Config& as_read() const { return as_read_; }
  /// No provider but a person.
  bool own_hosts() const { return config_.provider == coordinator::ProviderKind::Hosts; }
  const LedgerHome& home() const { return *home_; }
  /// No other ledger is in its place, nor was one since the last command that ended well.
  bool ledger_is_right() const { return !strayed_; }
  /// Each of the two was tried several times, and each says that it is not the one: `skep adopt`.
  bool neither_ledger_knows_all() const { return swaps_ >= kSwaps; }
  /// What it was told to wipe is being wiped: rows are given up from here to the end of the `down`.
  std::function<void(bool begins)> data_is_given_up = [](bool) {};
  /// A recovery seeds without a member, or a person names a loss: what stands above is given up.
  std::function<void(std::int64_t seqno)> settled_for = [](std::int64_t) {};

 private:
  void feed(std::span<const coordinator::Event> events);
  void feed(const coordinator::Event& event) { feed(std::span(&event, 1)); }
  /// As the loop does: what has come by its next turn is handed on together.
  void collect(coordinator::Heard&& heard);
  bool act(const coordinator::Act& act);
  Result<void> save(std::vector<coordinator::Entry> entries);
  void witness(const coordinator::Entry& entry);
  bool keep(const std::function<Result<void>()>& write);
  void end();
  void witness(const protocol::Message& message);
  void answer(Duration least, Duration most, std::function<coordinator::Event()> work);
  void tock();
  Now now() const;

  Setting& setting_;
  Network& network_;
  Supplier& supplier_;
  void judge_ledger();
  void take_ledger(std::unique_ptr<LedgerHome> other);

  coordinator::Config config_;
  coordinator::Config as_read_;
  coordinator::Config applied_;  // by the last `up` or recovery: the service goes by it
  std::optional<coordinator::NodeConfig> taken_out_;
  std::unique_ptr<LedgerHome> home_;
  std::unique_ptr<coordinator::Ledger> ledger_;  // while a command runs
  std::unique_ptr<LedgerHome> backup_;           // as it was some time ago
  std::unique_ptr<LedgerHome> aside_;            // the other, while it is not known which is right
  static constexpr int kSwaps = 12;
  bool strayed_ = false;
  int swaps_ = 0;  // since an `up` ended well
  std::unique_ptr<coordinator::Core> core_;
  std::string build_;  // of the program that runs it
  std::optional<coordinator::View> ended_;
  coordinator::Aim aim_ = coordinator::Aim::Up;
  bool wipes_ = false;
  std::optional<std::int64_t> lose_after_;
  std::vector<coordinator::Event> collected_;
  std::uint64_t life_ = 0;
  std::uint64_t runs_ = 0;
  Tick began_{};  // the last one
  Duration clock_offset_{0};
};

}  // namespace skep::sim
