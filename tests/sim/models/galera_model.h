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
  bool of_nothing = false;
};

/// Rows of one history as they were written from one Primary's beginning on.  Whoever has others of
/// the same numbers holds another database, and no program would ever say so.
struct Branch {
  std::size_t of = 0;      // the one before it; of the first, itself
  std::int64_t from = -1;  // the last row of that which it has
};

struct Component {
  bool primary = false;
  std::string uuid;
  std::size_t branch = 0;
  std::int64_t committed = -1;
  std::string group;              // its name; who was started with another does not find it
  std::set<NodeId> view;          // the last one that was agreed on, joiners among them
  std::int64_t before_view = -1;  // what was committed then
  std::int64_t received = -1;     // by all: what came later a part without a majority drops
  SavedView saved;
};

class GaleraModel {
 public:
  /// What a member needs of the machine it runs on.
  struct Place {
    Files* files = nullptr;
    std::string address;                   // where clients reach it: "10.77.0.11:3306"
    std::function<void(int exit)> exited;  // the program has ended by itself
    std::function<void(const std::string& line)> printed;
    std::function<void()> notified = [] {};  // wsrep_notify_cmd: another view
    std::function<void()> killed;            // a fault: SIGKILL of the program
    std::function<void()> power_fails;
    std::function<bool()> full = [] { return false; };  // its disk
  };

  GaleraModel(Setting& setting, const Links& links) : setting_(setting), links_(links) {}

  void add(const NodeId& node, Place place);

  /// The start program as the container's entry point.
  void start(const NodeId& node);
  /// Its `recover`.
  void recover(const NodeId& node);
  /// SIGTERM: ends in order; one that outlasts that is killed after its grace.
  void stop(const NodeId& node);
  /// SIGKILL by a fault: its engine sees it end.
  void end(const NodeId& node) {
    if (member(node).phase != Phase::Down) member(node).place.killed();
  }
  /// SIGKILL or power: nothing more is done, and nobody is told.  `told`: by a SIGTERM just before,
  /// at which it may forget its last view (mariadbd 10.11: gone 50 ms later, there after 10).
  void kill(const NodeId& node, bool told = false);

  /// The operator gives up all rows, until the last of them is gone.
  void give_up_rows(bool begins);
  bool rows_are_given_up() const { return given_up_; }

  /// A person goes on without a member: of what only that one had, clients are told that it is
  /// gone.
  void settle_for(std::int64_t seqno);

  /// `SET GLOBAL wsrep_sst_method`.
  void hand_on_by(const NodeId& node, const std::string& method) { member(node).method = method; }
  /// The table by which members are compared: made on all, since somebody did it on one.
  void make_sentinel() { has_sentinel_ = true; }
  bool has_sentinel() const { return has_sentinel_; }
  /// What a member reads of it after a causal wait, as its query has it.
  std::vector<std::string> sentinel(const NodeId& node) const;

  /// Machines were parted, or hear one another again; or a member is frozen, or goes on.
  void links_changed();
  /// Before that member is frozen.
  void freezes(const NodeId& node) { member(node).synced = last_synced(node); }

  // For a scenario, where nothing happens that is not in it.
  /// Nobody writes any more but through commit().
  void let_clients_rest() { clients_rest_ = true; }
  void commit(const NodeId& through, std::int64_t rows);
  /// Receives rows and applies none, until it ends.
  void lag(const NodeId& node) { member(node).lags = true; }
  /// It is in the middle of one when it ends, which must be next.
  void change_schema(const NodeId& node);
  /// mariadbd itself, with a position that somebody else found.
  void start_bare(const NodeId& node, const Position& position);

  /// It runs and has yet to open its socket: it hears no signal.
  bool deaf(const NodeId& node) const;
  /// Only a kill ends it: it is deaf, or its shutdown waits for appliers that have ended (seen).
  bool outlasts_a_stop(const NodeId& node) const;
  bool listens(const NodeId& node) const;
  /// wsrep status by name; nothing: no socket.
  std::optional<std::map<std::string, std::string>> status(const NodeId& node) const;

  /// It serves nobody, or another that does has applied as much.
  bool spares(const NodeId& node) const;

  // The truth, for checkers.
  DataFolder data(const NodeId& node) const;
  const std::vector<Bootstrap>& bootstraps() const { return bootstraps_; }
  std::vector<const Component*> primaries() const;
  bool synced(const NodeId& node) const;
  /// There is a history, no Primary, and no last view that could come back: only a seed helps.
  bool stranded() const;
  /// When it last was; now, where it is.
  Tick last_synced(const NodeId& node) const;
  /// The highest position that a client was told, by history.
  const std::map<std::string, std::int64_t>& told() const { return told_; }
  /// Rises whenever something that a checker looks at changes.
  std::uint64_t changes() const { return changes_; }
  const std::vector<std::string>& misuses() const { return misuses_; }

 private:
  enum class Phase { Down, Script, Recovering, Connecting, Joining, Synced, NotPrimary };

  struct Member {
    Place place;
    Phase phase = Phase::Down;
    std::uint64_t life = 0;
    std::uint64_t buried = 0;  // the life whose log no longer reaches back to its start
    std::uint64_t misled = 0;  // the life in which it formed its last view with one that is cut off
    Tick since{};
    Tick synced{};      // until when it last was
    Tick names_uuid{};  // from when on, while it joins
    Position position;
    std::int64_t asked_at = 0;  // where the group stood when it asked for what it lacks
    std::int64_t cached = 0;    // the lowest position from which it can give an IST
    std::string group;          // as its configuration said when it started
    std::string method;         // by which it hands on whole copies
    bool donates = false;
    bool lags = false;
    bool opened = false;  // its socket: the server is up, whether it serves or not
    bool applies = true;
    bool disconnected = false;  // it has left its group by itself, and runs on
    Component* component = nullptr;
  };

  Member& member(const NodeId& node) { return members_.at(node); }
  void later(const NodeId& node, Duration least, Duration most, std::function<void()> deed);
  void say(const NodeId& node, const std::string& line);
  void move(const NodeId& node, Phase phase);
  void exit(const NodeId& node, int code, const std::string& words);

  void take_token(const NodeId& node);
  void begin(const NodeId& node, const std::string& order, Epoch epoch, const std::string& wanted);
  void seed_empty(const NodeId& node, Epoch epoch);
  void seed_from(const NodeId& node, Epoch epoch, const std::string& wanted);
  void bootstrap(const NodeId& node, Epoch epoch);
  void join(const NodeId& node);
  void connect(const NodeId& node);

  void reverse(const NodeId& node, const Component& component);
  void look_for_primary(const NodeId& node);
  void bury_start(const NodeId& node);
  bool reform(const NodeId& node);
  const NodeId* spokesman(const std::set<NodeId>& here) const;
  const NodeId* heard_beside(const NodeId& node, const std::set<NodeId>& here) const;
  bool go_back_to(const NodeId& old, const std::set<NodeId>& here);
  Position lost_history(std::size_t members);
  /// A Primary that goes on from this member's rows.
  std::size_t branch_off(const NodeId& node, const Position& position);
  /// All rows that it has are its group's, too.
  void hold_to_branch(const NodeId& node);
  std::string new_uuid();
  void enter(const NodeId& node, Component& component);
  void ask_for_state(const NodeId& node);
  void look_for_donor(const NodeId& node);
  void transfer(const NodeId& node, const NodeId& donor, bool whole);
  void wait_for_stream(const NodeId& node);
  void take_rows(const NodeId& node, const NodeId& donor, std::uint64_t life);
  void end_for_what_was_sent(const NodeId& node);
  void received(const NodeId& node);
  void transferred(const NodeId& node);
  void disconnect(const NodeId& node);
  void synced_now(const NodeId& node);
  /// Everybody of its view is there, and hears the others.
  bool agreed(const Component& component) const;
  bool hears(const NodeId& node, const Component& component) const;
  void notice_losses(Component& component);
  void split_off(Component& component, const std::set<NodeId>& part);
  void seek(const NodeId& node);
  void leave(const NodeId& node, bool in_order);
  void new_view(Component& component);
  void lose_quorum(Component& component);
  void find_itself_alone(const NodeId& node);
  void write_rows();
  void apply(const NodeId& node, std::int64_t seqno);
  /// It has applied all that came before its view.
  bool knows_view(const Member& one) const {
    return one.position.seqno >= one.component->before_view;
  }

  Setting& setting_;
  const Links& links_;
  std::map<NodeId, Member> members_;
  std::vector<std::unique_ptr<Component>> components_;
  std::uint64_t groups_ = 0;
  bool writing_ = false;
  bool given_up_ = false;
  bool clients_rest_ = false;
  bool has_sentinel_ = false;
  std::uint64_t changes_ = 0;
  std::vector<Bootstrap> bootstraps_;
  std::vector<Branch> branches_{Branch{}};
  std::map<std::string, std::int64_t> told_;
  std::vector<std::string> misuses_;
};

}  // namespace skep::sim
