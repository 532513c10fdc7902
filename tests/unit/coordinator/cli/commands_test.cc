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
#include <nlohmann/json.hpp>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/json.h"
#include "common/processes.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cli/parser/command_line.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/remote/commands.h"
#include "coordinator/service/install/move_state.h"
#include "coordinator/verify/checks.h"
#include "coordinator/verify/probes.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace commands_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(ReplaceCommandTest, ForgetsAnExistingHostAndItsKey) {
  test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml",
                           "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                           "nodes:\n"
                           "  - {name: sw1, address: 10.0.8.11, private_address: 10.0.8.11}\n"));
  Invocation invocation{.command = "replace", .config = directory / "skep.yaml"};
  ReplaceOptions options{.nodes = {.names = {"sw1"}}};
  auto loaded = load_context(invocation.config);
  const ClusterContext& context = *loaded;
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

TEST(RemoteTest, QuotesEachArgument) {
  Machine machine{.node = NodeId("sw1")};
  EXPECT_EQ(root_command(machine, {"printf", "<%s>", "a b", "c'd", "$HOME", ""}),
            "exec 'printf' '<%s>' 'a b' 'c'\\''d' '$HOME' ''");
  machine.ssh_user = "admin";
  EXPECT_EQ(root_command(machine, {"id"}), "exec sudo -n -- 'id'");
  EXPECT_EQ(root_shell(machine), "exec sudo -n -i");
}

/// Runs the container check with a fake `docker` that prints `output` and exits with `status`.
ProcessResult run_with_fake_docker(const std::string& output, int status, ContainerCheck check) {
  test::TempDirectory directory;
  if (status != 127) {
    EXPECT_TRUE(replace_file(
        directory / "docker",
        "#!/bin/sh\necho '" + output + "'\nexit " + std::to_string(status) + "\n", 0755));
  }
  std::vector<std::string> argv{"/usr/bin/env", "PATH=" + directory.path()};
  const auto guarded = with_container_check("sw1", "db-sw1", check, {"/bin/echo", "a b", "done"});
  argv.push_back("/bin/sh");
  argv.insert(argv.end(), guarded.begin() + 1, guarded.end());
  auto result = skep::run({.argv = argv});
  EXPECT_TRUE(result);
  return result ? *result : ProcessResult{};
}

TEST(RemoteTest, RunsTheCommandIfTheContainerCheckPasses) {
  const ProcessResult result = run_with_fake_docker("running", 0, ContainerCheck::Running);
  EXPECT_EQ(result.out, "a b done\n");
  EXPECT_EQ(result.status, 0);
  EXPECT_EQ(run_with_fake_docker("exited", 0, ContainerCheck::Exists).out, "a b done\n");
}

TEST(RemoteTest, ExplainsAFailedContainerCheck) {
  const auto message = [](const std::string& output, int status) {
    const ProcessResult result = run_with_fake_docker(output, status, ContainerCheck::Running);
    EXPECT_EQ(result.status, 4) << output;
    EXPECT_EQ(result.out, "") << output;
    return result.err;
  };
  EXPECT_EQ(message("", 127),
            "skep: sw1: Docker is not installed\n"
            "  Fix       skep up\n");
  EXPECT_THAT(message("\nError: No such container: db-sw1", 1),
              HasSubstr("container db-sw1 does not exist"));
  EXPECT_THAT(message("Cannot connect to the Docker daemon at unix:///var/run/docker.sock.", 1),
              HasSubstr("Docker is not responding: Cannot connect"));
  EXPECT_THAT(message("exited", 0), HasSubstr("db-sw1 is not running: exited\n"));
}

// When `sudo -n` failed, `diagnose` used to show an empty log without an explanation.
TEST(RemoteTest, AppendsTheErrorToTheOutputOfAFailedScript) {
  EXPECT_THAT(output_or_error_lines(ProcessResult{.status = 0, .out = "a\nb\n", .err = "noise"}),
              ElementsAre("a", "b"));
  EXPECT_THAT(output_or_error_lines(
                  ProcessResult{.status = 1, .out = "", .err = "sudo: a password is required\n"}),
              ElementsAre("error: sudo: a password is required"));
  EXPECT_THAT(output_or_error_lines(Error{Code::TimedOut, "SSH timed out"}),
              ElementsAre("error: SSH timed out"));
}

TEST(RemoteTest, SqlClientAlwaysUsesUtf8) {
  EXPECT_THAT(sql_argv("sw1", false),
              ElementsAre("docker", "exec", "-i", "db-sw1", "mariadb", "--user=root",
                          "--default-character-set=utf8mb4", testing::StartsWith("--init-command="),
                          "--batch"));
  EXPECT_THAT(sql_argv("sw1", true), testing::Contains("-it"));
  EXPECT_THAT(sql_argv("sw1", true), testing::Not(testing::Contains("--batch")));
}

TEST(ClusterContextTest, ASecondLedgerConnectionKeepsTheFileLocks) {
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
  // If our locks were lost, sqlite3 would see no other connection and delete the WAL on exit.
  EXPECT_EQ(query_externally("SELECT value FROM facts WHERE name = 'cluster_name'"), "\"vega\"\n");
  ASSERT_TRUE((*first)->put({{fact::kEpoch, 1U}}));
  ASSERT_TRUE((*second)->put({{fact::kGeneration, 2U}}));
  EXPECT_EQ(query_externally(
                "SELECT value FROM facts WHERE name IN ('epoch', 'generation') ORDER BY name"),
            "1\n2\n");
  EXPECT_EQ(query_externally("PRAGMA quick_check"), "ok\n");
}

TEST(ClusterContextTest, DoesNotRecreateALostLedger) {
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
  EXPECT_FALSE(open_ledger_or_empty(context)) << "`status` would report a new cluster";
  // `adopt` renames applied.yaml first, and may then fail to create the new ledger.
  const std::string applied = context.state_dir + "/applied.yaml";
  ASSERT_EQ(std::rename(applied.c_str(), (applied + ".before").c_str()), 0);
  EXPECT_FALSE(open_ledger(context));
  EXPECT_FALSE(has_ledger(context));
  ASSERT_TRUE(replace_file(path, ""));
  EXPECT_FALSE(open_ledger_or_empty(context));
  EXPECT_EQ(read_file(path)->value_or("gone"), "");
}

TEST(ClusterContextTest, LoadsTheAppliedConfigIfTheCurrentOneIsInvalid) {
  const test::TempDirectory directory;
  const Invocation invocation{.command = "serve", .config = directory / "skep.yaml"};
  ASSERT_TRUE(replace_file(invocation.config, "cluster: vega\nnodes: [sw1, sw2, sw3]\n"));
  {
    const auto written = load_context(invocation.config);
    ASSERT_TRUE(save_applied_config(*written));
  }
  ASSERT_TRUE(replace_file(invocation.config, "cluster: vega\nnodes: [sw1, sw2\n"));
  const auto loaded = load_applied_context(invocation.config);
  ASSERT_TRUE(loaded);
  const ClusterContext& context = *loaded;
  EXPECT_EQ(context.config.nodes.size(), 3);
  EXPECT_EQ(context.state_dir, directory / ".skep");
  ASSERT_TRUE(remove_file(directory / ".skep/applied.yaml"));
  EXPECT_FALSE(load_applied_context(invocation.config));
}

// Installing a package restarts the service, before anyone has seen a plan.
TEST(ClusterContextTest, NewDefaultsWaitUntilThisVersionAppliesTheConfig) {
  const test::TempDirectory directory;
  const std::string file = directory / "skep.yaml";
  ASSERT_TRUE(replace_file(file, "cluster: vega\nnodes: [sw1, sw2, sw3]\n"));
  const auto context = load_context(file);
  ASSERT_TRUE(save_applied_config(*context));
  ASSERT_TRUE(remove_file(directory / ".skep/applied.version"));  // As Skep 1.0 left it.
  for (const Config& config : {operating_config(*context), load_applied_context(file)->config}) {
    EXPECT_EQ(config.slow_member, SlowMemberPolicy::Report);
    EXPECT_EQ(config.watch.verify_data, Duration{0});
    EXPECT_EQ(config.client.transaction_timeout, Duration{0});
    EXPECT_FALSE(config.backup.replay);
  }

  ASSERT_TRUE(replace_file(directory / ".skep/applied.version", "1.1.9"));
  EXPECT_EQ(operating_config(*context).slow_member, SlowMemberPolicy::Auto);
  EXPECT_FALSE(operating_config(*context).backup.replay);

  ASSERT_TRUE(save_applied_config(*context));
  EXPECT_TRUE(operating_config(*context).backup.replay);
  EXPECT_EQ(operating_config(*context).slow_member, SlowMemberPolicy::Auto);
  EXPECT_EQ(load_applied_context(file)->config.watch, context->config.watch);
}

// Otherwise the service would revert each recovered member to the previous settings.
TEST(ClusterContextTest, SavesTheConfigOnlyOnceRecoveryHasStarted) {
  const Request request = RecoverRequest{};
  View view;
  EXPECT_FALSE(applies_config(request, view));
  view.error = Error{Code::Refused, "sw1 is Primary"};
  EXPECT_FALSE(applies_config(request, view));
  view.error = Error{Code::TimedOut, "sw2 did not start"};
  view.recovering = true;
  EXPECT_TRUE(applies_config(request, view));
}

TEST(ClusterContextTest, RefusesToChangeASharedSettingThatIsInUse) {
  const test::TempDirectory directory;
  const auto context_with = [&](const std::string& more) {
    EXPECT_TRUE(
        replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1, sw2, sw3]\n" + more));
    auto loaded = load_context(directory / "skep.yaml");
    return std::make_unique<ClusterContext>(loaded.value());
  };
  ASSERT_TRUE(save_applied_config(*context_with("")));
  const auto other = context_with("network: {subnet: 10.79.0.0/24}\n");
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(ledger->put({{fact::kQuorateGate, 1U}}));
  EXPECT_TRUE(check_config_change(*other, *ledger));
  ASSERT_TRUE(ledger->put({{fact::kNetworkId, "n1"}}));
  const auto refused = check_config_change(*other, *ledger);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("cannot change network.subnet from 10.78.0.0/24"));
  EXPECT_TRUE(check_config_change(*context_with(""), *ledger));
  ASSERT_TRUE(ledger->put({{fact::kDown, DownState::Done}}));
  EXPECT_TRUE(check_config_change(*other, *ledger));
}

TEST(ClusterContextTest, RefusesToRenameAStoppedCluster) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  context.config.cluster = "nova";
  const auto ledger = make_memory_ledger();
  ASSERT_TRUE(ledger->put({{fact::kDown, DownState::Done}, {fact::kClusterName, "vega"}}));
  const auto refused = check_config_change(context, *ledger);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("belongs to cluster vega, not nova"));
}

TEST(ServeCommandTest, RefusesAHomeRelativeKeyPathUnderSudo) {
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
  EXPECT_THAT(refused.error().message, HasSubstr("skep.yaml:4: the SSH key of sw1 is ~/.ssh"));
}

TEST(ServeCommandTest, RestoresTheLedgerAfterAnInterruptedInstall) {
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
  EXPECT_TRUE(undo_interrupted_move(context)) << "a second call does nothing";
}

TEST(ServeCommandTest, KeepsTheConfigIfTheLinkCannotBeCreated) {
  const test::TempDirectory directory;
  const std::string file = directory / "skep.yaml";
  const std::string home = directory / "home.yaml";
  ASSERT_TRUE(replace_file(file, "cluster: vega\n"));
  ASSERT_TRUE(replace_file(home, "cluster: vega\n# service copy\n"));
  const std::string too_long(8'192, 'x');
  EXPECT_FALSE(replace_with_link(file, too_long));
  EXPECT_EQ(read_file(file)->value_or("gone"), "cluster: vega\n");
  ASSERT_TRUE(replace_with_link(file, home));
  EXPECT_EQ(read_file(file)->value_or("gone"), "cluster: vega\n# service copy\n");
  EXPECT_EQ(read_file(file + ".moved")->value_or("gone"), "cluster: vega\n");
}

TEST(ServeCommandTest, KeepsRunningAndReportsADamagedLedger) {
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
  EXPECT_THAT(message.data(), HasSubstr("READY=1\nSTATUS=not monitoring: "));
  EXPECT_THAT(message.data(), HasSubstr("restore it from a copy"));
  ::kill(service, SIGTERM);
  int status = -1;
  EXPECT_EQ(::waitpid(service, &status, 0), service);
  EXPECT_EQ(status, 0);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              AllOf(HasSubstr("skep state import FILE"), HasSubstr("skep state adopt")));
  EXPECT_EQ(read_file(directory / ".skep/ledger.db")->value_or(""), damaged);
}

/// Runs `command` in a child process, which may change its user. Returns the exit status.
int run_in_child(const std::function<int()>& command) {
  const pid_t child = ::fork();
  if (child == 0) std::_Exit(command());
  int status = -1;
  EXPECT_EQ(::waitpid(child, &status, 0), child);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

TEST(InitCommandTest, LeavesNoPartialFileOnAFullDisk) {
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

// The config used to be saved only at the end, so the service and `plan` used the previous one.
TEST(RecoverCommandTest, SavesTheConfigEvenIfKilledHalfway) {
  const test::TempDirectory directory;
  const Invocation invocation{.command = "recover", .config = directory / "skep.yaml"};
  ASSERT_TRUE(
      replace_file(invocation.config,
                   "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\nnodes:\n"
                   "  - {name: sw1, address: 127.0.0.1, port: 1, private_address: 10.0.8.11}\n"));
  auto loaded = load_context(invocation.config);
  ASSERT_TRUE(loaded);
  ClusterContext& context = *loaded;
  {
    const auto ledger = open_ledger(context);
    ASSERT_TRUE(ledger);
    ASSERT_TRUE((*ledger)->begin({.params = RecoveryIntent{.epoch = 1}}));
  }
  ASSERT_TRUE(save_applied_config(context));
  context.text += "# edited\n";

  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
  const Descriptor reader(ends[0]);
  Descriptor writer(ends[1]);
  const pid_t child = ::fork();
  if (child == 0) {
    ::dup2(writer.get(), STDERR_FILENO);
    (void)run_change(invocation, context, RecoverRequest{});
    std::_Exit(0);
  }
  writer.close();
  char first = 0;
  EXPECT_EQ(::read(reader.get(), &first, 1), 1) << "expected a progress line";
  EXPECT_EQ(::kill(child, SIGKILL), 0);
  int status = 0;
  EXPECT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_TRUE(WIFSIGNALED(status)) << "the recovery ended before it was killed";
  EXPECT_TRUE(is_applied(context));
}

// On a full disk, `skep diagnose > FILE` used to write half a document and exit with 0.
TEST(TerminalTest, FailsIfTheOutputCannotBeWritten) {
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_in_child([] {
              const Descriptor full(::open("/dev/full", O_WRONLY | O_CLOEXEC));
              return ::dup2(full.get(), STDOUT_FILENO) < 0 ? -1 : print_or_fail("{}\n");
            }),
            4);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("No space left on device"));
}

TEST(StatusCommandTest, WatchExitsWithTheStatusOfTheLastView) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  const Invocation invocation{.command = "status", .config = directory / "skep.yaml"};
  const StatusOptions options{.watch = true, .exit_code = true};
  EXPECT_EQ(run_in_child([&] {
              // Writing fails, so watching ends after the first view.
              const Descriptor full(::open("/dev/full", O_WRONLY | O_CLOEXEC));
              return ::dup2(full.get(), STDOUT_FILENO) < 0 ? -1 : run_command(invocation, options);
            }),
            8);
}

TEST(DiskGiveCommandTest, IdentifiesADiskWithoutASerialByItsBusPath) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml",
                           "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
                           "nodes:\n"
                           "  - {name: sw1, address: 10.0.8.11, private_address: 10.0.8.11}\n"));
  ASSERT_TRUE(replace_file(directory / "ssh",
                           "#!/bin/sh\ncat > /dev/null\necho '[{\"device\": \"/dev/vdc\", "
                           "\"bus_path\": \"pci-7\", \"eligible\": true}]'\n",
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

TEST(OldSpellingTest, GivesTheSameJsonAndExitStatus) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  const auto outcome = [&](const std::string& words) {
    std::vector<std::string> arguments = split_fields(words);
    arguments.insert(arguments.begin(), {"-c", directory / "skep.yaml", "-o", "json"});
    testing::internal::CaptureStdout();
    const int status = run_command_line(parse_command_line(arguments));
    const Json document = Json::parse(testing::internal::GetCapturedStdout());
    return std::tuple(status, json_string(document, "command"), document.at("error").dump());
  };
  EXPECT_EQ(outcome("cancel sw1"), outcome("machine cancel sw1"));
  EXPECT_EQ(outcome("settle sw1"), outcome("machine settle sw1"));
  EXPECT_EQ(outcome("orphans"), outcome("machine orphans"));
  EXPECT_EQ(outcome("adopt"), outcome("state adopt"));
  EXPECT_EQ(std::get<0>(outcome("adopt")), 4);
}

TEST(AdoptCommandTest, ExplainsHowToContinueWithoutALostNode) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  testing::internal::CaptureStderr();
  EXPECT_EQ(run_command(Invocation{.command = "adopt", .config = directory / "skep.yaml"},
                        AdoptOptions{}),
            4);
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              AllOf(HasSubstr("not running: sw1"), HasSubstr("permanently off, remove it")));
}

TEST(ServeCommandTest, DoesNotSuggestAdoptIfItCannotDecryptTheExport) {
  const test::TempDirectory directory;
  const std::string file = directory / "vega.state";
  const std::string passphrase = directory / "passphrase";
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(replace_file(file, "skep encrypted state 1\n"));
  ASSERT_TRUE(replace_file(passphrase, "correct horse\n"));
  const auto output = [&](const std::string& command, const auto& options) {
    const Invocation invocation{.command = command, .config = directory / "skep.yaml"};
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, options), 3);
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_THAT(
      output("serve",
             ServeOptions{.standby = true, .export_file = file, .passphrase_file = passphrase}),
      AllOf(HasSubstr("cannot decrypt"), testing::Not(HasSubstr("skep state adopt"))));
  EXPECT_THAT(
      output("state import", StateImportOptions{.file = file, .passphrase_file = passphrase}),
      AllOf(HasSubstr("cannot decrypt"), HasSubstr("skep state adopt")));
}

TEST(VerifyCommandTest, SuggestsUpIfThereIsNothingToVerify) {
  test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  const Invocation invocation{.command = "verify", .config = directory / "skep.yaml"};
  const auto output = [&] {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command(invocation, VerifyOptions{}), 8);
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_EQ(output(), "skep: cluster vega has not been created yet\n  Fix       skep up\n");

  ASSERT_TRUE(make_directory(directory / ".skep"));
  auto ledger = open_sqlite_ledger(directory / ".skep/ledger.db");
  ASSERT_TRUE(ledger);
  ASSERT_TRUE(
      (*ledger)->put({{fact::kAgentKey.of(NodeId("sw1")), "k"}, {fact::kDown, DownState::Done}}));
  EXPECT_THAT(output(), HasSubstr("vega was stopped with `skep down`"));
}

TEST(ClusterContextTest, DoesNotSkipAnUnreadableConfigForOneInAParent) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: other\nnodes: [ot1]\n"));
  ASSERT_TRUE(replace_file(directory / "closed/skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(make_directory(directory / "vega", 0755));
  // `serve --install` leaves a link like this.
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
              HasSubstr("vega/skep.yaml: permission denied"));
  ASSERT_EQ(::chmod((directory / "closed").c_str(), 0700), 0);
}

// Otherwise `plan` would show no changes to a member of the group skep.
TEST(ClusterContextTest, AppliedConfigIsReadableByTheGroup) {
  const test::TempDirectory directory;
  ClusterContext context;
  context.state_dir = directory / ".skep";
  ASSERT_TRUE(create_state_directory(context));
  EXPECT_TRUE(can_read_applied_config(context)) << "a missing file is not a permission error";
  ASSERT_TRUE(save_applied_config(context));
  const std::string applied = context.state_dir + "/applied.yaml";
  struct stat observed {};
  ASSERT_EQ(::stat(applied.c_str(), &observed), 0);
  EXPECT_EQ(observed.st_mode & 0777U, 0640U);

  // Older versions did not make the file readable by the group.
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

// `cancel` used to suggest `skep local destroy` for the hosts provider too.
TEST(ClusterContextTest, CancelSuggestsTheRightCommandForOtherProviders) {
  ClusterContext context;
  context.config.capabilities = {.manages_machines = false};
  EXPECT_THAT(make_billed_provider(context).error().message, HasSubstr("`skep up`"));
  context.config.capabilities = {.on_this_computer = true};
  EXPECT_THAT(make_billed_provider(context).error().message, HasSubstr("`skep local destroy`"));
}

TEST(VerifyCommandTest, AsksAGroupMemberToUseSudo) {
  const test::TempDirectory directory;
  ASSERT_TRUE(replace_file(directory / "skep.yaml", "cluster: vega\nnodes: [sw1]\n"));
  ASSERT_TRUE(replace_file(directory / ".skep/ledger.db", "", 0600));
  // The service's group may enter the directory, but may not list or read anything.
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
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("Run this command with sudo"));
  ASSERT_EQ(::chmod((directory / ".skep").c_str(), 0700), 0);
}

// After `sudo skep up`, root owns the directory. Commands without sudo used to report that the
// cluster was locked by pid 0, or that there was no ledger.
TEST(ClusterContextTest, AsksForSudoIfTheStateDirectoryIsInaccessible) {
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
                ::alarm(20);  // `serve` used to retry forever.
                constexpr uid_t kNobody = 65'534;
                if (::geteuid() == 0 && ::setuid(kNobody) != 0) return -1;
                return run_command_line(line);
              }),
              3);
    EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("Run this command with sudo"));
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

--skep:anonymous--
Error querying Consul agent: Unexpected response code: 403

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

--skep:addresses--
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

TEST_F(VerifyTest, PassesAHealthyCluster) {
  EXPECT_EQ(failures(), "");
  const auto lines = v::run_checks(config, observations);
  ASSERT_EQ(lines.size(), 9U);
  EXPECT_EQ(lines[4].message,
            "3 voters, leader sw3; mariadb.service.consul resolves to sw1 sw2 sw3");
  EXPECT_EQ(lines[6].message, "mariadb 10.78.0.0/24: 6 of 6 connections work, slowest 3 ms");
  EXPECT_EQ(lines[7].message,
            "DNS through Consul; /var/lib/docker on skep/docker; clocks within 2 ms");
}

TEST_F(VerifyTest, NamesTheMemberThatIsNotSynced) {
  observations[1].sections["galera"] = "ERROR 2002 (HY000): Can't connect to local server";
  EXPECT_THAT(failures(), HasSubstr("2 of 3 Synced, Primary, size 3; sw2: ERROR 2002"));
}

TEST_F(VerifyTest, DetectsDifferentStateUuids) {
  auto& text = observations[2].sections["galera"];
  text.replace(text.find("6f1d2c3a"), 8, "00000000");
  EXPECT_THAT(failures(), HasSubstr("state UUIDs differ"));
}

TEST_F(VerifyTest, RequiresEveryRowOnEveryMember) {
  observations[2].rows = "2";
  EXPECT_EQ(failures(), "Galera: sw3 has 2 of the 3 test rows\n");
}

TEST_F(VerifyTest, NamesTheBrokenOverlayConnection) {
  observations[0].peer_latencies["10.78.0.23"] = std::nullopt;
  EXPECT_THAT(failures(), HasSubstr("5 of 6 connections work; sw1 cannot reach sw3 at 10.78.0.23"));
}

TEST_F(VerifyTest, DetectsLeftoverBootstrapSettings) {
  for (const char* text :
       {"[{\"Args\": [\"--wsrep-new-cluster\"]}]", "[{\"Env\": [\"A=gcomm://\"]}]",
        "[{\"Args\": [\"--wsrep_start_position=x:1\"]}]"}) {
    observations[0].sections["inspect"] = text;
    EXPECT_THAT(failures(), HasSubstr("bootstrap: sw1 is configured with")) << text;
  }
  observations[0] = healthy_node(1);
  observations[0].sections["token"] = "token";
  EXPECT_THAT(failures(), HasSubstr("a bootstrap token is still"));
}

TEST_F(VerifyTest, ReportsAFailedTokenProbeAsAnError) {
  observations[0].sections["token"] = "ls: cannot access '/opt/mysql/control': Input/output error";
  EXPECT_THAT(failures(), HasSubstr("bootstrap: sw1: ls: cannot access"));
  observations[0].sections["inspect"] = "[]\nCannot connect to the Docker daemon";
  EXPECT_THAT(failures(), HasSubstr("bootstrap: sw1: Cannot connect to the Docker daemon"));
}

TEST_F(VerifyTest, DetectsDockerOnTheRootDisk) {
  observations[0].sections["mount"] = "/dev/vda1";
  EXPECT_THAT(failures(),
              HasSubstr("sw1: /var/lib/docker has no dedicated volume; it is on /dev/vda1"));
}

TEST_F(VerifyTest, DetectsClockSkew) {
  observations[0].clock_offset = Duration(4'000);
  EXPECT_THAT(failures(), HasSubstr("clocks within 3998 ms"));
}

TEST_F(VerifyTest, NamesAnUnreachableNode) {
  observations[2] = v::Observation{.node = NodeId("sw3"), .error = "the machine is off"};
  const std::string result = failures();
  EXPECT_THAT(result, HasSubstr("sw3: the machine is off"));
}

TEST(VerifyProbesTest, ComputesTheClockOffset) {
  const Utc now(Duration(1'700'000'000'000));
  EXPECT_EQ(v::clock_offset("clock1700000000250000000", now), Duration(250));
  EXPECT_EQ(v::clock_offset("clock", now), std::nullopt);
  EXPECT_EQ(v::clock_offset("time", now), std::nullopt);
}

TEST(VerifyProbesTest, ParsesPeersWithAndWithoutLatency) {
  const auto pairs = v::parse_peer_latencies(
      "reachable 10.78.0.2 0.123\nreachable 10.78.0.3 \nunreachable 10.78.0.4\nx\n");
  EXPECT_EQ(pairs.size(), 3U);
  EXPECT_TRUE(pairs.at("10.78.0.3"));
  EXPECT_FALSE(pairs.at("10.78.0.4"));
}

TEST(VerifyProbesTest, KeepsStatementsOutOfArguments) {
  const std::string script = v::insert_script(NodeId("sw1"), "7");
  EXPECT_THAT(script, HasSubstr("<<'SKEP_SQL'"));
  EXPECT_THAT(script.substr(0, script.find('\n')), testing::Not(HasSubstr("INSERT")));
  EXPECT_THAT(v::parse_sections(""), IsEmpty());
}

}  // namespace commands_test
}  // namespace skep::coordinator
