// Files that were deleted from the data directory, usually to free space. The server keeps working
// with those that it has open.

#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/machine_name.h"
#include "common/strings.h"

namespace skep::agent::preconditions {

/// Prints the names in the data directory, and the path of the last binary log in the index.
Probes probe_binary_log(const Node& node) {
  if (node.spec.is_arbitrator()) return {};
  RunTool tool =
      probe_tool({"find", database::data_directory(node.spec), "-maxdepth", "1", "-type", "f",
                  "-printf", "%f\\n", "-name", "*.index", "!", "-name", "*relay*", "-execdir"});
  const auto tail = as_database_user({"tail", "-qn1", "{}", "+"});
  tool.argv.insert(tool.argv.end(), tail.begin(), tail.end());
  return {std::move(tool)};
}

/// A starting server reads the last binary log, to see whether it has to recover from a crash.
Finding check_binary_log(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto listing, tool_output(results[0]));
  const std::vector<std::string> lines = split_lines(listing);
  if (contains(lines, database::kSstMarkerName)) return std::nullopt;
  for (const std::string& line : lines) {
    const std::string name = line.substr(line.rfind('/') + 1);
    const bool in_data = line == "./" + name || line == "/var/lib/mysql/" + name;
    if (!in_data || contains(lines, name)) continue;
    if (!database::configured_value(node.spec, node.host, "log_bin")) break;
    Problem problem{.message = "the binary log " + name + " was deleted",
                    .explanation = {.cause = "MariaDB cannot start without its last binary log. To "
                                             "free space, use PURGE BINARY LOGS."}};
    if (node.member.answered) {
      const std::string flush = "FLUSH LOCAL BINARY LOGS";
      problem.explanation.fix = {"skep sql " + node.spec.node.value + " -e '" + flush + "'"};
      problem.repairs = {{RunSql{std::string(database::kSocket), {flush}}}};
    } else {
      const std::string index = name.substr(0, name.rfind('.')) + ".index";
      problem.explanation.fix = {
          node.ssh("rm " + database::data_directory(node.spec) + "/" + index)};
    }
    return problem;
  }
  return std::nullopt;
}

/// Searches the open files of MariaDB's user. A donor's SST may hold those of dropped tables.
Probes probe_open_files(const Node& node) {
  if (node.member.state != "Synced") return {};
  RunTool tool = probe_tool(split_fields(
      "find /proc -mindepth 1 -maxdepth 3 ( -path /proc/*/fd -o -path /proc/*/fd/* -o"
      " ! -path /proc/*/* -uid " +
      std::to_string(kDatabaseUser) +
      " -o -prune ) -lname /var/lib/mysql/*(deleted) ! -lname *#sql* ( -lname *.ibd?(deleted) -o"
      " -lname */ibdata* -o -lname */ib_logfile0* -o -lname */undo0* ) -printf %l -quit"));
  return {std::move(tool)};
}

Finding check_open_files(const Node& node, Results results) {
  // The exit status also reports processes that ended during the search.
  ASSIGN_OR_RETURN(const auto found, as<ToolResult>(results[0]));
  if (found.out.empty()) return std::nullopt;
  return Problem{
      .message = "the InnoDB file " + text_between(found.out, "/var/lib/mysql/", " (deleted)") +
                 " was deleted",
      .explanation = {.cause = "MariaDB still has it open, and loses its contents when it stops.",
                      .fix = {"If no other member has the file, dump the data now.",
                              "Otherwise: skep resync " + configured_name(node.spec.node).value}}};
}

}  // namespace skep::agent::preconditions
