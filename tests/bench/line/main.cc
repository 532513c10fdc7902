// line: from a member's "Synchronized with group" to the coordinator, through a real engine.
//
//   bench_line SOCKET     the engine's socket; run says which, and starts the container db-line
//
// The agent is the bundle's, in a root of its own and paused: it looks at this machine and touches
// nothing.  The container writes when it wrote each line.  "bare" reads the same log of the same
// engine at the same time, and does nothing else; what Skep adds is the difference.

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tests/support/chroot_agent.h"

namespace skep {
namespace {

using Seconds = double;  // of the clock on the wall, which the container reads, too

Seconds now() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration<double>(since).count();
}

/// The log as the engine hands it on, read by nothing but this.
class Baseline {
 public:
  explicit Baseline(const std::string& socket) : socket_(::socket(AF_UNIX, SOCK_STREAM, 0)) {
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    std::strncpy(name.sun_path, socket.c_str(), sizeof name.sun_path - 1);
    const std::string request = "GET /containers/db-line/logs?follow=1&stdout=1 HTTP/1.0\r\n\r\n";
    if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0 ||
        ::write(socket_.get(), request.data(), request.size()) < 0) {
      std::perror(socket.c_str());
      std::exit(1);
    }
    reader_ = std::thread([this] { read(); });
  }
  Baseline(const Baseline&) = delete;
  Baseline& operator=(const Baseline&) = delete;
  ~Baseline() { reader_.join(); }

  /// When the line with that number was written; 0: it has not come yet.
  Seconds written(std::size_t line) const {
    const std::lock_guard lock(mutex_);
    return line < written_.size() ? written_[line] : 0;
  }
  std::vector<Seconds> latencies() const {
    const std::lock_guard lock(mutex_);
    return latencies_;
  }

 private:
  void read() {
    std::string text;
    char buffer[4096];
    for (ssize_t received = 0; (received = ::read(socket_.get(), buffer, sizeof buffer)) > 0;) {
      const Seconds at = now();
      text.append(buffer, static_cast<std::size_t>(received));
      for (std::size_t end = 0; (end = text.find('\n')) != std::string::npos;) {
        record_line(text.substr(0, end), at);
        text.erase(0, end + 1);
      }
    }
  }
  void record_line(const std::string& line, Seconds at) {
    const std::size_t mark = line.find("at=");
    if (mark == std::string::npos) return;
    const std::lock_guard lock(mutex_);
    written_.push_back(std::atof(line.c_str() + mark + 3));
    latencies_.push_back(at - written_.back());
  }

  Descriptor socket_;
  mutable std::mutex mutex_;
  std::vector<Seconds> written_;
  std::vector<Seconds> latencies_;
  std::thread reader_;
};

void print(const char* label, std::vector<Seconds> latencies) {
  std::ranges::sort(latencies);
  const auto at = [&](std::size_t percent) {
    return latencies.empty() ? 0.0 : latencies[(latencies.size() - 1) * percent / 100] * 1'000;
  };
  std::printf("%-5s %zu lines: middle %.2f ms, 99 %% %.2f ms\n", label, latencies.size(), at(50), at(99));
}

int run(const std::string& socket) {
  if (const std::string message = test::ChrootAgent::skip_reason(); !message.empty()) {
    std::fprintf(stderr, "bench_line: %s\n", message.c_str());
    return 1;
  }
  test::ChrootAgent agent(NodeId{"line"});
  std::filesystem::create_symlink(socket, agent.root() + "/run/docker.sock");
  agent.start();
  if (!agent.receive<protocol::Hello>()) return 1;
  protocol::NodeSpec spec{.target_stage = protocol::Stage::Serving, .paused = true};
  spec.galera.run = true;
  agent.assign(1, std::move(spec));

  // A transfer begins and ends with each line.
  std::vector<Seconds> arrivals;
  bool in_transfer = false;
  bool started = false;
  std::optional<Baseline> baseline;
  while (const auto health = agent.receive<protocol::Health>()) {
    const Seconds at = now();
    if (health->galera.container_running && !baseline) baseline.emplace(socket);
    started = started || in_transfer;
    if (started && !health->galera.container_running) break;
    const bool transferring = health->galera.phase == protocol::GaleraPhase::Ist;
    if (in_transfer && !transferring) arrivals.push_back(at);
    in_transfer = transferring;
  }
  if (!baseline) return 1;
  const std::vector<Seconds> latencies = baseline->latencies();
  if (arrivals.size() != latencies.size()) {
    std::fprintf(stderr, "bench_line: %zu lines, and %zu were heard of\n", latencies.size(),
                 arrivals.size());
    return 1;
  }
  for (std::size_t line = 0; line < arrivals.size(); ++line) arrivals[line] -= baseline->written(line);
  print("bare", latencies);
  print("skep", arrivals);
  return 0;
}

}  // namespace
}  // namespace skep

int main(int count, char** arguments) {
  if (count == 2) return skep::run(arguments[1]);
  std::fputs("bench_line SOCKET\n", stderr);
  return 2;
}
