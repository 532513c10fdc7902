#include "agent/clients/haproxy.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::haproxy {
namespace {

/// Lists frontends (1) and servers (4) as CSV.
constexpr const char* kShowStat = "show stat -1 5 -1";

/// The positions of the columns that we use. Source: HAProxy Management Guide, "CSV format".
struct Columns {
  std::size_t connections;
  std::size_t status;
  std::size_t address;
};

Columns find_columns(const std::vector<std::string>& header) {
  const auto index = [&](std::string_view name) {
    return static_cast<std::size_t>(std::ranges::find(header, name) - header.begin());
  };
  return {index("scur"), index("status"), index("addr")};
}

ServerState parse_server_state(std::string_view status) {
  if (status == "no check") return ServerState::Ready;
  return status.starts_with("DRAIN") ? ServerState::Draining : ServerState::Closed;
}

const Server* find_server(const Port& port, const NodeId& node) {
  const auto found = std::ranges::find(port.servers, node, &Server::node);
  return found == port.servers.end() ? nullptr : &*found;
}

/// `line` has the form "0x55: proto=tcpv4 src=10.77.0.1:40312 fe=writer be=writer srv=sw1 ...".
void add_client(const std::string& line, State& state) {
  Port& port = text_between(line, " fe=", " ") == "writer" ? state.writer : state.reader;
  const auto server =
      std::ranges::find(port.servers, NodeId(text_between(line, " srv=", " ")), &Server::node);
  if (server != port.servers.end()) server->clients.push_back(text_between(line, " src=", " "));
}

void open_server(const std::string& name, const Server* observed, const Server& desired,
                 std::vector<std::string>& commands) {
  if (observed == nullptr) {
    commands.push_back("add server " + name + " " + desired.address + " send-proxy-v2");
  } else if (observed->address != desired.address) {
    commands.push_back("set server " + name + " addr " +
                       join(split(desired.address, ':'), " port "));
  }
  if (observed == nullptr || observed->state != ServerState::Ready)
    commands.push_back("set server " + name + " state ready");
}

void retire_server(const std::string& name, const Server& observed, const Server* desired,
                   std::vector<std::string>& commands) {
  const ServerState state = desired == nullptr ? ServerState::Closed : desired->state;
  if (state == ServerState::Draining && observed.state != state)
    commands.push_back("set server " + name + " state drain");
  if (state != ServerState::Closed) return;
  if (observed.state != state || observed.connections > 0) {
    commands.push_back("set server " + name + " state maint");
    commands.push_back("shutdown sessions server " + name);
  } else if (desired == nullptr) {
    commands.push_back("del server " + name);
  }
}

void change_port(const std::string& port, const Port& observed, const Port& desired,
                 std::vector<std::string>& commands) {
  if (observed.listening && !desired.listening) commands.push_back("disable frontend " + port);
  for (const Server& server : desired.servers) {
    if (server.state != ServerState::Ready) continue;
    open_server(port + "/" + server.node.value, find_server(observed, server.node), server,
                commands);
  }
  for (const Server& server : observed.servers) {
    retire_server(port + "/" + server.node.value, server, find_server(desired, server.node),
                  commands);
  }
  if (!observed.listening && desired.listening) commands.push_back("enable frontend " + port);
}

}  // namespace

std::string source_addresses(const protocol::NodeSpec& spec) {
  std::string list;
  for (const auto& peer : spec.peers) list += (list.empty() ? "" : ",") + peer.private_address;
  return list;
}

CallProxy show_state() {
  return {.commands = {kShowStat}};
}

CallProxy show_clients() {
  return {.commands = {kShowStat, "show sess"}};
}

Result<State> read_state(const EffectResult& result) {
  ASSIGN_OR_RETURN(const auto response, as<ProxyResponse>(result));
  State state;
  std::optional<Columns> columns;
  int frontends = 0;
  for (const std::string& line : split_lines(response.text)) {
    if (line.starts_with("0x")) add_client(line, state);
    const std::vector<std::string> row = split(line, ',');
    if (line.starts_with("# pxname,svname,")) columns = find_columns(row);
    if (!columns ||
        row.size() <= std::max({columns->connections, columns->status, columns->address}))
      continue;
    if (row[0] != "writer" && row[0] != "reader") continue;
    Port& port = row[0] == "writer" ? state.writer : state.reader;
    const std::string& status = row[columns->status];
    if (row[1] == "FRONTEND") {
      port.listening = status == "OPEN" || status == "FULL";
      ++frontends;
    } else {
      port.servers.push_back({NodeId(row[1]), row[columns->address], parse_server_state(status),
                              parse_integer<std::uint32_t>(row[columns->connections]).value_or(0)});
    }
  }
  if (frontends == 2) return state;
  return Error{Code::Corrupt, "HAProxy does not list the writer port and the reader port"};
}

std::optional<CallProxy> change_state(const State& observed, const State& desired) {
  CallProxy call;
  change_port("writer", observed.writer, desired.writer, call.commands);
  change_port("reader", observed.reader, desired.reader, call.commands);
  if (call.commands.empty()) return std::nullopt;
  call.commands.emplace_back(kShowStat);
  return call;
}

}  // namespace skep::agent::haproxy
