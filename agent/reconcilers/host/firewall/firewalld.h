// Opens Skep's ports in firewalld, with rich rules in the zones that the traffic already uses.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/reconcilers/host/firewall/rules.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::firewall {

/// Rich rules have no comments, so this file lists those that Skep added, as lines of "ZONE RULE".
inline constexpr const char* kFirewalldRecordPath = "/var/lib/skep/undo/firewalld";

std::set<RichRule> parse_firewalld_record(const std::string& text);

/// Returns the next change to firewalld or to the record, if any. A rule is recorded before it is
/// added. While firewalld is stopped, only an empty `allowed` has an effect.
std::optional<Change> update_firewalld(const FirewalldStatus& status,
                                       const std::set<RichRule>& recorded,
                                       const std::vector<Rule>& allowed);

}  // namespace skep::agent::firewall
