// The steps of the uninstaller. Each observe_*() adds to the baseline what the steps in its file
// need. Failures are recorded in the Host.

#pragma once

#include <string>

#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/uninstall/baseline.h"
#include "agent/uninstall/host.h"
#include "protocol/report/uninstall_report.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::uninstall {

// identity.cc

void observe_identity(Host& host, Baseline& baseline);
/// Restores the host name and /etc/hosts, except for what somebody else has changed since.
void restore_identity(Host& host, const Baseline& baseline, const protocol::NodeSpec& spec);

// network.cc

void observe_network(Host& host, Baseline& baseline);
/// Undoes what Docker leaves in the kernel and in firewalld. Docker must be stopped.
void restore_network(Host& host, const Baseline& baseline);
/// Given the output of iptables-save, returns the input for `iptables-restore --noflush` that
/// removes Docker's rules and chains, or "" if there are none.
std::string docker_rule_removal(const std::string& saved, bool restore_forward_policy);

// storage.cc

/// Returns the claimed disk, or nullopt if it is not attached.
std::optional<Disk> find_disk(Host& host, const Claim& claim);
/// Unmounts Skep's volumes and removes them from /etc/fstab.
void release_volumes(Host& host, const Claim& claim, const protocol::DiskSpec& spec);
/// Leaves the disk for a later `skep up`, and describes where the data is.
protocol::UninstallReport keep_disk(Host& host, const Claim& claim);
/// Zeroes the disk and gives up the claim. Refuses if the disk is missing, is in use or has been
/// put to another use.
protocol::UninstallReport erase_disk(Host& host, const Claim& claim);

// software.cc

void observe_software(Host& host, Baseline& baseline);
/// Removes the packages that Skep installed. Returns those that the host still needs.
Strings remove_packages(Host& host, const protocol::HostFacts& facts);
/// Removes the configuration, state and group that the removed packages have left.
void remove_leftovers(Host& host, const Baseline& baseline);
/// Enables and starts the host's own Docker again, if it was enabled or running.
void restore_units(Host& host, const Baseline& baseline);

// users.cc

/// Removes the accounts that reserve the containers' IDs. The containers must be gone.
void remove_service_users(Host& host);

// agent_files.cc

/// Stops the agent's service, so that it repairs nothing, even after a reboot.
void stop_agent(Host& host);
/// Deletes the agent. While a disk is claimed, keeps the records that belong to its data.
void remove_agent(Host& host);

}  // namespace skep::agent::uninstall
