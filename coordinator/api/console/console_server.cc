#include "coordinator/api/console/console_server.h"

#include <algorithm>
#include <atomic>
#include <string_view>
#include <utility>

#include "common/reason.h"
#include "coordinator/api/console/token.h"
#include "coordinator/config/listen_address.h"

namespace skep::coordinator {
namespace {

/// Browsers also send the cookies of all other programs on the same host.
constexpr HttpLimits kConsoleLimits{.connections = 2 * kMaxConsoleStreams, .request_size = kib(32)};
constexpr std::string_view kApiPrefix = "/api/";
constexpr const char* kContentSecurityPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// Counts itself while it exists.
struct OpenStream {
  explicit OpenStream(std::atomic<std::size_t>& counter) : count(counter), number(++counter) {}
  OpenStream(const OpenStream&) = delete;
  OpenStream& operator=(const OpenStream&) = delete;
  ~OpenStream() { --count; }

  std::atomic<std::size_t>& count;
  std::size_t number;
  ConsoleFeed::Cursor cursor;
};

class ConsoleRoutes {
 public:
  explicit ConsoleRoutes(ConsoleSite site) : site_(std::move(site)) {}

  HttpResponse respond(const HttpRequest& request) {
    HttpResponse response = request.path.starts_with(kApiPrefix)
                                ? call_api(request)
                                : find_asset(request.path == "/" ? "/index.html" : request.path);
    response.headers["Content-Security-Policy"] = kContentSecurityPolicy;
    response.headers["Referrer-Policy"] = "no-referrer";
    return response;
  }

 private:
  HttpResponse find_asset(std::string_view path) const {
    const auto asset = std::ranges::find(site_.assets, path, &Asset::path);
    if (asset == site_.assets.end()) return {.status = 404, .body = "Not found.\n"};
    return {.type = std::string(asset->type), .body = std::string(asset->content)};
  }

  HttpResponse call_api(const HttpRequest& request) {
    if (!has_console_token(site_.directory, request.authorization)) {
      return {.status = 401,
              .body = "The token is missing or wrong. `skep ui` prints a link that has it.\n",
              .headers = {{"WWW-Authenticate", "Bearer"}}};
    }
    const std::string name = request.path.substr(kApiPrefix.size());
    if (name == "stream") return open_stream(request.authorization);
    const std::string json = site_.feed.read(name, SystemClock().now().tick);
    if (json.empty()) return {.status = 404, .body = "There is no such document now.\n"};
    return {.type = "application/json", .body = json + "\n"};
  }

  HttpResponse open_stream(const Secret& authorization) {
    const auto stream = std::make_shared<OpenStream>(streams_);
    if (stream->number > kMaxConsoleStreams)
      return {.status = 503, .body = "Too many pages are open.\n"};
    const auto next = [this, stream, authorization]() -> std::optional<std::string> {
      if (!has_console_token(site_.directory, authorization)) return std::nullopt;
      return site_.feed.read_events(stream->cursor, SystemClock().now().tick);
    };
    // Without this header, nginx as a reverse proxy would hold events back.
    return {.type = "text/event-stream", .headers = {{"X-Accel-Buffering", "no"}}, .stream = next};
  }

  const ConsoleSite site_;
  std::atomic<std::size_t> streams_ = 0;
};

}  // namespace

Result<std::unique_ptr<HttpListener>> serve_console(const std::string& endpoint,
                                                    const ConsoleSite& site,
                                                    const TlsContext& tls) {
  if (const auto parsed = parse_listen_address(endpoint);
      parsed && !parsed->is_loopback() && !tls) {
    return Error{Code::Invalid,
                 "cannot listen on " + endpoint + ": any address but loopback needs TLS",
                 Reason::None,
                 {.fix = {"Set console.certificate and console.key in skep.yaml.",
                          "Or stay on 127.0.0.1, and forward the port with `ssh -L`."}}};
  }
  const auto respond = [routes = std::make_shared<ConsoleRoutes>(site)](
                           const HttpRequest& request) { return routes->respond(request); };
  return start_http_listener(endpoint, respond, kConsoleLimits, tls);
}

}  // namespace skep::coordinator
