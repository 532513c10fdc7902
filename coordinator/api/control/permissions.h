// What a member of the group skep may ask of the service. Root and the service's own user may ask
// for everything. packaging/docs/service.md has the table for operators.
//
// A member may watch the cluster, and stop, start and restart what root has set up. A member may
// not delete or change data, name a host, spend money or replace a credential.

#pragma once

#include "common/json.h"
#include "common/result.h"
#include "coordinator/api/control/control_request.h"
#include "coordinator/model/ledger/facts.h"

namespace skep::coordinator {

/// Fails with Reason::RootRequired unless a member may send `request`. That is the result for any
/// kind of change, operation or field that this file does not list.
///
/// `owns_current_change` says whether that member has submitted the change that is running.
Result<void> authorize_member(const ControlRequest& request, const Facts& facts,
                              bool owns_current_change);

/// Hides the values of MariaDB's options that may be secret, wherever `response` lists settings.
/// They may come from a galera.config_file that only root can read.
void hide_secrets_from_member(Json& response);

}  // namespace skep::coordinator
