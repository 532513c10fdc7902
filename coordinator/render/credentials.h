// Formats what a client needs in order to connect. Pure.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/secret.h"
#include "coordinator/config/config.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

struct ClientLogin {
  std::string user;
  /// Never empty. The virtual IP comes first, then the serving nodes, then the others. With the
  /// operator's own certificate, these are the names that it is valid for.
  std::vector<std::string> hosts;
  std::uint16_t port = 0;  // The writer port.
  std::uint16_t reader_port = 0;
  std::string database;  // The first declared one that the user may use. Empty if there is none.
  std::string ca_file;   // Empty if TLS is off.
  bool overlay_only = false;  // `hosts` is the name of the writer on the overlay network.
  std::string server_name{};  // Every member's certificate is valid for it.
  Duration drain_timeout{0};
};

/// Fails with Reason::ClusterNotCreated if no node has an address yet.
Result<ClientLogin> client_login(const Config& config, const View& view,
                                 const protocol::UserSpec& user, const std::string& ca_file);

/// Return the output of `skep credentials`, which reveals `password`.
std::string credentials_text(const ClientLogin& login, const Secret& password);
void credentials_fields(Fields& f, const View& view, const ClientLogin& login,
                        const Secret& password);

/// Returns the end of the summary of `skep up`: a command that connects as the first user. It
/// fetches the password when it runs, because that summary often ends up in a log. `skep` is how
/// the shell can run this program. Returns "" if no user is declared.
std::string connect_hint_text(const Config& config, const View& view, const std::string& ca_file,
                              const std::string& skep, bool needs_sudo);

/// Quotes `text` for a POSIX shell if it contains special characters.
std::string shell_word(const std::string& text);

}  // namespace skep::coordinator
