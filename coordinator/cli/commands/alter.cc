// skep alter: changes the definition of a table without pausing writes for long.

#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const AlterOptions& options) {
  // A request to the service has at most 16 KiB.
  constexpr std::size_t kMaxChangeBytes = 8'000;
  ASSIGN_OR_RETURN(const auto table, protocol::parse_table_name(options.table));
  std::string change = trim(options.change);
  if (change.ends_with(';')) change.pop_back();
  if (change.size() > kMaxChangeBytes)
    return Error{Code::Invalid, "the change has more than " + plural(kMaxChangeBytes, "byte")};
  return run_operation(invocation, context,
                       {.operation = AlterParams{table, change, options.dry_run}});
}

}  // namespace skep::coordinator
