#include "agent/tasks/accounts/changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::tasks::accounts {
namespace {

using protocol::UserSpec;

const UserSpec* find_user(const protocol::AccountsSpec& spec, const std::string& name) {
  const auto found = std::ranges::find(spec.users, name, &UserSpec::name);
  return found == spec.users.end() ? nullptr : &*found;
}

void lower_names(protocol::AccountsSpec& spec) {
  for (protocol::DatabaseSpec& schema : spec.databases) schema.name = to_lower(schema.name);
  for (UserSpec& user : spec.users) {
    for (protocol::GrantSpec& grant : user.grants) {
      grant.database = to_lower(grant.database);
      grant.table = to_lower(grant.table);
    }
  }
}

bool is_of_another_site(const protocol::AccountsSpec& spec, const std::string& user) {
  return spec.removable_users && find_user(spec, user) == nullptr &&
         !contains(*spec.removable_users, user);
}

/// A client is matched with the most specific account only, even if that one is locked.
bool may_shadow(const AccountName& name, const UserSpec& user) {
  return name.host != "%" && std::ranges::any_of(user.hosts, [](const std::string& host) {
           return host.find_first_of("%_/") != std::string::npos;
         });
}

class Planner {
 public:
  explicit Planner(const Observed& observed) : observed_(observed) {}

  void apply_database(const protocol::DatabaseSpec& wanted) {
    std::string definition = "DATABASE " + quote_identifier(wanted.name);
    if (!wanted.character_set.empty())
      definition += " CHARACTER SET " + quote_string(wanted.character_set);
    if (!wanted.collation.empty()) definition += " COLLATE " + quote_string(wanted.collation);
    const auto found = observed_.databases.find(wanted.name);
    if (found == observed_.databases.end())
      return add("Created database " + wanted.name, {"CREATE " + definition});
    // The name of a collation may leave out the character set.
    if ((wanted.character_set.empty() || wanted.character_set == found->second.character_set) &&
        found->second.collation.ends_with(wanted.collation))
      return;
    add("Changed the defaults of database " + wanted.name, {"ALTER " + definition});
  }

  void apply_user(const UserSpec& user) {
    const Authentication declared{"mysql_native_password", user.password_hash};
    const Account* kept = nullptr;
    for (const auto& [name, account] : observed_.accounts) {
      const bool concerned = contains(user.hosts, name.host) || recorded(name).contains(usage());
      if (user.keep_existing_password && name.user == user.name && concerned &&
          account.authentication != declared && !account.authentication.hash.empty())
        kept = &account;
    }
    if (kept != nullptr) {
      changes.result.kept_passwords.push_back(user.name);
      changes.result.notes.push_back(fmt::format(
          "User {0} already had a password, which was kept. For one that Skep knows, run "
          "`skep credentials {0} --rotate`.",
          user.name));
    }
    for (const std::string& host : user.hosts) {
      const AccountName name{user.name, host};
      const Account* source = find(name) != nullptr ? find(name) : kept;
      apply_account(name, user, kept != nullptr ? source->authentication : declared);
    }
  }

  /// `user` is null if the whole user was removed, and not just this host.
  Result<void> remove_account(const AccountName& name, const UserSpec* user) {
    const Account* account = find(name);
    const std::string lock = "ALTER USER " + to_sql(name) + " ACCOUNT LOCK";
    if (account != nullptr && observed_.definers.contains(name.user + "@" + name.host)) {
      if (user != nullptr && may_shadow(name, *user)) return definer_refusal(name);
      if (!account->locked)
        add("Locked " + to_sql(name) + "; it keeps its grants because it is a DEFINER", {lock});
      // Its grants also apply to the user's other accounts, so it stays managed with them.
      if (user != nullptr)
        add("Changed the grants of " + to_sql(name), regrant(name, user->grants));
      if (user == nullptr) changes.statements.push_back(forget_statement(name, usage()));
      return {};
    }
    if (account != nullptr && user == nullptr) {
      changes.statements.push_back(lock);
      auto statements = regrant(name, {});
      statements.push_back(forget_statement(name, usage()));
      add("Locked " + to_sql(name) + " and revoked its grants", statements);
      return {};
    }
    if (account != nullptr) add("Dropped " + to_sql(name), {"DROP USER " + to_sql(name)});
    for (const Privilege& privilege : recorded(name))
      changes.statements.push_back(forget_statement(name, privilege));
    return {};
  }

  Changes changes;

 private:
  void apply_account(const AccountName& name, const UserSpec& user, const Authentication& wanted) {
    if (!recorded(name).contains(usage()))
      changes.statements.push_back(record_statement(name, usage()));
    const std::string sql = to_sql(name);
    const std::string password = " IDENTIFIED VIA " + quote_identifier(wanted.plugin) + " USING " +
                                 quote_string(wanted.hash.reveal());
    const std::string limit = " WITH MAX_USER_CONNECTIONS " + std::to_string(user.max_connections);
    const std::string transport = user.require_tls ? " REQUIRE SSL" : " REQUIRE NONE";
    auto grants = regrant(name, user.grants);
    const Account* account = find(name);
    if (account == nullptr) {
      grants.insert(grants.begin(), "CREATE USER " + sql + password + transport + limit);
      return add("Created user " + sql, grants);
    }
    if (account->authentication != wanted || account->expired)
      add("Set the password of " + sql, {"ALTER USER " + sql + password});
    // A stricter requirement, such as that of a client certificate, is kept.
    if (account->requires_tls != user.require_tls) {
      add((user.require_tls ? "Required TLS for " : "Stopped requiring TLS for ") + sql,
          {"ALTER USER " + sql + transport});
    }
    if (account->max_connections != std::to_string(user.max_connections))
      add("Set the connection limit of " + sql, {"ALTER USER " + sql + limit});
    add("Changed the grants of " + sql, grants);
    if (account->locked) add("Unlocked " + sql, {"ALTER USER " + sql + " ACCOUNT UNLOCK"});
  }

  std::vector<std::string> regrant(const AccountName& name,
                                   const std::vector<protocol::GrantSpec>& grants) const {
    return privilege_statements(name, declared_privileges(grants), recorded(name),
                                find(name) == nullptr ? Privileges{} : find(name)->held);
  }

  static Error definer_refusal(const AccountName& name) {
    return refusal(
        Reason::AccountIsDefiner, "cannot remove the account " + to_sql(name),
        {.cause =
             "It is the DEFINER of views, triggers, routines or events, which need it. Locking "
             "it could shut out clients that the user's other hosts allow.",
         .fix = {fmt::format("Keep {} in users.{}.hosts, or give those objects another DEFINER.",
                             name.host, name.user)}});
  }

  const Account* find(const AccountName& name) const {
    const auto found = observed_.accounts.find(name);
    return found == observed_.accounts.end() ? nullptr : &found->second;
  }

  Privileges recorded(const AccountName& name) const {
    const auto found = observed_.recorded.find(name);
    return found == observed_.recorded.end() ? Privileges{} : found->second;
  }

  void add(std::string description, const std::vector<std::string>& statements) {
    if (statements.empty()) return;
    changes.result.changes.push_back(std::move(description));
    changes.statements.insert(changes.statements.end(), statements.begin(), statements.end());
  }

  const Observed& observed_;
};

}  // namespace

std::vector<AccountName> removed_accounts(const protocol::AccountsSpec& spec,
                                          const Observed& observed) {
  std::vector<AccountName> removed;
  for (const auto& [name, recorded] : observed.recorded) {
    const UserSpec* user = find_user(spec, name.user);
    const bool declared = user != nullptr && contains(user->hosts, name.host);
    if (!declared && recorded.contains(usage()) && !is_of_another_site(spec, name.user))
      removed.push_back(name);
  }
  return removed;
}

Result<Changes> plan_changes(protocol::AccountsSpec spec, const Observed& observed) {
  if (observed.lowers_names) lower_names(spec);
  Planner planner(observed);
  for (const protocol::DatabaseSpec& schema : spec.databases) planner.apply_database(schema);
  for (const UserSpec& user : spec.users) planner.apply_user(user);
  // Removals come last, so that a client whose host is replaced can connect throughout.
  for (const AccountName& name : removed_accounts(spec, observed)) {
    RETURN_IF_ERROR(planner.remove_account(name, find_user(spec, name.user)));
  }
  for (const auto& [name, recorded] : observed.recorded) {
    if (!recorded.contains(usage()) || !is_of_another_site(spec, name.user)) continue;
    planner.changes.result.notes.push_back(
        to_sql(name) + " comes from another site's skep.yaml, and was left as it is.");
  }
  return std::move(planner.changes);
}

}  // namespace skep::agent::tasks::accounts
