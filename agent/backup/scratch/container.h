// A container in which a job runs MariaDB's programs.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "agent/backup/mariadb/scratch_options.h"
#include "agent/backup/scratch/directory.h"
#include "agent/backup/scratch/tool.h"
#include "common/sql.h"

namespace skep::backup {

struct ContainerSetup {
  std::string name;
  std::string image;
  std::vector<std::string> options;  // The member's, as for scratch_option_file().
  ScratchSizes sizes{};
  /// Host directories of the live member, to mount read-only in place of the scratch ones.
  std::string member_data;
  std::string member_socket;
  std::string ddl_log;  // A host file to mount over the ddl.log in `member_data`.
};

/// It has no network and no capabilities. Its first process only waits on a FIFO that the job holds
/// open, so the kernel ends all of its programs as soon as the job dies. It is also stopped when
/// ScratchDirectory::check_reserve() fails.
class Container {
 public:
  static Result<std::unique_ptr<Container>> start(ScratchDirectory& scratch,
                                                  const ContainerSetup& setup);

  Container(ScratchDirectory& scratch, std::string name, std::unique_ptr<Tool> init);
  Container(const Container&) = delete;
  Container& operator=(const Container&) = delete;
  /// Kills all programs and waits until the container is gone.
  ~Container();

  const std::string& name() const { return name_; }

  /// Kills all programs. Does not block.
  void kill();

  Result<std::unique_ptr<Tool>> launch(const std::vector<std::string>& argv);

  /// Runs a program to its end, and lets `read_output` read its output to the end. If that fails,
  /// it kills the container.
  Result<void> stream(const std::vector<std::string>& argv, std::string_view input,
                      const std::function<Result<void>(int)>& read_output);

  /// Runs a program to its end and returns its output, which must be small.
  Result<std::string> run(const std::vector<std::string>& argv, std::string_view input = {});

  /// Runs statements in one session of the server whose socket is mounted, and returns all rows.
  /// Stops at the first error.
  Result<std::vector<SqlRow>> query(std::string_view sql);

 private:
  ScratchDirectory& scratch_;
  std::string name_;
  std::unique_ptr<Tool> init_;
  std::jthread space_watcher_;
};

/// Returns the command of a client that runs the statements on its input, and no client commands.
std::vector<std::string> client_command();

}  // namespace skep::backup
