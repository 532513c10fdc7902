// Declares the keys of an entry of `nodes`. A provider can add more.

#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings node_settings(NodeConfig& node) {
  return {
      {.key = "nodes.*.name",
       .type = Type::Text,
       .shown = kShownElsewhere,
       .description = "The node's host name. Required. A change replaces the node with a new one.",
       .schema = R"({"pattern": "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$", "maxLength": 56})"},
      {.key = "nodes.*.role",
       .type = Type::Choice,
       .choices = {"data", "arbitrator"},
       .member = &node.role,
       .apply = ApplyBy::Never,
       .description =
           "An arbitrator runs garbd instead of MariaDB: it votes, so that one of two data nodes "
           "may fail, but stores no data and accepts no clients. A cluster can have one, "
           "together with at least two data nodes. After an outage of all members, such a "
           "cluster needs the service or `skep up` to start again."},
      {.key = "nodes.*.zone",
       .type = Type::Text,
       .shown = node.zone,
       .apply = ApplyBy::RestartMariaDb,
       .description =
           "The rack or site with which the node can fail, as a name of lower-case letters, "
           "digits and hyphens. Give one to every node, or to none. Skep spreads the Consul "
           "servers and swarm managers over the zones, gives each zone a Galera segment, and "
           "warns if one has half of the votes. A change restarts that node's member.",
       .examples = {"rack-1"}},
      {.key = "nodes.*.disk",
       .type = Type::Text,
       .shown = node.disk,
       .apply = ApplyBy::NewDisk,
       .description =
           "The disk to format for Docker and MariaDB, such as /dev/vdb or a stable path in "
           "/dev/disk/by-id or /dev/disk/by-path.",
       .computed_default = "the only empty disk",
       .examples = {"/dev/vdb", "/dev/disk/by-id/virtio-data"},
       .schema = R"({"pattern": "^/dev/"})"},
      {.key = "nodes.*.address",
       .type = Type::Text,
       .shown = node.address,
       .description =
           "For an existing host: the IP address or DNS name that SSH connects to. Required."},
      {.key = "nodes.*.private_address",
       .type = Type::Address,
       .shown = node.private_address,
       .apply = ApplyBy::MovedHost,
       .description =
           "For an existing host: the address in `network.private` at which the other nodes "
           "reach this one.",
       .computed_default = "`address`, if it is in that network",
       .examples = {"10.0.8.21"}},
      {.key = "nodes.*.user",
       .type = Type::Text,
       .shown = node.user,
       .description =
           "For an existing host: the SSH user. Any but root needs sudo without a password."},
      {.key = "nodes.*.port",
       .type = Type::Number,
       .range = kPortRange,
       .member = &node.port,
       .description = "For an existing host: the SSH port."},
      {.key = "nodes.*.key",
       .type = Type::Text,
       .member = &node.key,
       .description =
           "For an existing host: the path of the SSH private key or, if ssh-agent holds that, "
           "of the public key. A key with a passphrase must be in the agent.",
       .computed_default = "the keys in the agent, and ssh's default keys"},
  };
}

}  // namespace skep::coordinator::config
