#include "coordinator/api/http/http_listener.h"

#include <httplib.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>
#include <vector>

#include "common/descriptor.h"
#include "coordinator/api/http/limited_stream.h"
#include "coordinator/config/listen_address.h"

namespace skep::coordinator {
namespace {

/// The pause after accept() fails, for example because the process is out of descriptors.
constexpr Duration kAcceptRetryDelay{10};
/// The library's backlog of 5 is less than the connections that one browser opens at once.
constexpr int kListenBacklog = 64;

/// Each worker accepts its own connections, because the library's accept loop queues them without
/// a limit.
class HttplibListener : public HttpListener, private httplib::Server {
 public:
  HttplibListener(HttpHandler handler, const HttpLimits& limits, TlsContext tls)
      : handler_(std::move(handler)), limits_(limits), tls_(std::move(tls)) {
    // The default, SO_REUSEPORT, would let two coordinators share one port without an error.
    set_socket_options([](socket_t socket) {
      const int on = 1;
      ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    });
    set_default_headers({{"Cache-Control", "no-store"}, {"X-Content-Type-Options", "nosniff"}});
    set_pre_routing_handler([this](const httplib::Request& request, httplib::Response& response) {
      convert(respond(request), response);
      return HandlerResponse::Handled;
    });
  }

  ~HttplibListener() override {
    stopping_ = true;
    ::shutdown(listener_.get(), SHUT_RDWR);  // Wakes the workers from accept() and poll().
  }

  /// Returns false, with errno set, if the address cannot be bound.
  bool start(const std::string& address, int port) {
    if (port == 0) {
      port = bind_to_any_port(address);
      if (port < 0) return false;
    } else if (!bind_to_port(address, port)) {
      return false;
    }
    listener_ = Descriptor(svr_sock_);
    if (::listen(listener_.get(), kListenBacklog) != 0) return false;
    endpoint_ = address + ":" + std::to_string(port);
    while (workers_.size() < limits_.connections) workers_.emplace_back([this] { work(); });
    return true;
  }

  std::string endpoint() const override { return endpoint_; }

 private:
  /// In cpp-httplib 0.18 (Debian 13), process_request() also takes both ends' addresses and ports.
  static void process_one_request(auto& server, httplib::Stream& stream, const auto& prepare) {
    bool closed = false;
    if constexpr (requires { server.process_request(stream, true, closed, prepare); }) {
      server.process_request(stream, /*close_connection=*/true, closed, prepare);
    } else {
      server.process_request(stream, "", 0, "", 0, /*close_connection=*/true, closed, prepare);
    }
  }

  void work() {
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
    while (!stopping_) serve_connection();
  }

  void serve_connection() {
    const Descriptor connection(
        ::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!connection.is_open()) return std::this_thread::sleep_for(kAcceptRetryDelay);
    LimitedStream stream(connection.get(), listener_.get(), limits_, tls_);
    process_one_request(*this, stream, [](httplib::Request& request) {
      // Both would let a small request cause a lot of work.
      request.ranges.clear();
      request.headers.erase("Accept-Encoding");
    });
  }

  HttpResponse respond(const httplib::Request& request) const {
    if (request.method != "GET" && request.method != "HEAD") {
      return {.status = 405, .body = "Only GET and HEAD are supported.\n"};
    }
    const auto printable = [](char c) { return c > ' ' && c < '\x7f'; };
    if (!request.path.starts_with('/') || !std::ranges::all_of(request.path, printable)) {
      return {.status = 400, .body = "Invalid path.\n"};
    }
    return handler_({request.path, Secret(request.get_header_value("Authorization"))});
  }

  void convert(const HttpResponse& from, httplib::Response& to) const {
    to.status = from.status;
    for (const auto& [name, value] : from.headers) to.set_header(name, value);
    if (!from.stream) return to.set_content(from.body, from.type);
    to.set_chunked_content_provider(
        from.type, [this, next = from.stream](std::size_t /*offset*/, httplib::DataSink& sink) {
          for (; !stopping_; std::this_thread::sleep_for(kHttpStreamInterval)) {
            const std::optional<std::string> part = next();
            if (!part) break;
            if (!part->empty() && !sink.write(part->data(), part->size())) return false;
          }
          sink.done();
          return true;
        });
  }

  const HttpHandler handler_;
  const HttpLimits limits_;
  const TlsContext tls_;
  std::atomic<bool> stopping_ = false;
  Descriptor listener_;
  std::string endpoint_;
  std::vector<std::jthread> workers_;  // Last, so that they are joined first.
};

}  // namespace

Result<std::unique_ptr<HttpListener>> start_http_listener(const std::string& endpoint,
                                                          HttpHandler handler,
                                                          const HttpLimits& limits,
                                                          TlsContext tls) {
  const auto parsed = parse_listen_address(endpoint);
  if (!parsed) {
    return Error{Code::Invalid, "cannot listen on " + endpoint +
                                    ": expected an IPv4 address and a port, as in 127.0.0.1:8080"};
  }
  auto listener = std::make_unique<HttplibListener>(std::move(handler), limits, std::move(tls));
  if (!listener->start(parsed->address, parsed->port)) {
    return Error{Code::Unavailable, "cannot listen on " + endpoint + ": " + std::strerror(errno)};
  }
  return std::unique_ptr<HttpListener>(std::move(listener));
}

}  // namespace skep::coordinator
