// Measures the coordinator's cost of serving N agents, compared with plain libzmq.
//
//   bench_agents [N [SECONDS]]       Defaults: 1000 agents, 20 seconds
//
// Child processes open N CURVE sockets at once, send Hello, and then send a Health message every 2
// s. The baseline only counts the messages. The Skep server uses the real authenticator, codec and
// core. Prints the time until all are connected, CPU per message and memory per agent.

#include <poll.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <zmq.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "common/time.h"
#include "coordinator/core/core.h"
#include "protocol/encoding/codec.h"
#include "protocol/limits.h"
#include "protocol/transport/transport.h"

namespace skep {
namespace {

using std::chrono::seconds;

constexpr Duration kSampleInterval{2'000};
/// Connecting 10,000 agents takes 5.5 s on an idle machine.
constexpr Duration kConnectTimeout{120'000};

struct Measurements {
  double connect_s = 0;
  double cpu_us = 0;  // Per message.
  double kib = 0;     // Per agent.
  std::uint64_t messages = 0;
};

Tick now() {
  return SystemClock().now().tick;
}

double cpu_us() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  const auto us = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) * 1e6 + static_cast<double>(time.tv_usec);
  };
  return us(used.ru_utime) + us(used.ru_stime);
}

double resident_kib() {
  std::ifstream status("/proc/self/statm");
  std::uint64_t pages = 0;
  std::uint64_t resident = 0;
  status >> pages >> resident;
  return static_cast<double>(resident) * static_cast<double>(::sysconf(_SC_PAGESIZE)) / 1024;
}

std::string agent_name(std::size_t agent) {
  return "n" + std::to_string(agent);
}

std::string encode_health(std::uint64_t sequence) {
  protocol::Health health{
      .boot_id = "boot", .sequence = sequence, .stage = protocol::Stage::Serving};
  health.galera = {.container_running = true,
                   .answered = true,
                   .state = "Synced",
                   .cluster_status = "Primary",
                   .state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b",
                   .size = 3,
                   .last_committed = static_cast<std::int64_t>(10'000 + sequence),
                   .ready = true,
                   .view = 7};
  health.consul_role = protocol::ConsulRole::Voter;
  health.disk_percent = {{"docker", 31}, {"mysql", 12}};
  return protocol::encode({sequence, health});
}

/// Each agent needs two descriptors, and a process may be limited to 20,000.
constexpr std::size_t kAgentsPerProcess = 5'000;

/// Runs up to kAgentsPerProcess agents, starting at index `first`, until the process is killed.
[[noreturn]] void run_agents(std::size_t first, const std::string& endpoint,
                             const std::string& server,
                             const std::vector<protocol::CurveKeys>& keys) {
  const std::size_t count = std::min(kAgentsPerProcess, keys.size() - first);
  void* context = zmq_ctx_new();
  zmq_ctx_set(context, ZMQ_MAX_SOCKETS, static_cast<int>(count) + 16);
  std::vector<void*> sockets;
  for (std::size_t i = 0; i < count; ++i) {
    void* socket = zmq_socket(context, ZMQ_DEALER);
    zmq_setsockopt(socket, ZMQ_CURVE_SERVERKEY, server.c_str(), server.size() + 1);
    zmq_setsockopt(socket, ZMQ_CURVE_PUBLICKEY, keys[first + i].public_key.c_str(), 41);
    zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, keys[first + i].secret_key.reveal().c_str(), 41);
    const int linger = 0;
    zmq_setsockopt(socket, ZMQ_LINGER, &linger, sizeof linger);
    zmq_connect(socket, endpoint.c_str());
    const std::string hello = protocol::encode(
        {1, protocol::Hello{.node = NodeId(agent_name(first + i)), .boot_id = "boot"}});
    zmq_send(socket, hello.data(), hello.size(), ZMQ_DONTWAIT);
    sockets.push_back(socket);
  }
  // Spread the samples evenly over the interval.
  for (std::uint64_t sequence = 2;; ++sequence) {
    const Tick start = now();
    for (std::size_t i = 0; i < count; ++i) {
      const std::string bytes = encode_health(sequence);
      zmq_send(sockets[i], bytes.data(), bytes.size(), ZMQ_DONTWAIT);
      const Tick next = start + kSampleInterval * static_cast<std::int64_t>(i + 1) /
                                    static_cast<std::int64_t>(count);
      if (next > now()) std::this_thread::sleep_for(next - now());
    }
  }
}

/// Receives messages and counts them by type.
class Server {
 public:
  virtual ~Server() = default;
  virtual void receive() = 0;
  std::uint64_t hellos = 0;
  std::uint64_t samples = 0;
};

Measurements measure(Server& server, std::size_t count, Duration duration, double baseline_kib,
                     Tick start) {
  Measurements results;
  while (server.hellos < count && now() - start < kConnectTimeout) server.receive();
  results.connect_s = static_cast<double>((now() - start).count()) / 1e3;
  if (server.hellos < count)
    std::fprintf(stderr, "only %lu of %zu agents connected\n", server.hellos, count);
  const double cpu_before = cpu_us();
  const std::uint64_t before = server.samples;
  for (const Tick end = now() + duration; now() < end;) server.receive();
  results.messages = server.samples - before;
  results.cpu_us =
      (cpu_us() - cpu_before) / static_cast<double>(std::max<std::uint64_t>(results.messages, 1));
  results.kib = (resident_kib() - baseline_kib) / static_cast<double>(count);
  return results;
}

class Baseline : public Server {
 public:
  Baseline(const protocol::CurveKeys& keys, std::size_t count) : context_(zmq_ctx_new()) {
    zmq_ctx_set(context_, ZMQ_MAX_SOCKETS, static_cast<int>(count) + 16);
    zap_ = zmq_socket(context_, ZMQ_REP);
    zmq_bind(zap_, "inproc://zeromq.zap.01");
    router_ = zmq_socket(context_, ZMQ_ROUTER);
    const int enabled = 1;
    zmq_setsockopt(router_, ZMQ_CURVE_SERVER, &enabled, sizeof enabled);
    zmq_setsockopt(router_, ZMQ_CURVE_SECRETKEY, keys.secret_key.reveal().c_str(), 41);
    zmq_setsockopt(router_, ZMQ_ZAP_DOMAIN, "bench", 5);
    zmq_setsockopt(router_, ZMQ_BACKLOG, &protocol::kListenBacklog,
                   sizeof protocol::kListenBacklog);
    zmq_bind(router_, "tcp://127.0.0.1:*");
    std::array<char, 128> bound{};
    std::size_t size = bound.size();
    zmq_getsockopt(router_, ZMQ_LAST_ENDPOINT, bound.data(), &size);
    endpoint = bound.data();
  }
  ~Baseline() override {
    zmq_close(router_);
    zmq_close(zap_);
    zmq_ctx_term(context_);
  }

  void receive() override {
    zmq_pollitem_t items[] = {{router_, 0, ZMQ_POLLIN, 0}, {zap_, 0, ZMQ_POLLIN, 0}};
    zmq_poll(items, 2, 100);
    if ((items[1].revents & ZMQ_POLLIN) != 0) admit();
    while (zmq_recv(router_, buffer_.data(), buffer_.size(), ZMQ_DONTWAIT) >= 0) {
      const int size = zmq_recv(router_, buffer_.data(), buffer_.size(), 0);
      // Byte 4, after the array header and the version, is the message type. Hello is type 1.
      if (size > 4) ++(buffer_[4] == 1 ? hellos : samples);
    }
  }

  std::string endpoint;

 private:
  void admit() {
    std::string request;
    int more = 1;
    std::size_t size = sizeof more;
    for (int frame = 0; more != 0; ++frame) {
      const int received = zmq_recv(zap_, buffer_.data(), buffer_.size(), 0);
      if (frame == 1 && received > 0)
        request.assign(buffer_.data(), static_cast<std::size_t>(received));
      zmq_getsockopt(zap_, ZMQ_RCVMORE, &more, &size);
    }
    for (const std::string& frame : {std::string("1.0"), request, std::string("200"),
                                     std::string("OK"), std::string("agent")}) {
      zmq_send(zap_, frame.data(), frame.size(), ZMQ_SNDMORE);
    }
    zmq_send(zap_, "", 0, 0);
  }

  void* context_;
  void* zap_ = nullptr;
  void* router_ = nullptr;
  std::array<char, 65'536> buffer_{};
};

class CoordinatorServer : public Server {
 public:
  CoordinatorServer(const protocol::CurveKeys& keys, const std::vector<protocol::CurveKeys>& agents)
      : router_(std::move(*protocol::bind_router("tcp://127.0.0.1:*", keys))),
        core_(config(agents.size()), coordinator::ObserveRequest{.watch = true}, {}, {}, "",
              SystemClock().now()) {
    for (std::size_t i = 0; i < agents.size(); ++i) {
      router_->admit(NodeId(agent_name(i)), agents[i].public_key);
    }
  }

  void receive() override {
    pollfd readable{router_->descriptor(), POLLIN, 0};
    ::poll(&readable, 1, 100);
    std::vector<coordinator::Event> events;
    while (auto received = router_->receive()) {
      auto envelope = protocol::decode(received->bytes);
      if (!envelope) continue;
      ++(std::holds_alternative<protocol::Hello>(envelope->message) ? hellos : samples);
      events.emplace_back(
          coordinator::MessageReceived{received->from, std::move(envelope->message)});
    }
    if (!events.empty()) core_.handle(events, SystemClock().now());
  }

  std::string endpoint() const { return router_->endpoint(); }

 private:
  static coordinator::Config config(std::size_t count) {
    coordinator::Config config;
    config.cluster = "bench";
    for (std::size_t i = 0; i < count; ++i) config.nodes.push_back({.name = NodeId(agent_name(i))});
    return config;
  }

  std::unique_ptr<protocol::Router> router_;
  coordinator::Core core_;
};

/// Each server runs in its own process, so that its memory is measured separately.
Measurements measure_in_child(std::size_t count, Duration duration, bool skep) {
  std::vector<protocol::CurveKeys> keys;
  for (std::size_t i = 0; i < count; ++i) keys.push_back(protocol::generate_curve_keys());
  const protocol::CurveKeys server_keys = protocol::generate_curve_keys();
  int pipe_fds[2];
  if (::pipe(pipe_fds) != 0) std::abort();
  const pid_t child = ::fork();
  if (child == 0) {
    const double empty = resident_kib();
    std::unique_ptr<Server> server;
    std::string endpoint;
    if (skep) {
      auto instance = std::make_unique<CoordinatorServer>(server_keys, keys);
      endpoint = instance->endpoint();
      server = std::move(instance);
    } else {
      auto instance = std::make_unique<Baseline>(server_keys, count);
      endpoint = instance->endpoint;
      server = std::move(instance);
    }
    const Tick start = now();
    std::vector<pid_t> agents;
    for (std::size_t first = 0; first < count; first += kAgentsPerProcess) {
      agents.push_back(::fork());
      if (agents.back() == 0) run_agents(first, endpoint, server_keys.public_key, keys);
    }
    const Measurements results = measure(*server, count, duration, empty, start);
    for (const pid_t instance : agents) {
      ::kill(instance, SIGKILL);
      ::waitpid(instance, nullptr, 0);
    }
    if (::write(pipe_fds[1], &results, sizeof results) < 0) std::abort();
    ::_exit(0);
  }
  Measurements results;
  ::close(pipe_fds[1]);
  if (::read(pipe_fds[0], &results, sizeof results) != sizeof results) std::abort();
  ::close(pipe_fds[0]);
  ::waitpid(child, nullptr, 0);
  return results;
}

void print(const char* label, const Measurements& baseline, const Measurements& skep,
           double Measurements::*field) {
  std::printf("  %-22s %10.2f %10.2f   ratio %.2f\n", label, baseline.*field, skep.*field,
              skep.*field / baseline.*field);
}

}  // namespace
}  // namespace skep

int main(int argc, char** argv) {
  using namespace skep;
  const std::size_t count = argc > 1 ? std::strtoul(argv[1], nullptr, 10) : 1'000;
  const Duration duration = seconds(argc > 2 ? std::atoi(argv[2]) : 20);
  rlimit files{65'536, 65'536};
  ::setrlimit(RLIMIT_NOFILE, &files);
  const Measurements baseline = measure_in_child(count, duration, false);
  const Measurements measured = measure_in_child(count, duration, true);
  std::printf("%zu agents, a heartbeat every 2 s, %lu and %lu messages\n", count, baseline.messages,
              measured.messages);
  std::printf("  %-22s %10s %10s\n", "", "baseline", "skep");
  print("connect time, s", baseline, measured, &Measurements::connect_s);
  print("CPU per message, us", baseline, measured, &Measurements::cpu_us);
  print("memory per agent, KiB", baseline, measured, &Measurements::kib);
  return 0;
}
