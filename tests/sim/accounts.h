// The databases, users and init scripts of the simulated skep.yaml.

#pragma once

#include <string>

#include "coordinator/config/config.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/request.h"
#include "tests/fakes/fake_accounts.h"

namespace skep::sim {

/// Every simulated skep.yaml declares this one.
inline constexpr const char* kFirstApplication = "app";

/// Declares a database, a user and an init script of this name.
void add_application(coordinator::Config& config, const std::string& name);

/// Adds the generated passwords that the coordinator's runtime would load for `request`.
void load_passwords(coordinator::Config& config, const coordinator::Facts& facts,
                    const coordinator::Request& request);

/// Returns "" if the cluster has the declared databases and users, with the passwords that the
/// ledger names, and has run each script once.
std::string describe_account_mismatch(const coordinator::Config& config,
                                      const coordinator::Facts& facts,
                                      const fakes::FakeAccounts& actual);

}  // namespace skep::sim
