// Opens Skep's ports in ufw. Its rules there have the comment "skep".

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcilers/host/firewall/rules.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::firewall {

struct UfwFacts {
  bool installed = false;
  bool enabled = false;
  std::string user_rules;  // The contents of /etc/ufw/user.rules.
};

/// Returns the change that adds the missing rules and then deletes Skep's outdated ones, if any.
///
/// While ufw is disabled, only an empty `allowed` has an effect. Concurrent ufw commands overwrite
/// each other's rules, and the operator may be adding the one for SSH.
std::optional<Change> update_ufw(const UfwFacts& facts, std::vector<Rule> allowed);

}  // namespace skep::agent::firewall
