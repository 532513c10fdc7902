// skep-db-start: the entry point of the database container (agent/datadir/README.md).
//
//   skep-db-start [mariadbd] [ARGUMENT...]   Recovers the position and becomes mariadbd.
//   skep-db-start recover                    Only prints "recovered UUID:SEQNO".
//   skep-db-start filter-sst                 Filters what a joiner receives (sst_filter.h).
//   wsrep_sst_METHOD ARGUMENT...             Under this name, wraps the SST script (sst_guard.h).
//
// datadir::StartPlanner makes every decision. This program observes for it and performs its
// actions. It is linked statically, because it runs in any MariaDB image.

#include <sys/stat.h>

#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agent/clients/server_state.h"
#include "agent/clients/sst_guard.h"
#include "agent/cmd/db_start/mariadb.h"
#include "agent/cmd/db_start/mysql_user.h"
#include "agent/cmd/db_start/process.h"
#include "agent/cmd/db_start/sst_filter.h"
#include "agent/cmd/db_start/volume.h"
#include "agent/datadir/start_planner.h"
#include "common/strings.h"

namespace skep::agent::db_start {
namespace {

constexpr const char* kFilterCommand = "filter-sst";

/// A container's arguments apply to every start, so they must not bootstrap or set a position.
void check_argument(const std::string& argument) {
  std::string option = to_lower(argument);
  std::ranges::replace(option, '_', '-');
  const bool forbidden = contains(option, "new-cluster") || contains(option, "start-position") ||
                         option.ends_with("wsrep-cluster-address=gcomm://") ||
                         option.find_first_of(kWhitespace) != std::string::npos;
  if (!forbidden) return;
  exit_with(datadir::StartExit::InvalidRequest,
            "'" + argument + "' is not allowed in the container's arguments");
}

struct Performer {
  Volume volume;
  std::string series;
  std::vector<std::string> arguments;
  std::optional<protocol::Position> recovered;

  void operator()(const auto& file_action) { volume.perform(file_action); }
  void operator()(const datadir::Log& log) { print_message(log.message); }
  void operator()(const datadir::Refuse& refuse) { exit_with(refuse.exit, refuse.message); }
  void operator()(const datadir::RecoverPosition& recover) {
    recovered = recover_position(volume.data_path(), recover.binary_log);
  }
  void operator()(const datadir::InstallDatabase& /*install*/) {
    install_database(volume.data_path());
  }
  void operator()(const datadir::Launch& launch) {
    // Sort files, and the redo log that a donor collects, grow with the data.
    if (const auto directory = volume.reset_temporary_directory())
      require(::setenv("TMPDIR", directory->c_str(), 1) == 0, "TMPDIR");
    exec_server(volume.data_path(), launch, series, arguments);
  }
  void operator()(const datadir::ReportPosition& report) {
    std::puts(("recovered " + to_string(report.position)).c_str());
    require(std::fflush(stdout) == 0, "stdout");
    std::_Exit(0);
  }
};

[[noreturn]] void run(std::vector<std::string> arguments) {
  const std::string command = arguments.empty() ? "" : arguments.front();
  if (command == "mariadbd") arguments.erase(arguments.begin());
  std::ranges::for_each(arguments, check_argument);

  assign_mysql_id();
  Performer performer{.series = server_series(), .arguments = arguments};
  performer.volume.remove_false_markers();
  datadir::StartPlanner planner(command == "recover" ? datadir::StartMode::Recover
                                                     : datadir::StartMode::Server);
  for (;;) {
    datadir::StartFacts facts = performer.volume.observe();
    facts.server_series = performer.series;
    facts.expected_series = environment_or(database::kSeriesVariable, "");
    facts.recovered = performer.recovered;
    for (const datadir::StartAction& action : planner.next(facts)) std::visit(performer, action);
  }
}

[[noreturn]] void refuse_sst(const Error& error) {
  std::fputs(("WSREP_SST: [ERROR] " + error.message + "\n").c_str(), stderr);
  std::_Exit(EINVAL);  // MariaDB reads the exit code of an SST script as an errno.
}

[[noreturn]] void run_sst_script(std::string_view method, std::vector<std::string> argv) {
  if (const auto allowed = database::check_sst_method(method, can_encrypt_rsync()); !allowed)
    refuse_sst(allowed.error());
  if (method == "mariabackup") {
    const std::string marker = environment_or("SKEP_DATA", "/var/lib/mysql") + "/" +
                               std::string(database::kInconsistentName);
    const auto guarded = database::guard_sst(argv, environment_or(database::kSeriesVariable, ""),
                                             /*keeps_data=*/status_of(marker).has_value());
    if (!guarded) refuse_sst(guarded.error());
    argv = *guarded;
    const std::string filter =
        std::string(database::kSstGuardPrefix).append(method) + " " + kFilterCommand;
    require(::setenv(database::kSstFilterVariable, filter.c_str(), 1) == 0, "setenv");
  }
  argv.insert(argv.begin(), std::string(database::kSstScriptPrefix).append(method));
  exec_program(argv);
}

}  // namespace
}  // namespace skep::agent::db_start

int main(int argc, char** argv) {
  namespace db_start = skep::agent::db_start;
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (!arguments.empty() && arguments.front() == db_start::kFilterCommand) {
    db_start::filter_sst_stream();
    return 0;
  }
  const std::string name = argv[0];
  for (const std::string_view method : skep::agent::database::kSstMethods) {
    if (name.ends_with(method)) db_start::run_sst_script(method, arguments);
  }
  ::umask(027);
  db_start::run(arguments);
}
