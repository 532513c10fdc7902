// The SQL of an alter task, and the command line of pt-online-schema-change.

#pragma once

#include <string>
#include <vector>

#include "agent/tasks/alter/definition.h"
#include "common/job_account.h"
#include "protocol/spec/alter.h"

namespace skep::agent::tasks::alter {

using protocol::AlterRequest;

/// The task's tables are in the database of the original, and are named "_skep_ID_ROLE".
enum class Role : std::uint8_t {
  Trial,   // An empty copy on which the change is tried.
  Shadow,  // The changed copy that takes the original's place.
  Old,     // The original after that.
};
protocol::TableName scratch_table(const AlterRequest& request, Role role);

/// The rights of the task's session: it can describe all tables, and use only its own.
Grants job_grants(const AlterRequest& request);
std::string prepare_session();

/// Fails if the table exists, which means that the task has been interrupted.
std::string create_trial_table(const AlterRequest& request);
std::string alter_table(const protocol::TableName& table, const std::string& change, bool instant);
/// Selects the name of each of `columns` that has a value which ends with white space. The script
/// is never empty.
std::string find_trailing_space(const protocol::TableName& table,
                                const std::vector<std::string>& columns);
/// Copies the rows into the trial table and rolls back. Selects the milliseconds that this took, or
/// fails after a second.
std::string time_copy(const AlterRequest& request, const Definition& before,
                      const Definition& after);

/// For root, after prepare_session(). Creates the account of the tool and of its triggers, and
/// selects its password.
std::string create_copy_account(const AlterRequest& request);
/// Returns the user name of that account, whose host is localhost.
std::string copy_user(const AlterRequest& request);
/// Returns the tool's arguments. It logs in as `defaults_file` says, and leaves the swap to us.
std::vector<std::string> copy_arguments(const AlterRequest& request,
                                        const std::string& defaults_file);
/// Selects one row for the table and one for its shadow. They are equal if the copy is complete.
std::string compare_copy(const AlterRequest& request, const Definition& before,
                         const Definition& after);
std::string swap_tables(const AlterRequest& request);
std::string drop_original(const AlterRequest& request);

/// Makes swap_tables() fail from now on.
std::string prevent_swap(const AlterRequest& request);
std::string select_tool_triggers(const AlterRequest& request);
/// Takes the result of select_tool_triggers(). Spares the original, and selects a row if it exists.
std::string drop_scratch_objects(const AlterRequest& request, const std::vector<SqlRow>& triggers);
/// For root.
std::string drop_copy_account(const AlterRequest& request);

}  // namespace skep::agent::tasks::alter
