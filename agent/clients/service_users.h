// The host accounts under which the containers run.
//
// Containers share the host's user IDs, and the ID 999 of MariaDB's images usually belongs to one
// of the host's daemons. Neither useradd nor systemd assigns IDs between 60706 and 61183.
// Source: systemd, "Users, Groups, UIDs and GIDs on systemd Systems".

#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace skep::agent {

// Each number is both a uid and a gid.

constexpr std::uint32_t kDatabaseUser = 60901;  // MariaDB and garbd.
constexpr std::uint32_t kConsulUser = 60902;
constexpr std::uint32_t kProxyUser = 60903;
constexpr std::uint32_t kProbeUser = 60904;
constexpr std::uint32_t kManagerUser = 60905;  // The manager of a classic swarm.
constexpr std::uint32_t kBackupUser = 60906;   // restic.

/// Tells the start program which ID to give to the user `mysql` of its container.
constexpr const char* kDatabaseUserVariable = "SKEP_MYSQL_ID";

/// The path of agent/cmd/run_as.cc, on the host and in the containers that use it.
constexpr const char* kLauncher = "/opt/skep/share/skep-run-as";

struct ServiceUser {
  std::string_view name;  // Of both the user and its group.
  std::uint32_t id = 0;
};

constexpr std::array<ServiceUser, 6> kServiceUsers{{{"skep-db", kDatabaseUser},
                                                    {"skep-consul", kConsulUser},
                                                    {"skep-proxy", kProxyUser},
                                                    {"skep-probe", kProbeUser},
                                                    {"skep-swarm", kManagerUser},
                                                    {"skep-backup", kBackupUser}}};

}  // namespace skep::agent
