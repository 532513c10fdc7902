// The part of GaleraModel that mirrors packaging/database/start. Each step is scheduled separately,
// so that a crash can occur between any two.

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "common/strings.h"
#include "tests/sim/models/galera_model.h"

namespace skep::sim {

using namespace std::chrono_literals;
using agent::database::serialize;
using protocol::kZeroUuid;

namespace {

constexpr const char* kNoPosition =
    "skep-db-start: refused: no position could be recovered: InnoDB: error 28";

/// Returns the refusal message if an SST must not overwrite the directory, or null.
const char* sst_refusal(const DataDirectory& directory) {
  const std::string pinned = directory.control("history").value_or("\n");
  if (directory.has_state() && pinned != "\n" && directory.innodb_position().usable() &&
      pinned != directory.innodb_position().uuid + "\n") {
    return "skep-db-start: refused: another history";
  }
  if (directory.is_standalone_database())
    return "skep-db-start: refused: a database without grastate.dat";
  return nullptr;
}

}  // namespace

void GaleraModel::start(const NodeId& node) {
  if (member(node).phase != Phase::Down) {
    violations_.push_back(node.value + ": the member started on a data directory in use");
    ++changes_;
    return;
  }
  member(node).sst_method = "mariabackup";
  ++member(node).run_id;
  set_phase(node, Phase::Script);
  schedule(node, 20ms, 200ms, [this, node] { consume_token(node); });
}

void GaleraModel::recover(const NodeId& node) {
  if (member(node).phase != Phase::Down) {
    violations_.push_back(node.value + ": position recovery started on a data directory in use");
    ++changes_;
    return;
  }
  ++member(node).run_id;
  set_phase(node, Phase::Recovering);
  schedule(node, 50ms, 1500ms, [this, node] {
    DataDirectory directory = data(node);
    directory.verify_ahead();
    directory.mark_uncertain();
    directory.undo_transfer_request();
    const bool has_position = directory.has_state() || directory.is_uncertain();
    if (has_position && member(node).host.is_disk_full()) return exit(node, 67, kNoPosition);
    const Position found =
        has_position ? directory.innodb_position() : Position{.uuid = std::string(kZeroUuid)};
    log(node, "recovered " + to_string(found));
    exit(node, 0, "");
  });
}

void GaleraModel::consume_token(const NodeId& node) {
  DataDirectory directory = data(node);
  directory.verify_ahead();
  directory.mark_uncertain();
  directory.undo_transfer_request();
  const auto token = directory.control("token");
  if (!token) return join(node);
  std::istringstream in(*token);
  std::string command;
  std::string epoch_text;
  std::string expected;
  in >> command >> epoch_text >> expected;
  const Epoch epoch = parse_leading_integer<Epoch>(epoch_text).value_or(0);
  const Epoch used_epoch =
      parse_leading_integer<Epoch>(directory.control("epoch").value_or("0")).value_or(0);
  if (epoch <= used_epoch && !(command == "join-rsync" && epoch == used_epoch)) {
    directory.set_control("token.refused", *token);
    directory.remove_control("token");
    return exit(node, 64, "skep-db-start: refused: epoch " + epoch_text + " was begun");
  }
  if (command == "join-sst") {  // Models a volume with no space to keep the old data.
    if (const char* refusal = sst_refusal(directory)) return exit(node, 66, refusal);
    directory.clear();
  }
  directory.set_control("epoch", epoch_text + "\n");
  schedule(node, 1ms, 20ms, [this, node, command, epoch, expected] {
    data(node).remove_control("token");
    log(node, "skep-db-start: begins: " + command + " " + std::to_string(epoch));
    schedule(node, 1ms, 20ms, [=, this] { run_token_command(node, command, epoch, expected); });
  });
}

void GaleraModel::run_token_command(const NodeId& node, const std::string& command, Epoch epoch,
                                    const std::string& expected) {
  if (command == "seed-empty") return bootstrap_empty(node, epoch);
  if (command == "seed-from") return bootstrap_from(node, epoch, expected);
  if (command == "join-rsync") member(node).sst_method = "rsync";
  join(node);
}

void GaleraModel::bootstrap_empty(const NodeId& node, Epoch epoch) {
  DataDirectory directory = data(node);
  const bool injected_bug = env_.injected_bug == InjectedBug::DataLooksEmpty;
  if (!injected_bug && directory.has_data() && !directory.control("seeding")) {
    return exit(node, 65, "skep-db-start: refused: the directory holds a state");
  }
  directory.set_control("seeding", "epoch " + std::to_string(epoch) + "\n");
  schedule(node, 1ms, 50ms, [this, node, epoch] {
    data(node).clear();
    has_sentinel_ = false;
    member(node).position = {.uuid = std::string(kZeroUuid)};
    schedule(node, 50ms, 300ms, [this, node, epoch] {
      data(node).commit({.uuid = std::string(kZeroUuid)}, 0);
      schedule(node, 200ms, 1200ms, [this, node, epoch] {
        log(node, "skep-db-start: starts mariadbd --wsrep-new-cluster");
        bootstrap(node, epoch);
      });
    });
  });
}

void GaleraModel::bootstrap_from(const NodeId& node, Epoch epoch, const std::string& expected) {
  DataDirectory directory = data(node);
  if (!directory.has_state() && !directory.is_uncertain()) {
    return exit(node, 66, "skep-db-start: refused: no state to seed from");
  }
  if (member(node).host.is_disk_full()) return exit(node, 67, kNoPosition);
  const Position found = directory.innodb_position();
  if (to_string(found) != expected) {
    return exit(node, 66,
                "skep-db-start: refused: recovered " + to_string(found) +
                    ", but was asked to bootstrap from " + expected);
  }
  member(node).position = found;
  if (directory.is_uncertain()) {
    member(node).cache_start = found.seqno;
    directory.forget_view();
  }
  directory.save_state({.uuid = found.uuid}, true);
  directory.clear_uncertain();
  schedule(node, 20ms, 200ms, [this, node, epoch] {
    log(node, "skep-db-start: starts mariadbd --wsrep-new-cluster");
    bootstrap(node, epoch);
  });
}

std::string GaleraModel::new_uuid() {
  char uuid[40];
  const auto high = static_cast<unsigned>(env_.rng.next());
  const auto low = static_cast<unsigned long long>(env_.rng.next() & 0xffffffffffffULL);
  std::snprintf(uuid, sizeof uuid, "%08x-0000-4000-8000-%012llx", high, low);
  return uuid;
}

void GaleraModel::bootstrap(const NodeId& node, Epoch epoch) {
  Member& db = member(node);
  const bool from_empty = db.position.uuid == kZeroUuid || db.position.uuid.empty();
  if (from_empty) {
    db.position = {.uuid = new_uuid(), .seqno = 1};
    db.cache_start = 0;
  }
  const std::size_t branch = branch_off(node, db.position);
  bootstraps_.push_back({node, epoch, db.position.uuid, from_empty});
  auto& component = *components_.emplace_back(std::make_unique<Component>());
  component.primary = true;
  component.uuid = db.position.uuid;
  component.committed = db.position.seqno;
  component.branch = branch;
  component.cluster_name = db.cluster_name = data(node).cluster_name();
  component.view = {node};
  component.saved.uuid = "g" + std::to_string(++last_view_id_);
  db.component = &component;
  set_phase(node, Phase::Joining);
  DataDirectory directory = data(node);
  directory.forget_view();
  install_view(component);
  directory.save_state({.uuid = db.position.uuid}, true);
  schedule(node, 50ms, 500ms, [this, node] {
    data(node).commit(member(node).position, member(node).component->branch);
    schedule(node, 50ms, 500ms, [this, node] { become_synced(node); });
  });
}

void GaleraModel::join(const NodeId& node) {
  DataDirectory directory = data(node);
  Member& db = member(node);
  const bool has_state = directory.has_state();
  if (const char* refusal = sst_refusal(directory)) return exit(node, 66, refusal);
  if (has_state && db.host.is_disk_full()) return exit(node, 67, kNoPosition);
  db.position = has_state ? directory.innodb_position() : Position{.uuid = std::string(kZeroUuid)};
  if (env_.injected_bug == InjectedBug::PositionIsStale && db.position.usable()) {
    db.position.seqno = std::max<std::int64_t>(0, db.position.seqno - 20);
  }
  directory.discard_interrupted_transfer();
  const bool uncertain = directory.is_uncertain();
  uncertain ? directory.forget_view() : directory.clear_uncertain();
  if (has_state || uncertain) {
    directory.save_intact_position();
  } else {
    directory.forget_single_member_view();
  }
  connect(node);
}

void GaleraModel::start_at_position(const NodeId& node, const Position& position) {
  ++member(node).run_id;
  set_phase(node, Phase::Script);
  member(node).position = position;
  connect(node);
}

void GaleraModel::connect(const NodeId& node) {
  member(node).lags = false;
  schedule(node, 20ms, 500ms, [this, node] {
    log(node, "skep-db-start: starts mariadbd");
    // Any start resets the seqno in grastate.dat, even one that fails (galera.md 2.1).
    data(node).forget_position();
    member(node).cluster_name = data(node).cluster_name();
    log(node, "WSREP: gcomm: connecting to group");
    set_phase(node, Phase::Connecting);
    find_primary(node);
  });
}

}  // namespace skep::sim
