// Tests the event loop with real sockets, files, SQLite and threads. Machines and agents are fakes.

#include <gmock/gmock.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <thread>

#include "common/files.h"
#include "coordinator/runtime/coordinator.h"
#include "protocol/encoding/codec.h"
#include "protocol/transport/transport.h"
#include "protocol/version.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace event_loop_test {

using namespace std::chrono_literals;

class LoopbackProvider : public fakes::FakeProvider {
 public:
  Result<ProviderEnvironment> prepare() override {
    return ProviderEnvironment{
        .private_subnet = "10.77.0.0/24", .listen = "127.0.0.1", .dial = "127.0.0.1"};
  }
};

/// Installs by starting a thread in which a fake agent dials over a real socket.
class ThreadInstaller : public fakes::FakeInstaller {
 public:
  ~ThreadInstaller() override { stop(); }

  Result<void> check_reachable(const Machine& /*machine*/) override { return {}; }

  Result<EnrollmentResult> install(const Machine& machine,
                                   const AgentEnrollment& enrollment) override {
    keys_ = protocol::generate_curve_keys();
    enrollment_ = enrollment;
    node_ = machine.node;
    start();
    return EnrollmentResult{.agent_key = keys_.public_key, .host_key = "host key"};
  }

  void start() {
    stopping_ = false;
    thread_ = std::thread([this] { run_agent(); });
  }
  void stop() {
    stopping_ = true;
    if (thread_.joinable()) thread_.join();
  }

 private:
  void run_agent() {
    if (!agent_) {
      agent_.emplace(node_, cluster_);
      for (const char* reconciler : {"packages", "engine", "galera", "consul"})
        agent_->set_duration(reconciler, 100ms);
    }
    auto dealer = protocol::dial(enrollment_.endpoint, keys_, enrollment_.coordinator_key);
    const SystemClock clock;
    agent_->boot(clock.now().tick - 1h);
    std::uint64_t sequence = 0;
    while (!stopping_) {
      if ((*dealer)->take_new_connection()) agent_->connect();
      while (auto bytes = (*dealer)->receive()) {
        const auto envelope = protocol::decode(*bytes);
        const auto* assign = envelope ? std::get_if<protocol::Assign>(&envelope->message) : nullptr;
        if (assign != nullptr) agent_->receive(*assign, clock.now().tick);
      }
      agent_->step(clock.now().tick, {&*agent_});
      for (auto& message : agent_->take_messages()) {
        // The real CA would reject the fake's signing requests.
        if (auto* report = std::get_if<protocol::Report>(&message))
          report->findings.certificates.requests.clear();
        const auto sent = (*dealer)->send(protocol::encode({++sequence, std::move(message)}));
        (void)sent;
      }
      std::this_thread::sleep_for(10ms);
    }
    agent_->disconnect();
  }

  fakes::FakeCluster cluster_;
  std::optional<fakes::FakeAgent> agent_;
  protocol::CurveKeys keys_;
  AgentEnrollment enrollment_;
  NodeId node_;
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

/// Starts an agent with an incompatible protocol version, which refuses every message.
class NewerAgentInstaller : public fakes::FakeInstaller {
 public:
  ~NewerAgentInstaller() override {
    stopping_ = true;
    if (thread_.joinable()) thread_.join();
  }

  Result<void> check_reachable(const Machine& /*machine*/) override { return {}; }

  Result<EnrollmentResult> install(const Machine& /*machine*/,
                                   const AgentEnrollment& enrollment) override {
    if (!thread_.joinable()) thread_ = std::thread([this, enrollment] { run_agent(enrollment); });
    return EnrollmentResult{.agent_key = keys_.public_key, .host_key = "host key"};
  }

  int received() const { return received_; }

 private:
  static std::string encode_as_newer(protocol::Message message) {
    constexpr std::size_t kMinorAt = 3;
    std::string bytes = protocol::encode({1, std::move(message)});
    bytes[kMinorAt] = static_cast<char>(protocol::kVersionMinor + 2);
    return bytes;
  }
  void run_agent(const AgentEnrollment& enrollment) {
    auto dealer = protocol::dial(enrollment.endpoint, keys_, enrollment.coordinator_key);
    while (!stopping_) {
      if ((*dealer)->take_new_connection()) {
        EXPECT_TRUE((*dealer)->send(encode_as_newer(protocol::Hello{})));
      }
      while ((*dealer)->receive()) {
        ++received_;
        const auto sent = (*dealer)->send(encode_as_newer(protocol::Refusal{}));
        (void)sent;
      }
      std::this_thread::sleep_for(10ms);
    }
  }

  const protocol::CurveKeys keys_ = protocol::generate_curve_keys();
  std::atomic<int> received_ = 0;
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

TEST(EventLoopTest, RefusesIncompatibleAgentWithoutRefusalLoop) {
  const test::TempDirectory directory;
  LoopbackProvider provider;
  NewerAgentInstaller installer;
  auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  Config config = three_nodes();
  config.nodes.resize(1);
  const auto started = std::chrono::steady_clock::now();
  std::optional<std::chrono::steady_clock::time_point> refused;
  const RunHooks hooks{.on_view = {}, .should_stop = [&] {
                         const auto now = std::chrono::steady_clock::now();
                         if (!refused && installer.received() > 0) refused = now;
                         return now - started > 60s || (refused && now - *refused > 500ms);
                       }};

  const auto view = run_coordinator(config, UpRequest{},
                                    {provider, installer, **ledger, directory.path(), ""}, hooks);

  ASSERT_TRUE(view) << view.error().message;
  EXPECT_EQ(installer.received(), 1);
}

TEST(EventLoopTest, RunsUpObserveAndDown) {
  const test::TempDirectory directory;
  Config config = three_nodes();
  config.nodes.resize(1);
  LoopbackProvider provider;
  ThreadInstaller installer;
  auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  const auto command = [&](const Request& request) {
    int views = 0;
    const auto started = std::chrono::steady_clock::now();
    const RunHooks hooks{
        .on_view = [&](const View&) { ++views; },
        .should_stop = [&] { return std::chrono::steady_clock::now() - started > 60s; }};
    auto view = run_coordinator(config, request,
                                {provider, installer, **ledger, directory.path(), ""}, hooks);
    EXPECT_TRUE(view) << view.error().message;
    EXPECT_FALSE(view->error) << view->error->message;
    EXPECT_GT(views, 0);
    return std::move(*view);
  };

  const View up = command(UpRequest{});
  EXPECT_EQ(up.nodes[0].stage, protocol::Stage::Serving);
  EXPECT_GT(up.changes, 0U);

  EXPECT_EQ(command(UpRequest{}).changes, 0U) << "a second up must change nothing";

  EXPECT_EQ(command(ObserveRequest{}).nodes[0].stage, protocol::Stage::Serving);
  EXPECT_TRUE(command(DownRequest{}).down);
  EXPECT_EQ(command(UpRequest{}).nodes[0].stage, protocol::Stage::Serving);
}

TEST(EventLoopTest, DoesNotRegenerateKeysOnceNodesAreEnrolled) {
  const test::TempDirectory directory;
  LoopbackProvider provider;
  ThreadInstaller installer;
  auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  Config config = three_nodes();
  config.nodes.resize(1);
  const RunHooks hooks{.on_view = {}, .should_stop = [] { return true; }};
  const auto command = [&] {
    return run_coordinator(config, UpRequest{},
                           {provider, installer, **ledger, directory.path(), ""}, hooks);
  };
  ASSERT_TRUE(command());
  ASSERT_TRUE((*ledger)->put({{fact::kAgentKey.of(NodeId("sw1")), "k"}}));
  ASSERT_TRUE(command());

  for (const char* name : {"/secrets/gossip_key.1", "/secrets/galera_ca.1"}) {
    const std::string path = directory.path() + name;
    const std::string text = read_file(path)->value_or("");
    ASSERT_TRUE(remove_file(path));
    const auto view = command();
    ASSERT_FALSE(view) << name;
    EXPECT_EQ(view.error().code, Code::Refused);
    EXPECT_THAT(view.error().message, testing::HasSubstr(path + " is missing or empty"));
    EXPECT_FALSE(*read_file(path)) << "the file must not be recreated";
    ASSERT_TRUE(replace_file(path, text, 0600));
  }
}

TEST(EventLoopTest, ReportsInterruption) {
  const test::TempDirectory directory;
  LoopbackProvider provider;
  ThreadInstaller installer;
  auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
  const RunHooks hooks{.on_view = {}, .should_stop = [] { return true; }};

  Config config = three_nodes();
  config.nodes.resize(1);

  const auto view = run_coordinator(config, UpRequest{},
                                    {provider, installer, **ledger, directory.path(), ""}, hooks);

  ASSERT_TRUE(view);
  EXPECT_TRUE(view->interrupted);
  EXPECT_TRUE(view->error);
}

}  // namespace event_loop_test
}  // namespace skep::coordinator
