#include "agent/backup/jobs/receive.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include <thread>
#include <utility>

#include "agent/backup/jobs/mbstream.h"
#include "agent/backup/jobs/stage.h"
#include "agent/backup/mariadb/foreign_stream.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/strings.h"
#include "protocol/mariadb/file_position.h"

namespace skep::backup {
namespace {

constexpr Duration kReceiveInterval{200};
constexpr Duration kUnpackStallTimeout{600'000};
constexpr const char* kRepeatBackup =
    "Check that mariadb-backup has ended with \"completed OK!\", and make the stream again.";

// The scripts run as the database user in the container, so no link can lead them out of the copy.

/// Keeps what `--prepare` needs. A server would act on files such as my.cnf or master.info, on the
/// path in an .isl file, and on the libraries and servers in those three tables.
constexpr const char* kRemoveActiveFiles = R"sh(
set -e
cd /var/lib/mysql
find . -mindepth 1 -maxdepth 1 ! -type d ! -name ibdata1 ! -name ib_logfile0 \
  ! -name 'undo[0-9][0-9][0-9]' ! -name 'aria_log*' ! -name '*backup_checkpoints' -delete
find . -mindepth 1 -maxdepth 1 -type d -name '*[!A-Za-z0-9_@$]*' -exec rm -rf {} +
find . -name '*.isl' -delete
rm -f mysql/plugin.* mysql/func.* mysql/servers.*
cat > backup-my.cnf
cat > /tmp/reader.sql <<SQL
CREATE OR REPLACE USER mysql@localhost IDENTIFIED VIA unix_socket;
GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, EXECUTE, BINLOG MONITOR, SHUTDOWN ON *.* TO mysql@localhost;
SQL
)sh";

/// InnoDB must drop its tables in `mysql` itself. The rest is what the member's start program does
/// for a new cluster. The coordinator creates the views, programs and accounts that it has listed.
constexpr const char* kReplaceSystemSchemas = R"sh(
set -e
cd /var/lib/mysql
find . -type f \( -name '*.TRG' -o -name '*.TRN' \) -delete
find . -type f -name '*.frm' -exec bash -ec \
  'for file; do read -rn 5 kind < "$file" || true; [ "$kind" != TYPE= ] || rm "$file"; done' - {} +
printf 'DROP DATABASE IF EXISTS %s;\n' sys mysql | mariadbd --bootstrap
rm -rf mysql sys performance_schema
find . -maxdepth 1 -type f \( -name 'aria_log*' -o -name '*backup_*' -o -name backup-my.cnf \) -delete
find . -mindepth 2 ! -name '*.frm' ! -name '*.ibd' ! -name '*.par' ! -name db.opt -delete
mariadb-install-db --datadir=/var/lib/mysql --skip-test-db --skip-name-resolve --force \
  --auth-root-authentication-method=socket --auth-root-socket-user=mysql >&2
if mariadb-tzinfo-to-sql --skip-write-binlog /usr/share/zoneinfo > /tmp/zones.sql 2> /dev/null; then
  { echo 'USE mysql;'; cat /tmp/zones.sql; } | mariadbd --bootstrap --sql-mode=
fi
)sh";

Error abandoned() {
  return {Code::Unavailable, "the import has ended"};
}

/// Leaves errors alone that say nothing about the stream, such as a lack of space.
Error blame_stream(Error error) {
  if (error.code != Code::Invalid && error.code != Code::Corrupt) return error;
  Error refused = unusable_stream(error.message, kRepeatBackup);
  for (std::string& line : error.explanation.evidence)
    refused.explanation.evidence.push_back(std::move(line));
  return refused;
}

class Receiver {
 public:
  using Print = std::function<Result<void>(const protocol::ReceiveStatus&)>;

  Receiver(const protocol::ReceiveRequest& request, int commands, const Print& print)
      : request_(request), commands_(commands), print_(print) {}

  Result<void> run() {
    RETURN_IF_ERROR(report("waiting for the node's other backup jobs"));
    RETURN_IF_ERROR(start_container());
    if (auto unpacked = unpack_and_start(); !unpacked)
      return blame_stream(copy_.scratch->explain(unpacked.error()));
    RETURN_IF_ERROR(await_command());
    const std::string path = request_.volume + "/" + std::string(protocol::kReceivedCopyPath);
    if (auto finished = finish(path); !finished)
      return blame_stream(copy_.scratch->explain(finished.error()));
    RETURN_IF_ERROR(print_({.finished = copy_.result}));
    while (::access(path.c_str(), F_OK) == 0 &&
           !becomes_ready(commands_, POLLIN, kReceiveInterval)) {
    }
    return {};
  }

 private:
  Result<void> report(const char* phase, Bytes done = {}) const {
    if (becomes_ready(commands_, POLLIN, Duration{0})) return abandoned();
    return print_({.progress = {phase, done, done.count == 0 ? Bytes{} : request_.size}});
  }

  Result<void> start_container() {
    copy_.sizes =
        restore_sizes(request_.size, {}, available_memory(), std::thread::hardware_concurrency());
    copy_.result.series = request_.server.series;
    ASSIGN_OR_RETURN(copy_.scratch, ScratchDirectory::create(request_.volume, request_.size));
    ASSIGN_OR_RETURN(copy_.container,
                     Container::start(*copy_.scratch, {.name = "skep-received",
                                                       .image = request_.server.image,
                                                       .options = request_.server.settings,
                                                       .sizes = copy_.sizes}));
    return {};
  }

  /// Returns once the coordinator has written to the FIFO, or has closed it.
  Result<Descriptor> await_stream() const {
    const std::string path = copy_.scratch->control() + "/stream";
    if (::mkfifo(path.c_str(), 0600) != 0) return errno_error(path);
    Descriptor fifo(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!fifo.is_open()) return errno_error(path);
    (void)::fcntl(fifo.get(), F_SETPIPE_SZ, static_cast<int>(mib(1).count));
    RETURN_IF_ERROR(print_({.fifo = path}));
    while (!becomes_ready(fifo.get(), POLLIN, kReceiveInterval))
      RETURN_IF_ERROR(report("waiting for the stream"));
    if (::fcntl(fifo.get(), F_SETFL, 0) != 0) return errno_error(path);
    return fifo;
  }

  Result<StreamSummary> unpack() {
    ASSIGN_OR_RETURN(const auto fifo, await_stream());
    ASSIGN_OR_RETURN(const auto tool, copy_.container->launch(
                                          {"mbstream", "--extract", "--directory=/var/lib/mysql",
                                           "--parallel=" + std::to_string(copy_.sizes.threads)}));
    Tick reported_at{};
    const auto observe = [&](const StreamSummary& summary) -> Result<void> {
      const Tick now = SystemClock().now().tick;
      if (now - reported_at < kReceiveInterval) return {};
      reported_at = now;
      return report("receiving", summary.size);
    };
    auto summary = forward_mbstream(
        fifo.get(), tool->input(), kUnpackStallTimeout, [] { return false; }, observe,
        check_stream_path);
    if (!summary && summary.error().code == Code::Corrupt) {
      return unusable_stream(
          "it is truncated, or it is not the output of mariadb-backup",
          std::string(kRepeatBackup) + " Decompress it first if it is compressed.");
    }
    if (!summary && summary.error().code == Code::Refused) return summary;
    // mbstream's own error says more than a broken pipe.
    RETURN_IF_ERROR(tool->wait());
    if (summary && (!summary->open_files.empty() || summary->info.empty()))
      return unusable_stream("it is truncated after " + format_bytes(summary->size), kRepeatBackup);
    return summary;
  }

  Result<void> unpack_and_start() {
    ASSIGN_OR_RETURN(const auto stream, unpack());
    RETURN_IF_ERROR(check_backup_info(stream.info, request_.server.series));
    if (!stream.binlog) {
      return unusable_stream("it has no position in the source's binary log",
                             "Make it on the server that --from names, without --binlog-info.");
    }
    RETURN_IF_ERROR(report("preparing"));
    const std::string options = format_options(stream.options);
    RETURN_IF_ERROR(copy_.container->run({"sh", "-c", kRemoveActiveFiles}, options));
    RETURN_IF_ERROR(check_fixed_settings(copy_.scratch->data(), request_.server.settings));
    RETURN_IF_ERROR(prepare_backup(copy_));
    copy_.result.position = copy_.stored;

    RETURN_IF_ERROR(report("starting a server on the copy"));
    ASSIGN_OR_RETURN(copy_.server,
                     ScratchServer::start(*copy_.container, *copy_.scratch,
                                          {"--init-file=/tmp/reader.sql", "--read-only"}));
    const protocol::FilePosition position{stream.binlog->file, stream.binlog->offset};
    return print_({.unpacked = {{copy_.container->name(), position.text(), stream.binlog->gtids}}});
  }

  Result<void> await_command() const {
    std::string command(protocol::kFinishReceiving.size(), '\0');
    const ssize_t size = TEMP_FAILURE_RETRY(::read(commands_, command.data(), command.size()));
    if (size <= 0 || command != protocol::kFinishReceiving) return abandoned();
    return {};
  }

  Result<void> finish(const std::string& path) {
    RETURN_IF_ERROR(report("replacing the system schemas"));
    RETURN_IF_ERROR(copy_.server.value().stop());
    copy_.server.reset();
    RETURN_IF_ERROR(copy_.container->run({"sh", "-c", kReplaceSystemSchemas}));
    RETURN_IF_ERROR(report("finishing"));
    return publish_copy(copy_, request_.site, path);
  }

  const protocol::ReceiveRequest& request_;
  const int commands_;
  const Print& print_;
  RestoredCopy copy_{};
};

}  // namespace

Result<void> receive_stream(
    const protocol::ReceiveRequest& request, int commands,
    const std::function<Result<void>(const protocol::ReceiveStatus&)>& print) {
  return Receiver(request, commands, print).run();
}

}  // namespace skep::backup
