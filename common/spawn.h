// Low-level process creation. Most callers should use common/processes.h.

#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "common/descriptor.h"
#include "common/result.h"

namespace skep {

struct Pipe {
  Descriptor read;
  Descriptor write;
};

/// Creates a pipe with close-on-exec set on both ends.
Result<Pipe> make_pipe();

struct SpawnOptions {
  std::string program;  // A path. PATH is not searched.
  std::vector<std::string> argv;
  std::vector<std::string> environment;  // "NAME=value"
  /// The child's stdin, stdout and stderr. A value of -1 connects the stream to /dev/null.
  int in = -1;
  int out = -1;
  int err = -1;
  bool new_session = false;  // If false, the child only gets its own process group.
};

/// Starts the program and returns its process id once exec has succeeded. The caller must reap it.
/// Fails with Code::NotFound if the program does not exist.
Result<pid_t> spawn(const SpawnOptions& options);

/// Searches the colon-separated `path` for `program`, or fails with Code::NotFound. A name that
/// contains a slash is returned unchanged.
Result<std::string> find_program(const std::string& program, const std::string& path);

/// Like the above, but searches the PATH of this process.
Result<std::string> find_program(const std::string& program);

}  // namespace skep
