// GaleraModel: every database member of the cluster, with the group that they form.
//
// What it keeps to (galera.md 1 and 2): the start program's token and exit codes; joining needs a
// Primary, else the last view as a whole, else exit 1 after 34 s; IST where the joiner's position
// is of this history and the cache reaches, else a whole copy from one free donor; a crash is
// noticed after 6 s, an orderly leave at once; without a majority of the last view a component is
// not Primary; nobody enters before a loss is noticed. A partition is noticed like a crash; those
// without a majority look for the Primary until they hear it again, or begin again together with
// all of their last view. A joiner whose donor dies leaves a Primary and aborts; without a Primary
// it stays as it is, and calls itself a joiner of one for ever. A member shows a view, and tells of
// it, once it has applied all that was committed before. A joiner disowns its state when it asks
// for what it lacks, loses it when a whole copy begins, and applies what came meanwhile once it has
// joined; that may take long, or never end where its appliers have (seen). With a damaged cache it
// leaves its group instead, and runs on, at every start. Where all of the last view are started
// again while one is heard that the Primary had gone on without, the group goes back to that one;
// so it does to the highest who outlived the last view itself, and who may lack the very last rows.
// A view's number is one above all that its members remember; a seed remembers none. Rows are
// committed all the time, while a whole view is heard; members lag. One that ends in a schema
// change has disowned its state, and may hold what no other does. A joiner may be ended in its IST
// as one that is ahead, and is not. Held against the real one: scenarios/.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/ids.h"
#include "tests/sim/environment.h"
#include "tests/sim/links.h"
#include "tests/sim/models/data_directory.h"

namespace skep::sim {

/// One mariadbd that formed a cluster by itself, without asking anyone.
struct Bootstrap {
  NodeId node;
  Epoch epoch = 0;  // of the token
  std::string uuid;
  bool from_empty = false;
};

/// Rows of one history as they were written from one Primary's beginning on.  Whoever has others of
/// the same numbers holds another database, and no program would ever say so.
struct Branch {
  std::size_t parent = 0;      // the one before it; of the first, itself
  std::int64_t fork_seqno = -1;  // the last row of that which it has
};

struct Component {
  bool primary = false;
  std::string uuid;
  std::size_t branch = 0;
  std::int64_t committed = -1;
  std::string cluster_name;              // its name; who was started with another does not find it
  std::set<NodeId> view;          // the last one that was agreed on, joiners among them
  std::int64_t view_seqno = -1;  // what was committed then
  std::int64_t received = -1;     // by all: what came later a part without a majority drops
  SavedView saved;
};

class GaleraModel {
 public:
  /// What a member needs of the machine it runs on.
  struct Host {
    Files* files = nullptr;
    std::string address;                   // where clients reach it: "10.77.0.11:3306"
    std::function<void(int exit)> on_exit;  // the program has ended by itself
    std::function<void(const std::string& line)> on_log;
    std::function<void()> on_view_change = [] {};  // wsrep_notify_cmd: another view
    std::function<void()> kill;            // a fault: SIGKILL of the program
    std::function<void()> cut_power;
    std::function<bool()> is_disk_full = [] { return false; };  // its disk
  };

  GaleraModel(Environment& env, const Links& links) : env_(env), links_(links) {}

  void add(const NodeId& node, Host host);

  /// The start program as the container's entry point.
  void start(const NodeId& node);
  /// Its `recover`.
  void recover(const NodeId& node);
  /// SIGTERM: ends in order; one that outlasts that is killed after its grace.
  void stop(const NodeId& node);
  /// SIGKILL by a fault: its engine sees it end.
  void crash(const NodeId& node) {
    if (member(node).phase != Phase::Down) member(node).host.kill();
  }
  /// SIGKILL or power: nothing more is done, and nobody is told.  `told`: by a SIGTERM just before,
  /// at which it may forget its last view (mariadbd 10.11: gone 50 ms later, there after 10).
  void kill(const NodeId& node, bool after_sigterm = false);

  /// The operator gives up all rows, until the last of them is gone.
  void set_wiping(bool wiping);
  bool is_wiping() const { return wiping_; }

  /// A person goes on without a member: of what only that one had, clients are told that it is
  /// gone.
  void accept_loss_after(std::int64_t seqno);

  /// `SET GLOBAL wsrep_sst_method`.
  void set_sst_method(const NodeId& node, const std::string& method) { member(node).sst_method = method; }
  /// The table by which members are compared: made on all, since somebody did it on one.
  void create_sentinel() { has_sentinel_ = true; }
  bool has_sentinel() const { return has_sentinel_; }
  /// What a member reads of it after a causal wait, as its query has it.
  std::vector<std::string> sentinel(const NodeId& node) const;

  /// Machines were parted, or hear one another again; or a member is frozen, or goes on.
  void links_changed();
  /// Before that member is frozen.
  void before_freeze(const NodeId& node) { member(node).synced_until = last_synced(node); }

  // For a scenario, where nothing happens that is not in it.
  /// Nobody writes any more but through commit().
  void stop_clients() { clients_stopped_ = true; }
  void commit(const NodeId& through, std::int64_t rows);
  /// Receives rows and applies none, until it ends.
  void lag(const NodeId& node) { member(node).lags = true; }
  /// It is in the middle of one when it ends, which must be next.
  void change_schema(const NodeId& node);
  /// mariadbd itself, with a position that somebody else found.
  void start_at_position(const NodeId& node, const Position& position);

  /// It runs and has yet to open its socket: it hears no signal.
  bool is_starting(const NodeId& node) const;
  /// Only a kill ends it: it is deaf, or its shutdown waits for appliers that have ended (seen).
  bool ignores_sigterm(const NodeId& node) const;
  bool is_listening(const NodeId& node) const;
  /// wsrep status by name; nothing: no socket.
  std::optional<std::map<std::string, std::string>> status(const NodeId& node) const;

  /// It serves nobody, or another that does has applied as much.
  bool is_replicated_elsewhere(const NodeId& node) const;

  // The truth, for checkers.
  DataDirectory data(const NodeId& node) const;
  const std::vector<Bootstrap>& bootstraps() const { return bootstraps_; }
  std::vector<const Component*> primaries() const;
  bool is_synced(const NodeId& node) const;
  /// There is a history, no Primary, and no last view that could come back: only a seed helps.
  bool needs_bootstrap() const;
  /// When it last was; now, where it is.
  Tick last_synced(const NodeId& node) const;
  /// The highest position that a client was told, by history.
  const std::map<std::string, std::int64_t>& acknowledged() const { return acknowledged_; }
  /// Rises whenever something that a checker looks at changes.
  std::uint64_t changes() const { return changes_; }
  const std::vector<std::string>& violations() const { return violations_; }

 private:
  enum class Phase { Down, Script, Recovering, Connecting, Joining, Synced, NotPrimary };

  struct Member {
    Host host;
    Phase phase = Phase::Down;
    std::uint64_t run_id = 0;
    std::uint64_t flooded_run = 0;  // the life whose log no longer reaches back to its start
    std::uint64_t stuck_run = 0;  // the life in which it formed its last view with one that is cut off
    Tick phase_since{};
    Tick synced_until{};      // until when it last was
    Tick reports_uuid_at{};  // from when on, while it joins
    Position position;
    std::int64_t transfer_seqno = 0;  // where the group stood when it asked for what it lacks
    std::int64_t cache_start = 0;    // the lowest position from which it can give an IST
    std::string cluster_name;          // as its configuration said when it started
    std::string sst_method;         // by which it hands on whole copies
    bool is_donor = false;
    bool lags = false;
    bool socket_open = false;  // its socket: the server is up, whether it serves or not
    bool appliers_running = true;
    bool disconnected = false;  // it has left its group by itself, and runs on
    Component* component = nullptr;
  };

  Member& member(const NodeId& node) { return members_.at(node); }
  void schedule(const NodeId& node, Duration min, Duration max, std::function<void()> callback);
  void log(const NodeId& node, const std::string& line);
  void set_phase(const NodeId& node, Phase phase);
  void exit(const NodeId& node, int code, const std::string& message);

  void consume_token(const NodeId& node);
  void run_token_command(const NodeId& node, const std::string& command, Epoch epoch, const std::string& expected);
  void bootstrap_empty(const NodeId& node, Epoch epoch);
  void bootstrap_from(const NodeId& node, Epoch epoch, const std::string& expected);
  void bootstrap(const NodeId& node, Epoch epoch);
  void join(const NodeId& node);
  void connect(const NodeId& node);

  void reverse_history(const NodeId& node, const Component& component);
  void find_primary(const NodeId& node);
  void flood_log(const NodeId& node);
  bool restore_primary(const NodeId& node);
  const NodeId* representative(const std::set<NodeId>& present) const;
  const NodeId* reachable_outsider(const NodeId& node, const std::set<NodeId>& present) const;
  bool revert_to(const NodeId& old, const std::set<NodeId>& present);
  Position lost_history(std::size_t members);
  /// A Primary that goes on from this member's rows.
  std::size_t branch_off(const NodeId& node, const Position& position);
  /// All rows that it has are its group's, too.
  void check_branch(const NodeId& node);
  std::string new_uuid();
  void enter(const NodeId& node, Component& component);
  void request_state(const NodeId& node);
  void find_donor(const NodeId& node);
  void transfer(const NodeId& node, const NodeId& donor, bool needs_sst);
  void wait_for_stream(const NodeId& node);
  void receive_ist(const NodeId& node, const NodeId& donor, std::uint64_t run_id);
  void abort_joiner_ahead(const NodeId& node);
  void on_ist_received(const NodeId& node);
  void on_joined(const NodeId& node);
  void disconnect(const NodeId& node);
  void become_synced(const NodeId& node);
  /// Everybody of its view is there, and hears the others.
  bool is_view_intact(const Component& component) const;
  bool reaches_all(const NodeId& node, const Component& component) const;
  void detect_failures(Component& component);
  void split_off(Component& component, const std::set<NodeId>& minority);
  void reconnect(const NodeId& node);
  void leave(const NodeId& node, bool graceful);
  void install_view(Component& component);
  void lose_quorum(Component& component);
  void become_non_primary(const NodeId& node);
  void write_rows();
  void apply(const NodeId& node, std::int64_t seqno);
  /// It has applied all that came before its view.
  bool has_applied_view(const Member& db) const {
    return db.position.seqno >= db.component->view_seqno;
  }

  Environment& env_;
  const Links& links_;
  std::map<NodeId, Member> members_;
  std::vector<std::unique_ptr<Component>> components_;
  std::uint64_t last_view_id_ = 0;
  bool writing_ = false;
  bool wiping_ = false;
  bool clients_stopped_ = false;
  bool has_sentinel_ = false;
  std::uint64_t changes_ = 0;
  std::vector<Bootstrap> bootstraps_;
  std::vector<Branch> branches_{Branch{}};
  std::map<std::string, std::int64_t> acknowledged_;
  std::vector<std::string> violations_;
};

}  // namespace skep::sim
