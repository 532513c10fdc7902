// Declares the top-level keys that are not sections.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings general_settings(Config& config) {
  return {
      {.key = "cluster",
       .type = Type::Text,
       .shown = config.cluster,
       .apply = ApplyBy::Never,
       .description =
           "The name of the cluster: up to 32 lower-case letters, digits and hyphens. Required.",
       .examples = {"vega"},
       .schema = R"({"pattern": "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$", "maxLength": 32})"},
      // The choices and the default come from providers/registry.h.
      {.key = "provider",
       .type = Type::Text,
       .shown = config.provider,
       .apply = ApplyBy::NewMachine,
       .description = "Where the machines come from."},
      {.key = "recover",
       .type = Type::Choice,
       .choices = {"auto", "ask"},
       .member = &config.recover,
       .description =
           "What happens after an outage of all members. With `auto`, Skep bootstraps from the "
           "most advanced node once every node is reachable and none has been Primary for over a "
           "minute. With `ask`, it waits for `skep recover`. If a node is unreachable, it always "
           "waits.",
       .starter =
           "After an outage of all nodes, `auto` restarts the cluster from the node with the "
           "newest data once every node is back. `ask` waits for you to run `skep recover`."},
      {.key = "slow_member",
       .type = Type::Choice,
       .choices = {"auto", "eject", "report"},
       .member = &config.slow_member,
       .description =
           "What the service does about a member that holds back the commits of all, because it is "
           "slow or because it or its link keeps failing. `eject` "
           "stops it for a while, and `report` only reports it. `auto` ejects it if at least "
           "three nodes remain, because with fewer, one more crash would stop all writes. In a "
           "larger cluster, neither value ejects a member if the loss of one zone would then "
           "stop the cluster.",
       .starter =
           "`eject` stops a member for a while if it holds back the others, and `report` only "
           "reports it. `auto` ejects it if at least three nodes remain."},
      {.key = "single_writer",
       .type = Type::Flag,
       .member = &config.client.single_writer,
       .apply = ApplyBy::RestartProxy,
       .description =
           "If `true`, the writer port behaves like one MariaDB server through every failover and "
           "switchover: reads see all acknowledged commits, GET_LOCK has one holder, and "
           "AUTO_INCREMENT steps by 1. The other members give applications read-only sessions. "
           "A change also restarts the members, one at a time.",
       .starter =
           "The writer port behaves like one MariaDB server, and the other members are read-only "
           "for applications. With `false`, every member takes writes, as in stock Galera.",
       .initial = "true"},
      {.key = "corrupt_member",
       .type = Type::Choice,
       .choices = {"report", "resync"},
       .member = &config.resyncs_corrupt_member,
       .description =
           "What the service does about a member that cannot read one of its tables, or cannot "
           "start on its files. Either way, that member gets no clients while another is usable. "
           "`resync` also sets its data aside and copies it from another member, if all others "
           "are sound and there is space for both copies. That happens at most once a day.",
       .starter =
           "`resync` gives a member with corrupt files a new copy of the data, and keeps the "
           "old one. `report` leaves that to you.",
       .initial = "resync"},
      {.key = "drift",
       .type = Type::Choice,
       .choices = {"repair", "report"},
       .member = &config.report_drift,
       .description =
           "What happens when a node is changed by hand. `repair` reverts the change, one node "
           "at a time if that is disruptive. `report` only reports it.",
       .starter =
           "When a node is changed by hand, `repair` reverts the change. `report` only reports "
           "it."},
      {.key = "swarm",
       .type = Type::Choice,
       .choices = {"native", "classic"},
       .member = &config.swarm,
       .apply = ApplyBy::Rebuild,
       .description =
           "`native` is Docker's swarm mode. `classic` is the older swarm that keeps its state "
           "in Consul. It needs Docker 20.10 or older, is out of support, and lacks the "
           "protections that `skep check` lists. A change needs `skep rebuild` once Consul has "
           "started.",
       .starter =
           "`native` is Docker's swarm mode. `classic` is the older swarm on Consul. It needs "
           "Docker 20.10, and is out of support. A later change needs `skep rebuild`."},
      {.key = "motd",
       .type = Type::Text,
       .shown = join(config.motd, "\\n"),
       .description =
           "A banner of up to 4 KiB for logins on the nodes. It is written to "
           "`/etc/motd.d/skep`, which `pam_motd`(8) shows, except on Enterprise Linux 7.",
       .schema = R"({"maxLength": 4096})"},
      {.key = "nodes",
       .type = Type::Section,
       .description =
           "A list of up to 64 nodes. Required, unless `hosts_from` supplies it. "
           "Use an odd number: the cluster serves only while "
           "a majority is up. Each entry is a host name, or a map with the following keys. "
           "Reordering the list does not change a node's overlay address. A name has at most 56 "
           "characters, and must not end in `-gen` and a number, as the names of replacement "
           "machines do. After you delete a node, `skep up` asks for confirmation and removes "
           "its machine; see `/usr/share/doc/skep/scaling.md`.",
       .schema = R"({
           "type": "array",
           "items": {"type": ["string", "object"], "required": ["name"],
                     "pattern": "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$", "maxLength": 56},
           "minItems": 1,
           "maxItems": 64})"},
  };
}

}  // namespace skep::coordinator::config
