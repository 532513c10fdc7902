#include "tests/fakes/fake_proxy.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::fakes {
namespace {

std::string proxy_statistics(const std::string& name, const agent::haproxy::Port& port) {
  constexpr const char* kStatus[] = {",no check,", ",DRAIN,", ",MAINT,"};
  std::string text = name + (port.listening ? ",FRONTEND,0,OPEN,,\n" : ",FRONTEND,0,PAUSED,,\n");
  for (const auto& server : port.servers) {
    text += name + "," + server.node.value + "," + std::to_string(server.connections) +
            kStatus[static_cast<int>(server.state)] + server.address + ",\n";
  }
  return text;
}

std::string proxy_sessions(const std::string& name, const agent::haproxy::Port& port) {
  std::string text;
  for (const auto& server : port.servers) {
    for (const std::string& client : server.clients)
      text += "0x1: proto=tcpv4 src=" + client + " fe=" + name + " srv=" + server.node.value +
              " ts=0\n";
  }
  return text;
}

}  // namespace

FakeProgram::RunResult FakeProxy::start(const std::string& /*name*/,
                                        const std::vector<std::string>& /*command*/) {
  running_ = true;
  state_ = {.writer = {.listening = true}, .reader = {.listening = true}};
  return {};
}

int FakeProxy::stop(const std::string& /*name*/, StopMode mode) {
  running_ = frozen_ = false;
  state_ = {};
  return mode == StopMode::Graceful ? 143 : 137;
}

agent::EffectResult FakeProxy::handle(const agent::CallProxy& call) {
  if (!running_) return Error{Code::Unavailable, "connection refused"};
  if (frozen_) return Error{Code::TimedOut, "HAProxy did not respond"};
  agent::ProxyResponse response;
  for (const std::string& command : call.commands) response.text += run(split(command, ' '));
  return response;
}

std::string FakeProxy::run(const std::vector<std::string>& command) {
  using enum agent::haproxy::ServerState;
  const std::string& verb = command.at(0);
  if (command.at(1) == "sess")
    return proxy_sessions("writer", state_.writer) + proxy_sessions("reader", state_.reader);
  if (verb == "show") {
    return "# pxname,svname,scur,status,addr,\n" + proxy_statistics("writer", state_.writer) +
           proxy_statistics("reader", state_.reader);
  }
  const auto target = split(command.at(verb == "shutdown" ? 3 : 2), '/');
  auto& port = target.at(0) == "writer" ? state_.writer : state_.reader;
  if (command[1] == "frontend") {
    port.listening = verb == "enable";
    return "";
  }
  const NodeId node(target.at(1));
  const auto server = std::ranges::find(port.servers, node, &agent::haproxy::Server::node);
  if (verb == "add") {
    if (server != port.servers.end()) return "Already exists a server with the same name.\n";
    port.servers.push_back({node, command.at(3), Closed});
    return "New server registered.\n";
  }
  if (server == port.servers.end()) return "No such server.\n";
  if (verb == "del") {
    if (server->state != Closed || server->connections > 0) return "Server is in use.\n";
    port.servers.erase(server);
  } else if (verb == "shutdown") {
    server->connections = 0;
    server->clients.clear();
  } else if (command.at(3) == "addr") {
    server->address = command.at(4) + ":" + command.at(6);
  } else {
    server->state = command.at(4) == "ready" ? Ready : command[4] == "drain" ? Draining : Closed;
  }
  return "";
}

}  // namespace skep::fakes
