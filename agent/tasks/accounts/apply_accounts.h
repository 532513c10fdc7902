// Makes the databases and users of the running member match NodeSpec::accounts. Fails with
// Reason::AccountsNotApplied and the server's error, or like plan_changes().

#pragma once

#include <cstdint>
#include <vector>

#include "agent/tasks/accounts/observed.h"
#include "agent/tasks/task.h"

namespace skep::agent::tasks::accounts {

class ApplyAccountsTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  enum class Awaiting : std::uint8_t { Nothing, Accounts, Grants, Definers, Statements };

  Step read(Awaiting what, RunSql query);
  Result<Step> apply(const protocol::AccountsSpec& spec);

  Awaiting awaiting_ = Awaiting::Nothing;
  bool table_created_ = false;
  int conflicts_ = 0;
  Observed observed_;
  std::vector<AccountName> unread_;  // The accounts whose grants are still to be read.
  protocol::AccountsResult result_;
};

}  // namespace skep::agent::tasks::accounts
