// The kinds of operation and their parameters.
//
// kName identifies the kind in the ledger and in JSON. The fields() tables define how parameters
// are stored and sent (common/json_codec.h).

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/ledger/pairing.h"
#include "protocol/backup/target.h"
#include "protocol/encoding/fields.h"
#include "protocol/mariadb/position.h"
#include "protocol/spec/checksums.h"
#include "protocol/spec/site.h"

namespace skep::coordinator {

/// Restarts members one at a time.
struct RestartParams {
  static constexpr std::string_view kName = "restart";
  std::vector<NodeId> nodes{};  // Empty for all nodes.
  bool reboot = false;
  bool update_packages = false;
  bool operator==(const RestartParams&) const = default;
};

void fields(protocol::Is<RestartParams> auto& m, auto&& f) {
  f("nodes", m.nodes);
  f("reboot", m.reboot);
  f("update_packages", m.update_packages);
}

/// Moves nodes to new machines, one at a time.
struct ReplaceParams {
  static constexpr std::string_view kName = "replace";
  std::vector<NodeId> nodes{};  // The machines that the operator agreed to destroy.
  /// For existing hosts: the new host of each node, as ADDRESS or SSH_ADDRESS=PRIVATE_ADDRESS.
  std::vector<std::string> addresses{};
  std::optional<std::int64_t> lose_after{};
  /// The service has decided on it, for one lost machine. That is kept instead of being destroyed.
  bool automatic = false;
  bool operator==(const ReplaceParams&) const = default;
};

void fields(protocol::Is<ReplaceParams> auto& m, auto&& f) {
  f("nodes", m.nodes);
  f("addresses", m.addresses);
  f("lose_after", m.lose_after);
  f("automatic", m.automatic);
}

/// Takes machines out of the cluster and destroys them. It may also name kept machines.
struct RemoveParams {
  static constexpr std::string_view kName = "remove";
  std::vector<NodeId> nodes{};
  std::optional<std::int64_t> lose_after{};
  bool whole_cluster = false;  // `nodes` are all the machines, and the data is given up.
  bool operator==(const RemoveParams&) const = default;
};

void fields(protocol::Is<RemoveParams> auto& m, auto&& f) {
  f("nodes", m.nodes);
  f("whole_cluster", m.whole_cluster);
  f("lose_after", m.lose_after);
}

/// Rolls out new MariaDB settings, or a new image of the same release series.
struct ReconfigureParams {
  static constexpr std::string_view kName = "reconfigure";
  protocol::ServerSettings from{};
  protocol::ServerSettings to{};
  bool operator==(const ReconfigureParams&) const = default;
};

void fields(protocol::Is<ReconfigureParams> auto& m, auto&& f) {
  f("from", m.from);
  f("to", m.to);
}

/// Moves all members to a later release series of MariaDB.
struct UpgradeParams {
  static constexpr std::string_view kName = "upgrade";
  protocol::ServerSettings from{};
  protocol::ServerSettings to{};
  bool operator==(const UpgradeParams&) const = default;
};

void fields(protocol::Is<UpgradeParams> auto& m, auto&& f) {
  f("from", m.from);
  f("to", m.to);
}

/// Replaces a member's data with a copy from `donor`, and sets the old data aside.
struct ResyncParams {
  static constexpr std::string_view kName = "resync";
  NodeId node{};
  NodeId donor{};
  bool discards = false;  // The old data is deleted instead of being set aside.
  bool operator==(const ResyncParams&) const = default;
};

void fields(protocol::Is<ResyncParams> auto& m, auto&& f) {
  f("node", m.node);
  f("donor", m.donor);
  f("discards", m.discards);
}

/// Gives one table the rows that it has on `source`, and keeps each member's old rows.
struct RepairParams {
  static constexpr std::string_view kName = "repair";
  protocol::TableName table{};
  NodeId source{};
  bool operator==(const RepairParams&) const = default;
};

void fields(protocol::Is<RepairParams> auto& m, auto&& f) {
  f("table", m.table);
  f("source", m.source);
}

/// Changes the definition of a table.
struct AlterParams {
  static constexpr std::string_view kName = "alter";
  protocol::TableName table{};
  std::string change{};  // What follows the table's name in ALTER TABLE.
  bool dry_run = false;
  bool operator==(const AlterParams&) const = default;
};

void fields(protocol::Is<AlterParams> auto& m, auto&& f) {
  f("table", m.table);
  f("change", m.change);
  f("dry_run", m.dry_run);
}

/// Allows a node to erase and use a disk.
struct GiveDiskParams {
  static constexpr std::string_view kName = "give_disk";
  NodeId node{};
  std::string disk{};  // Its serial number, or its bus path if it has none.
  bool operator==(const GiveDiskParams&) const = default;
};

void fields(protocol::Is<GiveDiskParams> auto& m, auto&& f) {
  f("node", m.node);
  f("disk", m.disk);
}

/// Wipes the data disks of nodes one at a time, and copies the data back onto encrypted ones.
struct EncryptParams {
  static constexpr std::string_view kName = "disk_encrypt";
  std::vector<NodeId> nodes{};  // Those whose disks are encrypted already are left out.
  bool operator==(const EncryptParams&) const = default;
};

void fields(protocol::Is<EncryptParams> auto& m, auto&& f) {
  f("nodes", m.nodes);
}

/// Gives a declared user a new generated password.
struct RotatePasswordParams {
  static constexpr std::string_view kName = "rotate_password";
  std::string user{};
  std::uint64_t version = 0;  // The new value of fact::kPasswordVersion.
  bool operator==(const RotatePasswordParams&) const = default;
};

void fields(protocol::Is<RotatePasswordParams> auto& m, auto&& f) {
  f("user", m.user);
  f("version", m.version);
}

/// The argument of `skep rotate`. All includes every other scope except ClientCa.
enum class RotationScope : std::uint8_t {
  Certificates,
  Ca,
  Gossip,
  Swarm,
  AgentKeys,
  Passwords,
  All,
  ClientCa,
  DiskKeys,
};

constexpr protocol::EnumNames<9> enum_names(RotationScope) {
  return {"certificates", "ca",  "gossip",    "swarm",    "agent-keys",
          "passwords",    "all", "client-ca", "disk-keys"};
}

/// Replaces credentials that the cluster itself uses.
struct RotateParams {
  static constexpr std::string_view kName = "rotate";
  RotationScope scope = RotationScope::All;
  bool finish = false;  // ClientCa: the applications trust the new CA, so the members may use it.
  bool operator==(const RotateParams&) const = default;
};

void fields(protocol::Is<RotateParams> auto& m, auto&& f) {
  f("scope", m.scope);
  f("finish", m.finish);
}

/// Makes another member the writer.
struct SwitchoverParams {
  static constexpr std::string_view kName = "switchover";
  NodeId node{};  // Empty for any usable member other than the current writer.
  bool operator==(const SwitchoverParams&) const = default;
};

void fields(protocol::Is<SwitchoverParams> auto& m, auto&& f) {
  f("node", m.node);
}

/// Stops a member that holds back the others, and starts it again after at most `duration`.
struct EjectParams {
  static constexpr std::string_view kName = "eject";
  NodeId node{};
  Duration duration{0};
  bool automatic = false;  // The service has decided on it.
  bool operator==(const EjectParams&) const = default;
};

void fields(protocol::Is<EjectParams> auto& m, auto&& f) {
  f("node", m.node);
  f("duration_ms", m.duration);
  f("automatic", m.automatic);
}

/// Pairs the primary with a replica, in place of any earlier pairing of that name. Its password is
/// stored first (pki/site_secrets.h).
struct AddReplicaParams {
  static constexpr std::string_view kName = "replica_add";
  Pairing replica{};
  bool operator==(const AddReplicaParams&) const = default;
};

void fields(protocol::Is<AddReplicaParams> auto& m, auto&& f) {
  f("replica", m.replica);
}

/// Ends the primary's pairing with a replica.
struct RemoveReplicaParams {
  static constexpr std::string_view kName = "replica_remove";
  std::string name{};
  bool operator==(const RemoveReplicaParams&) const = default;
};

void fields(protocol::Is<RemoveReplicaParams> auto& m, auto&& f) {
  f("name", m.name);
}

/// Makes a restore read the primary's repository, and turn the cluster into its replica. The access
/// to that repository and the pairing's password are stored first (pki/site_secrets.h).
struct SeedParams {
  protocol::SiteNumber number = 0;  // The replica's.
  Pairing primary{};
  protocol::Leadership leadership{};  // At the time of the pairing.
  bool operator==(const SeedParams&) const = default;
};

void fields(protocol::Is<SeedParams> auto& m, auto&& f) {
  f("number", m.number);
  f("primary", m.primary);
  f("leadership", m.leadership);
}

/// A copy of another server's data, which `skep import --seed` has prepared on a node.
struct ReceivedCopy {
  std::string source{};  // For display: "10.0.0.5:3306".
  NodeId node{};
  protocol::Position position{};  // It has a new state UUID.
  bool operator==(const ReceivedCopy&) const = default;
};

void fields(protocol::Is<ReceivedCopy> auto& m, auto&& f) {
  f("source", m.source);
  f("node", m.node);
  f("position", m.position);
}

/// Replaces the data of all members with a backup, and sets the old data aside.
struct RestoreParams {
  static constexpr std::string_view kName = "restore";
  protocol::RestoreTarget target{};  // It always names the backup.
  std::string from_cluster{};        // The repository's owner, if that has another name.
  /// What the members run with afterwards, apart from the site's GTID domain. It must have the
  /// backup's release series.
  protocol::ServerSettings server{};
  /// The owner of the repository. If that is another cluster, restored users keep their passwords.
  ClusterId origin{};
  bool discards = false;  // The old data is deleted to make space, one node at a time.
  Bytes data_size{};      // Of the backup.
  std::optional<SeedParams> seed{};
  std::optional<ReceivedCopy> received{};  // Takes the place of `target`.
  bool operator==(const RestoreParams&) const = default;
};

void fields(protocol::Is<RestoreParams> auto& m, auto&& f) {
  f("target", m.target);
  f("from_cluster", m.from_cluster);
  f("server", m.server);
  f("origin", m.origin);
  f("discards", m.discards);
  f("data_size", m.data_size);
  f("seed", m.seed);
  f("received", m.received);
}

/// Hands the role of the primary to the partner site.
struct SiteSwitchParams {
  static constexpr std::string_view kName = "replica_switch";
  bool upgrades = false;  // The partner has a newer release series, so this site will not follow.
  bool operator==(const SiteSwitchParams&) const = default;
};

void fields(protocol::Is<SiteSwitchParams> auto& m, auto&& f) {
  f("upgrades", m.upgrades);
}

/// Makes this site the primary without the consent of the present one.
struct SitePromoteParams {
  static constexpr std::string_view kName = "replica_promote";
  std::uint64_t epoch = 0;  // Of the leadership in which the operator has decided.
  bool operator==(const SitePromoteParams&) const = default;
};

void fields(protocol::Is<SitePromoteParams> auto& m, auto&& f) {
  f("epoch", m.epoch);
}

/// Opens a primary that has not heard from its partner since a full outage.
struct SiteConfirmParams {
  static constexpr std::string_view kName = "replica_confirm";
  std::uint64_t epoch = 0;  // Of the leadership in which the operator has decided.
  bool operator==(const SiteConfirmParams&) const = default;
};

void fields(protocol::Is<SiteConfirmParams> auto& m, auto&& f) {
  f("epoch", m.epoch);
}

/// Makes a replica apply all that precedes a transaction, and stop there.
struct SiteStopParams {
  static constexpr std::string_view kName = "replica_stop";
  std::string before{};  // A GTID.
  bool operator==(const SiteStopParams&) const = default;
};

void fields(protocol::Is<SiteStopParams> auto& m, auto&& f) {
  f("before", m.before);
}

/// Makes a replica follow again after a stop or a failed transaction.
struct SiteResumeParams {
  static constexpr std::string_view kName = "replica_resume";
  bool operator==(const SiteResumeParams&) const = default;
};

void fields(protocol::Is<SiteResumeParams> auto& /*m*/, auto&& /*f*/) {}

/// Work that a `skep` command does in its own process, such as loading a file from the operator's
/// computer. The operation keeps others from starting until that command has ended.
struct CommandParams {
  static constexpr std::string_view kName = "command";
  std::string title{};       // "Import shop.sql"
  bool frees_space = false;  // The work may be what a blocked operation is waiting for.
  std::string command{};     // "skep import"
  int pid = 0;
  std::string token{};  // Identifies the command's CommandReport.
  bool operator==(const CommandParams&) const = default;
};
void fields(protocol::Is<CommandParams> auto& m, auto&& f) {
  f("title", m.title);
  f("frees_space", m.frees_space);
  f("command", m.command);
  f("pid", m.pid);
  f("token", m.token);
}

using OperationParams =
    std::variant<RestartParams, ReplaceParams, RemoveParams, ReconfigureParams, UpgradeParams,
                 GiveDiskParams, SwitchoverParams, RotatePasswordParams, ResyncParams, RotateParams,
                 RestoreParams, CommandParams, RepairParams, EjectParams, AlterParams,
                 SiteSwitchParams, SitePromoteParams, SiteConfirmParams, SiteStopParams,
                 SiteResumeParams, AddReplicaParams, RemoveReplicaParams, EncryptParams>;

}  // namespace skep::coordinator
