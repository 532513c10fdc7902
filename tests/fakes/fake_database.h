// FakeDatabase: one node's member behind its start program, for the containers
// `db-<node>` and `skep-recover` of a FakeDocker.
//
// Members that share a FakeGalera form one group.  The start program's rules are
// packaging/database/README.md's: tokens used up before anything is done, epochs
// that only rise, refusals with their exit codes.  Data stands in the host's
// files: grastate.dat, gvwstate.dat after an unclean end, and the true position
// in ibdata1, which a recovery reads.
//
// Faults: cut_next_seed ends the next seed-empty after its record and before its
// database; unclean ends (power cut, kill, crash) leave seqno -1 in grastate.dat;
// a member without a majority answers non-Primary, one without a peer ends with 1.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/clients/server_state.h"
#include "agent/effects/effect.h"
#include "tests/fakes/fake_docker.h"
#include "tests/fakes/fake_volume.h"

namespace skep::fakes {

/// What the members of a cluster share.
struct FakeGalera {
  struct Member {
    bool running = false;
    bool primary = false;
    std::string state = "Synced";  // while it is Primary
    std::string uuid;
    std::int64_t seqno = -1;
    std::set<std::string> view;  // members of the last Primary it was in
    std::string transfer_method = "mariabackup";
    bool lost_quorum = false;      // its group's majority, in this life
    bool disconnected = false;  // it has left its group by itself, in this life
    bool full = false;          // too many connections
    bool locked_out = false;    // root has a password alone
    bool inconsistent = false;  // Voted out during this run.
    bool cut_off = false;       // Its group has lost quorum, but it has not applied that view.
    int appliers = 2;
    int rows_changed = 0;
    int polls_until_synced = 0;
    int polls_until_timeout = 0;
  };

  std::map<std::string, Member> members;  // by node
  int bootstraps = 0;                          // histories begun
  std::map<std::uint64_t, int> bootstraps_by_epoch;
  bool two_primaries = false;  // ever: what must never be

  /// A write through a Primary: every member of it has it.
  bool commit();
  std::set<std::string> primary() const;
  /// Members that wait may form or join a Primary.
  void settle();
  void leave(const std::string& node, bool graceful);
};

class FakeDatabase : public FakeProgram {
 public:
  /// `path` is where the volume is on the host.
  FakeDatabase(FakeGalera& galera, std::string node, FakeVolume volume,
               std::string path = "/opt/mysql");

  RunResult start(const std::string& name, const std::vector<std::string>& command) override;
  int stop(const std::string& name, StopMode mode) override;
  std::optional<RunResult> poll_exit(const std::string& name) override;

  agent::EffectResult handle(const agent::RunSql& sql);

  /// Makes the member lose a consistency vote. `marks` is whether wsrep-notify succeeds.
  void vote_out(bool marks = true);
  /// Writes the state file as wsrep-notify does.
  void notify(agent::database::ServerState state);

  bool interrupt_next_bootstrap = false;
  bool socket_closed = false;                // runs and has yet to open its socket
  std::vector<std::string> tokens;  // taken, in order

 private:
  void cancel_sst_request();
  void verify_ahead();
  RunResult recover();
  RunResult bootstrap_empty(std::uint64_t epoch);
  RunResult bootstrap_from(std::uint64_t epoch, const std::string& position);
  RunResult join(const std::string& method);
  RunResult run_server(const std::vector<std::string>& log);
  void form_primary(std::uint64_t epoch, const std::string& uuid, std::int64_t seqno);
  bool has_state() const;
  std::string true_position() const;
  void write_state(bool running);
  std::string text(const std::string& name) const;
  bool has(const std::string& name) const { return volume_.text(name).has_value(); }

  FakeGalera& galera_;
  std::string node_;
  FakeVolume volume_;
  std::string data_;
  std::string control_;
};

}  // namespace skep::fakes
