#include "coordinator/cli/parser/command_line.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <iomanip>
#include <set>
#include <sstream>

#include "common/strings.h"

namespace skep::coordinator {
namespace command_line_test {

using testing::ElementsAre;
using testing::HasSubstr;

Invocation invocation_of(const std::vector<std::string>& arguments) {
  const CommandLine line = parse_command_line(arguments);
  EXPECT_TRUE(line.options) << line.error;
  return line.invocation;
}

template <typename Options>
Options options_of(const std::vector<std::string>& arguments) {
  return std::get<Options>(parse_command_line(arguments).options.value());
}

TEST(CommandLineTest, PassesArgumentsAfterDashesUnchanged) {
  const CommandLine line = parse_command_line(
      {"ssh", "sw1", "--", "sh", "-c", "echo \"$1\"", "--yes", "", "{}", "[a,b]"});
  const auto& options = std::get<SshOptions>(line.options.value());
  EXPECT_EQ(line.invocation.command, "ssh");
  EXPECT_EQ(options.node, "sw1");
  EXPECT_FALSE(line.invocation.yes);
  EXPECT_THAT(options.command, ElementsAre("sh", "-c", "echo \"$1\"", "--yes", "", "{}", "[a,b]"));
}

TEST(CommandLineTest, AcceptsGlobalOptionsBeforeAndAfterTheCommand) {
  EXPECT_TRUE(invocation_of({"-o", "json", "status"}).json);
  EXPECT_TRUE(invocation_of({"status", "-o", "json"}).json);
  EXPECT_TRUE(invocation_of({"up", "--yes"}).yes);
  EXPECT_EQ(invocation_of({"-c", "x.yaml", "local", "cut", "sw2"}).command, "local cut");
  EXPECT_EQ(invocation_of({"-c", "x.yaml", "local", "cut", "sw2"}).config, "x.yaml");
}

TEST(CommandLineTest, WipeDataTakesAnOptionalClusterName) {
  EXPECT_FALSE(options_of<DownOptions>({"down", "--yes"}).wipe_data);
  EXPECT_EQ(options_of<DownOptions>({"down", "--yes", "--wipe-data"}).wipe_data, "");
  EXPECT_EQ(options_of<DownOptions>({"down", "--yes", "--wipe-data=vega"}).wipe_data, "vega");
}

TEST(CommandLineTest, RetryCommandKeepsOptionsButDropsConfirmations) {
  const auto retry = [](std::vector<std::string> arguments) {
    return retry_command(invocation_of(std::move(arguments)));
  };
  // The retry needs sudo too, to reach local machines or the service's ledger.
  ::setenv("SUDO_USER", "anna", 1);
  EXPECT_EQ(retry({"up", "--yes"}), "sudo skep up");
  ::unsetenv("SUDO_USER");
  EXPECT_EQ(retry({"up", "--yes"}), "skep up");
  EXPECT_EQ(retry({"-c", "p.yaml", "up", "--until", "prepared"}),
            "skep -c p.yaml up --until prepared");
  EXPECT_EQ(retry({"down", "--purge", "--wipe-data=vega"}), "skep down --purge --wipe-data");
  EXPECT_EQ(retry({"recover", "--missing", "sw3", "--lose-after", "7", "--yes"}),
            "skep recover --lose-after 7 --missing sw3");
  EXPECT_EQ(retry({"replace", "sw2"}), "skep replace sw2");
  EXPECT_EQ(retry({"resume", "sw1", "sw2"}), "skep resume sw1 sw2");
  EXPECT_EQ(retry({"cancel", "sw1", "--surplus", "--confirm", "x"}),
            "skep machine cancel sw1 --surplus");
}

// With two nodes, `cancel sw2 sw2` once counted as cancelling all and skipped the safety checks.
TEST(CommandLineTest, RemovesDuplicateNodes) {
  EXPECT_THAT(options_of<CancelOptions>({"cancel", "sw2", "sw1", "sw2"}).nodes,
              ElementsAre("sw2", "sw1"));
}

TEST(CommandLineTest, TheOldSpellingsAreHiddenAndHaveTheSameNameInJson) {
  using Words = std::vector<std::string>;
  for (const auto& [old, current] : std::vector<std::pair<Words, Words>>{
           {{"cancel", "sw1"}, {"machine", "cancel", "sw1"}},
           {{"settle", "sw1"}, {"machine", "settle", "sw1"}},
           {{"orphans", "--cancel"}, {"machine", "orphans", "--cancel"}},
           {{"adopt"}, {"state", "adopt"}},
           {{"import", "--status"}, {"import", "status"}}}) {
    EXPECT_EQ(invocation_of(old).command, old.front());
    EXPECT_EQ(invocation_of(current).command, old.front());
    EXPECT_EQ(parse_command_line(old).options->index(),
              parse_command_line(current).options->index());
  }
  EXPECT_THAT(parse_command_line({"--help"}).output, testing::Not(HasSubstr("\n  orphans")));
  EXPECT_THAT(parse_command_line({"import", "--help"}).output,
              testing::Not(HasSubstr("--cutover")));
}

TEST(CommandLineTest, HelpIsAlsoACommand) {
  EXPECT_EQ(parse_command_line({"help"}).output, parse_command_line({"--help"}).output);
  EXPECT_THAT(parse_command_line({"help", "import"}).output, HasSubstr("--password-file"));
}

TEST(CommandLineTest, ParsesTheStepsOfALiveImport) {
  for (const char* spelling : {"cutover", "--cutover"}) {
    const auto options = options_of<ImportOptions>({"import", spelling, "--password-file", "p"});
    EXPECT_TRUE(options.cutover && !options.status && !options.abort && options.file.empty());
    EXPECT_EQ(options.password_file, "p");
    EXPECT_NE(parse_command_line({"import", spelling, "--dry-run"}).error, "");
    EXPECT_THAT(parse_command_line({"import", "--abort", spelling}).error, HasSubstr("only one"));
    EXPECT_NE(parse_command_line({"import", "--status", spelling}).error, "");
    EXPECT_NE(parse_command_line({"import", "all.sql", spelling}).error, "");
  }
  EXPECT_TRUE(options_of<ImportOptions>({"import", "abort"}).abort);
  EXPECT_EQ(options_of<ImportOptions>({"import", "./status"}).file, "./status");
  EXPECT_NE(parse_command_line({"import"}).error, "");
}

TEST(CommandLineTest, ParsesDiskGive) {
  const CommandLine line =
      parse_command_line({"disk", "give", "sw3", "/dev/vdb", "--serial", "SK-0007"});
  const auto& options = std::get<DiskGiveOptions>(line.options.value());
  EXPECT_EQ(line.invocation.command, "disk give");
  EXPECT_EQ(options.node, "sw3");
  EXPECT_EQ(options.disk, "/dev/vdb");
  EXPECT_EQ(options.serial, "SK-0007");
  EXPECT_NE(parse_command_line({"disk", "give", "sw3"}).error, "");
}

TEST(CommandLineTest, LoseAfterRequiresANumber) {
  EXPECT_EQ(options_of<UpOptions>({"up", "--lose-after", "23"}).lose_after, 23);
  EXPECT_EQ(options_of<ReplaceOptions>({"replace", "sw1", "--lose-after=23"}).lose_after, 23);
  EXPECT_FALSE(options_of<UpOptions>({"up"}).lose_after);
  EXPECT_NE(parse_command_line({"up", "--lose-after", "all"}).error, "");
}

TEST(CommandLineTest, ParsesReplace) {
  const CommandLine line =
      parse_command_line({"replace", "sw2", "--order", "--confirm", "replace sw2 of vega"});
  const auto& options = std::get<ReplaceOptions>(line.options.value());
  EXPECT_THAT(options.nodes.names, ElementsAre("sw2"));
  EXPECT_TRUE(options.order);
  EXPECT_EQ(options.confirm, "replace sw2 of vega");
  EXPECT_NE(parse_command_line({"replace"}).error, "");
  EXPECT_NE(parse_command_line({"replace", "sw2", "--all"}).error, "");
  const auto hosts =
      options_of<ReplaceOptions>({"replace", "--with", "a", "sw1", "--with", "b", "sw2"});
  EXPECT_THAT(hosts.addresses, ElementsAre("a", "b"));
  EXPECT_THAT(hosts.nodes.names, ElementsAre("sw1", "sw2"));
}

TEST(CommandLineTest, ParsesOperationCommands) {
  EXPECT_EQ(
      options_of<StartOperationOptions>({"restart", "sw2", "sw3", "--reboot"}).params,
      OperationParams(RestartParams{.nodes = {NodeId("sw2"), NodeId("sw3")}, .reboot = true}));
  EXPECT_EQ(options_of<OperationAbortOptions>({"operation", "abort", "14"}).id, 14U);
  EXPECT_FALSE(options_of<OperationShowOptions>({"operation", "show"}).id);
  EXPECT_EQ(invocation_of({"operation", "resume"}).command, "operation resume");
}

TEST(CommandLineTest, DoesNotSplitAnSqlStatement) {
  EXPECT_EQ(options_of<SqlOptions>({"sql", "sw1", "-e", "SELECT 'a, b' -- \"c\""}).statement,
            "SELECT 'a, b' -- \"c\"");
  EXPECT_FALSE(options_of<SqlOptions>({"sql", "sw1"}).statement);
}

TEST(CommandLineTest, RejectsABlankSqlStatement) {
  for (const char* nothing : {"", "  ", "\n"}) {
    const CommandLine parsed = parse_command_line({"sql", "sw1", "-e", nothing});
    EXPECT_NE(parsed.error, "");
    EXPECT_THAT(parsed.error, HasSubstr("-e requires a statement"));
  }
}

TEST(CommandLineTest, ReportsUsageErrors) {
  for (const auto& arguments : std::vector<std::vector<std::string>>{{},
                                                                     {"upp"},
                                                                     {"logs"},
                                                                     {"up", "sw1"},
                                                                     {"status", "--", "x"},
                                                                     {"-o", "xml", "status"},
                                                                     {"local"},
                                                                     {"logs", "sw1", "-n", "-4"}}) {
    const CommandLine parsed = parse_command_line(arguments);
    EXPECT_FALSE(parsed.options);
    EXPECT_NE(parsed.error, "");
  }
  EXPECT_THAT(parse_command_line({"--version"}).output, HasSubstr("skep "));
  EXPECT_THAT(parse_command_line({"down", "--help"}).output, HasSubstr("--wipe-data"));
}

TEST(CommandLineTest, SuggestsTheNearestCommand) {
  EXPECT_EQ(parse_command_line({"stat"}).error, "Unknown command `stat`. Did you mean `status`?");
  EXPECT_EQ(parse_command_line({"-o", "json", "verfy"}).error,
            "Unknown command `verfy`. Did you mean `verify`?");
  EXPECT_EQ(parse_command_line({"local", "lits"}).error,
            "Unknown command `local lits`. Did you mean `local list`?");
  EXPECT_EQ(parse_command_line({"frobnicate"}).error, "Unknown command `frobnicate`.");
  EXPECT_EQ(parse_command_line({}).error, "A subcommand is required");
}

TEST(CommandLineTest, RejectsAnInvalidLineCount) {
  for (const char* wrong : {"x", "-4", "0", "5x", "1.5"}) {
    EXPECT_THAT(parse_command_line({"events", std::string("--lines=") + wrong}).error,
                HasSubstr("expected a positive whole number"));
  }
  EXPECT_EQ(options_of<EventsOptions>({"events", "-n", "5"}).lines, 5U);
}

TEST(CommandLineTest, DetectsJsonOutputAfterAUsageError) {
  EXPECT_TRUE(parse_command_line({"-o", "json", "frobnicate"}).invocation.json);
  EXPECT_TRUE(parse_command_line({"events", "-n", "x", "-ojson"}).invocation.json);
  EXPECT_FALSE(parse_command_line({"frobnicate"}).invocation.json);
  EXPECT_EQ(parse_command_line({"-o", "json", "logs"}).invocation.command, "logs");
}

TEST(CommandLineTest, AnEmptyConfirmationDoesNotFallBackToThePrompt) {
  EXPECT_EQ(options_of<CancelOptions>({"cancel", "--confirm", ""}).confirm, "");
  EXPECT_FALSE(options_of<CancelOptions>({"cancel", "--yes"}).confirm);
}

/// Parses a shell command line that starts with "skep", up to any comment or redirection.
CommandLine parse_example(const std::string& example) {
  std::istringstream stream(example.substr(0, example.find_first_of("#<>")));
  std::vector<std::string> arguments;
  for (std::string argument; stream >> std::quoted(argument);) arguments.push_back(argument);
  return parse_command_line({arguments.begin() + 1, arguments.end()});
}

TEST(CommandLineTest, EveryCommandHasHelpWithValidExamples) {
  std::set<std::string> with_example;
  for (std::vector<std::string> pending{"skep"}; !pending.empty();) {
    const std::string command = pending.back();
    pending.pop_back();
    for (const std::string& row : split_lines(parse_example(command + " --help").output)) {
      EXPECT_LE(row.size(), 80U) << row;
      if (row.starts_with("  skep ")) {
        const CommandLine line = parse_example(row);
        EXPECT_TRUE(line.options) << row << ": " << line.error;
        if (command != "skep" && row.starts_with("  " + command)) with_example.insert(command);
      } else if (row.starts_with("  ") && row[2] >= 'a' && row[2] <= 'z') {
        pending.push_back(command + " " + split_fields(row).front());
      }
    }
  }
  // `restart`, `switchover` and `eject` share StartOperationOptions, `scheduler` has two
  // subcommands, and `import` four.
  EXPECT_EQ(with_example.size(), std::variant_size_v<CommandOptions> + 7);
}

}  // namespace command_line_test
}  // namespace skep::coordinator
