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

#include "tests/support/rooted_agent.h"

namespace skep {
namespace {

using Seconds = double;  // of the clock on the wall, which the container reads, too

Seconds now() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration<double>(since).count();
}

/// The log as the engine hands it on, read by nothing but this.
class Bare {
 public:
  explicit Bare(const std::string& socket) : socket_(::socket(AF_UNIX, SOCK_STREAM, 0)) {
    sockaddr_un name{};
    name.sun_family = AF_UNIX;
    std::strncpy(name.sun_path, socket.c_str(), sizeof name.sun_path - 1);
    const std::string ask = "GET /containers/db-line/logs?follow=1&stdout=1 HTTP/1.0\r\n\r\n";
    if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0 ||
        ::write(socket_.get(), ask.data(), ask.size()) < 0) {
      std::perror(socket.c_str());
      std::exit(1);
    }
    reader_ = std::thread([this] { read(); });
  }
  Bare(const Bare&) = delete;
  Bare& operator=(const Bare&) = delete;
  ~Bare() { reader_.join(); }

  /// When the line with that number was written; 0: it has not come yet.
  Seconds written(std::size_t line) const {
    const std::lock_guard lock(mutex_);
    return line < written_.size() ? written_[line] : 0;
  }
  std::vector<Seconds> took() const {
    const std::lock_guard lock(mutex_);
    return took_;
  }

 private:
  void read() {
    std::string text;
    char buffer[4096];
    for (ssize_t got = 0; (got = ::read(socket_.get(), buffer, sizeof buffer)) > 0;) {
      const Seconds at = now();
      text.append(buffer, static_cast<std::size_t>(got));
      for (std::size_t end = 0; (end = text.find('\n')) != std::string::npos;) {
        note(text.substr(0, end), at);
        text.erase(0, end + 1);
      }
    }
  }
  void note(const std::string& line, Seconds at) {
    const std::size_t mark = line.find("at=");
    if (mark == std::string::npos) return;
    const std::lock_guard lock(mutex_);
    written_.push_back(std::atof(line.c_str() + mark + 3));
    took_.push_back(at - written_.back());
  }

  Descriptor socket_;
  mutable std::mutex mutex_;
  std::vector<Seconds> written_;
  std::vector<Seconds> took_;
  std::thread reader_;
};

void print(const char* who, std::vector<Seconds> took) {
  std::ranges::sort(took);
  const auto at = [&](std::size_t percent) {
    return took.empty() ? 0.0 : took[(took.size() - 1) * percent / 100] * 1'000;
  };
  std::printf("%-5s %zu lines: middle %.2f ms, 99 %% %.2f ms\n", who, took.size(), at(50), at(99));
}

int run(const std::string& socket) {
  if (const std::string words = test::RootedAgent::why_not(); !words.empty()) {
    std::fprintf(stderr, "bench_line: %s\n", words.c_str());
    return 1;
  }
  test::RootedAgent agent(NodeId{"line"});
  std::filesystem::create_symlink(socket, agent.root() + "/run/docker.sock");
  agent.start();
  if (!agent.heard<protocol::Hello>()) return 1;
  protocol::NodeSpec spec{.until = protocol::Stage::Serving, .paused = true};
  spec.galera.run = true;
  agent.assign(1, std::move(spec));

  // A transfer begins and ends with each line.
  std::vector<Seconds> heard;
  bool in_transfer = false;
  bool began = false;
  std::optional<Bare> bare;
  while (const auto health = agent.heard<protocol::Health>()) {
    const Seconds at = now();
    if (health->galera.container_running && !bare) bare.emplace(socket);
    began = began || in_transfer;
    if (began && !health->galera.container_running) break;
    const bool transfers = health->galera.phase == protocol::GaleraPhase::Ist;
    if (in_transfer && !transfers) heard.push_back(at);
    in_transfer = transfers;
  }
  if (!bare) return 1;
  const std::vector<Seconds> took = bare->took();
  if (heard.size() != took.size()) {
    std::fprintf(stderr, "bench_line: %zu lines, and %zu were heard of\n", took.size(),
                 heard.size());
    return 1;
  }
  for (std::size_t line = 0; line < heard.size(); ++line) heard[line] -= bare->written(line);
  print("bare", took);
  print("skep", heard);
  return 0;
}

}  // namespace
}  // namespace skep

int main(int count, char** arguments) {
  if (count == 2) return skep::run(arguments[1]);
  std::fputs("bench_line SOCKET\n", stderr);
  return 2;
}
