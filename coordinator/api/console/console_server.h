// Serves the console's files and API. README.md describes the requests.

#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>

#include "coordinator/api/console/feed.h"
#include "coordinator/api/http/http_listener.h"
#include "coordinator/web/assets.h"

namespace skep::coordinator {

/// Each open page has one stream. As many workers again remain for other requests.
inline constexpr std::size_t kMaxConsoleStreams = 16;

struct ConsoleSite {
  std::span<const Asset> assets;
  ConsoleFeed& feed;      // Like the assets, it must outlive the listener.
  std::string directory;  // The state directory, which has the token.
};

/// Fails like start_http_listener(), and with Code::Invalid if `tls` is null and `endpoint` is not
/// a loopback address.
Result<std::unique_ptr<HttpListener>> serve_console(const std::string& endpoint,
                                                    const ConsoleSite& site,
                                                    const TlsContext& tls = {});

}  // namespace skep::coordinator
