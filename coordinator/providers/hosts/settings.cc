// Declares the section `hosts_from`.

#include "common/strings.h"
#include "coordinator/providers/hosts/config.h"

namespace skep::coordinator::config {

Settings hosts_from_settings(HostsFrom& source) {
  const Settings table{
      {.key = "hosts_from",
       .type = Type::Section,
       .description =
           "For the hosts provider: a command or a file that supplies `nodes` as JSON, and "
           "optionally `host_keys` and the `spares` of `auto_replace`. `skep check`, `skep plan` "
           "and `skep up` read it each time. The service, and commands such as `skep status`, use "
           "the hosts that were last applied. See `/usr/share/doc/skep/hosts-from.md`."},
      {.key = "hosts_from.command",
       .type = Type::Command,
       .member = &source.command,
       .description = "A program that prints the JSON, and its arguments. It runs without a shell, "
                      "in the directory of `skep.yaml`. Set either this or `file`.",
       .examples = {"[tofu, output, -json]"}},
      {.key = "hosts_from.file",
       .type = Type::Text,
       .member = &source.file,
       .description = "The path of a file with the JSON.",
       .examples = {"hosts.json"}},
      {.key = "hosts_from.output",
       .type = Type::Text,
       .member = &source.output,
       .description = "If the JSON has all outputs of OpenTofu or Terraform: the name of the one "
                      "with the hosts. Skep neither stores nor shows the others."},
      {.key = "hosts_from.timeout",
       .type = Type::Timeout,
       .range = between(std::chrono::seconds(1), std::chrono::minutes(10)),
       .member = &source.timeout,
       .description = "How long the command may take."},
      {.key = "hosts_from.user",
       .type = Type::Text,
       .member = &source.user,
       .description = "The SSH user of each node for which the JSON has none."},
      {.key = "hosts_from.port",
       .type = Type::Number,
       .range = kPortRange,
       .member = &source.port,
       .description = "The SSH port of each node for which the JSON has none."},
      {.key = "hosts_from.key",
       .type = Type::Text,
       .member = &source.key,
       .description = "The path of the SSH key for all nodes. The JSON cannot name one.",
       .computed_default = "the keys in the agent, and ssh's default keys",
       .examples = {"~/.ssh/id_ed25519"}},
      {.key = "hosts_from.disk",
       .type = Type::Text,
       .member = &source.disk,
       .apply = ApplyBy::NewDisk,
       .description = "The disk to format on each node for which the JSON has none.",
       .computed_default = "the only empty disk",
       .examples = {"/dev/vdb"}},
  };
  return shown_if(source.is_set(), table);
}

}  // namespace skep::coordinator::config
