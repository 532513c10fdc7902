#include "coordinator/policy/security/accounts.h"

#include <algorithm>
#include <string_view>

#include "common/strings.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"

namespace skep::coordinator {
namespace {

constexpr const char* kDatabaseKeyPrefix = "databases.";
constexpr const char* kUserKeyPrefix = "users.";
constexpr const char* kScriptKeyPrefix = "galera.init_scripts.";

std::string describe_database_user(const protocol::UserSpec& user, const AccountsConfig& accounts) {
  std::vector<std::string> parts;
  for (protocol::GrantSpec grant : user.grants) {
    std::ranges::replace(grant.privileges, std::string(protocol::kAllPrivileges), "ALL");
    parts.push_back(join(grant.privileges, ", ") + " on " + grant.database + "." + grant.table);
  }
  std::ranges::sort(parts);
  if (parts.empty()) parts.emplace_back("no grants");
  if (user.hosts != protocol::UserSpec{}.hosts) parts.push_back("from " + join(user.hosts, ", "));
  if (user.max_connections != 0) parts.push_back(plural(user.max_connections, "connection"));
  if (!user.require_tls) parts.emplace_back("TLS optional");
  if (accounts.password_sources.contains(user.name)) parts.emplace_back("supplied password");
  return join(parts, "; ");
}

std::string describe_entry_removal(std::string_view key) {
  if (key.starts_with(kUserKeyPrefix)) return "the user is locked; no data is dropped";
  return key.starts_with(kDatabaseKeyPrefix) ? "the database is kept" : "nothing is undone";
}

}  // namespace

std::map<std::string, std::string> describe_accounts(const AccountsConfig& accounts) {
  std::map<std::string, std::string> all;
  for (const protocol::DatabaseSpec& schema : accounts.spec.databases) {
    const std::string encoding = trim(schema.character_set + " " + schema.collation);
    all[kDatabaseKeyPrefix + schema.name] = encoding.empty() ? "default character set" : encoding;
  }
  for (const protocol::UserSpec& user : accounts.spec.users)
    all[kUserKeyPrefix + user.name] = describe_database_user(user, accounts);
  for (const protocol::InitScript& script : accounts.spec.init_scripts)
    all[kScriptKeyPrefix + script.name] = "run once";
  return all;
}

protocol::AccountsSpec accounts_to_apply(const Config& config, const ClusterState& state) {
  protocol::AccountsSpec spec = config.accounts.spec;
  for (protocol::UserSpec& user : spec.users)
    user.require_tls = user.require_tls && config.security.tls;
  if (!is_paired(state) && state.get(fact::kUnpairedSites).empty()) return spec;
  // These are the users whose removal `skep plan` shows.
  spec.removable_users.emplace();
  for (const auto& [key, description] : state.facts.all(fact::kAppliedAccount)) {
    if (key.starts_with(kUserKeyPrefix))
      spec.removable_users->push_back(key.substr(std::string_view(kUserKeyPrefix).size()));
  }
  return spec;
}

const NodeState* choose_account_member(const PolicyInput& input) {
  const auto writer = current_writer(input.fleet, input.now.tick);
  const NodeState* chosen = nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.arbitrator || is_paused(input.state, node.name) || !is_known_serving(input, node))
      continue;
    if (chosen == nullptr || node.name == writer) chosen = &node;
  }
  return chosen;
}

bool is_closed_member(const ClusterState& state, const NodeState& node) {
  return is_paired(state) && !(node.health && node.health->site && node.health->site->writable);
}

FactUpdates record_accounts(const PolicyInput& input, protocol::TaskKind task,
                            const protocol::AccountsResult& result) {
  const bool ran_scripts = task == protocol::TaskKind::RunInitScripts;
  const auto declared = describe_accounts(input.config.accounts);
  FactUpdates facts;
  for (const auto& [key, description] : input.state.facts.all(fact::kAppliedAccount)) {
    if (!declared.contains(key)) facts.unset(fact::kAppliedAccount.of(key));
  }
  for (const auto& [key, description] : declared) {
    if (key.starts_with(kScriptKeyPrefix) == ran_scripts)
      facts.set(fact::kAppliedAccount.of(key), description);
  }
  if (ran_scripts) return facts;
  for (const auto& [user, id] : input.config.accounts.password_ids) {
    if (contains(result.kept_passwords, user)) {
      facts.unset(fact::kAppliedPassword.of(user));
    } else {
      facts.set(fact::kAppliedPassword.of(user), id);
    }
  }
  return facts;
}

FactUpdates forget_init_scripts(const ClusterState& state) {
  FactUpdates facts;
  for (const auto& [key, description] : state.facts.all(fact::kAppliedAccount)) {
    if (key.starts_with(kScriptKeyPrefix)) facts.unset(fact::kAppliedAccount.of(key));
  }
  return facts;
}

void add_account_changes(const std::map<std::string, std::string>& applied,
                         const AccountsConfig& desired, std::vector<PlanLine>& lines) {
  const auto declared = describe_accounts(desired);
  for (const auto& [key, description] : declared) {
    const auto before = applied.find(key);
    if (before == applied.end()) {
      lines.push_back({PlanAction::AddSetting, key, description});
    } else if (before->second != description) {
      lines.push_back({.action = PlanAction::ChangeSetting,
                       .target = key,
                       .detail = before->second + " -> " + description,
                       .consequence = key.starts_with(kUserKeyPrefix)
                                          ? "applied online"
                                          : "existing tables are not converted"});
    }
  }
  for (const auto& [key, description] : applied) {
    if (declared.contains(key)) continue;
    lines.push_back({.action = PlanAction::RemoveSetting,
                     .target = key,
                     .detail = description,
                     .consequence = describe_entry_removal(key)});
  }
}

}  // namespace skep::coordinator
