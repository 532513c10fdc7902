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
enum class Ending { InOrder, AtOnce, Killed };

/// What runs in a container.
class FakeProgram {
 public:
  /// How a start went: nothing while it runs on, else its exit code.
  struct Start {
    std::optional<int> exit_code;
    std::vector<std::string> log;
  };

  virtual ~FakeProgram() = default;
  virtual Start start(const std::string& name, const std::vector<std::string>& command) = 0;
  /// Gives its exit code.
  virtual int end(const std::string& name, Ending ending) = 0;
  /// Frozen, or going on.
  virtual void freeze(const std::string& /*name*/, bool /*frozen*/) {}
  /// Ended by itself since it was last asked.
  virtual std::optional<Start> ended(const std::string& /*name*/) { return std::nullopt; }
};

/// What all engines of a cluster share.
struct FakeSwarm {
  struct Member {
    std::string name;
    std::string address;
    bool up = true;
    bool manager = true;  // not any more: struck off by one that went on alone, and down for good
    bool gone = false;    // its machine is: it votes, and never comes back
    bool lost = false;    // its session with the managers is, for as long as its engine runs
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
  int founded = 0;                          // how often: twice is somebody's mistake
  std::map<std::string, Member> members;    // by node id
  std::map<std::string, Network> networks;  // overlays by name
  int networks_made = 0;
  std::set<std::string> silent;  // nodes that are deaf on the overlay, while their engine runs
  std::set<std::string> apart;   // nodes that hear one another, and none of the others
  int fell_by_demotion = 0;      // how often the managers lost their majority by one

  std::size_t managers() const;
  /// It is off the list, with what it held.
  bool strike_off(const std::string& id);
  /// Nobody is left who could go on with it.
  bool is_over() const;
  bool joined(const std::string& one, const std::string& other) const {
    return apart.contains(one) == apart.contains(other);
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
    bool comes_back = false;  // by that, a moment after its end
    std::string status = "created";
    int exit_code = 0;
    std::string error;
    std::string started_at = "0001-01-01T00:00:00Z";
    std::string finished_at = "0001-01-01T00:00:00Z";
    std::vector<std::string> log;  // with times
    std::string body;              // as it was created

    bool runs() const { return status == "running" || status == "paused"; }
  };

  /// Layers of what is pulled stand in `volume`.
  FakeDocker(FakeSwarm& swarm, std::string node, std::string address, FakeVolume volume = {});

  /// The container that this effect starts.
  static std::optional<std::string> starts(const agent::Effect& effect);

  agent::Answer answer(const agent::CallDocker& call);
  /// `docker exec`; nothing where it is not a docker command.
  std::optional<agent::Answer> answer(const agent::RunTool& tool);

  /// The engine's own start, from the text of daemon.json.  On a full disk a manager's swarm does
  /// not begin, until the next start.
  void start_engine(const std::string& config, bool disk_is_full = false);
  void stop_engine();
  void kill_engine();  // with all that it runs
  void power_cut();
  void flush() { unflushed_.clear(); }
  void renew();
  /// That part of it which must come before the machine's power is cut: a cut frees its addresses.
  void leave_addresses_held();
  void cut_start(const std::string& name);
  /// The power fails in the middle of it: the container stays "dead", without a log and good for
  /// nothing but another removal (seen with 20.10.24).  False: the effect removes none.
  bool cut_removal(const agent::Effect& effect);
  /// Its next start gets an address of the engine's own choice, as seen after a cut start.
  void misplace(const std::string& name) { misplaced_.insert(name); }
  /// Its endpoint outlives it, on an overlay: off its own networks the engine takes those at its
  /// next start (libnetwork, cleanupLocalEndpoints).
  void leave_endpoint(const std::string& name);

  /// Somebody has made a swarm there, which is not the cluster's; he ends it by hand.
  void found_other_swarm();
  void end_other_swarm();
  bool is_elsewhere() const { return swarm_ == other_.get(); }
  /// How often such a one was ended by a call.
  int others_ended = 0;
  /// Somebody has its swarm ask for a key: from its next start on it takes no part without.
  void lock_swarm() { locks_ = true; }
  void unlock_swarm();

  bool is_manager() const;
  /// By a leader that it hears, and that counts it in.
  bool is_led() const;
  bool engine_runs() const { return runs_; }

  /// The program of containers whose name begins so.  It outlives the engine.
  void program(const std::string& prefix, FakeProgram& program) { programs_[prefix] = &program; }

  void fail_start(const std::string& name, const std::string& words, int times,
                  bool leave_endpoint = false);
  void crash(const std::string& name, int exit_code);
  void pass(Duration time) { now_ += time; }
  /// Its swarm calls it "down" from now on, and it attaches nothing; all else it does, its vote
  /// included, until it is restarted (seen after the manager that it spoke to had died).
  void lose_session();

  /// This call is taken and never answered.
  bool hangs_at(const std::string& path) const;

  // For as long as it runs it takes calls and answers none; or none that its swarm's half has a
  // word in, where raft holds its own lock (seen after a full disk).
  bool hangs = false;
  bool swarm_hangs = false;
  // Its swarm failed and it began it anew: it calls itself "error", of no error, for as long as it
  // runs (seen after a full disk).
  bool stumbled_in_swarm = false;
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
    std::string words;
    int times = 0;
    bool leave_endpoint = false;
  };
  struct Call {
    std::string_view method;
    std::vector<std::string> path;
    std::map<std::string, std::string> query;
    const std::string& body;
  };

  agent::HttpEnded get(const Call& call);
  agent::HttpEnded post(const Call& call);
  agent::HttpEnded of_container(const Call& call);
  agent::HttpEnded of_swarm(const Call& call);
  agent::HttpEnded of_network(const Call& call);
  agent::HttpEnded pull(const Call& call);
  agent::HttpEnded create(const Call& call);
  agent::HttpEnded start(const std::string& name);
  agent::HttpEnded stop(const std::string& name, Ending ending);
  agent::HttpEnded remove(const std::string& name);
  agent::HttpEnded freeze(const std::string& name, bool frozen);
  void thaw(const std::string& name);
  static bool publishes(const Container& container);
  agent::HttpEnded of_node(const Call& call);
  agent::HttpEnded image(const std::string& name) const;
  bool lists(const std::string& network) const;
  void strike_others_off();
  static agent::HttpEnded says(int status, const std::string& message);
  std::string info() const;
  std::string nodes() const;
  std::string inspect(const Container& container) const;
  std::string network_json(const std::string& name) const;
  /// The newest of them.
  std::string log_of(const Container& container, std::size_t lines) const;
  std::string owner(const std::string& name) const { return node_ + "/" + name; }
  FakeProgram* program_of(const std::string& name) const;
  void run(const std::string& name, Container& container);
  void say(Container& container, const std::vector<std::string>& lines);
  void finish(Container& container, int exit_code);
  void begin_swarm(bool disk_is_full);
  void start_again();
  void look_for_ends();
  void detach(const std::string& name);
  std::string time() const;

  FakeSwarm* ours_;
  std::unique_ptr<FakeSwarm> other_;
  FakeSwarm* swarm_;  // one of these
  bool locks_ = false;
  std::string node_;
  std::string address_;
  FakeVolume volume_;
  std::map<std::string, std::string> layers_;  // of what was pulled: image -> file in the volume
  std::set<std::string> unflushed_;            // pulled, and not on the disk yet
  std::set<std::string> in_pieces_;            // the engine takes them for whole
  bool runs_ = false;
  std::string storage_ = "overlay2";
  std::string root_ = "/var/lib/docker";
  std::vector<std::string> labels_;
  std::map<std::string, FakeProgram*> programs_;
  std::map<std::string, Failure> failures_;
  std::set<std::string> stale_;      // endpoints left behind on this engine
  std::set<std::string> leaked_;     // containers with ports whose start was cut
  std::set<std::string> misplaced_;  // get another address at their next start
  std::set<std::string> held_;       // by their ports, for as long as the engine runs
  Duration now_{1'700'000'000'000};
  int made_ = 0;
  int machine_ = 1;  // that bears this name: the second, ...
};

}  // namespace skep::fakes
