// One program that runs in a job's container.

#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/descriptor.h"
#include "common/result.h"
#include "common/time.h"
#include "common/units.h"

namespace skep::backup {

/// Where containers see ScratchDirectory::control().
inline constexpr const char* kControlMount = "/skep/job";

/// The program's input and output are FIFOs, so that bulk data does not pass through dockerd.
class Tool {
 public:
  /// `shell` is a docker command that starts `sh` in a container, which has the directory `control`
  /// at kControlMount. `argv` is the program for that shell to run. Start one tool at a time.
  static Result<std::unique_ptr<Tool>> start(std::vector<std::string> shell,
                                             const std::string& control,
                                             const std::vector<std::string>& argv);

  explicit Tool(std::string program) : program_(std::move(program)) {}
  Tool(const Tool&) = delete;
  Tool& operator=(const Tool&) = delete;
  /// Closes the pipes. A program that keeps running ends with its container.
  ~Tool();

  /// Blocking pipes to the program's standard input and from its standard output.
  int input() const { return input_.get(); }
  int output() const { return output_.get(); }
  void close_input() { input_.close(); }

  bool exits_within(Duration timeout) const;

  /// Closes the input, discards the remaining output and waits for the end. Fails with a
  /// tool_error(). Further calls return the same result.
  Result<void> wait();

 private:
  Result<void> launch(const std::vector<std::string>& command, const std::string& control);
  std::string log_tail() const;

  std::string program_;
  pid_t docker_ = -1;
  Descriptor input_;
  Descriptor output_;
  Descriptor log_;     // An unnamed file with the error output.
  Descriptor report_;  // The shell's own output.
  std::string status_;
};

/// Waits for poll(2) `events`, an error or the end of a pipe. Returns false after `timeout`.
bool becomes_ready(int descriptor, short events, Duration timeout);

}  // namespace skep::backup
