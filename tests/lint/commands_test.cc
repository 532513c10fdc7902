// Checks that the code in coordinator/cli only parses, confirms, submits and renders: it neither
// writes the ledger nor runs anything on a node.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "source_root.h"

namespace commands_test {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::IsEmpty;

struct Rule {
  std::regex forbidden;
  std::map<std::string, std::string> exceptions;  // A path prefix within cli/, and the reason.
};

const Rule kRules[] = {
    // A command that needs a change in the ledger submits a request. read_ledger() is allowed.
    {std::regex(R"(\b(open_ledger\w*|open_sqlite_ledger|execute_request|run_coordinator)\b)"),
     {{"change.cc", "runs the coordinator if there is no service"}}},
    // Work on a node is a task of its agent. coordinator/README.md lists the exceptions.
    {std::regex(
         R"(\b(run_script|ssh_arguments|exec_ssh|run_backup_on_node|\w*ssh_argv|SqlSession|AgentSession)\b)"),
     {{"commands/ssh.cc", "interactive"},
      {"commands/sql.cc", "interactive"},
      {"commands/logs.cc", "interactive"},
      {"commands/set_aside.cc", "streams a file from a node"},
      {"backup_client.cc", "submits typed jobs to the backup service"}}},
};

/// Returns the names that `file`, a path within cli/, uses in `text` but must not.
std::vector<std::string> forbidden_names(const std::string& file, const std::string& text) {
  std::vector<std::string> names;
  for (const Rule& rule : kRules) {
    const auto covers_file = [&](const auto& entry) { return file.starts_with(entry.first); };
    if (std::ranges::any_of(rule.exceptions, covers_file)) continue;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
      const std::string code = line.substr(0, line.find("// "));
      if (std::smatch match; std::regex_search(code, match, rule.forbidden))
        names.push_back(match[0]);
    }
  }
  return names;
}

TEST(CommandsTest, NeitherWriteTheLedgerNorWorkOnNodes) {
  const fs::path root = SOURCE_ROOT "/coordinator/cli";
  int checked = 0;
  for (const auto& entry : fs::recursive_directory_iterator(root)) {
    if (entry.path().extension() != ".h" && entry.path().extension() != ".cc") continue;
    std::ostringstream text;
    text << std::ifstream(entry.path()).rdbuf();
    EXPECT_THAT(forbidden_names(fs::relative(entry.path(), root), text.str()), IsEmpty())
        << entry.path();
    ++checked;
  }
  EXPECT_GT(checked, 0);
}

TEST(CommandsTest, TheCheckCanFail) {
  const std::string text =
      "open_ledger(context);\nexec_ssh(line);\nread_ledger(context);  // run_script";
  EXPECT_THAT(forbidden_names("commands/new.cc", text), ElementsAre("open_ledger", "exec_ssh"));
  EXPECT_THAT(forbidden_names("commands/ssh.cc", text), ElementsAre("open_ledger"));
  EXPECT_THAT(forbidden_names("change.cc", text), ElementsAre("exec_ssh"));
}

}  // namespace commands_test
