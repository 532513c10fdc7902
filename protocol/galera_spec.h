// The part of a node spec that configures the Galera member.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/secret.h"
#include "common/units.h"
#include "protocol/enum_names.h"
#include "protocol/position.h"

namespace skep::protocol {

enum class BootstrapMode : std::uint8_t { None, Empty, FromPosition };

constexpr EnumNames<3> enum_names(BootstrapMode) {
  return {"none", "empty", "from_position"};
}

struct GaleraSpec {
  std::string image;
  std::string cluster_name;
  std::uint16_t client_port = 3306;  // published on the private address
  Bytes buffer_pool;                 // 0: sized from the node's memory
  Bytes gcache;                      // 0: sized from the node's disk
  Secret root_password;
  std::vector<std::string> settings;  // further lines of the [mariadb] section, as in the YAML
  bool sentinel = true;               // a row every 10 s through one member, compared on all

  bool run = false;      // the gate is open: start the member and keep it running
  bool stopped = false;  // `down`: stop it in order and leave it so
  bool fresh = false;    // nobody has data: this join may take rsync (galera.md 10.1)
  bool force_sst = false;     // its data are of another branch: it joins by a whole copy
  Epoch epoch = 0;       // the highest that the ledger knows
  NodeId bootstrap_node;         // who seeds in this epoch
  BootstrapMode bootstrap_mode = BootstrapMode::None;
  std::optional<Position> bootstrap_position;  // Set for SeedKind::From.
  std::string state_uuid;                 // pinned; empty before the first seed is Synced
  std::int64_t highest_seqno = -1;
  Epoch seqno_reset_epoch = 0;  // since its seed highest_seqno counts as told here, though it was higher
  std::uint64_t recovery_generation = 0;  // census: find the position again when this rises
  bool operator==(const GaleraSpec&) const = default;
};

}  // namespace skep::protocol
