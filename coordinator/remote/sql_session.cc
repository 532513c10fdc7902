#include "coordinator/remote/sql_session.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <utility>

#include "common/spawn.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {
namespace {

/// The value of the row that follows the last result.
constexpr std::string_view kEndOfResults = "skep-end-of-results-5f0c9be1";
constexpr std::size_t kMaxClientErrorOutput = 4096;

std::string select_end_of_results() {
  return "SELECT " + quote_string(kEndOfResults) + " LIMIT 1;\n";
}

/// Appends what is available to `text`. Closes `source` at its end.
void read_client_output(Descriptor& source, std::string& text) {
  std::array<char, 16384> buffer{};
  const ssize_t count = ::read(source.get(), buffer.data(), buffer.size());
  if (count > 0) {
    text.append(buffer.data(), static_cast<std::size_t>(count));
  } else if (count == 0 || errno != EINTR) {
    source.close();
  }
}

/// The client prints the failed statement first. It is left out, as it may contain a password.
Error client_error(const std::string& error_output) {
  const std::size_t start = ("\n" + error_output).rfind("\nERROR");
  if (start != std::string::npos) return {Code::Invalid, trim(error_output.substr(start))};
  const auto lines = split_crlf_lines(trim(error_output));
  return {Code::Unavailable, lines.empty() ? "the connection was closed" : lines.back()};
}

}  // namespace

InContainer in_member_container(const ClusterContext& context, Machine machine) {
  return [&context, machine = std::move(machine)](
             std::vector<std::string> argv) -> Result<std::vector<std::string>> {
    if (!machine.running) return Error{Code::Unavailable, "its machine is not running"};
    argv.insert(argv.begin(), {"docker", "exec", "-i", member_container(machine.node.value)});
    return ssh_arguments(context, machine, false, root_command(machine, argv));
  };
}

std::vector<std::string> SqlSession::client_options() {
  return {"--batch",       "--skip-column-names", "--unbuffered",           "--skip-reconnect",
          "--binary-mode", "--local-infile=0",    "--max-allowed-packet=1G"};
}

Result<std::unique_ptr<SqlSession>> SqlSession::start(const InContainer& in_container,
                                                      const Grants& grants) {
  std::vector<std::string> client{"mariadb", "--default-character-set=utf8mb4"};
  for (std::string& option : client_options()) client.push_back(std::move(option));
  const JobCommand job = with_job_account(client, grants);
  ASSIGN_OR_RETURN(const auto argv, in_container(job.argv));
  ASSIGN_OR_RETURN(auto session, start(argv));
  RETURN_IF_ERROR(session->send(job.input));
  return session;
}

Result<std::unique_ptr<SqlSession>> SqlSession::start(const std::vector<std::string>& argv) {
  ASSIGN_OR_RETURN(const auto program, find_program(argv.front()));
  ASSIGN_OR_RETURN(auto errors, make_pipe());
  // Unlike a pipe, a socket can be written without the risk of SIGPIPE.
  std::array<int, 2> sockets{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) != 0)
    return Error{Code::Unavailable, std::string("socketpair: ") + std::strerror(errno)};
  Descriptor ours(sockets[0]);
  const Descriptor theirs(sockets[1]);

  SpawnOptions options{.program = program,
                       .argv = argv,
                       .in = theirs.get(),
                       .out = theirs.get(),
                       .err = errors.write.get()};
  for (char** entry = environ; *entry != nullptr; ++entry) options.environment.emplace_back(*entry);
  ASSIGN_OR_RETURN(const auto client, spawn(options));
  return std::unique_ptr<SqlSession>(
      new SqlSession(client, std::move(ours), std::move(errors.read)));
}

SqlSession::SqlSession(pid_t client, Descriptor socket, Descriptor errors)
    : client_(client), socket_(std::move(socket)), errors_(std::move(errors)) {}

SqlSession::~SqlSession() {
  ::kill(-client_, SIGKILL);
  while (::waitpid(client_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

Result<void> SqlSession::exchange(std::string_view& input, Duration timeout) {
  if (!socket_.is_open() && !errors_.is_open()) return client_error(error_output_);
  const short events = input.empty() ? POLLIN : POLLIN | POLLOUT;
  std::array<pollfd, 2> polled{{{socket_.get(), events, 0}, {errors_.get(), POLLIN, 0}}};
  const auto limit = static_cast<int>(std::min(timeout, Duration{INT_MAX}).count());
  if (::poll(polled.data(), polled.size(), limit) == 0) {
    socket_.close();
    errors_.close();
    return Error{Code::TimedOut, "MariaDB did not answer within " + format_duration(timeout)};
  }
  if ((polled[0].revents & POLLOUT) != 0) {
    const ssize_t sent =
        ::send(socket_.get(), input.data(), input.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent > 0) input.remove_prefix(static_cast<std::size_t>(sent));
  }
  if ((polled[0].revents & ~POLLOUT) != 0) read_client_output(socket_, output_);
  if (polled[1].revents != 0) {
    read_client_output(errors_, error_output_);
    error_output_ = last_bytes(error_output_, kMaxClientErrorOutput);
  }
  return {};
}

Result<void> SqlSession::send(std::string_view input, Duration timeout) {
  while (!input.empty()) {
    RETURN_IF_ERROR(exchange(input, timeout));
  }
  return {};
}

Result<std::vector<SqlRow>> SqlSession::receive(Duration timeout) {
  const std::string statement = select_end_of_results();
  const std::string last_line = std::string(kEndOfResults) + "\n";
  std::string_view input = statement;
  // A name that an application chose may end like the last line.
  while (output_ != last_line && !output_.ends_with("\n" + last_line)) {
    RETURN_IF_ERROR(exchange(input, timeout));
  }
  output_.resize(output_.size() - last_line.size());
  return parse_batch_output(std::exchange(output_, {}));
}

Result<std::vector<SqlRow>> SqlSession::query(std::string_view statements, Duration timeout) {
  std::string input = trim_right(statements);
  input += input.ends_with(';') ? "\n" : ";\n";
  RETURN_IF_ERROR(send(input, timeout));
  return receive(timeout);
}

Result<std::string> SqlSession::query_value(std::string_view statements, Duration timeout) {
  ASSIGN_OR_RETURN(auto rows, query(statements, timeout));
  if (rows.size() != 1 || rows.front().size() != 1)
    return Error{Code::Corrupt, "MariaDB returned an unexpected result"};
  return std::move(rows.front().front());
}

Result<void> SqlSession::for_each_row(const std::string& statements,
                                      const std::function<Result<void>(const SqlRow&)>& on_row,
                                      Duration timeout) {
  const std::string script = statements + select_end_of_results();
  std::string_view input = script;
  while (true) {
    const std::size_t searched = output_.size();
    RETURN_IF_ERROR(exchange(input, timeout));
    if (output_.find('\n', searched) == std::string::npos) continue;
    const std::size_t end = output_.rfind('\n') + 1;
    const auto rows = parse_batch_output(std::string_view(output_).substr(0, end));
    output_.erase(0, end);
    for (const SqlRow& row : rows) {
      if (row.size() == 1 && row[0] == kEndOfResults) return {};
      RETURN_IF_ERROR(on_row(row));
    }
  }
}

Result<std::unique_ptr<SqlSession>> open_root_session(const InContainer& member) {
  std::vector<std::string> client{
      "mariadb", "--user=root", "--default-character-set=utf8mb4",
      "--init-command=SET sql_mode = 'NO_AUTO_CREATE_USER', max_statement_time = 0"};
  for (std::string& option : SqlSession::client_options()) client.push_back(std::move(option));
  ASSIGN_OR_RETURN(const auto argv, member(client));
  return SqlSession::start(argv);
}

}  // namespace skep::coordinator
