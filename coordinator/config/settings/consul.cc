// Declares the section `consul`.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings consul_settings(Config& config) {
  protocol::ConsulSpec& consul = config.consul;
  return {
      {.key = "consul",
       .type = Type::Section,
       .description = "Consul, which provides service discovery and DNS.",
       .starter = "Consul, which provides service discovery and DNS."},
      {.key = "consul.image",
       .type = Type::Image,
       .member = &consul.image,
       .apply = ApplyBy::RestartConsul,
       .description =
           "The Consul image. Consul 1.8 has been out of support since 2021. For a current "
           "release, use hashicorp/consul.",
       .starter = "bundled, but out of support; or hashicorp/consul:VERSION"},
      {.key = "consul.datacenter",
       .type = Type::Text,
       .shown = consul.datacenter,
       .apply = ApplyBy::StoppedCluster,
       .description = "Consul's datacenter name.",
       .schema = R"({"pattern": "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"})",
       .starter = ""},
      {.key = "consul.servers",
       .type = Type::Text,
       .shown = std::to_string(config.max_servers),
       .apply = ApplyBy::ChangeRoles,
       .description =
           "How many nodes at most are Consul servers and swarm managers: 3 or 5. The others are "
           "Consul clients and swarm workers. Four nodes have three servers with either value. A "
           "change makes nodes take their new roles one at a time. That restarts their Consul, "
           "and in a classic swarm with managers also their Docker and MariaDB.",
       .examples = {"3"},
       .schema = R"({"enum": [3, 5], "type": null})",
       .starter = "or 3; any further nodes are Consul clients"},
      {.key = "consul.recursors",
       .type = Type::List,
       .shown = join(consul.recursors, ", "),
       .apply = ApplyBy::RestartConsul,
       .description = "A list of DNS servers to which Consul forwards other queries.",
       .computed_default = "the host's name servers, or `resolv.upstream`",
       .examples = {"[10.0.80.11]"},
       .schema = R"({"items": {"type": null, "$ref": "#/definitions/address"}})",
       .starter = "DNS servers for other names; by default the host's own"},
      {.key = "consul.register_containers",
       .type = Type::Flag,
       .member = &consul.register_containers,
       .description =
           "Whether each agent registers the published ports of other containers as services. "
           "The labels or variables SERVICE_NAME, SERVICE_TAGS and SERVICE_IGNORE apply, as in "
           "registrator.",
       .starter = "true registers other containers' published ports"},
  };
}

}  // namespace skep::coordinator::config
