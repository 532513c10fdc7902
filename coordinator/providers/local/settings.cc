// Declares the section `local`.

#include "coordinator/providers/local/config.h"

namespace skep::coordinator::config {

Settings local_settings(LocalConfig& settings) {
  return {
      {.key = "local",
       .type = Type::Section,
       .description = "Machines on this computer.",
       .starter = "The machines."},
      {.key = "local.machines",
       .type = Type::Choice,
       .choices = {"automatic", "vm", "container"},
       .member = &settings.machines,
       .apply = ApplyBy::NewMachine,
       .description =
           "`automatic` uses VMs if their image has been built and KVM works, and containers "
           "otherwise. `packaging/playground --system vm` builds it. A change to another kind "
           "than the existing machines have is refused.",
       .starter = "vm or container; automatic needs a VM image and KVM for vm"},
      {.key = "local.system",
       .type = Type::Text,
       .member = &settings.system,
       .apply = ApplyBy::NewMachine,
       .description =
           "What new machines run: `debian12`, `debian11` (the default with `swarm: classic`), "
           "`debian13`, `sid`, `el` (a stand-in for Rocky Linux 9), or the absolute path of a "
           "root file system with systemd and sshd. Any but the default implies containers. "
           "Build it first with `packaging/playground --system`.",
       .examples = {"debian11", "debian13", "sid", "el"},
       .schema = R"({"pattern": "^(debian1[123]|sid|el|/.*)$"})",
       .starter = "or debian11, debian13, el, or the path of a root file system"},
      {.key = "local.memory",
       .type = Type::Size,
       .range = at_least(mib(512)),
       .member = &settings.memory,
       .apply = ApplyBy::NewMachine,
       .description = "The memory of each VM.",
       .starter = "for each VM"},
      {.key = "local.cores",
       .type = Type::Number,
       .range = {1, 256},
       .member = &settings.cores,
       .apply = ApplyBy::NewMachine,
       .description = "The number of CPU cores of each VM.",
       .starter = "for each VM"},
      {.key = "local.disk",
       .type = Type::Size,
       .range = at_least(gib(2)),
       .member = &settings.disk,
       .apply = ApplyBy::NewMachine,
       .description = "The size of each machine's data disk.",
       .starter = "size of each machine's data disk"},
      {.key = "local.subnet",
       .type = Type::Subnet,
       .shown = settings.subnet,
       .apply = ApplyBy::NewMachine,
       .description = "The network between the machines, from /16 to /24.",
       .computed_default = "a free private /24, in 10.0.0.0/8 if possible",
       .examples = {"10.77.0.0/24"},
       .starter = "by default Skep picks a free subnet"},
  };
}

}  // namespace skep::coordinator::config
