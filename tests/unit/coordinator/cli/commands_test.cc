#include "coordinator/cli/commands/commands.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <functional>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/processes.h"
#include "common/strings.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/command_line.h"
#include "coordinator/cli/commands/serve_install.h"
#include "coordinator/cli/commands/verify/checks.h"
#include "coordinator/cli/commands/verify/probes.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/ledger.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace commands_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(ReplaceCommandTest, AHostOfAPersonsOwnIsForgottenWithItsKey) {
  test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml",
                           "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                           "nodes:\n"
                           "  - {name: sw1, address: 10.0.8.11, private_address: 10.0.8.11}\n"));
  Invocation invocation{.command = "replace", .config = directory / "skep.yaml"};
  ReplaceOptions options{.node = "sw1"};
  auto loaded = load_context(invocation);
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const NodeId node("sw1");
  const auto key = fact::kHostKey.of(node);
  const std::string pinned = context.state_dir + "/known_hosts.sw1";
  ASSERT_TRUE(replace_file(pinned, "old"));
  {
    const auto ledger = open_ledger(context);
    ASSERT_TRUE(ledger && (*ledger)->put({{key, "old"}}));
  }
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_command(invocation, options), 3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("replace sw1 of vega"));
  EXPECT_TRUE(read_file(pinned)->has_value());

  options.confirm = "replace sw1 of vega";
  EXPECT_EQ(run_command(invocation, options), 0);
  EXPECT_FALSE(read_file(pinned)->has_value());
  EXPECT_FALSE((*open_ledger(context))->has(key));
}

TEST(RemoteTest, HandsEachArgumentOverExactly) {
  Machine machine{.node = NodeId("sw1")};
  EXPECT_EQ(root_command(machine, {"printf", "<%s>", "a b", "c'd", "$HOME", ""}),
            "exec 'printf' '<%s>' 'a b' 'c'\\''d' '$HOME' ''");
  machine.ssh_user = "admin";
  EXPECT_EQ(root_command(machine, {"id"}), "exec sudo -n -- 'id'");
  EXPECT_EQ(root_shell(machine), "exec sudo -n -i");
}

/// Runs what a node would run, with a docker that says `says` and ends with `status`.
ProcessResult run_with_fake_docker(const std::string& output, int status, ContainerCheck check) {
  test::TempDirectory directory;
  if (status != 127) {
    EXPECT_TRUE(replace_file(
        directory / "docker", "#!/bin/sh\necho '" + output + "'\nexit " + std::to_string(status) + "\n",
        0755));
  }
  std::vector<std::string> argv{"/usr/bin/env", "PATH=" + directory.path()};
  const auto guarded = with_container_check("sw1", "db-sw1", check, {"/bin/echo", "a b", "done"});
  argv.push_back("/bin/sh");
  argv.insert(argv.end(), guarded.begin() + 1, guarded.end());
  auto result = skep::run({.argv = argv});
  EXPECT_TRUE(result);
  return result ? *result : ProcessResult{};
}

TEST(RemoteTest, GoesIntoAContainerThatIsThere) {
  const ProcessResult result = run_with_fake_docker("running", 0, ContainerCheck::Running);
  EXPECT_EQ(result.out, "a b done\n");
  EXPECT_EQ(result.status, 0);
  EXPECT_EQ(run_with_fake_docker("exited", 0, ContainerCheck::Exists).out, "a b done\n");
}

TEST(RemoteTest, SaysWhatIsMissingWhereThereIsNoContainerToGoInto) {
  const auto message = [](const std::string& output, int status) {
    const ProcessResult result = run_with_fake_docker(output, status, ContainerCheck::Running);
    EXPECT_EQ(result.status, 4) << output;
    EXPECT_EQ(result.out, "") << output;
    return result.err;
  };
  EXPECT_EQ(message("", 127),
            "skep: sw1: it has no docker; its engine is not installed yet\n"
            "next: skep why sw1 · skep up\n");
  EXPECT_THAT(
      message("\nError: No such container: db-sw1", 1),
      HasSubstr("its engine has no container db-sw1; it was not started yet, or `skep down`"));
  EXPECT_THAT(message("Cannot connect to the Docker daemon at unix:///var/run/docker.sock.", 1),
              HasSubstr("docker.sock.; its engine does not answer\n"));
  EXPECT_THAT(message("exited", 0), HasSubstr("db-sw1 is exited; nothing answers in it\n"));
}

// Where `sudo -n` was refused the log of that node was empty in a diagnosis, without a word why.
TEST(RemoteTest, WhatWasNotReadSaysWhy) {
  EXPECT_THAT(output_or_error_lines(ProcessResult{.status = 0, .out = "a\nb\n", .err = "noise"}),
              ElementsAre("a", "b"));
  EXPECT_THAT(output_or_error_lines(ProcessResult{.status = 1, .out = "", .err = "sudo: a password is required\n"}),
              ElementsAre("not read: sudo: a password is required"));
  EXPECT_THAT(output_or_error_lines(Error{Code::TimedOut, "ssh times out"}),
              ElementsAre("not read: ssh times out"));
}

TEST(RemoteTest, AStatementIsUtf8WhateverTheContainersLocale) {
  EXPECT_THAT(sql_argv("sw1", false),
              ElementsAre("docker", "exec", "-i", "db-sw1", "mariadb", "--user=root",
                          "--default-character-set=utf8mb4", "--batch"));
  EXPECT_THAT(sql_argv("sw1", true), testing::Contains("-it"));
  EXPECT_THAT(sql_argv("sw1", true), testing::Not(testing::Contains("--batch")));
}

TEST(PlaceTest, TwoConnectionsOfOneProcessKeepTheirLocksAgainstAnother) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  context.config.cluster = "vega";
  const std::string path = context.state_dir + "/ledger.db";
  const auto query_externally = [&](const std::string& statement) {
    const auto result = skep::run({.argv = {"sqlite3", path, statement}});
    return result && result->status == 0 ? result->out : "cannot read it";
  };
  const auto first = open_ledger(context);
  const auto second = open_ledger_or_empty(context);
  ASSERT_TRUE(first && second);
  // Were it the last to hold it, it would take the log away with it.
  EXPECT_EQ(query_externally("SELECT value FROM facts WHERE name = 'cluster_name'"), "\"vega\"\n");
  ASSERT_TRUE((*first)->put({{fact::kEpoch, 1U}}));
  ASSERT_TRUE((*second)->put({{fact::kGeneration, 2U}}));
  EXPECT_EQ(query_externally("SELECT value FROM facts WHERE name IN ('epoch', 'generation') ORDER BY name"),
            "1\n2\n");
  EXPECT_EQ(query_externally("PRAGMA quick_check"), "ok\n");
}

TEST(PlaceTest, NoLedgerIsMadeInPlaceOfOneThatIsLost) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  context.config.cluster = "vega";
  ASSERT_TRUE(open_ledger(context));
  ASSERT_TRUE(save_applied_config(context));
  ASSERT_TRUE(open_ledger(context));

  const std::string path = context.state_dir + "/ledger.db";
  ASSERT_TRUE(remove_file(path));
  EXPECT_FALSE(open_ledger(context));
  EXPECT_FALSE(open_ledger_or_empty(context)) << "`status` would call it a cluster that never was";
  // `adopt` sets the YAML aside first, and may find no room for another ledger.
  const std::string applied = context.state_dir + "/applied.yaml";
  ASSERT_EQ(std::rename(applied.c_str(), (applied + ".before").c_str()), 0);
  EXPECT_FALSE(open_ledger(context));
  EXPECT_FALSE(has_ledger(context));
  ASSERT_TRUE(replace_file(path, ""));
  EXPECT_FALSE(open_ledger_or_empty(context));
  EXPECT_EQ(read_file(path)->value_or("gone"), "");
}

TEST(PlaceTest, AWatchBeginsAlsoBesideAYamlThatIsHalfEdited) {
  const test::TempDirectory directory;
  const Invocation invocation{.command = "serve", .config = directory / "skep.yaml"};
  ASSERT_TRUE(replace_file(invocation.config, "cluster: vega\nnodes: [sw1, sw2, sw3]\n"));
  {
    const auto written = load_context(invocation);
    ASSERT_TRUE(save_applied_config(*std::get<std::unique_ptr<ClusterContext>>(written)));
  }
  ASSERT_TRUE(replace_file(invocation.config, "cluster: vega\nnodes: [sw1, sw2\n"));
  const auto loaded = load_applied_context(invocation);
  ASSERT_TRUE(std::holds_alternative<std::unique_ptr<ClusterContext>>(loaded));
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  EXPECT_EQ(context.config.nodes.size(), 3);
  EXPECT_EQ(context.state_dir, directory / ".skep");
  ASSERT_TRUE(remove_file(directory / ".skep/applied.yaml"));
  EXPECT_TRUE(std::holds_alternative<int>(load_applied_context(invocation)));
}

// The service's next watch would take each member back to the settings of before.
TEST(PlaceTest, ARecoveryThatWasBegunHasAppliedItsYaml) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  ASSERT_TRUE(create_state_directory(context));
  context.text = "of the last up";
  ASSERT_TRUE(save_applied_config(context));
  context.text = "edited since";
  const auto applied = [&] { return read_file(context.state_dir + "/applied.yaml")->value_or(""); };
  View view;
  view.error = Error{Code::Refused, "sw1 is Primary"};
  ASSERT_TRUE(save_config_if_recovering(context, view));
  EXPECT_EQ(applied(), "of the last up");
  view.error = Error{Code::TimedOut, "sw1 serves, and sw2 does not come up"};
  view.recovering = true;
  ASSERT_TRUE(save_config_if_recovering(context, view));
  EXPECT_EQ(applied(), "edited since");
}

TEST(PlaceTest, WhatTheNodesHaveInCommonIsFixedOnceItStands) {
  const test::TempDirectory directory;
  const auto context_with = [&](const std::string& more) {
    EXPECT_TRUE(
        replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1, sw2, sw3]\n" + more));
    auto loaded = load_context(Invocation{.command = "up", .config = directory / "skep.yaml"});
    return std::move(std::get<std::unique_ptr<ClusterContext>>(loaded));
  };
  ASSERT_TRUE(save_applied_config(*context_with("")));
  const auto other = context_with("network: {subnet: 10.79.0.0/24}\n");
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(ledger->put({{fact::kQuorateGate, 1U}}));
  EXPECT_TRUE(check_config_change(*other, *ledger));
  ASSERT_TRUE(ledger->put({{fact::kNetworkId, "n1"}}));
  const auto refused = check_config_change(*other, *ledger);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("network.subnet is 10.78.0.0/24 for as long as"));
  EXPECT_TRUE(check_config_change(*context_with(""), *ledger));
  ASSERT_TRUE(ledger->put({{fact::kDown, DownState::Done}}));
  EXPECT_TRUE(check_config_change(*other, *ledger));
}

TEST(PlaceTest, AClusterKeepsItsNameAlsoAfterADown) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  context.config.cluster = "nova";
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(ledger->put({{fact::kDown, DownState::Done}, {fact::kClusterName, "vega"}}));
  const auto refused = check_config_change(context, *ledger);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("that of cluster vega, not nova"));
}

TEST(PlaceTest, AnotherSeriesOfTheDatabaseTakesNoDataOver) {
  const test::TempDirectory directory;
  const auto context_with = [&](const std::string& image) {
    EXPECT_TRUE(replace_file(directory / "skep.yaml",
                             "cluster: vega\nnodes: [sw1]\ngalera: {image: \"" + image + "\"}\n"));
    auto loaded = load_context(Invocation{.command = "up", .config = directory / "skep.yaml"});
    return std::move(std::get<std::unique_ptr<ClusterContext>>(loaded));
  };
  ASSERT_TRUE(save_applied_config(*context_with("r:5000/skep/mariadb:10.11")));
  const auto ledger = make_memory_ledger();
  EXPECT_TRUE(check_config_change(*context_with("mariadb:11.4"), *ledger));
  ASSERT_TRUE(ledger->put({{fact::kStateUuid, "u"}, {fact::kDown, DownState::Done}}));
  const auto refused = check_config_change(*context_with("mariadb:11.4-2"), *ledger);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("of MariaDB 11.4, and the data are of 10.11"));
  EXPECT_TRUE(check_config_change(*context_with("r:5000/skep/mariadb:10.11-2"), *ledger));
  EXPECT_TRUE(check_config_change(*context_with("r:5000/mariadb"), *ledger));
  ASSERT_TRUE(ledger->put({{fact::kStateUuid, kUnset}}));
  EXPECT_TRUE(check_config_change(*context_with("mariadb:11.4"), *ledger));
}

TEST(ServeCommandTest, TakesNoKeyOfRootsForThatOfWhoeverTypesSudo) {
  const test::TempDirectory directory;
  ClusterContext context{.file = "skep.yaml", .state_dir = directory.path()};
  const auto with_key = [&](const std::string& key) {
    context.text =
        "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
        "nodes: [{name: sw1, address: 10.0.8.11, key: " +
        key + "}]\n";
    return check_key_paths_under_sudo(context);
  };
  if (::geteuid() == 0) {
    ASSERT_EQ(::chown(directory.path().c_str(), 1000, 1000), 0);
  }
  ::setenv("SUDO_USER", "anna", 1);
  const auto refused = with_key("~/.ssh/id_ed25519");
  EXPECT_TRUE(with_key("/home/anna/.ssh/id_ed25519"));
  ::unsetenv("SUDO_USER");
  EXPECT_TRUE(with_key("~/.ssh/id_ed25519"));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("skep.yaml:4: the key of sw1 is ~/.ssh"));
}

TEST(ServeCommandTest, AnInstallThatWasCutFindsTheLedgerAgainAndNobodyMakesAnother) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  context.config.cluster = "vega";
  {
    const auto ledger = open_ledger(context);
    ASSERT_TRUE(ledger && (*ledger)->put({{fact::kStateUuid, "7f24"}}));
  }
  const auto can_restore = [&] {
    EXPECT_FALSE(open_ledger(context));
    EXPECT_TRUE(undo_interrupted_move(context));
    const auto ledger = open_ledger(context);
    return ledger && (*ledger)->get(fact::kStateUuid) == "7f24";
  };
  const std::string aside = context.state_dir + ".moved";
  ASSERT_EQ(std::rename(context.state_dir.c_str(), aside.c_str()), 0);
  EXPECT_TRUE(can_restore());
  ASSERT_EQ(std::rename(context.state_dir.c_str(), aside.c_str()), 0);
  ASSERT_EQ(::symlink((directory / "home/.skep").c_str(), context.state_dir.c_str()), 0);
  EXPECT_TRUE(can_restore());
  EXPECT_TRUE(undo_interrupted_move(context)) << "there is nothing to take back";
}

TEST(ServeCommandTest, TheYamlIsThereAlsoWhereNoLinkCanBeLeft) {
  const test::TempDirectory directory;
  const std::string file = directory / "skep.yaml";
  const std::string home = directory / "home.yaml";
  ASSERT_TRUE(replace_file(file, "cluster: vega\n"));
  ASSERT_TRUE(replace_file(home, "cluster: vega\n# of the service\n"));
  const std::string too_long(8'192, 'x');
  EXPECT_FALSE(replace_with_link(file, too_long));
  EXPECT_EQ(read_file(file)->value_or("gone"), "cluster: vega\n");
  ASSERT_TRUE(replace_with_link(file, home));
  EXPECT_EQ(read_file(file)->value_or("gone"), "cluster: vega\n# of the service\n");
  EXPECT_EQ(read_file(file + ".moved")->value_or("gone"), "cluster: vega\n");
}

TEST(ServeCommandTest, LivesOnBesideALedgerThatDoesNotOpenAndSaysWhy) {
  const test::TempDirectory directory;
  const std::string damaged(4'096, 'x');
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(replace_file(directory / ".skep/ledger.db", damaged));
  const std::string path = directory / "notify";
  const Descriptor manager(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  path.copy(static_cast<char*>(name.sun_path), sizeof(name.sun_path) - 1);
  ASSERT_EQ(::bind(manager.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name), 0);
  const timeval timeout{.tv_sec = 20, .tv_usec = 0};
  ::setsockopt(manager.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);

  testing::internal::CaptureStderr();
  const pid_t service = ::fork();
  if (service == 0) {
    ::setenv("NOTIFY_SOCKET", path.c_str(), 1);
    std::_Exit(run_command(Invocation{.command = "serve", .config = directory / "skep.yaml"},
                           ServeOptions{}));
  }
  ASSERT_GT(service, 0);
  std::array<char, 1'024> message{};
  EXPECT_GT(::recv(manager.get(), message.data(), message.size() - 1, 0), 0);
  EXPECT_THAT(message.data(), HasSubstr("READY=1\nSTATUS=does not watch: "));
  EXPECT_THAT(message.data(), HasSubstr("restore it from a copy"));
  ::kill(service, SIGTERM);
  int status = -1;
  EXPECT_EQ(::waitpid(service, &status, 0), service);
  EXPECT_EQ(status, 0);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              AllOf(HasSubstr("skep state import FILE"), HasSubstr("skep adopt")));
  EXPECT_EQ(read_file(directory / ".skep/ledger.db")->value_or(""), damaged);
}

/// The exit status of a command in a process of its own, whose environment and user may be others.
int run_in_child(const std::function<int()>& command) {
  const pid_t child = ::fork();
  if (child == 0) std::_Exit(command());
  int status = -1;
  EXPECT_EQ(::waitpid(child, &status, 0), child);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

TEST(InitCommandTest, LeavesNoHalfOfAYamlWhereTheDiskIsFull) {
  const test::TempDirectory directory;
  const Invocation invocation{.command = "init", .config = directory / "skep.yaml"};
  EXPECT_EQ(run_in_child([&] {
              const rlimit limit{.rlim_cur = 100, .rlim_max = 100};
              ::signal(SIGXFSZ, SIG_IGN);
              ::setrlimit(RLIMIT_FSIZE, &limit);
              return run_command(invocation, InitOptions{});
            }),
            4);
  EXPECT_FALSE(read_file(invocation.config)->has_value());
  EXPECT_EQ(run_command(invocation, InitOptions{}), 0);
}

// Its YAML was kept at its end alone: a watch and `plan` went by the one of before.
TEST(RecoverCommandTest, OneThatIsKilledHalfwayHasAppliedItsYaml) {
  const test::TempDirectory directory;
  const Invocation invocation{.command = "recover", .config = directory / "skep.yaml"};
  ASSERT_TRUE(
      replace_file(invocation.config,
                   "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\nnodes:\n"
                   "  - {name: sw1, address: 127.0.0.1, port: 1, private_address: 10.0.8.11}\n"));
  const auto loaded = load_context(invocation);
  ASSERT_TRUE(std::holds_alternative<std::unique_ptr<ClusterContext>>(loaded));
  ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  {
    const auto ledger = open_ledger(context);
    ASSERT_TRUE(ledger);
    ASSERT_TRUE((*ledger)->begin({.params = RecoveryIntent{.epoch = 1}}));
  }
  ASSERT_TRUE(save_applied_config(context));
  context.text += "# edited since\n";

  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
  const Descriptor reader(ends[0]);
  Descriptor writer(ends[1]);
  const pid_t child = ::fork();
  if (child == 0) {
    ::dup2(writer.get(), STDERR_FILENO);
    run_change(invocation, context, {.kind = OperationKind::Recover});
    std::_Exit(0);
  }
  writer.close();
  char first = 0;
  EXPECT_EQ(::read(reader.get(), &first, 1), 1) << "it tells how far sw1 is";
  EXPECT_EQ(::kill(child, SIGKILL), 0);
  int status = 0;
  EXPECT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_TRUE(WIFSIGNALED(status)) << "it had ended by itself";
  EXPECT_TRUE(is_applied(context));
}

// `skep diagnose > FILE` left half a document, and ended with 0.
TEST(TerminalTest, WhatIsKeptInAFileIsWholeOrToldToBeCut) {
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_in_child([] {
              const Descriptor full(::open("/dev/full", O_WRONLY | O_CLOEXEC));
              return ::dup2(full.get(), STDOUT_FILENO) < 0 ? -1 : print_or_fail("{}\n");
            }),
            4);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("No space left on device"));
}

TEST(StatusCommandTest, AWatchEndsWithWhatItsLastPictureSays) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  const Invocation invocation{.command = "status", .config = directory / "skep.yaml"};
  const StatusOptions options{.watch = true, .exit_code = true};
  EXPECT_EQ(run_in_child([&] {
              // Nobody reads on: it ends after one.
              const Descriptor full(::open("/dev/full", O_WRONLY | O_CLOEXEC));
              return ::dup2(full.get(), STDOUT_FILENO) < 0 ? -1 : run_command(invocation, options);
            }),
            8);
}

TEST(DiskGiveCommandTest, OneWithoutASerialIsGivenByItsPlace) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml",
                           "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                           "nodes:\n"
                           "  - {name: sw1, address: 10.0.8.11, private_address: 10.0.8.11}\n"));
  ASSERT_TRUE(replace_file(directory / "ssh",
                           "#!/bin/sh\ncat > /dev/null\necho '[{\"device\": \"/dev/vdc\", "
                           "\"place\": \"pci-7\", \"may_be_given\": true}]'\n",
                           0755));
  const Invocation invocation{.command = "disk give", .config = directory / "skep.yaml"};
  const DiskGiveOptions options{.node = "sw1", .disk = "/dev/vdc", .serial = "pci-7"};
  EXPECT_EQ(run_in_child([&] {
              ::setenv("PATH", (directory.path() + ":" + std::getenv("PATH")).c_str(), 1);
              return run_command(invocation, options);
            }),
            0);
  const auto ledger = open_sqlite_ledger(directory / ".skep/ledger.db");
  ASSERT_TRUE(ledger);
  const std::vector<Intent> given = (*ledger)->intents(IntentKind::DiskGrant);
  ASSERT_EQ(given.size(), 1U);
  EXPECT_EQ(given[0].as<DiskGrantIntent>().disk, "pci-7");
}

TEST(AdoptCommandTest, SaysHowToGoOnWithoutANodeThatIsGone) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  testing::internal::CaptureStderr();
  EXPECT_EQ(
      run_command(Invocation{.command = "adopt", .config = directory / "skep.yaml"}, AdoptOptions{}),
      4);
  EXPECT_THAT(
      testing::internal::GetCapturedStderr(),
      AllOf(HasSubstr("sw1 must be heard first"), HasSubstr("gone for good and off, take")));
}

TEST(VerifyCommandTest, NamesUpWhereThereIsNothingToVerify) {
  test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  const Invocation invocation{.command = "verify", .config = directory / "skep.yaml"};
  const auto output = [&] {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, VerifyOptions{}), 8);
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_EQ(output(),
            "skep: vega was never brought up: no node has an agent of its ledger\nnext: skep up\n");

  ASSERT_TRUE(make_directory(directory / ".skep"));
  auto ledger = open_sqlite_ledger(directory / ".skep/ledger.db");
  ASSERT_TRUE(ledger);
  ASSERT_TRUE(
      (*ledger)->put({{fact::kAgentKey.of(NodeId("sw1")), "k"}, {fact::kDown, DownState::Done}}));
  EXPECT_THAT(output(), HasSubstr("vega is down: its layers are off by `skep down`"));
}

TEST(PlaceTest, AFileThatMayNotBeReadIsNotPassedOverForOneFurtherUp) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: other\nnodes: [ot1]\n"));
  ASSERT_TRUE(replace_file(directory / "closed/skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(make_directory(directory / "vega", 0755));
  // As `serve --install` leaves it.
  const std::string link = directory / "vega/skep.yaml";
  ASSERT_EQ(::symlink((directory / "closed/skep.yaml").c_str(), link.c_str()), 0);
  ASSERT_EQ(::chmod(directory.path().c_str(), 0755), 0);
  ASSERT_EQ(::chmod((directory / "closed").c_str(), 0), 0);
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_in_child([&] {
              constexpr uid_t kNobody = 65'534;
              if (::geteuid() == 0 && ::setuid(kNobody) != 0) return -1;
              if (::chdir((directory / "vega").c_str()) != 0) return -1;
              return run_command(Invocation{.command = "check"}, CheckOptions{});
            }),
            3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              HasSubstr("vega/skep.yaml is another user's"));
  ASSERT_EQ(::chmod((directory / "closed").c_str(), 0700), 0);
}

// To a member of the group skep `plan` said that nothing would be changed.
TEST(PlaceTest, TheGroupOfAServiceReadsWhatTheLastUpTook) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  ASSERT_TRUE(create_state_directory(context));
  EXPECT_TRUE(can_read_applied_config(context)) << "there is none yet";
  ASSERT_TRUE(save_applied_config(context));
  const std::string applied = context.state_dir + "/applied.yaml";
  struct stat observed {};
  ASSERT_EQ(::stat(applied.c_str(), &observed), 0);
  EXPECT_EQ(observed.st_mode & 0777U, 0640U);

  // One of an older build.
  ASSERT_EQ(::chmod(applied.c_str(), 0), 0);
  ASSERT_EQ(::chmod(directory.path().c_str(), 0755), 0);
  ASSERT_EQ(::chmod(context.state_dir.c_str(), 0711), 0);
  EXPECT_EQ(run_in_child([&] {
              constexpr uid_t kNobody = 65'534;
              if (::geteuid() == 0 && ::setuid(kNobody) != 0) return -1;
              return can_read_applied_config(context) ? 0 : 3;
            }),
            3);
}

// It named `skep local destroy`, which refuses where there are no local machines.
TEST(PlaceTest, WhoCancelsAHostIsToldWhatForgetsIt) {
  ClusterContext context;
  context.config.provider = ProviderKind::Hosts;
  EXPECT_THAT(make_softlayer(context).error().message, HasSubstr("`skep replace NODE`"));
  context.config.provider = ProviderKind::Local;
  EXPECT_THAT(make_softlayer(context).error().message, HasSubstr("`skep local destroy`"));
}

TEST(VerifyCommandTest, WhoMayOnlyAskTheServiceIsToldToUseSudo) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(replace_file(directory / ".skep/ledger.db", "", 0600));
  // As the service leaves it to its group: others get through it, and read nothing.
  ASSERT_EQ(::chmod(directory.path().c_str(), 0755), 0);
  ASSERT_EQ(::chmod((directory / ".skep").c_str(), 0111), 0);
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_in_child([&] {
              constexpr uid_t kNobody = 65'534;
              if (::geteuid() == 0 && ::setuid(kNobody) != 0) return -1;
              return run_command(Invocation{.command = "verify", .config = directory / "skep.yaml"},
                                 VerifyOptions{});
            }),
            3);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("run this command with sudo"));
  ASSERT_EQ(::chmod((directory / ".skep").c_str(), 0700), 0);
}

// `sudo skep up` leaves the folder to root.  Without sudo "another command" held it then, pid 0,
// and there was no ledger.
TEST(PlaceTest, WhoMayNotLookInsideIsToldToUseSudo) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(replace_file(directory / ".skep/ledger.db", "", 0600));
  ASSERT_EQ(::chmod(directory.path().c_str(), 0755), 0);
  ASSERT_EQ(::chmod((directory / ".skep").c_str(), 0), 0);
  for (const char* command : {"down", "serve", "state export", "state import"}) {
    std::vector<std::string> arguments = split_fields(command);
    if (arguments.front() == "state") arguments.push_back(directory / "state");
    arguments.insert(arguments.end(), {"--yes", "-c", directory / "skep.yaml"});
    const CommandLine line = parse_command_line(arguments);
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_in_child([&] {
                ::alarm(20);  // `serve` tried for ever, and told an alert
                constexpr uid_t kNobody = 65'534;
                if (::geteuid() == 0 && ::setuid(kNobody) != 0) return -1;
                return run_command_line(line);
              }),
              3);
    EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("run this command with sudo"));
  }
  ASSERT_EQ(::chmod((directory / ".skep").c_str(), 0700), 0);
}

namespace v = verify;

class VerifyTest : public testing::Test {
 protected:
  VerifyTest() {
    for (int i = 1; i <= 3; ++i) observations.push_back(healthy_node(i));
  }

  static v::Observation healthy_node(int number) {
    const std::string n = std::to_string(number);
    v::Observation node;
    node.node = NodeId("sw" + n);
    node.address = "10.77.0.1" + n;
    node.clock_offset = Duration(number);
    node.rows = "3";
    node.sections = v::parse_sections(R"(
--skep:galera--
wsrep_local_state_comment	Synced
wsrep_cluster_status	Primary
wsrep_cluster_size	3
wsrep_cluster_state_uuid	6f1d2c3a-7b1e-11f0-9d55-02420a4e000b
wsrep_last_committed	10482
wsrep_ready	ON

--skep:raft--
Node  ID    Address          State     Voter  RaftProtocol
sw1   aaaa  10.77.0.11:8300  follower  true   3
sw2   bbbb  10.77.0.12:8300  follower  true   3
sw3   cccc  10.77.0.13:8300  leader    true   3

--skep:dns--
10.77.0.11      STREAM mariadb.service.consul
10.77.0.11      DGRAM
10.77.0.12      STREAM
10.77.0.13      STREAM

--skep:swarm--
sw1 Ready Leader
sw2 Ready Reachable
sw3 Ready Reachable

--skep:resolv--
# by skep
nameserver 127.0.0.1
nameserver 10.77.0.1

--skep:own--
10.77.0.11 172.17.0.1

--skep:mount--
/dev/mapper/skep-docker

--skep:root--
/dev/vda1

--skep:inspect--
[{"Args": ["--defaults-file"], "Env": ["PATH=/bin"]}]

--skep:settings--
wsrep_cluster_address=gcomm://10.78.0.11,10.78.0.12,10.78.0.13

--skep:end--
)");
    node.sections["probe"] = "10.78.0.2" + n;
    for (int peer = 1; peer <= 3; ++peer) {
      if (peer != number) node.peer_latencies["10.78.0.2" + std::to_string(peer)] = 2.4;
    }
    return node;
  }

  std::string failures() const {
    std::string result;
    for (const VerifyCheck& line : v::run_checks(config, observations)) {
      if (!line.passed) result += line.area + ": " + line.message + "\n";
    }
    return result;
  }

  Config config;
  std::vector<v::Observation> observations;
};

TEST_F(VerifyTest, PassesWhatIsWell) {
  EXPECT_EQ(failures(), "");
  const auto lines = v::run_checks(config, observations);
  ASSERT_EQ(lines.size(), 9U);
  EXPECT_EQ(lines[4].message, "3 voters, leader sw3; mariadb.service.consul answers sw1 sw2 sw3");
  EXPECT_EQ(lines[6].message, "mariadb 10.78.0.0/24: 6 of 6 pairs answer, slowest 3 ms");
  EXPECT_EQ(lines[7].message,
            "resolv.conf asks Consul first; /var/lib/docker on skep/docker; time within 2 ms");
}

TEST_F(VerifyTest, NamesTheMemberThatIsNotSynced) {
  observations[1].sections["galera"] = "ERROR 2002 (HY000): Can't connect to local server";
  EXPECT_THAT(failures(), HasSubstr("2 of 3 Synced, Primary, size 3; sw2: ERROR 2002"));
}

TEST_F(VerifyTest, SeesTwoHistories) {
  auto& text = observations[2].sections["galera"];
  text.replace(text.find("6f1d2c3a"), 8, "00000000");
  EXPECT_THAT(failures(), HasSubstr("state UUIDs differ"));
}

TEST_F(VerifyTest, WantsEveryRowOnEveryMember) {
  observations[2].rows = "2";
  EXPECT_EQ(failures(), "Galera: a row through each member: sw3 reads 2 of 3\n");
}

TEST_F(VerifyTest, NamesThePairThatIsSilent) {
  observations[0].peer_latencies["10.78.0.23"] = std::nullopt;
  EXPECT_THAT(failures(), HasSubstr("5 of 6 pairs answer; sw1 does not reach sw3 at 10.78.0.23"));
}

TEST_F(VerifyTest, SeesWhatWouldSeedAgain) {
  for (const char* text :
       {"[{\"Args\": [\"--wsrep-new-cluster\"]}]", "[{\"Env\": [\"A=gcomm://\"]}]",
        "[{\"Args\": [\"--wsrep_start_position=x:1\"]}]"}) {
    observations[0].sections["inspect"] = text;
    EXPECT_THAT(failures(), HasSubstr("seed: sw1 carries")) << text;
  }
  observations[0] = healthy_node(1);
  observations[0].sections["token"] = "token";
  EXPECT_THAT(failures(), HasSubstr("a token lies"));
}

TEST_F(VerifyTest, ALookForATokenThatCameToNothingIsNoToken) {
  observations[0].sections["token"] = "ls: cannot access '/opt/mysql/control': Input/output error";
  EXPECT_THAT(failures(), HasSubstr("seed: sw1: ls: cannot access"));
  observations[0].sections["inspect"] = "[]\nCannot connect to the Docker daemon";
  EXPECT_THAT(failures(), HasSubstr("seed: sw1: Cannot connect to the Docker daemon"));
}

TEST_F(VerifyTest, SeesADiskThatIsNotItsOwn) {
  observations[0].sections["mount"] = "/dev/vda1";
  EXPECT_THAT(failures(), HasSubstr("sw1: /var/lib/docker is on /dev/vda1"));
}

TEST_F(VerifyTest, SeesClocksApart) {
  observations[0].clock_offset = Duration(4'000);
  EXPECT_THAT(failures(), HasSubstr("time within 3998 ms"));
}

TEST_F(VerifyTest, SaysWhichNodeWasNotReached) {
  observations[2] = v::Observation{.node = NodeId("sw3"), .error = "is off"};
  const std::string result = failures();
  EXPECT_THAT(result, HasSubstr("sw3: is off"));
}

TEST(VerifyLooksTest, AClockIsReadAgainstThisMachines) {
  const Utc now(Duration(1'700'000'000'000));
  EXPECT_EQ(v::clock_offset("clock1700000000250000000", now), Duration(250));
  EXPECT_EQ(v::clock_offset("clock", now), std::nullopt);
  EXPECT_EQ(v::clock_offset("time", now), std::nullopt);
}

TEST(VerifyLooksTest, PairsAreReadWithAndWithoutATime) {
  const auto pairs =
      v::parse_peer_latencies("answers 10.78.0.2 0.123\nanswers 10.78.0.3 \nsilent 10.78.0.4\nx\n");
  EXPECT_EQ(pairs.size(), 3U);
  EXPECT_TRUE(pairs.at("10.78.0.3"));
  EXPECT_FALSE(pairs.at("10.78.0.4"));
}

TEST(VerifyLooksTest, NoStatementStandsInAnArgument) {
  const std::string script = v::insert_script(NodeId("sw1"), "7");
  EXPECT_THAT(script, HasSubstr("<<'SKEP_SQL'"));
  EXPECT_THAT(script.substr(0, script.find('\n')), testing::Not(HasSubstr("INSERT")));
  EXPECT_THAT(v::parse_sections(""), IsEmpty());
}

}  // namespace commands_test
}  // namespace skep::coordinator
