// FakeDocker: one node's engine, a working model of the API as far as rooms call it.
//
// Engines that share a FakeSwarm form one swarm with its overlay networks; one may be in a swarm of
// its own, which is somebody else's.
// What runs in a container is a FakeProgram, found by the container's name.  Once it has ended by
// itself the engine starts it again where its restart policy says "always", and so it does when it
// starts itself.
//
// Faults: unpullable images; fail_start() makes the next starts of a container
// fail with the engine's words, and may leave its endpoint behind; a `silent`
// node is deaf on the overlay; power_cut() kills everything at once, leaves endpoints of
// the dead, and in pieces what was pulled since the last flush(); cut_start() is power that fails
// in the middle of a start: the next run of the engine keeps that container's ports from everybody;
// crash() ends one container with an exit code; renew() is another machine with the same name,
// whose former entry the swarm keeps, with the overlay addresses of what ran.  A swarm whose nodes
// are parted has a leader where a majority of its managers hears one another.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_volume.h"

namespace skep::fakes {

/// How what runs in a container is ended: told to end and waited for, told and killed a moment
/// later, or killed without a word.
enum class StopMode { Graceful, Immediate, Killed };

/// What runs in a container.
class FakeProgram {
 public:
  /// How a start went: nothing while it runs on, else its exit code.
  struct RunResult {
    std::optional<int> exit_code;
    std::vector<std::string> log;
  };

  virtual ~FakeProgram() = default;
  virtual RunResult start(const std::string& name, const std::vector<std::string>& command) = 0;
  /// Gives its exit code.
  virtual int stop(const std::string& name, StopMode mode) = 0;
  /// Frozen, or going on.
  virtual void freeze(const std::string& /*name*/, bool /*frozen*/) {}
  /// Ended by itself since it was last asked.
  virtual std::optional<RunResult> poll_exit(const std::string& /*name*/) { return std::nullopt; }
};

/// What all engines of a cluster share.
struct FakeSwarm {
  struct Member {
    std::string name;
    std::string address;
    bool up = true;
    bool manager = true;  // not any more: struck off by one that went on alone, and down for good
    bool gone = false;    // its machine is: it votes, and never comes back
    bool session_lost = false;    // its session with the managers is, for as long as its engine runs
    bool listed = false;  // with the managers still, though it is none any more
    std::uint64_t version = 1;
  };
  struct Network {
    std::string id;
    std::string subnet;
    std::map<std::string, std::string> addresses;  // address -> "node/container" that runs there
    std::map<std::string, std::string> held;       // address -> entry whose machine is gone
  };

  std::string cluster;                      // empty: no swarm
  int times_created = 0;                          // how often: twice is somebody's mistake
  std::map<std::string, Member> members;    // by node id
  std::map<std::string, Network> networks;  // overlays by name
  int networks_created = 0;
  std::set<std::string> overlay_unreachable;  // nodes that are deaf on the overlay, while their engine runs
  std::set<std::string> partitioned;   // nodes that hear one another, and none of the others
  int quorum_losses_by_demotion = 0;      // how often the managers lost their majority by one

  std::size_t managers() const;
  /// It is off the list, with what it held.
  bool remove_node(const std::string& id);
  /// Nobody is left who could go on with it.
  bool is_abandoned() const;
  bool can_reach(const std::string& node, const std::string& other) const {
    return partitioned.contains(node) == partitioned.contains(other);
  }
  /// Whom this node hears.
  bool has_leader(const std::string& node) const;
  std::string token(bool manager = true) const {
    return "SWMTKN-1-" + cluster + (manager ? "-manager" : "-worker");
  }
};

class FakeDocker {
 public:
  struct Container {
    std::string id;
    std::string image;
    std::vector<std::string> command;
    std::map<std::string, std::string> labels;
    std::string network;
    std::string address;
    bool restart_always = false;
    bool restart_pending = false;  // by that, a moment after its end
    std::string status = "created";
    int exit_code = 0;
    std::string error;
    std::string started_at = "0001-01-01T00:00:00Z";
    std::string finished_at = "0001-01-01T00:00:00Z";
    std::vector<std::string> log;  // with times
    std::string body;              // as it was created

    bool is_running() const { return status == "running" || status == "paused"; }
  };

  /// Layers of what is pulled stand in `volume`.
  FakeDocker(FakeSwarm& swarm, std::string node, std::string address, FakeVolume volume = {});

  /// The container that this effect starts.
  static std::optional<std::string> started_container(const agent::Effect& effect);

  agent::EffectResult handle(const agent::CallDocker& call);
  /// `docker exec`; nothing where it is not a docker command.
  std::optional<agent::EffectResult> handle(const agent::RunTool& tool);

  /// The engine's own start, from the text of daemon.json.  On a full disk a manager's swarm does
  /// not begin, until the next start.
  void start_daemon(const std::string& config, bool disk_is_full = false);
  void stop_daemon();
  void kill_daemon();  // with all that it runs
  void power_cut();
  void flush() { unflushed_.clear(); }
  void replace_machine();
  /// That part of it which must come before the machine's power is cut: a cut frees its addresses.
  void leave_addresses_held();
  void interrupt_start(const std::string& name);
  /// The power fails in the middle of it: the container stays "dead", without a log and good for
  /// nothing but another removal (seen with 20.10.24).  False: the effect removes none.
  bool interrupt_removal(const agent::Effect& effect);
  /// Its next start gets an address of the engine's own choice, as seen after a cut start.
  void assign_wrong_address(const std::string& name) { wrong_address_.insert(name); }
  /// Its endpoint outlives it, on an overlay: off its own networks the engine takes those at its
  /// next start (libnetwork, cleanupLocalEndpoints).
  void leave_endpoint(const std::string& name);

  /// Somebody has made a swarm there, which is not the cluster's; he ends it by hand.
  void create_foreign_swarm();
  void remove_foreign_swarm();
  bool is_in_foreign_swarm() const { return swarm_ == foreign_swarm_.get(); }
  /// How often such a one was ended by a call.
  int foreign_swarms_left = 0;
  /// Somebody has its swarm ask for a key: from its next start on it takes no part without.
  void lock_swarm() { autolock_ = true; }
  void unlock_swarm();

  bool is_manager() const;
  /// By a leader that it hears, and that counts it in.
  bool has_leader() const;
  bool is_running() const { return running_; }

  /// The program of containers whose name begins so.  It outlives the engine.
  void set_program(const std::string& prefix, FakeProgram& program) { programs_[prefix] = &program; }

  void fail_start(const std::string& name, const std::string& message, int times,
                  bool leave_endpoint = false);
  void crash(const std::string& name, int exit_code);
  void advance(Duration time) { now_ += time; }
  /// Its swarm calls it "down" from now on, and it attaches nothing; all else it does, its vote
  /// included, until it is restarted (seen after the manager that it spoke to had died).
  void lose_session();

  /// This call is taken and never answered.
  bool hangs_on(const std::string& path) const;

  // For as long as it runs it takes calls and answers none; or none that its swarm's half has a
  // word in, where raft holds its own lock (seen after a full disk).
  bool hangs = false;
  bool swarm_hangs = false;
  // Its swarm failed and it began it anew: it calls itself "error", of no error, for as long as it
  // runs (seen after a full disk).
  bool stale_swarm_error = false;
  // A program on the host has the port that containers are to publish, where none does.
  bool port_is_taken = false;
  std::map<std::string, Container> containers;
  std::set<std::string> images;
  std::set<std::string> unpullable;
  std::set<std::string> broken_halfway;        // pulls that fail in their stream
  std::map<std::string, std::string> bridges;  // other networks: name -> subnet
  std::vector<std::string> changes;            // every call that was no GET, in order
  std::string swarm_state = "inactive";
  std::string swarm_cluster;  // the swarm it is in
  std::string swarm_error;
  std::string node_id;

 private:
  struct Failure {
    std::string message;
    int times = 0;
    bool leave_endpoint = false;
  };
  struct Call {
    std::string_view method;
    std::vector<std::string> path;
    std::map<std::string, std::string> query;
    const std::string& body;
  };

  agent::HttpResult get(const Call& call);
  agent::HttpResult post(const Call& call);
  agent::HttpResult handle_container(const Call& call);
  agent::HttpResult handle_swarm(const Call& call);
  agent::HttpResult handle_network(const Call& call);
  agent::HttpResult pull(const Call& call);
  agent::HttpResult create(const Call& call);
  agent::HttpResult start(const std::string& name);
  agent::HttpResult stop(const std::string& name, StopMode mode);
  agent::HttpResult remove(const std::string& name);
  agent::HttpResult freeze(const std::string& name, bool frozen);
  void thaw(const std::string& name);
  static bool publishes_ports(const Container& container);
  agent::HttpResult handle_node(const Call& call);
  agent::HttpResult image(const std::string& name) const;
  bool knows_network(const std::string& network) const;
  void force_new_cluster();
  static agent::HttpResult error_response(int status, const std::string& message);
  std::string info() const;
  std::string nodes() const;
  std::string inspect(const Container& container) const;
  std::string network_json(const std::string& name) const;
  /// The newest of them.
  std::string log_tail(const Container& container, std::size_t lines) const;
  std::string owner(const std::string& name) const { return node_ + "/" + name; }
  FakeProgram* find_program(const std::string& name) const;
  void run(const std::string& name, Container& container);
  void append_log(Container& container, const std::vector<std::string>& lines);
  void finish(Container& container, int exit_code);
  void start_swarm(bool disk_is_full);
  void apply_restart_policy();
  void poll_exits();
  void detach(const std::string& name);
  std::string time() const;

  FakeSwarm* cluster_swarm_;
  std::unique_ptr<FakeSwarm> foreign_swarm_;
  FakeSwarm* swarm_;  // one of these
  bool autolock_ = false;
  std::string node_;
  std::string address_;
  FakeVolume volume_;
  std::map<std::string, std::string> layers_;  // of what was pulled: image -> file in the volume
  std::set<std::string> unflushed_;            // pulled, and not on the disk yet
  std::set<std::string> corrupt_images_;            // the engine takes them for whole
  bool running_ = false;
  std::string storage_ = "overlay2";
  std::string root_ = "/var/lib/docker";
  std::vector<std::string> labels_;
  std::map<std::string, FakeProgram*> programs_;
  std::map<std::string, Failure> failures_;
  std::set<std::string> stale_endpoints_;      // endpoints left behind on this engine
  std::set<std::string> leaked_ports_;     // containers with ports whose start was cut
  std::set<std::string> wrong_address_;  // get another address at their next start
  std::set<std::string> blocked_ports_;       // by their ports, for as long as the engine runs
  Duration now_{1'700'000'000'000};
  int next_id_ = 0;
  int machine_ = 1;  // that bears this name: the second, ...
};

}  // namespace skep::fakes
