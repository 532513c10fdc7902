#include "coordinator/render/credentials.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/render/driver_settings.h"

namespace skep::coordinator {
namespace {

/// Returns whether `c` needs no quoting, both in a URL (RFC 3986, 2.3) and in a shell.
bool is_unreserved(char c) {
  return is_letter_digit_or("._-", c);
}

/// Quotes `text` for a part of a URL.
std::string percent_encoded(const std::string& text) {
  std::string encoded;
  for (const char c : text) {
    encoded += is_unreserved(c) ? std::string(1, c)
                                : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return encoded;
}

std::string login_url(const ClientLogin& login, const Secret& password) {
  if (login.hosts.empty()) return "";
  return fmt::format("mysql://{}:{}@{}:{}/{}", percent_encoded(login.user),
                     percent_encoded(password.reveal()), login.hosts.front(), login.port,
                     percent_encoded(login.database));
}

std::string mariadb_command(const ClientLogin& login, const std::string& password_word) {
  std::string command = fmt::format("mariadb -h {} -P {} -u {} -p{}", login.hosts.front(),
                                    login.port, login.user, password_word);
  if (!login.ca_file.empty())
    command += " --ssl-ca=" + shell_word(login.ca_file) + " --ssl-verify-server-cert";
  return trim_right(command + " " + shell_word(login.database));
}

std::string connect_heading(const ClientLogin& login) {
  if (!login.overlay_only) return "Connect with:";
  return "Connect from a container on the network " + protocol::NetworkSpec{}.name + " with:";
}

/// Only a declared database is known to exist, and a login to a missing one would fail.
std::string default_database(const Config& config, const protocol::UserSpec& user) {
  for (const protocol::GrantSpec& grant : user.grants) {
    const bool reads_all =
        grant.database == "*" && (contains(grant.privileges, "SELECT") ||
                                  contains(grant.privileges, protocol::kAllPrivileges));
    if (contains(grant.privileges, "USAGE")) continue;
    for (const protocol::DatabaseSpec& schema : config.accounts.spec.databases) {
      if (reads_all || schema.name == grant.database) return schema.name;
    }
  }
  return "";
}

}  // namespace

Result<ClientLogin> client_login(const Config& config, const View& view,
                                 const protocol::UserSpec& user, const std::string& ca_file) {
  ClientLogin login{.user = user.name,
                    .port = config.client.writer_port,
                    .reader_port = config.client.reader_port,
                    .database = default_database(config, user),
                    .ca_file = config.security.tls ? ca_file : "",
                    .server_name = protocol::kWriterName,
                    .drain_timeout = config.client.drain_timeout};
  if (!config.galera.publish) {
    login.hosts = {protocol::kWriterName};
    login.port = login.reader_port = protocol::kOverlayClientPort;
    login.overlay_only = true;
    return login;
  }
  if (has_supplied_certificate(config)) {
    login.hosts = config.client_tls.names;
    login.server_name = login.hosts.front();
    return login;
  }
  if (!config.client.virtual_ip.empty()) login.hosts.push_back(config.client.virtual_ip);
  for (const bool wanted : {true, false}) {
    for (const NodeView& node : view.nodes) {
      const bool serving = node.stage == protocol::Stage::Serving &&
                           node.condition == NodeCondition::None &&
                           node.maintenance == Maintenance::None;
      if (serving == wanted && !node.address.empty()) login.hosts.push_back(node.address);
    }
  }
  if (!login.hosts.empty()) return login;
  return refusal(Reason::ClusterNotCreated, "no node has an address yet", {.fix = {"skep up"}});
}

std::string credentials_text(const ClientLogin& login, const Secret& password) {
  const std::string readers = login.overlay_only
                                  ? fmt::format("readers: {}", protocol::kReaderName)
                                  : fmt::format("reader port: {}", login.reader_port);
  const char* tls_hint =
      login.ca_file.empty()
          ? ""
          : "Error 1045 (access denied) can mean that the client did not use TLS.\n";
  return fmt::format(
      "User      {}\nPassword  {}\nHosts     {}\nPort      {} ({})\nDatabase  {}\n"
      "CA file   {}\n\nFor an application, add --format {}.\n{}\n{}\n  {}\n",
      login.user, password.reveal(), join(login.hosts, ", "), login.port, readers,
      login.database.empty() ? "-" : login.database,
      login.ca_file.empty() ? "- (TLS is off)" : login.ca_file, join(driver_formats(), " | "),
      tls_hint, connect_heading(login), mariadb_command(login, shell_word(password.reveal())));
}

void credentials_fields(Fields& f, const View& view, const ClientLogin& login,
                        const Secret& password) {
  f.envelope("credentials", view.cluster, view.at);
  f("user", login.user);
  f("password", password.reveal());
  f("hosts", login.hosts,
    "The virtual IP, the serving nodes, then the others. With a supplied certificate, "
    "client.tls.names.");
  f("port", login.port, "The writer port.");
  f("reader_port", login.reader_port);
  f("database", login.database, "Empty if the user has no grant on a declared database.");
  f("ca_file", login.ca_file,
    "The absolute path of the CA certificates to trust. Empty if TLS is off.");
  f("url", login_url(login, password), "It has no TLS options, which the client must add.");
}

std::string connect_hint_text(const Config& config, const View& view, const std::string& ca_file,
                              const std::string& skep, bool needs_sudo) {
  if (config.accounts.spec.users.empty()) return "";
  const auto login = client_login(config, view, config.accounts.spec.users.front(), ca_file);
  if (!login) return "";
  if (login->overlay_only) {
    return fmt::format(
        "\nThe database is only on the overlay network. See:\n  {}{} credentials {}\n",
        needs_sudo ? "sudo " : "", skep, login->user);
  }
  const std::string password =
      fmt::format("\"$({} credentials {} --password-only)\"", skep, login->user);
  const std::string command = mariadb_command(*login, password);
  // sudo logs its arguments, so the password must be fetched inside it.
  return "\nConnect with:\n  " + (needs_sudo ? "sudo sh -c " + shell_word(command) : command) +
         "\n";
}

std::string shell_word(const std::string& text) {
  if (std::ranges::all_of(text, [](char c) { return is_unreserved(c) || c == '/'; })) return text;
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

}  // namespace skep::coordinator
