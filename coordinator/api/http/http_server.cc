#include "coordinator/api/http/http_server.h"

#include <future>
#include <utility>

#include "common/mailbox.h"

namespace skep::coordinator {
namespace {

class QueueingServer : public HttpServer {
 public:
  explicit QueueingServer(const HttpLimits& limits)
      : limits_(limits), waiting_(limits.connections) {}

  ~QueueingServer() override {
    waiting_.close();
    while (auto job = waiting_.try_take()) job->response.set_value({.status = 503});
  }

  Result<void> start(const std::string& address) {
    ASSIGN_OR_RETURN(
        listener_,
        start_http_listener(
            address, [this](const HttpRequest& request) { return respond(request); }, limits_));
    return {};
  }

  void pump(const HttpHandler& handler) override {
    // The bound keeps a flood of requests from starving the event loop.
    for (std::size_t i = 0; i < limits_.connections; ++i) {
      auto job = waiting_.try_take();
      if (!job) return;
      job->response.set_value(handler(job->request));
    }
  }

  std::string endpoint() const override { return listener_->endpoint(); }

 private:
  struct Job {
    HttpRequest request;
    std::promise<HttpResponse> response;
  };

  /// Runs on a worker, and waits for the event loop to call pump().
  HttpResponse respond(const HttpRequest& request) {
    Job job{.request = request};
    auto response = job.response.get_future();
    if (!waiting_.put(std::move(job)) ||
        response.wait_for(limits_.timeout) != std::future_status::ready) {
      return {.status = 503, .body = "The coordinator is busy.\n"};
    }
    return response.get();
  }

  const HttpLimits limits_;
  Mailbox<Job> waiting_;
  std::unique_ptr<HttpListener> listener_;  // Last, so that its workers are joined first.
};

}  // namespace

Result<std::unique_ptr<HttpServer>> listen_http(const std::string& endpoint,
                                                const HttpLimits& limits) {
  auto server = std::make_unique<QueueingServer>(limits);
  RETURN_IF_ERROR(server->start(endpoint));
  return std::unique_ptr<HttpServer>(std::move(server));
}

}  // namespace skep::coordinator
