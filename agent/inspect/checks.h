// The checks that a host can do by itself.

#pragma once

#include "agent/inspect/host.h"
#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::inspect {

/// Runs all of the checks below, and that of the memory.
CheckResults check_host(const Host& host);

CheckResult check_os(const Host& host);
CheckResult check_clock(const Host& host);
CheckResult check_modules(const Host& host, const packages::Facts& facts);

/// Checks the choice and size of the data disk, its mount points, and the system's free space.
CheckResults check_disks(const Host& host);
/// Warns of unencrypted swap and of Tang servers that do not answer, if disks are encrypted.
CheckResults check_encryption(const Host& host);

/// Simulates the installation of the missing packages, with metadata in the scratch directory.
CheckResult check_sources(const Host& host, packages::Facts facts);

/// Fails if the host has a daemon.json whose keys cannot be kept. Otherwise returns nothing.
CheckResults check_daemon_json(const Host& host);

/// Checks that each image without an archive can be pulled. Only warns if Docker does not respond.
CheckResults check_registries(const Host& host);

/// Checks that no account has an ID under which the containers run.
CheckResult check_users(const Host& host);
CheckResults check_ports(const Host& host);
/// Checks that the overlay subnet and Docker's bridge hide no network that the host can reach.
CheckResult check_subnets(const Host& host);

}  // namespace skep::agent::inspect
