// The loop with real sockets, files, SQLite and threads; machines and agents are fakes.

#include <gmock/gmock.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <thread>

#include "common/files.h"
#include "coordinator/runtime/coordinator.h"
#include "protocol/codec.h"
#include "protocol/transport.h"
#include "protocol/version.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/support/temp_folder.h"

namespace skep::coordinator {
namespace event_loop_test {

using namespace std::chrono_literals;

class LoopbackProvider : public fakes::FakeProvider {
 public:
  Result<Ground> prepare() override {
    return Ground{.private_subnet = "10.77.0.0/24", .listen = "127.0.0.1", .dial = "127.0.0.1"};
  }
};

/// Installs by starting a thread in which a fake agent dials over a real socket.
class ThreadInstaller : public Installer {
 public:
  ~ThreadInstaller() override { stop(); }

  Result<void> reachable(const Machine& /*machine*/) override { return {}; }

  Result<Enrolled> install(const Machine& machine, const Home& home) override {
    keys_ = protocol::make_curve_keys();
    home_ = home;
    node_ = machine.node;
    start();
    return Enrolled{.agent_key = keys_.public_key, .host_key = "host key"};
  }

  void start() {
    ends_ = false;
    thread_ = std::thread([this] { live(); });
  }
  void stop() {
    ends_ = true;
    if (thread_.joinable()) thread_.join();
  }

 private:
  void live() {
    if (!agent_) {
      agent_.emplace(node_, cluster_);
      for (const char* room : {"packages", "engine", "galera", "consul"}) agent_->slow(room, 100ms);
    }
    auto dealer = protocol::dial(home_.endpoint, keys_, home_.coordinator_key);
    const SystemClock clock;
    agent_->boot(clock.now().tick - 1h);
    std::uint64_t sequence = 0;
    while (!ends_) {
      if ((*dealer)->connected_anew()) agent_->connect();
      while (auto bytes = (*dealer)->receive()) {
        const auto envelope = protocol::decode(*bytes);
        const auto* assign = envelope ? std::get_if<protocol::Assign>(&envelope->message) : nullptr;
        if (assign != nullptr) agent_->hear(*assign, clock.now().tick);
      }
      agent_->step(clock.now().tick, {&*agent_});
      for (auto& message : agent_->take()) {
        // An agent's own request, not a fake's: the CA looks at it.
        if (auto* hello = std::get_if<protocol::Hello>(&message))
          hello->certificate_request.clear();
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
  Home home_;
  NodeId node_;
  std::atomic<bool> ends_ = false;
  std::thread thread_;
};

/// Its agent speaks a version that is not spoken here, and refuses all that it hears.
class StrangeInstaller : public Installer {
 public:
  ~StrangeInstaller() override {
    ends_ = true;
    if (thread_.joinable()) thread_.join();
  }

  Result<void> reachable(const Machine& /*machine*/) override { return {}; }

  Result<Enrolled> install(const Machine& /*machine*/, const Home& home) override {
    if (!thread_.joinable()) thread_ = std::thread([this, home] { live(home); });
    return Enrolled{.agent_key = keys_.public_key, .host_key = "host key"};
  }

  int heard() const { return heard_; }

 private:
  static std::string strange(protocol::Message message) {
    constexpr std::size_t kMinorAt = 3;
    std::string bytes = protocol::encode({1, std::move(message)});
    bytes[kMinorAt] = static_cast<char>(protocol::kVersionMinor + 2);
    return bytes;
  }
  void live(const Home& home) {
    auto dealer = protocol::dial(home.endpoint, keys_, home.coordinator_key);
    while (!ends_) {
      if ((*dealer)->connected_anew()) {
        EXPECT_TRUE((*dealer)->send(strange(protocol::Hello{})));
      }
      while ((*dealer)->receive()) {
        ++heard_;
        const auto sent = (*dealer)->send(strange(protocol::Refusal{}));
        (void)sent;
      }
      std::this_thread::sleep_for(10ms);
    }
  }

  const protocol::CurveKeys keys_ = protocol::make_curve_keys();
  std::atomic<int> heard_ = 0;
  std::atomic<bool> ends_ = false;
  std::thread thread_;
};

TEST(LoopTest, RefusesAStrangeVersionOnceAndNotItsRefusals) {
  const test::TempFolder folder;
  LoopbackProvider provider;
  StrangeInstaller installer;
  auto ledger = open_sqlite_ledger(folder.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  Config config = three_nodes();
  config.nodes.resize(1);
  const auto began = std::chrono::steady_clock::now();
  std::optional<std::chrono::steady_clock::time_point> refused;
  const Host host{.changed = {}, .stop = [&] {
                    const auto now = std::chrono::steady_clock::now();
                    if (!refused && installer.heard() > 0) refused = now;
                    return now - began > 60s || (refused && now - *refused > 500ms);
                  }};

  const auto view =
      run(config, {.aim = Aim::Up}, {provider, installer, **ledger, folder.path(), ""}, host);

  ASSERT_TRUE(view) << view.error().message;
  EXPECT_EQ(installer.heard(), 1);
}

TEST(LoopTest, BringsUpStandsLooksAndTakesDown) {
  const test::TempFolder folder;
  Config config = three_nodes();
  config.nodes.resize(1);
  LoopbackProvider provider;
  ThreadInstaller installer;
  auto ledger = open_sqlite_ledger(folder.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  const auto command = [&](Aim aim) {
    int shown = 0;
    const auto began = std::chrono::steady_clock::now();
    const Host host{.changed = [&](const View&) { ++shown; },
                    .stop = [&] { return std::chrono::steady_clock::now() - began > 60s; }};
    auto view = run(config, {.aim = aim}, {provider, installer, **ledger, folder.path(), ""}, host);
    EXPECT_TRUE(view) << view.error().message;
    EXPECT_FALSE(view->failed) << view->failed->message;
    EXPECT_GT(shown, 0);
    return std::move(*view);
  };

  const View up = command(Aim::Up);
  EXPECT_EQ(up.nodes[0].stage, protocol::Stage::Serving);
  EXPECT_GT(up.changes, 0U);

  EXPECT_EQ(command(Aim::Up).changes, 0U) << "nothing is made, installed or changed again";

  EXPECT_EQ(command(Aim::Look).nodes[0].stage, protocol::Stage::Serving);
  EXPECT_TRUE(command(Aim::Down).down);
  EXPECT_EQ(command(Aim::Up).nodes[0].stage, protocol::Stage::Serving);
}

TEST(LoopTest, WhatNodesGoByIsNotMadeAnewBesideALedgerThatKnowsThem) {
  const test::TempFolder folder;
  LoopbackProvider provider;
  ThreadInstaller installer;
  auto ledger = open_sqlite_ledger(folder.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  Config config = three_nodes();
  config.nodes.resize(1);
  const Host host{.changed = {}, .stop = [] { return true; }};
  const auto command = [&] {
    return run(config, {.aim = Aim::Up}, {provider, installer, **ledger, folder.path(), ""}, host);
  };
  ASSERT_TRUE(command());
  ASSERT_TRUE((*ledger)->put({{fact::kAgentKey.of(NodeId("sw1")), "k"}}));
  ASSERT_TRUE(command());

  for (const char* name : {"/secrets/gossip_key", "/ca/cert.pem", "/ca/key.pem"}) {
    const std::string path = folder.path() + name;
    const std::string text = read_file(path)->value_or("");
    ASSERT_TRUE(remove_file(path));
    const auto view = command();
    ASSERT_FALSE(view) << name;
    EXPECT_EQ(view.error().code, Code::Refused);
    EXPECT_THAT(view.error().message, testing::HasSubstr(path + " is gone or empty"));
    EXPECT_FALSE(*read_file(path)) << "none is made";
    ASSERT_TRUE(replace_file(path, text, 0600));
  }
}

TEST(LoopTest, AnInterruptEndsItAndSaysSo) {
  const test::TempFolder folder;
  LoopbackProvider provider;
  ThreadInstaller installer;
  auto ledger = open_sqlite_ledger(folder.path() + "/ledger.db");
  const Host host{.changed = {}, .stop = [] { return true; }};

  Config config = three_nodes();
  config.nodes.resize(1);

  const auto view =
      run(config, {.aim = Aim::Up}, {provider, installer, **ledger, folder.path(), ""}, host);

  ASSERT_TRUE(view);
  EXPECT_TRUE(view->interrupted);
  EXPECT_TRUE(view->failed);
}

}  // namespace event_loop_test
}  // namespace skep::coordinator
