// Connects the ordering code to a fake SoftLayer in simulated time, and can crash the process at
// any request or ledger write.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/providers/softlayer/api_client.h"
#include "coordinator/providers/softlayer/http_client.h"
#include "tests/fakes/softlayer/fake_softlayer.h"

namespace skep::sim::orders {

/// Thrown to simulate a crash. Product code never catches it.
struct Crash {};

class SimClock : public Clock {
 public:
  Now now() const override { return now_; }
  void advance(Duration time) {
    now_.tick += time;
    now_.utc += time;
  }
  void set_back(Duration time) { now_.utc -= time; }

 private:
  Now now_{.tick = Tick{Duration{1'000'000}}, .utc = Utc{Duration{1'764'057'600'000}}};
};

/// Throws Crash at the chosen crash point, counted from 0 at arm().
class CrashInjector {
 public:
  void arm(std::uint64_t at) {
    remaining_ = at;
    armed_ = true;
  }
  void disarm() { armed_ = false; }
  /// Called before and after every request and ledger write.
  void crash_point() {
    ++points;
    if (armed_ && remaining_-- == 0) {
      armed_ = false;
      throw Crash{};
    }
  }
  std::uint64_t points = 0;

 private:
  std::uint64_t remaining_ = 0;
  bool armed_ = false;
};

/// Wraps each durable write in crash points.
class CrashingLedger : public coordinator::Ledger {
 public:
  CrashingLedger(coordinator::Ledger& real, CrashInjector& crash_injector)
      : real_(real), injector_(crash_injector) {}

  const coordinator::Facts& facts() const override { return real_.facts(); }
  Result<void> put(const coordinator::FactUpdates& facts) override {
    return with_crash_points([&] { return real_.put(facts); });
  }
  Result<std::int64_t> begin(const coordinator::Intent& intent) override {
    return with_crash_points([&] { return real_.begin(intent); });
  }
  Result<void> end(std::int64_t id, coordinator::IntentState state,
                   const coordinator::IntentOutcome& outcome) override {
    return with_crash_points([&] { return real_.end(id, state, outcome); });
  }
  std::vector<coordinator::Intent> intents(
      std::optional<coordinator::IntentKind> kind) const override {
    return real_.intents(kind);
  }
  Result<void> transact(const Writes& writes) override {
    return with_crash_points([&] { return real_.transact(writes); });
  }
  Result<void> record(const coordinator::LedgerEvent& event) override {
    return real_.record(event);
  }
  std::vector<coordinator::LedgerEvent> events(const NodeId& node,
                                               std::size_t last) const override {
    return real_.events(node, last);
  }

 private:
  template <typename Work>
  auto with_crash_points(const Work& work) -> decltype(work()) {
    injector_.crash_point();
    auto result = work();
    injector_.crash_point();
    return result;
  }

  coordinator::Ledger& real_;
  CrashInjector& injector_;
};

class FaultyTransport : public coordinator::softlayer::HttpClient {
 public:
  using Request = coordinator::softlayer::Request;

  FaultyTransport(fakes::FakeSoftLayer& service, SimClock& clock, CrashInjector& crash_injector)
      : service_(service), clock_(clock), injector_(crash_injector) {}

  coordinator::softlayer::HttpReply send(const Request& request,
                                         const coordinator::softlayer::Login& login) override;

  /// Returns the duration of a call. If unset, every call takes one second.
  std::function<Duration(const Request&)> latency;
  /// Called just before an order is sent.
  std::function<void(const Request&)> on_order;

 private:
  fakes::FakeSoftLayer& service_;
  SimClock& clock_;
  CrashInjector& injector_;
};

/// Returns the configuration of cluster "vega" in example.com, with nodes sw1 to sw`nodes`.
coordinator::Config make_config(int nodes);

}  // namespace skep::sim::orders
