// Declares the section `client`.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {
namespace {

constexpr Range kDrainRange = between(Duration{0}, std::chrono::minutes(10));

std::string allowed_clients_text(const std::optional<std::vector<std::string>>& allowed) {
  if (!allowed) return "";
  return allowed->empty() ? "[]" : join(*allowed, ", ");
}

}  // namespace

Settings client_settings(Config& config) {
  protocol::EndpointSpec& client = config.client;
  ClientTlsConfig& tls = config.client_tls;
  return {
      {.key = "client",
       .type = Type::Section,
       .description =
           "Every node runs HAProxy on its private address. Changing a port, the virtual IP or "
           "the image drains and restarts the proxies one at a time.",
       .starter =
           "Who may connect to the database. Skep sets up the nodes' firewalls accordingly."},
      {.key = "client.allow",
       .type = Type::List,
       .shown = allowed_clients_text(config.allowed_clients),
       .description =
           "Up to 64 IPv4 addresses and subnets that may reach the SQL ports, Consul's DNS and "
           "Docker's TLS port. The nodes always may.",
       .computed_default = "the nodes' private network",
       .examples = {"[10.0.9.0/24]"},
       .schema = R"({"maxItems": 64})",
       .starter = "by default the nodes' private network"},
      {.key = "client.publish",
       .type = Type::Flag,
       .member = &config.galera.publish,
       .apply = config.galera.publish ? ApplyBy::RestartMariaDb : ApplyBy::ClosePorts,
       .description =
           "If false, no host address has a database port and no proxy runs. Containers on the "
           "overlay network connect to writer.mariadb.service.consul or "
           "reader.mariadb.service.consul on port 3306.",
       .starter = "false keeps the database on the overlay network only"},
      {.key = "client.writer_port",
       .type = Type::Number,
       .range = kPortRange,
       .member = &client.writer_port,
       .apply = ApplyBy::RestartProxy,
       .description = "The port that leads to the writer."},
      {.key = "client.reader_port",
       .type = Type::Number,
       .range = kPortRange,
       .member = &client.reader_port,
       .apply = ApplyBy::RestartProxy,
       .description = "The port that spreads connections over the readers."},
      {.key = "client.tls",
       .type = Type::Section,
       .description = "The certificate that applications see."},
      {.key = "client.tls.names",
       .type = Type::List,
       .member = &tls.names,
       .description =
           "Up to 64 DNS names and IPv4 addresses that applications connect to. Skep's "
           "certificates are also valid for the nodes, the virtual IP and the Consul names.",
       .examples = {"[db.example.com]"},
       .schema = R"({"maxItems": 64})"},
      {.key = "client.tls.certificate",
       .type = Type::Text,
       .member = &tls.certificate_file,
       .description =
           "A PEM file with your own certificate and its chain. Also set `key`, `ca` and "
           "`names`. Each `skep up` validates the files and installs them online."},
      {.key = "client.tls.key",
       .type = Type::Text,
       .member = &tls.key_file,
       .description = "A PEM file with the certificate's unencrypted key."},
      {.key = "client.tls.ca",
       .type = Type::Text,
       .member = &tls.ca_file,
       .description = "A PEM file with the certificate's CA."},
      {.key = "client.drain_timeout",
       .type = Type::Timeout,
       .range = kDrainRange,
       .member = &client.drain_timeout,
       .description =
           "How long connections may stay on a node before planned work, or on the old writer "
           "after a switchover.",
       .examples = {"1m"}},
      {.key = "client.transaction_timeout",
       .type = Type::Timeout,
       .range = kDrainRange,
       .member = &client.transaction_timeout,
       .description = "How much longer they may stay in order to finish a transaction.",
       .examples = {"1m"}},
      {.key = "client.handover",
       .type = Type::Choice,
       .choices = {"overlap", "exclusive"},
       .member = &client.exclusive_handover,
       .shown = client.exclusive_handover ? "exclusive" : "",
       .apply = ApplyBy::RestartProxy,
       .description =
           "With `overlap`, the old and the new writer both take writes during a drain. With "
           "`exclusive`, new connections wait at the proxy until the old writer's have been "
           "closed, which begins at once. Use it for applications that rely on GET_LOCK."},
      {.key = "client.docker_bridge",
       .type = Type::Flag,
       .shown = client.bridge_address,
       .apply = ApplyBy::RestartProxy,
       .description =
           "If `true`, the containers of each node also reach the writer at 172.17.0.1:3306. If "
           "Docker's default bridge has another address, state it in `engine.settings.bip`.",
       .default_spelling = "false"},
      {.key = "client.virtual_ip",
       .type = Type::Address,
       .shown = client.virtual_ip,
       .apply = ApplyBy::RestartProxy,
       .description =
           "An unused IPv4 address that keepalived assigns to one node with a working proxy. The "
           "nodes must share a layer 2 network that allows VRRP and moving an address.",
       .examples = {"10.0.8.100"}},
      {.key = "client.image",
       .type = Type::Image,
       .member = &client.image,
       .apply = ApplyBy::RestartProxy,
       .description = "The image with HAProxy and keepalived."},
  };
}

}  // namespace skep::coordinator::config
