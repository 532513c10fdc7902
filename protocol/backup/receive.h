// `skep-backup receive` turns another server's mariadb-backup stream into a data directory for the
// cluster. coordinator/import/live/README.md describes the whole exchange.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/backup/job.h"
#include "protocol/encoding/is.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/mariadb/position.h"
#include "protocol/spec/galera.h"

namespace skep::protocol {

/// The finished copy, within the database volume. It is deleted when the command ends.
inline constexpr std::string_view kReceivedCopyPath = "scratch/received";

/// The line on standard input that makes the command finish the copy. The end of the input makes it
/// give up at any time.
inline constexpr std::string_view kFinishReceiving = "finish\n";

/// The command's argument.
struct ReceiveRequest {
  std::string volume{};
  ServerSettings server{};
  SiteNumber site = 0;
  Bytes size{};  // An estimate.
};

void fields(Is<ReceiveRequest> auto& m, auto&& f) {
  f("volume", m.volume);
  f("server", m.server);
  f("site", m.site);
  f("size", m.size);
}

/// A server runs on the stream's data. Its user `mysql` can read everything, and change nothing.
struct UnpackedStream {
  std::string container{};
  // Where the backup is in the source's binary log. These are untrusted.
  std::string binlog_position{};  // See FilePosition.
  std::string gtids{};
};

void fields(Is<UnpackedStream> auto& m, auto&& f) {
  f("container", m.container);
  f("binlog_position", m.binlog_position);
  f("gtids", m.gtids);
}

/// One line of output. Each of the optional fields is set once, in this order.
struct ReceiveStatus {
  BackupJobProgress progress{};
  std::optional<std::string> fifo{};  // The path to which the stream must be written.
  std::optional<UnpackedStream> unpacked{};
  std::optional<BackupJobResult> finished{};  // With `position` and `data_size`.
  std::optional<Error> error{};
};

void fields(Is<ReceiveStatus> auto& m, auto&& f) {
  f("progress", m.progress);
  f("fifo", m.fifo);
  f("unpacked", m.unpacked);
  f("finished", m.finished);
  f("error", m.error);
}

}  // namespace skep::protocol
