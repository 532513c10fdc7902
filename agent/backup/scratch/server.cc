#include "agent/backup/scratch/server.h"

#include "agent/backup/mariadb/tool_errors.h"

namespace skep::backup {
namespace {

constexpr Duration kSocketCheckInterval{10};
/// A client can notice the end of the server before Docker reports it.
constexpr Duration kServerExitDelay{3'000};

}  // namespace

Result<ScratchServer> ScratchServer::start(Container& container, const ScratchDirectory& scratch,
                                           std::vector<std::string> options) {
  options.insert(options.begin(), "mariadbd");
  ASSIGN_OR_RETURN(auto tool, container.launch(options));
  ScratchServer server(container, std::move(tool));
  // The server writes this file once its socket listens. Clients then wait until it is ready.
  const std::string pid_file = scratch.temporary() + "/mysqld.pid";
  while (::access(pid_file.c_str(), F_OK) != 0) {
    if (server.server_->exits_within(kSocketCheckInterval)) return server.exit_error();
  }
  return server;
}

Result<std::vector<SqlRow>> ScratchServer::query(std::string_view sql) {
  auto rows = container_->query(sql);
  if (!rows && server_->exits_within(kServerExitDelay)) return exit_error();
  return rows;
}

Result<void> ScratchServer::stop() {
  const auto asked = container_->query("SHUTDOWN");
  if (!asked && !server_->exits_within(kServerExitDelay)) return asked.error();
  return server_->wait();
}

Error ScratchServer::exit_error() {
  const auto ended = server_->wait();
  return ended ? tool_error("mariadbd", std::nullopt, "") : blame_backup(ended.error());
}

}  // namespace skep::backup
