#include "agent/cmd/db_start/mariadb.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "agent/cmd/db_start/mysql_user.h"
#include "agent/cmd/db_start/process.h"
#include "agent/cmd/db_start/server_options.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::db_start {
namespace {

// Keeps the server's system time zone equal to its default_time_zone.
//
// Galera's first applier starts before MariaDB reads that option, and keeps the system's zone. If
// the two differed, an ALTER TABLE that computes times would store different rows on each member.

constexpr const char* kZoneDirectory = "/usr/share/zoneinfo/";

std::optional<std::string> to_tz_value(const std::string& zone) {
  // POSIX counts offsets westwards.
  if (zone.starts_with('+')) return "LOCAL-" + zone.substr(1);
  if (zone.starts_with('-')) return "LOCAL+" + zone.substr(1);
  // MariaDB ignores the case of a name, but the C library does not.
  const std::string wanted = kZoneDirectory + to_lower(zone);
  std::error_code ec;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(kZoneDirectory, ec)) {
    if (to_lower(entry.path().string()) == wanted) return ":" + entry.path().string();
  }
  return std::nullopt;
}

/// Sets TZ if Skep's option file has an offset, or a named zone that the image knows.
void set_system_time_zone() {
  const auto zone = protocol::option_value(read_server_options(), "default_time_zone");
  const auto value = zone ? to_tz_value(*zone) : std::nullopt;
  if (value) require(::setenv("TZ", value->c_str(), 1) == 0, "TZ");
}

using datadir::StartExit;

/// A server that cannot write its binary log prints this, and then waits and ignores SIGTERM.
constexpr std::string_view kWaitingForSpace = "Disk is full writing";

struct ProgramResult {
  bool succeeded = false;
  std::string log;  // stdout and stderr.
};

[[noreturn]] void exec_as_mysql(std::vector<std::string> argv) {
  if (::geteuid() == 0) become_mysql_user();
  exec_program(std::move(argv));
}

/// Runs a program and captures all of its output. There is no timeout, because crash recovery takes
/// as long as the redo log requires.
ProgramResult run_as_mysql(const std::vector<std::string>& argv, std::string_view input = "") {
  const int in = ::memfd_create("input", MFD_CLOEXEC);
  require(in >= 0 && ::pwrite(in, input.data(), input.size(), 0) == std::ssize(input), "memfd");
  std::array<int, 2> out{};
  require(::pipe2(out.data(), O_CLOEXEC) == 0, "pipe");
  const pid_t child = ::fork();
  require(child >= 0, "fork");
  if (child == 0) {
    ::dup2(in, STDIN_FILENO);
    ::dup2(out[1], STDOUT_FILENO);
    ::dup2(out[1], STDERR_FILENO);
    exec_as_mysql(argv);
  }
  ::close(in);
  ::close(out[1]);
  std::string log;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = ::read(out[0], buffer.data(), buffer.size())) > 0;) {
    log.append(buffer.data(), static_cast<std::size_t>(size));
    const std::size_t recent = std::min(log.size(), 2 * buffer.size());
    if (contains(log.substr(log.size() - recent), kWaitingForSpace)) ::kill(child, SIGKILL);
  }
  ::close(out[0]);
  int status = 0;
  require(::waitpid(child, &status, 0) == child, argv[0]);
  return {.succeeded = status == 0, .log = std::move(log)};
}

/// Runs a server that accepts no connections. Prints its output only at the end, because the agent
/// recognizes an interrupted recovery by an empty log.
ProgramResult run_offline(std::vector<std::string> argv, std::string_view input = "") {
  // MariaDB 11.8 would spend seconds on generating a TLS key.
  argv.insert(argv.end(), {"--skip-ssl", "--skip-require-secure-transport"});
  // A named zone is unknown until the time zone tables are loaded.
  argv.emplace_back("--default-time-zone=+00:00");
  ProgramResult result = run_as_mysql(argv, input);
  std::fwrite(result.log.data(), 1, result.log.size(), stderr);
  return result;
}

/// Returns ": MESSAGE" for the first error, or "". The later errors do not name the cause.
std::string first_error(const ProgramResult& result) {
  const std::string error = text_between(result.log, "[ERROR] ", "\n");
  return error.empty() ? "" : ": " + error;
}

/// The other members receive the tables with their first SST.
std::string time_zone_statements() {
  // The tool's warnings about files that are not zones would end up among the statements.
  const auto zones = run_as_mysql(
      {"sh", "-c", "mariadb-tzinfo-to-sql --skip-write-binlog /usr/share/zoneinfo 2>/dev/null"});
  if (zones.succeeded) return "USE mysql;\n" + zones.log;
  print_message("the image has no time zone data, so named time zones will not work");
  return "";
}

void load_time_zones(const std::string& data) {
  const auto result = run_offline(
      {"mariadbd", "--datadir=" + data, "--bootstrap", "--wsrep-on=OFF",
       "--sql-mode=", "--disable-log-error", "--skip-log-bin", "--enforce-storage-engine="},
      time_zone_statements());
  if (result.succeeded) return;
  exit_with(StartExit::InstallFailed, "the time zones could not be stored");
}

/// MariaDB 10.11 uses GTID domain 0 after a start that is neither a bootstrap nor a state transfer
/// (binlog.md). An init file corrects that before any client connects.
void restore_gtid_domain(std::vector<std::string>& argv) {
  const auto options = read_server_options();
  const auto domain = protocol::option_value(options, "wsrep_gtid_domain_id");
  if (!domain || !protocol::option_value(options, "init_file").value_or("").empty()) return;
  const std::string path = "/run/mysqld/skep-init.sql";
  write_durably(path, "SET GLOBAL wsrep_gtid_domain_id = " + *domain + ";\n", std::nullopt, 0644);
  argv.push_back("--init-file=" + path);
}

}  // namespace

std::string server_series() {
  return protocol::series_of_binary(run_as_mysql({"mariadbd", "--no-defaults", "--version"}).log);
}

bool can_encrypt_rsync() {
  return ::access("/usr/bin/stunnel", X_OK) == 0 && ::access("/usr/bin/openssl", X_OK) == 0;
}

protocol::Position recover_position(const std::string& data, const std::string& binary_log) {
  std::vector<std::string> argv{"mariadbd", "--datadir=" + data, "--wsrep-recover",
                                "--disable-log-error"};
  if (!binary_log.empty()) argv.push_back("--log-bin=" + binary_log);
  const auto result = run_offline(std::move(argv));
  std::set<std::string> found;
  for (const std::string& line : split_lines(result.log)) {
    const std::string text = protocol::recovered_position_text(line);
    if (!text.empty()) found.insert(text);
  }
  if (result.succeeded && found.size() == 1) {
    if (const auto position = protocol::parse_position(*found.begin())) return *position;
  }
  // These are InnoDB's and libc's texts for ENOSPC. No client can write to this log.
  const std::string error = first_error(result);
  const bool disk_full = error.ends_with("error 28") || contains(result.log, "No space left");
  exit_with(disk_full ? StartExit::DiskFull : StartExit::RecoveryFailed,
            "no position could be recovered from " + data + error);
}

void install_database(const std::string& data) {
  const auto result =
      run_offline({"mariadb-install-db", "--datadir=" + data, "--skip-test-db",
                   "--skip-name-resolve", "--force", "--auth-root-authentication-method=socket",
                   "--auth-root-socket-user=mysql", "--skip-log-bin"});
  if (!result.succeeded) {
    exit_with(StartExit::InstallFailed, "mariadb-install-db failed" + first_error(result));
  }
  load_time_zones(data);
}

void exec_server(const std::string& data, const datadir::Launch& launch, const std::string& series,
                 const std::vector<std::string>& arguments) {
  std::vector<std::string> argv{"mariadbd", "--datadir=" + data};
  if (launch.new_cluster) argv.emplace_back("--wsrep-new-cluster");
  if (launch.rsync && can_encrypt_rsync()) argv.emplace_back("--wsrep_sst_method=rsync");
  if (launch.position) argv.push_back("--wsrep_start_position=" + to_string(*launch.position));
  if (protocol::is_older_series(series, "11.8")) restore_gtid_domain(argv);
  print_message("starting " + join(argv, " "));
  argv.insert(argv.end(), arguments.begin(), arguments.end());
  set_system_time_zone();
  exec_as_mysql(std::move(argv));
}

}  // namespace skep::agent::db_start
