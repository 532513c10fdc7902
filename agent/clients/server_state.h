// The files in which wsrep-notify records what MariaDB is doing. Unlike MariaDB's log, they cannot
// be forged by a client, and unlike SQL they work when the server rejects the agent or has exited.
// Header-only, because wsrep-notify links no library.
//
// wsrep-notify is Skep's wsrep_notify_cmd, which MariaDB runs when its Galera state changes. The
// start program is the container's entry point, which launches MariaDB.

#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace skep::agent::database {

enum class ServerState : std::uint8_t {
  Unknown,       // The start program is still running, or the server is bootstrapping.
  Connecting,    // The start program has launched a server that has to find the cluster.
  Joining,       // In a Primary Component, but not Synced yet.
  Synced,        // Includes donors.
  NonPrimary,    // Not in a Primary Component.
  Disconnected,  // It had opened its database, and left the cluster without a shutdown request.
  Stopping,      // It was asked to shut down.
};

/// The file in the socket directory that holds the ServerState since the container last started.
inline constexpr std::string_view kServerStateName = "skep-state";
inline constexpr std::string_view kServerStatePath = "/run/skep/mysqld/skep-state";
/// MariaDB's wsrep_status_file, in the same directory (galera.md 1.6).
inline constexpr std::string_view kStatusFileName = "wsrep-status.json";
inline constexpr std::string_view kStatusFilePath = "/run/skep/mysqld/wsrep-status.json";
/// Marks a data directory that Galera declared inconsistent (galera.md 2.10), or that is otherwise
/// known to differ. It holds a copy of the status file, if wsrep-notify wrote it. While
/// grastate.dat has a UUID, the member may still join, but only by IST.
inline constexpr std::string_view kInconsistentName = "skep-inconsistent";
/// The release series, such as "11.8\n". In the socket directory it is that of the running server,
/// and in the data directory that of the last server that opened the data.
inline constexpr std::string_view kSeriesName = "skep-series";

inline constexpr std::array<std::string_view, 7> kServerStateTexts{
    "", "connecting\n", "joining\n", "synced\n", "non-primary\n", "disconnected\n", "stopping\n"};

/// Returns the contents of the state file.
constexpr std::string_view serialize(ServerState state) {
  return kServerStateTexts[static_cast<std::size_t>(state)];
}

/// Returns Unknown for anything that serialize() does not produce.
constexpr ServerState parse_server_state(std::string_view text) {
  for (std::size_t i = 0; i < kServerStateTexts.size(); ++i) {
    if (text == kServerStateTexts[i]) return static_cast<ServerState>(i);
  }
  return ServerState::Unknown;
}

/// Returns whether the server is known to have lost or left its Primary Component.
constexpr bool is_outside_primary(ServerState state) {
  return state == ServerState::NonPrimary || state == ServerState::Disconnected ||
         state == ServerState::Stopping;
}

/// Returns whether a status file reports a lost consistency vote (galera.md 2.10). Text from a
/// client cannot match, because the quotes in it are escaped.
constexpr bool reports_lost_vote(std::string_view status_file) {
  const std::string_view errors = status_file.substr(0, status_file.find(R"("warnings": [)"));
  // The write set failed only here, or succeeded only here.
  return errors.find(R"("msg": "WSREP: Inconsistency detected: )") != std::string_view::npos ||
         errors.find(R"("msg": "WSREP: Vote 0 (success) on )") != std::string_view::npos;
}

}  // namespace skep::agent::database
