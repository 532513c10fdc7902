#include "agent/tasks/accounts/apply_accounts.h"

#include <utility>

#include "agent/effects/results.h"
#include "agent/tasks/accounts/changes.h"
#include "agent/tasks/accounts/session.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::tasks::accounts {
namespace {

constexpr int kMaxAccountConflicts = 20;
constexpr Duration kAccountConflictDelay{2'000};

}  // namespace

Result<Step> ApplyAccountsTask::next(const TaskInput& input) {
  const protocol::AccountsSpec& spec = input.context.spec.accounts;
  if (!input.result) {
    const Error& error = input.result.error();
    // Galera reports DDL of another session, and the join of a member, as a deadlock.
    if (contains(error.message, ": 1213 ") && ++conflicts_ <= kMaxAccountConflicts) {
      awaiting_ = Awaiting::Nothing;
      unread_.clear();
      return Step{Sleep{"waiting to repeat a statement", kAccountConflictDelay}};
    }
    if (error.reason != Reason::SqlTableMissing || std::exchange(table_created_, true))
      return statement_failure(error);
    return read(Awaiting::Nothing, create_grants_table());
  }
  const Rows rows = as<Rows>(input.result).value_or(Rows{});
  switch (awaiting_) {
    case Awaiting::Nothing:
      return read(Awaiting::Accounts, query_accounts(spec));
    case Awaiting::Accounts:
      observed_ = parse_accounts(rows);
      for (const auto& [name, account] : observed_.accounts) unread_.push_back(name);
      break;
    case Awaiting::Grants:
      observed_.accounts[unread_.back()].held = parse_grants(rows);
      unread_.pop_back();
      break;
    case Awaiting::Definers:
      for (const auto& row : rows.rows) observed_.definers.insert(row.front());
      return apply(spec);
    case Awaiting::Statements:
      return Step{Succeeded{.message = "made " + plural(result_.changes.size(), "change"),
                            .accounts = result_}};
  }
  if (!unread_.empty())
    return read(Awaiting::Grants, in_session({"SHOW GRANTS FOR " + to_sql(unread_.back())}));
  if (!removed_accounts(spec, observed_).empty()) return read(Awaiting::Definers, query_definers());
  return apply(spec);
}

Step ApplyAccountsTask::read(Awaiting what, RunSql query) {
  awaiting_ = what;
  return Execute{"checking databases and users", std::move(query)};
}

Result<Step> ApplyAccountsTask::apply(const protocol::AccountsSpec& spec) {
  ASSIGN_OR_RETURN(auto changes, plan_changes(spec, observed_));
  result_ = std::move(changes.result);
  if (changes.statements.empty())
    return Step{Succeeded{.message = "nothing to change", .accounts = result_}};
  awaiting_ = Awaiting::Statements;
  return Step{Execute{"changing databases and users", in_session(std::move(changes.statements))}};
}

}  // namespace skep::agent::tasks::accounts
