// A working model of one node's Docker daemon, covering the API calls that the agent makes.
//
// Daemons that share a FakeSwarm form one swarm with its overlay networks. In a partitioned swarm,
// only the side with a majority of the managers has a leader.
//
// Each container runs a FakeProgram, chosen by the container's name. A container with the restart
// policy "always" is started again after it exits and when the daemon starts.
//
// Tests inject faults through the public methods and fields of FakeDocker and FakeSwarm.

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
#include "tests/fakes/fake_overlay.h"
#include "tests/fakes/fake_volume.h"

namespace skep::fakes {

/// Graceful sends SIGTERM and waits. Immediate sends SIGKILL right after SIGTERM. Killed sends only
/// SIGKILL.
enum class StopMode { Graceful, Immediate, Killed };

/// The process inside a container.
class FakeProgram {
 public:
  /// The lines logged, and the exit code, which is nullopt while the program keeps running.
  struct RunResult {
    std::optional<int> exit_code;
    std::vector<std::string> log;
  };

  virtual ~FakeProgram() = default;
  virtual RunResult start(const std::string& name, const std::vector<std::string>& command) = 0;
  /// Returns the exit code.
  virtual int stop(const std::string& name, StopMode mode) = 0;
  /// Called for `docker pause` and `docker unpause`.
  virtual void freeze(const std::string& /*name*/, bool /*frozen*/) {}
  /// Returns a result if the program has exited by itself since the last call.
  virtual std::optional<RunResult> poll_exit(const std::string& /*name*/) { return std::nullopt; }
};

/// The state shared by all daemons of a swarm.
struct FakeSwarm {
  struct Member {
    std::string name;
    std::string address;
    bool up = true;
    bool manager = true;        // False for a worker, or after another's --force-new-cluster.
    bool gone = false;          // The machine is destroyed but still counts toward the quorum size.
    bool session_lost = false;  // Cut off from the managers until its daemon restarts.
    bool listed = false;        // Still has a ManagerStatus although it was demoted.
    std::uint64_t version = 1;
  };
  struct Network {
    std::string id;
    std::string subnet;
    std::map<std::string, std::string> addresses;  // "node/container" by address.
    /// Node ID by address, for the addresses that destroyed machines still hold.
    std::map<std::string, std::string> held;
  };

  std::string cluster;                      // The swarm ID. Empty if there is no swarm.
  int times_created = 0;                    // Lets tests detect a second `swarm init`.
  std::map<std::string, Member> members;    // By node ID.
  std::map<std::string, Network> networks;  // Overlays by name.
  int networks_created = 0;
  /// Nodes without overlay traffic until their daemon restarts.
  std::set<std::string> overlay_unreachable;
  std::set<std::string> partitioned;  // Nodes that reach each other but none of the rest.
  int quorum_losses_by_demotion = 0;
  std::string settings = "{}";  // The swarm's "Spec", in JSON.
  int version = 0;              // Rises with each change of `settings` or of the join tokens.
  bool rotating_ca = false;

  /// Replaces the settings and the join tokens. A new ForceRotate starts a rotation of the CA.
  void update(const std::string& json);
  /// Ends that rotation, with new join tokens, if all nodes are up.
  void renew_certificates();

  std::size_t managers() const;
  /// Removes a node and releases its addresses. Returns false if the ID is unknown.
  bool remove_node(const std::string& id);
  /// Returns whether no manager's machine exists any more.
  bool is_abandoned() const;
  bool can_reach(const std::string& node, const std::string& other) const {
    return partitioned.contains(node) == partitioned.contains(other);
  }
  /// Returns whether `node` can reach a majority of the managers.
  bool has_leader(const std::string& node) const;
  std::string token(bool manager = true) const {
    return "SWMTKN-1-" + cluster + "-" + std::to_string(version) +
           (manager ? "-manager" : "-worker");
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
    bool restart_pending = false;  // The restart policy applies at the next API call.
    std::string status = "created";
    int exit_code = 0;
    std::string error;
    std::string started_at = "0001-01-01T00:00:00Z";
    std::string finished_at = "0001-01-01T00:00:00Z";
    std::vector<std::string> log;  // Each line starts with a timestamp.
    std::string body;              // The body of the create request.

    bool is_running() const { return status == "running" || status == "paused"; }
  };

  /// The layers of pulled images are stored in `volume`.
  FakeDocker(FakeSwarm& swarm, std::string node, std::string address, FakeVolume volume = {});

  /// Returns the name of the container that `effect` starts, if any.
  static std::optional<std::string> started_container(const agent::Effect& effect);

  agent::EffectResult handle(const agent::CallDocker& call);
  /// Handles `docker exec`, and sha256sum of an archive. Returns nullopt for any other command.
  std::optional<agent::EffectResult> handle(const agent::RunTool& tool);

  /// Starts the daemon with `config` as its daemon.json. If the disk is full, a manager's swarm
  /// stays in the error state until the next start.
  void start_daemon(const std::string& config, bool disk_is_full = false);
  /// Applies the labels and mirrors of `config`. Like Docker, it ignores keys that are absent.
  void reload_daemon(const std::string& config);
  void stop_daemon();
  void kill_daemon();  // Also kills all containers.
  /// Kills the daemon and corrupts the images pulled since the last flush().
  void power_cut();
  void flush() { unflushed_.clear(); }
  /// Swaps in a new machine of the same name. The swarm keeps the old entry and its addresses.
  void replace_machine();
  void set_address(const std::string& address) { address_ = address; }
  /// The part of replace_machine() to call before a power cut, which would release the addresses.
  void leave_addresses_held();
  /// Simulates a power cut during a start. The daemon's next run keeps the container's ports bound.
  void interrupt_start(const std::string& name);
  /// Simulates a power cut during a removal. The container stays "dead": it has no log and can only
  /// be removed (seen with Docker 20.10.24). Returns false if `effect` removes no container.
  bool interrupt_removal(const agent::Effect& effect);
  /// Makes the next start ignore the requested address, as seen after an interrupted start.
  void assign_wrong_address(const std::string& name) { wrong_address_.insert(name); }
  /// Leaves a stale endpoint if the container is on an overlay. On local networks, Docker removes
  /// those at startup (cleanupLocalEndpoints in libnetwork).
  void leave_endpoint(const std::string& name);

  /// Simulate an operator who creates and removes a swarm that is not the cluster's.
  void create_foreign_swarm();
  void remove_foreign_swarm();
  bool is_in_foreign_swarm() const { return swarm_ == foreign_swarm_.get(); }
  /// How often an API call made the daemon leave a foreign swarm.
  int foreign_swarms_left = 0;
  /// Enables autolock. After its next start, the daemon stays out of the swarm until unlocked.
  void lock_swarm() { autolock_ = true; }
  void unlock_swarm();

  bool is_manager() const;
  /// Returns whether this node is in the node list and can reach a leader.
  bool has_leader() const;
  bool is_running() const { return running_; }

  /// Sets the program for containers whose name starts with `prefix`. It must outlive this object.
  void set_program(const std::string& prefix, FakeProgram& program) {
    programs_[prefix] = &program;
  }

  /// Makes the next `times` starts of a container fail with `message`.
  void fail_start(const std::string& name, const std::string& message, int times,
                  bool leave_endpoint = false);
  void crash(const std::string& name, int exit_code);
  void advance(Duration time) { now_ += time; }
  /// Until the daemon restarts, the swarm lists it as "down" and it attaches no containers. All
  /// else works, including its vote. This was seen after the daemon's manager had died.
  void lose_session();

  /// Returns whether a request for `path` would time out.
  bool hangs_on(const std::string& path) const;

  // Until the daemon restarts, all requests time out, or only those that involve the swarm. The
  // latter is a Raft deadlock that was seen after a full disk.
  bool hangs = false;
  bool swarm_hangs = false;
  // The swarm has recovered from a failure but reports the state "error", without a message, until
  // the daemon restarts. This was seen after a full disk.
  bool stale_swarm_error = false;
  // A program on the host is using the port that containers publish.
  bool port_is_taken = false;
  FakeOverlay overlay;  // Takes the place of the swarm if daemon.json has a cluster-store.
  std::map<std::string, Container> containers;
  std::set<std::string> images;
  std::set<std::string> unpullable;
  std::map<std::string, Secret> registry_auth;  // What each registry requires, if anything.
  std::set<std::string> broken_halfway;         // Images whose pull fails in mid-stream.
  std::map<std::string, std::string> bridges;   // The subnets of bridge networks, by name.
  std::vector<std::string> changes;             // All requests other than GET, in order.
  std::string swarm_state = "inactive";
  std::string swarm_cluster;  // The ID of the daemon's swarm.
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
  agent::HttpResult pull(const Call& call, const Secret& auth);
  agent::HttpResult load(const std::string& path);
  agent::HttpResult add_image(const std::string& name);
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
  /// Returns the last `lines` lines in Docker's framed log format.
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
  FakeSwarm* swarm_;  // One of the two above.
  bool autolock_ = false;
  std::string node_;
  std::string address_;
  FakeVolume volume_;
  std::map<std::string, std::string> layers_;  // The layer file of each pulled image.
  std::set<std::string> unflushed_;            // Images that are not yet synced to disk.
  std::set<std::string> corrupt_images_;       // The daemon believes that they are intact.
  bool running_ = false;
  std::string storage_ = "overlay2";
  std::string root_ = "/var/lib/docker";
  std::vector<std::string> labels_;
  std::vector<std::string> mirrors_;
  std::map<std::string, FakeProgram*> programs_;
  std::map<std::string, Failure> failures_;
  std::set<std::string> stale_endpoints_;
  std::set<std::string> leaked_ports_;   // See interrupt_start().
  std::set<std::string> wrong_address_;  // See assign_wrong_address().
  std::set<std::string> blocked_ports_;  // Containers whose ports stay bound during this run.
  Duration now_{1'700'000'000'000};
  int next_id_ = 0;
  int machine_ = 1;  // Counts the machines that have had this node name.
};

}  // namespace skep::fakes
