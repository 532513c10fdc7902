// wsrep-notify: MariaDB's wsrep_notify_cmd. It records the server's state, marks the data directory
// of a member that was declared inconsistent, and wakes the agent.
//
// The server waits for this program during a view change, so it never waits for the agent and
// always exits with 0. It is linked statically, because it runs in any MariaDB image.

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <string>
#include <string_view>

#include "agent/clients/data_files.h"
#include "agent/clients/server_state.h"

namespace skep::agent::database {
namespace {

struct Notification {
  std::string status;   // "synced", "disconnecting", ...
  std::string primary;  // "yes" or "no"; empty if there is no view.
  // Paths in the container. Only tests override them.
  std::string socket = "/run/mysqld/skep-notify.sock";
  std::string data = "/var/lib/mysql";

  std::string run_file(std::string_view name) const {
    return socket.substr(0, socket.rfind('/') + 1).append(name);
  }
  std::string data_file(std::string_view name) const { return (data + "/").append(name); }
  bool data_has(std::string_view name) const {
    return ::access(data_file(name).c_str(), F_OK) == 0;
  }
};

Notification parse_arguments(int argc, char** argv) {
  Notification notification;
  for (int i = 1; i + 1 < argc; i += 2) {
    const std::string_view option = argv[i];
    // This option comes last, and the members choose their own names.
    if (option == "--members") break;
    if (option == "--status") notification.status = argv[i + 1];
    if (option == "--primary") notification.primary = argv[i + 1];
    if (option == "--to") notification.socket = argv[i + 1];
    if (option == "--datadir") notification.data = argv[i + 1];
  }
  return notification;
}

/// Returns the first 64 KiB of a file, or an empty string.
std::string read_text(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return {};
  std::array<char, 65'536> buffer{};
  const ssize_t size = ::read(file, buffer.data(), buffer.size());
  ::close(file);
  return {buffer.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

/// Writes and syncs a file. On a full disk, it leaves an empty file and returns false.
bool write_text(const std::string& path, std::string_view text) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (file < 0) return false;
  const bool written = ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  ::fsync(file);
  ::close(file);
  return written;
}

ServerState next_state(ServerState previous, const Notification& notification) {
  const std::string& status = notification.status;
  if (status == "disconnecting") return ServerState::Stopping;
  if (status == "disconnected") {
    if (previous == ServerState::Stopping) return previous;
    return notification.data_has(kTempTablespaceName) ? ServerState::Disconnected
                                                      : ServerState::NonPrimary;
  }
  if (notification.primary == "no") return ServerState::NonPrimary;
  if (status == "synced" || status == "donor") return ServerState::Synced;
  return notification.primary == "yes" ? ServerState::Joining : previous;
}

/// Galera zeroes the UUID of an inconsistent member and leaves the group (galera.md 2.10). The UUID
/// is also zero during DDL and SST, but then the server leaves only if told to, or if SST fails.
bool left_inconsistent(ServerState state, const Notification& notification) {
  const std::string grastate = read_text(notification.data_file(kGrastateName));
  if (grastate.find(protocol::kZeroUuid) == std::string::npos) return false;
  // During a shutdown, only the status file tells a lost vote from DDL.
  const std::string status_file = read_text(notification.run_file(kStatusFileName));
  if (reports_lost_vote(status_file)) return true;
  if (state != ServerState::Disconnected && state != ServerState::NonPrimary) return false;
  // Leaving removes the saved view. That shows a little earlier than "disconnected", which has to
  // wait for the appliers.
  const bool left = notification.status == "disconnected" ||
                    (notification.status == "connected" && !notification.data_has(kSavedViewName));
  if (!left || notification.data_has(kSstMarkerName)) return false;
  if (notification.data_has(kTempTablespaceName)) return true;
  // The server has not opened its database, so no client can have influenced its messages.
  return status_file.find("Reversing history") != std::string::npos;
}

/// Copies a file from the socket directory to the data directory, durably.
void save_marker(const Notification& notification, std::string_view from, std::string_view to) {
  write_text(notification.data_file(to), read_text(notification.run_file(from)));
  const int directory = ::open(notification.data.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0) return;
  ::fsync(directory);
  ::close(directory);
}

/// rsync does not flush what it has received, so a power cut would leave empty files.
void flush_volume(const Notification& notification) {
  const int directory = ::open(notification.data.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0) return;
  ::syncfs(directory);
  ::close(directory);
}

void record(const Notification& notification) {
  const std::string path = notification.run_file(kServerStateName);
  const ServerState previous = parse_server_state(read_text(path));
  const ServerState state = next_state(previous, notification);
  if (left_inconsistent(state, notification)) {
    save_marker(notification, kStatusFileName, kInconsistentName);
  }
  // An SST has deleted the marker that the start program wrote.
  if (notification.data_has(kTempTablespaceName) && !notification.data_has(kSeriesName)) {
    flush_volume(notification);
    save_marker(notification, kSeriesName, kSeriesName);
  }
  if (state == previous) return;
  const std::string temporary = path + ".new";
  // No state is better than a stale one.
  if (!write_text(temporary, serialize(state)) ||
      std::rename(temporary.c_str(), path.c_str()) != 0) {
    ::unlink(path.c_str());
  }
}

/// If the datagram is lost, the agent's next periodic probe finds the change.
void wake_agent(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return;
  path.copy(address.sun_path, path.size());
  const int descriptor = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return;
  ::sendto(descriptor, "v", 1, MSG_DONTWAIT | MSG_NOSIGNAL,
           reinterpret_cast<const sockaddr*>(&address), sizeof address);
  ::close(descriptor);
}

}  // namespace
}  // namespace skep::agent::database

int main(int argc, char** argv) {
  namespace database = skep::agent::database;
  const auto notification = database::parse_arguments(argc, argv);
  database::record(notification);
  database::wake_agent(notification.socket);
  return 0;
}
