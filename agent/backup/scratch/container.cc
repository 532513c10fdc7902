#include "agent/backup/scratch/container.h"

#include <fmt/format.h>

#include <future>

#include "agent/backup/mariadb/ddl_log.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/clients/service_users.h"
#include "agent/runtime/executor/file_limit.h"

namespace skep::backup {
namespace {

constexpr Duration kSpaceCheckInterval{20};
constexpr Duration kContainerStopTimeout{30'000};
constexpr Bytes kMaxToolOutput = mib(64);

/// Clients log in by unix_socket, for which the server looks up the name of their user ID.
std::string passwd_text() {
  return fmt::format("mysql:x:{0}:{0}::/nonexistent:/bin/false\n", agent::kDatabaseUser);
}

std::vector<std::string> docker_run(const ScratchDirectory& scratch, const ContainerSetup& setup,
                                    const std::string& name) {
  const auto mount = [](const std::string& member, const std::string& own, const char* target) {
    return "--volume=" + (member.empty() ? own + ":" + target : member + ":" + target + ":ro");
  };
  const std::string files = scratch.control() + "/" + setup.name;
  std::vector<std::string> argv{
      "docker",
      "run",
      "--rm",
      "--name=" + name,
      "--label=" + std::string(kScratchLabel) + "=true",
      "--network=none",
      "--log-driver=none",
      "--cap-drop=ALL",
      "--security-opt=no-new-privileges",
      "--security-opt=label=disable",
      "--oom-score-adj=1000",  // The kernel kills the job before the member.
      fmt::format("--user={0}:{0}", agent::kDatabaseUser),
      fmt::format("--ulimit=nofile={}", agent::executor::container_file_limit()),
      "--env=TZ=" + scratch_time_zone(setup.options),
      "--volume=" + scratch.control() + ":" + kControlMount + ":ro",
      "--volume=" + files + ".passwd:/etc/passwd:ro",
      "--volume=" + files + ".cnf:/etc/mysql/conf.d/skep.cnf:ro",
      "--volume=" + scratch.temporary() + ":/tmp",
      mount(setup.member_data, scratch.data(), "/var/lib/mysql"),
      mount(setup.member_socket, scratch.temporary(), "/run/mysqld"),
      "--entrypoint=sh"};
  if (!setup.ddl_log.empty()) {
    argv.push_back(fmt::format("--volume={}:/var/lib/mysql/{}:ro", setup.ddl_log, kDdlLogName));
  }
  argv.push_back(setup.image);
  return argv;
}

}  // namespace

Result<std::unique_ptr<Container>> Container::start(ScratchDirectory& scratch,
                                                    const ContainerSetup& setup) {
  const std::string files = scratch.control() + "/" + setup.name;
  auto file = create_database_file(files + ".passwd", passwd_text());
  if (file)
    file = create_database_file(files + ".cnf", scratch_option_file(setup.options, setup.sizes));
  if (!file) return file.error();
  // Docker may still be removing the container of the previous job.
  const std::string name = fmt::format("{}-{}", setup.name, ::getpid());
  ASSIGN_OR_RETURN(
      auto init, Tool::start(docker_run(scratch, setup, name), scratch.control(), {"head", "-c1"}));
  return std::make_unique<Container>(scratch, name, std::move(init));
}

Container::Container(ScratchDirectory& scratch, std::string name, std::unique_ptr<Tool> init)
    : scratch_(scratch),
      name_(std::move(name)),
      init_(std::move(init)),
      space_watcher_([this](const std::stop_token& stop) {
        while (!stop.stop_requested() && scratch_.check_reserve()) {
          std::this_thread::sleep_for(kSpaceCheckInterval);
        }
        kill();
      }) {}

Container::~Container() {
  space_watcher_.request_stop();
  space_watcher_.join();
  if (init_->exits_within(kContainerStopTimeout)) (void)init_->wait();
}

void Container::kill() {
  (void)write_fully(init_->input(), "\n");
}

Result<std::unique_ptr<Tool>> Container::launch(const std::vector<std::string>& argv) {
  return Tool::start({"docker", "exec", name_, "sh"}, scratch_.control(), argv);
}

Result<void> Container::stream(const std::vector<std::string>& argv, std::string_view input,
                               const std::function<Result<void>(int)>& read_output) {
  ASSIGN_OR_RETURN(const auto launched, launch(argv));
  Tool& tool = *launched;
  const auto writer = std::async(std::launch::async, [&] {
    (void)write_fully(tool.input(), input);  // A program that stops reading reports why.
    tool.close_input();
  });
  if (auto read = read_output(tool.output()); !read) {
    kill();
    return read;
  }
  writer.wait();
  return tool.wait();
}

Result<std::string> Container::run(const std::vector<std::string>& argv, std::string_view input) {
  std::string output;
  RETURN_IF_ERROR(stream(argv, input, collect_into(output, kMaxToolOutput)));
  return output;
}

Result<std::vector<SqlRow>> Container::query(std::string_view sql) {
  auto argv = client_command();
  argv.emplace_back("--skip-column-names");
  ASSIGN_OR_RETURN(const auto output, run(argv, sql));
  return parse_batch_output(output);
}

std::vector<std::string> client_command() {
  return {"mariadb",
          "--batch",
          "--binary-mode",
          "--local-infile=0",
          "--max-allowed-packet=1G",
          "--default-character-set=utf8mb4",
          "--loose-skip-print-query-on-error",
          "--init-command=SET sql_mode='', autocommit=1, max_statement_time=0"};
}

}  // namespace skep::backup
