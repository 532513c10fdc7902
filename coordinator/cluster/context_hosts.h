// Loads a ClusterContext in two steps, because with `hosts_from` the nodes are not in skep.yaml.
//
// Nothing here runs the operator's command or reads the operator's file; inputs/host_inputs.h does.
// load_context() takes the recorded hosts, so it works when that source does not.

#pragma once

#include <optional>
#include <string>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/options/my_cnf.h"

namespace skep::coordinator {

/// Like load_context(), but with `hosts_from` the result has no nodes and an empty roster.
Result<ClusterContext> load_context_without_hosts(
    const std::string& config, ConfigFindings* findings = nullptr,
    const std::optional<options::FileSource>& option_files = std::nullopt);

/// Returns `context` with the hosts of `list` (config/host_list.h), which must not be empty. The
/// other parameters and the errors are those of load_context().
Result<ClusterContext> with_hosts(
    const ClusterContext& context, const std::string& list, ConfigFindings* findings = nullptr,
    const std::optional<options::FileSource>& option_files = std::nullopt);

/// Like with_hosts(), for the hosts that were last applied. Until the first `skep up` has applied
/// any, takes those that it has submitted. Fails with Reason::ConfigInvalid if there are none, or
/// with Reason::RootRequired if this user cannot read them. Without `hosts_from`, returns
/// `context`.
Result<ClusterContext> with_recorded_hosts(
    const ClusterContext& context, ConfigFindings* findings = nullptr,
    const std::optional<options::FileSource>& option_files = std::nullopt);

/// Saves the hosts of `context` for the request that is about to be submitted. Does nothing if
/// there is no host list, or if this user may only talk to the service.
Result<void> submit_hosts(const ClusterContext& context);

/// Returns the host list with which the skep.yaml `text` has the SHA-256 `digest`: the submitted
/// one, the applied one, or "". Returns nullopt if there is no such list.
std::optional<std::string> find_submitted_hosts(const ClusterContext& context,
                                                const std::string& text, const std::string& digest);

/// Like with_hosts(), for the hosts that the client of a request has seen. Its text had `digest`.
/// Fails with Reason::ServiceConfigDiffers if they are gone. Without a digest or without
/// `hosts_from`, this is with_recorded_hosts().
Result<ClusterContext> with_submitted_hosts(const ClusterContext& context,
                                            const std::string& digest, ConfigFindings* findings,
                                            const options::FileSource& option_files);

}  // namespace skep::coordinator
