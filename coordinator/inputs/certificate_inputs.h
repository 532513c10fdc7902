// Reads the certificate, key and CA that `client.tls` refers to, with the operator's permissions.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns the contents of the files, which are empty if `tls` names none. Fails with a reason of
/// x509::find_defect() unless they are valid at `now` for all of `tls.names`. The message names the
/// file at fault.
Result<x509::Identity> read_certificate_inputs(const ClientTlsConfig& tls, Utc now);

/// Validates the files, and those of the console. Like the functions below, it leaves them alone if
/// this user may only talk to the service.
Result<void> check_certificate_inputs(const ClusterContext& context);

/// Validates the files and copies them to the state directory for `skep up`.
Result<void> copy_certificate_inputs(const ClusterContext& context);

/// Validates the files, and appends a line if they differ from those in use under `applied`.
Result<void> add_certificate_change(const ClusterContext& context, ClientTlsConfig applied,
                                    std::vector<PlanLine>& lines);

}  // namespace skep::coordinator
