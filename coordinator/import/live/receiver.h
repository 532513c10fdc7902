// Sends a mariadb-backup stream to `skep-backup receive` on a node (protocol/backup/receive.h).

#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>

#include "common/spawn.h"
#include "coordinator/import/live/member.h"
#include "protocol/backup/receive.h"

namespace skep::coordinator::live_import {

/// When this object is destroyed, the node deletes the copy unless its agent has taken it.
class Receiver {
 public:
  /// `context` must outlive the result.
  static Result<std::unique_ptr<Receiver>> start(const ClusterContext& context, Machine machine,
                                                 const protocol::ReceiveRequest& request);
  Receiver(const Receiver&) = delete;
  Receiver& operator=(const Receiver&) = delete;
  ~Receiver();

  /// Sends all that can be read from `stream`, and waits until a server runs on it. Fails with
  /// Reason::ImportSourceIncompatible if the stream cannot be used.
  Result<protocol::UnpackedStream> unpack(int stream, const OnProgress& on_progress);

  /// Returns the way into the container of that server.
  Member copy(const protocol::UnpackedStream& unpacked) const;

  /// Has the node make a data directory of the copy.
  Result<protocol::BackupJobResult> finish(const OnProgress& on_progress);

 private:
  Receiver(const ClusterContext& context, Machine machine)
      : context_(context), machine_(std::move(machine)) {}

  Result<pid_t> spawn_on_node(const Argv& command, int input, int output) const;
  Result<protocol::ReceiveStatus> await(
      const std::function<bool(const protocol::ReceiveStatus&)>& is_awaited,
      const OnProgress& on_progress);
  Error connection_error(const char* what) const;

  const ClusterContext& context_;
  Machine machine_;
  Descriptor errors_;  // An unnamed file with the error output of both processes.
  Descriptor socket_;  // The command's stdin and stdout.
  pid_t command_ = -1;
  pid_t sender_ = -1;
  std::string output_;
  std::string activity_;
};

}  // namespace skep::coordinator::live_import
