// Declares the section `softlayer`.

#include "common/strings.h"
#include "coordinator/providers/softlayer/config.h"

namespace skep::coordinator::config {
namespace {

std::string disks_text(const std::vector<std::uint32_t>& gigabytes) {
  std::vector<std::string> sizes;
  for (const std::uint32_t size : gigabytes) sizes.push_back(std::to_string(size) + "GB");
  return join(sizes, ", ");
}

std::string route_check_text(const std::optional<ListenAddress>& server) {
  return server ? server->address + ":" + std::to_string(server->port) : "off";
}

PlanValues extra_entries(const SoftLayerConfig& settings) {
  PlanValues entries;
  for (const auto& [name, value] : settings.extra) entries[name] = {ApplyBy::NewMachine, value};
  return entries;
}

}  // namespace

Settings softlayer_settings(SoftLayerConfig& settings) {
  return {
      {.key = "softlayer",
       .type = Type::Section,
       .description =
           "Virtual servers from SoftLayer (IBM Cloud classic), which cost money. SoftLayer "
           "calls a virtual server a guest.",
       .starter = "The account, and the guests to order."},
      {.key = "softlayer.credentials",
       .type = Type::Section,
       .description =
           "Where to get the API key, which must never be written in skep.yaml. Required. Set "
           "exactly one of the following keys.",
       .schema = R"({"maxProperties": 1})",
       .starter = "or {environment: true}, or {command: [pass, show, softlayer]}"},
      {.key = "softlayer.credentials.file",
       .type = Type::Text,
       .member = &settings.credentials.file,
       .description =
           "A file in slcli's format, with the lines \"username = ...\" and \"api_key = ...\", "
           "or with \"iam_api_key = ...\" for an IBM Cloud key.",
       .examples = {"~/.softlayer"},
       .starter = "has the lines \"username = ...\" and \"api_key = ...\"",
       .initial = "~/.softlayer"},
      {.key = "softlayer.credentials.command",
       .type = Type::Command,
       .member = &settings.credentials.command,
       .secret = true,
       .description = "A command that prints such lines."},
      {.key = "softlayer.credentials.environment",
       .type = Type::Flag,
       .member = &settings.credentials.environment,
       .description = "If `true`, Skep reads SL_USERNAME and SL_API_KEY.",
       .computed_default = "not set"},
      {.key = "softlayer.domain",
       .type = Type::Text,
       .member = &settings.domain,
       .apply = ApplyBy::NewMachine,
       .description = "The DNS domain of the guests. Required.",
       .examples = {"example.com"},
       .starter = "",
       .initial = "example.com"},
      {.key = "softlayer.ssh_key",
       .type = Type::Text,
       .member = &settings.ssh_key,
       .apply = ApplyBy::NewMachine,
       .description =
           "The path of an SSH public key. The private key must have the same path without "
           "\".pub\".",
       .computed_default =
           "a key pair that Skep generates. `skep machine cancel` removes the key from the "
           "account only if Skep added it",
       .examples = {"~/.ssh/id_ed25519.pub"},
       .starter = "without this, Skep generates a key pair"},
      {.key = "softlayer.ssh_key_label",
       .type = Type::Text,
       .member = &settings.ssh_key_label,
       .apply = ApplyBy::NewMachine,
       .description =
           "The label under which Skep adds the key to the account. A key that the account "
           "already has keeps its label.",
       .computed_default = "\"skep CLUSTER\""},
      {.key = "softlayer.ssh_over",
       .type = Type::Choice,
       .choices = {"private", "public"},
       .member = &settings.ssh_over_public,
       .description = "The network that SSH uses.",
       .starter = "or public, which needs `trust_first_use: true`"},
      {.key = "softlayer.route_check",
       .type = Type::Text,
       .shown = route_check_text(settings.route_check),
       .description =
           "ADDRESS:PORT of a TCP server on the private network, or `off`. Skep orders a guest "
           "only if it can connect to this server or to one of the cluster's guests, through the "
           "jump host if there is one. The default is SoftLayer's name server.",
       .examples = {"off"},
       .starter = "must answer before anything is ordered; or off"},
      {.key = "softlayer.trust_first_use",
       .type = Type::Flag,
       .member = &settings.trust_first_use,
       .description =
           "Must be `true` for `ssh_over: public`, to accept that a guest's host key cannot be "
           "verified on the first connection."},
      {.key = "softlayer.user_data",
       .type = Type::Text,
       .member = &settings.user_data,
       .apply = ApplyBy::NewMachine,
       .description = "The path of a cloud-init file that starts with \"#cloud-config\".",
       .examples = {"cloud.yaml"},
       .starter = "a cloud-init file"},
      {.key = "softlayer.post_install",
       .type = Type::Text,
       .member = &settings.post_install,
       .apply = ApplyBy::NewMachine,
       .secret = true,
       .description = "The https:// URL of a script to run after provisioning.",
       .examples = {"https://example.com/script"},
       .schema = R"({"pattern": "^https://"})",
       .starter = ""},
      {.key = "softlayer.placement_group",
       .type = Type::Choice,
       .choices = {"auto", "required", "off"},
       .member = &settings.placement,
       .apply = ApplyBy::NewMachine,
       .description =
           "Whether guests are ordered into a placement group, so that they run on separate "
           "hypervisors. `auto` does without one if the account cannot create it, or if the "
           "cluster's other guests have none. `required` fails instead, and `off` never uses "
           "one.",
       .starter = "keeps the guests on separate hypervisors; or required, off"},
      {.key = "softlayer.tags",
       .type = Type::List,
       .member = &settings.tags,
       .apply = ApplyBy::NewMachine,
       .description = "A list of additional lower-case tags for the guests.",
       .starter = ""},
      {.key = "softlayer.extra",
       .type = Type::Map,
       .entries = extra_entries(settings),
       .apply = ApplyBy::NewMachine,
       .description =
           "A map of additional properties for the order. Write nested properties as a.b. The "
           "properties hostname, domain, userData and sshKeys are reserved.",
       .examples = {"{dedicatedAccountHostOnlyFlag: true}"},
       .schema = R"({"additionalProperties": {"type": ["string", "number", "boolean"]}})",
       .starter = ""},
      {.key = "softlayer.endpoint",
       .type = Type::Text,
       .member = &settings.endpoint,
       .description =
           "The API endpoint: `public`, `private`, or an https:// URL that ends in /rest/v3.1/.",
       .examples = {"private"},
       .starter = "the API endpoint: public, private or a URL"},
      {.key = "softlayer.token_endpoint",
       .type = Type::Text,
       .member = &settings.token_endpoint,
       .description = "The URL of the IAM token service.",
       .computed_default = "IBM's public one",
       .examples = {"https://private.iam.cloud.ibm.com/identity/token"}},
      {.key = "softlayer.proxy",
       .type = Type::Text,
       .member = &settings.proxy,
       .secret = true,
       .description = "The URL of a proxy for API calls. Proxy environment variables are ignored.",
       .examples = {"http://proxy.example.com:3128"},
       .starter = ""},
      {.key = "softlayer.ca",
       .type = Type::Text,
       .member = &settings.ca,
       .description = "The path of a CA bundle for API calls.",
       .computed_default = "the system's",
       .examples = {"/etc/ssl/company-ca.pem"},
       .starter = ""},
  };
}

Settings guest_settings(GuestShape& shape) {
  return {
      {.key = "softlayer.datacenter",
       .type = Type::Text,
       .member = &shape.datacenter,
       .apply = ApplyBy::NewMachine,
       .description = "The datacenter, such as tor01. Required.",
       .examples = {"tor01"},
       .starter = "",
       .initial = "tor01",
       .per_node = true},
      {.key = "softlayer.cores",
       .type = Type::Number,
       .range = {1, 256},
       .member = &shape.cores,
       .apply = ApplyBy::NewMachine,
       .description = "The number of CPU cores of a guest.",
       .starter = "or replace cores and memory with `flavor: B1_2X4X25`",
       .per_node = true},
      {.key = "softlayer.memory",
       .type = Type::Size,
       .range = at_least(gib(1)),
       .member = &shape.memory,
       .apply = ApplyBy::NewMachine,
       .description = "The memory of a guest.",
       .starter = "",
       .per_node = true},
      {.key = "softlayer.flavor",
       .type = Type::Text,
       .member = &shape.flavor,
       .apply = ApplyBy::NewMachine,
       .description = "A preset size such as B1_1X2X25, instead of `cores` and `memory`.",
       .examples = {"B1_1X2X25"},
       .per_node = true},
      {.key = "softlayer.os",
       .type = Type::Text,
       .member = &shape.os,
       .apply = ApplyBy::NewMachine,
       .description = "The operating system code, such as DEBIAN_13_64.",
       .computed_default =
           "chosen from what is on sale, preferably Rocky Linux 9. `skep plan` shows the choice",
       .examples = {"ROCKYLINUX_9_64", "DEBIAN_13_64"},
       .starter = "by default Skep chooses from what is on sale",
       .per_node = true},
      {.key = "softlayer.image",
       .type = Type::Text,
       .member = &shape.image,
       .apply = ApplyBy::NewMachine,
       .description = "The global identifier of an image template, instead of `os`.",
       .per_node = true},
      {.key = "softlayer.boot_disk",
       .type = Type::Size,
       .shown = disks_text({shape.boot_disk_gb}),
       .apply = ApplyBy::NewMachine,
       .description = "The size of the boot disk.",
       .starter = "",
       .per_node = true},
      {.key = "softlayer.disks",
       .type = Type::List,
       .shown = disks_text(shape.disks_gb),
       .apply = ApplyBy::NewMachine,
       .description = "The sizes of one to four additional disks. Skep formats one of them.",
       .examples = {"[100GB, 200GB]"},
       .schema = R"({
           "items": {"type": null, "$ref": "#/definitions/size"},
           "minItems": 1,
           "maxItems": 4})",
       .starter = "additional disks; Skep formats one of them",
       .per_node = true},
      {.key = "softlayer.storage",
       .type = Type::Choice,
       .choices = {"san", "local"},
       .member = &shape.local_disks,
       .apply = ApplyBy::NewMachine,
       .description = "The kind of disks.",
       .starter = "or local",
       .per_node = true},
      {.key = "softlayer.nic_mbps",
       .type = Type::Number,
       .range = {1, 10000},
       .member = &shape.nic_mbps,
       .apply = ApplyBy::NewMachine,
       .description = "The network port speed in Mbit/s.",
       .starter = "",
       .per_node = true},
      {.key = "softlayer.billing",
       .type = Type::Choice,
       .choices = {"monthly", "hourly"},
       .member = &shape.hourly,
       .apply = ApplyBy::NewMachine,
       .description = "How guests are billed.",
       .starter = "or monthly",
       .per_node = true},
      {.key = "softlayer.private_only",
       .type = Type::Flag,
       .member = &shape.private_only,
       .apply = ApplyBy::NewMachine,
       .description = "If `true`, guests get no public address.",
       .starter = "true orders guests without a public address",
       .per_node = true},
      {.key = "softlayer.private_vlan",
       .type = Type::Number,
       .range = {.min = 1},
       .member = &shape.private_vlan,
       .apply = ApplyBy::NewMachine,
       .description = "SoftLayer's ID of the private VLAN, not its VLAN number.",
       .computed_default = "chosen by SoftLayer",
       .examples = {"7654321"},
       .starter = "the VLAN's ID, not its number",
       .per_node = true},
      {.key = "softlayer.public_vlan",
       .type = Type::Number,
       .range = {.min = 1},
       .member = &shape.public_vlan,
       .apply = ApplyBy::NewMachine,
       .description =
           "SoftLayer's ID of the public VLAN, not its VLAN number. It needs `private_vlan`.",
       .computed_default = "chosen by SoftLayer",
       .examples = {"1234567"},
       .starter = "needs private_vlan",
       .per_node = true},
  };
}

}  // namespace skep::coordinator::config
