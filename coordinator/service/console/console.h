// The web console of `skep serve` or `skep ui`. Only one thread may call it.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "coordinator/api/console/feed.h"
#include "coordinator/api/http/http_listener.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/service/console/backup_lister.h"
#include "coordinator/service/console/documents.h"

namespace skep::coordinator {

class Console {
 public:
  struct Binding {
    std::string endpoint;       // "ADDRESS:PORT".
    bool or_free_port = false;  // If it is in use, any port of 127.0.0.1 will do.
    Secret certificate{};       // See certificate.h.

    bool operator==(const Binding&) const = default;
  };

  /// `directory` is the state directory, which must exist.
  explicit Console(std::string directory) : directory_(std::move(directory)) {}

  /// Creates a token if needed, and starts or moves the server. Fails like serve_console().
  Result<void> listen(const Binding& binding);
  /// Applies the service's settings. A failure is logged, and turns the console off.
  void configure(const ConsoleConfig& config);

  /// Returns why the last configure() has failed, or "".
  const std::string& listen_error() const { return listen_error_; }

  /// Returns nullopt unless the console is listening with TLS.
  std::optional<Utc> certificate_expiry() const;

  /// Returns the URL with the token, or why the console is off.
  Result<Secret> link() const;

  /// Shows a status that was just taken.
  void update(const ClusterContext& context, const View& view, const EventReader& read_last);
  /// Marks all data as stale until the next update().
  void mark_stale(const std::string& cause);

 private:
  void update_events(const View& view, const EventReader& read_last);

  std::string directory_;
  ConsoleFeed feed_;
  StatusDocuments documents_;
  BackupLister backups_;
  std::optional<std::int64_t> last_event_;  // Its number, or 0 if the log was empty.
  Binding binding_;
  std::optional<Utc> certificate_expiry_;
  Error off_reason_;
  std::string listen_error_;
  std::unique_ptr<HttpListener> listener_;  // Last, because its threads read the feed.
};

}  // namespace skep::coordinator
