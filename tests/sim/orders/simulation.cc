#include "tests/sim/orders/simulation.h"

#include <algorithm>
#include <memory>
#include <set>

#include "common/reasons/providers.h"
#include "coordinator/providers/softlayer/cancel.h"
#include "coordinator/providers/softlayer/keys.h"
#include "coordinator/providers/softlayer/provisioner.h"
#include "tests/fakes/softlayer/fake_softlayer_guest.h"
#include "tests/sim/orders/faulty_transport.h"

namespace skep::sim::orders {
namespace {

namespace softlayer = coordinator::softlayer;
using fakes::ApiFault;
using softlayer::OrderStep;
using softlayer::Purchase;
using softlayer::PurchaseState;

constexpr Duration kPollInterval{5'000};
constexpr Duration kUpTimeout{3 * 3'600'000};
constexpr Duration kRestartDelay{60'000};

const softlayer::PublicKey kKey{.text = "ssh-ed25519 AAAA skep", .fingerprint = "c2:1f"};

/// Returns true if the client cannot know whether an order that hit `fault` was accepted.
bool is_ambiguous(ApiFault fault) {
  switch (fault) {
    case ApiFault::LostBefore:
    case ApiFault::LostAfter:
    case ApiFault::ErrorBefore:
    case ApiFault::ErrorAfter:
    case ApiFault::EmptyBefore:
    case ApiFault::EmptyAfter:
    case ApiFault::InternalBefore:
    case ApiFault::InternalAfter:
    case ApiFault::Html:
      return true;
    default:
      return false;
  }
}

class Simulation {
 public:
  Simulation(std::uint64_t seed, bool trace)
      : random_(seed),
        tracing_(trace),
        service_("", ""),
        transport_(service_, clock_, injector_),
        ledger_(coordinator::make_memory_ledger()),
        crashing_ledger_(*ledger_, injector_) {
    service_.bearer = "token";
    service_.fingerprint = [](const std::string&) { return kKey.fingerprint; };
    transport_.on_order = [this](const softlayer::Request& request) { check_order(request); };
    service_.inject_fault = [this](const fakes::ApiRequest& call) { return draw_fault(call); };
    service_.choose_behavior = [this](const std::string&) { return draw_profile(); };
  }

  void randomize() {
    config_ = make_config(1 + static_cast<int>(random_.below(4)));
    if (random_.one_in(4)) add_operator_key();
    const std::array<std::uint64_t, 4> kOneIn{0, 50, 10, 4};
    fault_one_in_ = kOneIn[random_.below(kOneIn.size())];
    for (int kind = 1; kind <= static_cast<int>(fakes::kLastApiFault); ++kind) {
      if (random_.one_in(3)) fault_kinds_.push_back(static_cast<ApiFault>(kind));
    }
    if (fault_kinds_.empty()) fault_one_in_ = 0;
    crashes_ = random_.one_in(2) ? 1 + random_.below(4) : 0;
    listing_delayed_ = random_.one_in(6);
    guests_die_ = random_.one_in(10);
    guests_stall_ = random_.one_in(12);
    if (random_.one_in(8)) add_foreign_guest("sw1", "");
    if (random_.one_in(12)) {
      add_foreign_guest("sw2", "#cloud-config\n# skep vega sw2 00000000000000000000000000000000\n");
    }
    slow_ = random_.one_in(4);
    transport_.latency = [this](const softlayer::Request& request) {
      const std::uint64_t limit = request.kind == softlayer::RequestKind::Order ? 60'000 : 3'000;
      return Duration(200 + random_.below(slow_ ? limit : limit / 10));
    };
  }

  void configure_without_faults(int nodes) {
    config_ = make_config(nodes);
    fault_free_ = true;
  }
  CrashInjector& crash_injector() { return injector_; }
  Outcome& outcome() { return outcome_; }

  /// Repeats `skep up` until it finishes without a crash.
  void up(bool with_crashes) {
    for (std::uint64_t attempt = 0;; ++attempt) {
      if (with_crashes && attempt < crashes_) injector_.arm(random_.below(120));
      if (!with_crashes && attempt > 0) injector_.disarm();
      try {
        run_up();
        injector_.disarm();
        return;
      } catch (const Crash&) {
        on_crash();
      }
    }
  }

  void on_crash() {
    ++outcome_.crashes;
    log("the process crashes");
    // Once an order is journaled, a crash hides whether it was sent.
    for (const Purchase& entry : softlayer::OrderJournal(*ledger_).purchases()) {
      outcome_.lost_replies |= entry.state == PurchaseState::Unknown;
    }
    clock_.advance(kRestartDelay);
    if (fault_one_in_ > 0) interfere();
    if (random_.one_in(8)) clock_.set_back(Duration{3'600'000});
  }

  /// Another user clones one of our guests with its marker, or reuses one of our hostnames.
  void interfere() {
    if (random_.one_in(10)) {
      auto billed = service_.billed(clock_.now().tick);
      // A clone cannot be distinguished from an original that is not listed.
      std::erase_if(billed, [this](const fakes::FakeSoftLayer::FakeGuest& entry) {
        return foreign_guests_.contains(entry.id) || entry.behavior.dies ||
               !fakes::is_listed(entry, clock_.now().tick);
      });
      if (!billed.empty()) {
        const auto& entry = billed[random_.below(billed.size())];
        add_foreign_guest(entry.hostname(), entry.user_data);
      }
    }
    if (random_.one_in(10)) add_foreign_guest("sw1", "#cloud-config\n");
  }

  void stop_faults() {
    fault_one_in_ = 0;
    injector_.disarm();
  }

  /// The operator resolves each unknown order correctly.
  void settle() {
    softlayer::ApiClient service = make_service();
    softlayer::OrderJournal journal(*ledger_);
    softlayer::Canceller cancel(config_, journal, service, world());
    for (const Purchase& entry : softlayer::OrderJournal(*ledger_).purchases()) {
      if (entry.state != PurchaseState::Unknown) continue;
      std::vector<std::int64_t> matches;
      for (const auto& guest : service_.billed(clock_.now().tick)) {
        const auto mark = softlayer::parse_marker(guest.user_data);
        if (mark && mark->nonce == entry.nonce) matches.push_back(guest.id);
      }
      if (matches.size() > 1) continue;  // The guest was cloned, so the order stays unknown.
      const auto result = matches.empty() ? cancel.settle_as_not_bought(entry.node, "operator")
                                          : cancel.settle_as_guest(entry.node, matches.front());
      if (!result) fail("settle " + entry.node.value + ": " + result.error().message);
      ++outcome_.settled;
      log("the operator settles " + entry.node.value);
    }
  }

  /// Cancels every guest in the journal, retrying after crashes.
  void cancel_all() {
    for (int tries = 0; tries < 40; ++tries) {
      if (random_.one_in(2) && tries < 4) injector_.arm(random_.below(30));
      try {
        if (run_cancel()) {
          injector_.disarm();
          cancelled_all_ = true;
          return;
        }
      } catch (const Crash&) {
        on_crash();
      }
      clock_.advance(kRestartDelay);
    }
    fail("cancellation never finishes");
  }

  void check() {
    const Tick now = clock_.now().tick;
    const auto orders = softlayer::OrderJournal(*ledger_).purchases();
    for (const Purchase& entry : orders) outcome_.unknown |= entry.state == PurchaseState::Unknown;
    if (outcome_.unknown && !outcome_.lost_replies)
      fail("an outcome is unknown although no reply was lost");
    for (const auto& guest : service_.billed(now)) {
      if (foreign_guests_.contains(guest.id)) continue;
      check_guest(guest, orders);
    }
    for (const auto& [id, before] : foreign_guests_) check_foreign_guest(id, before, orders);
    if (!cancelled_all_) check_nodes(orders, now);
    const bool key_exists = !service_.keys().empty();
    if (key_exists != (operator_key_ || !cancelled_all_)) {
      fail(key_exists ? "Skep's SSH key was not removed" : "an SSH key was wrongly removed");
    }
    check_orphans(now);
    outcome_.orders = service_.orders();
  }

 private:
  softlayer::Dependencies world() {
    return {.clock = clock_, .random = random_, .sleep = [this](Duration time) {
              clock_.advance(time);
            }};
  }

  softlayer::ApiClient make_service() {
    return {transport_, world(), []() -> Result<softlayer::Credentials> {
              return softlayer::Credentials{.user = "u", .key = Secret("k"), .uses_iam = true};
            }};
  }

  void run_up() {
    softlayer::ApiClient service = make_service();
    softlayer::OrderJournal journal(crashing_ledger_);
    softlayer::Provisioner provisioner(config_, journal, service, world());
    const Tick started = clock_.now().tick;
    auto key = softlayer::ensure_key(service, journal, kKey, "skep vega");
    while (!key && clock_.now().tick - started < kUpTimeout) {
      clock_.advance(kPollInterval);
      key = softlayer::ensure_key(service, journal, kKey, "skep vega");
    }
    if (!key) return fail("no SSH key: " + key.error().message);
    last_.clear();
    std::set<NodeId> finished;
    while (finished.size() < config_.nodes.size()) {
      if (clock_.now().tick - started > kUpTimeout) {
        fail("`skep up` never finishes");
        return;
      }
      for (const auto& node : config_.nodes) {
        if (finished.contains(node.name)) continue;
        const auto status = provisioner.order(node, softlayer::OrderOptions{.keys = {*key}});
        if (!status) {
          const Code code = status.error().code;
          if (code == Code::Unavailable || code == Code::NotFound) continue;
          last_[node.name] = {.step = OrderStep::Blocked,
                              .message = status.error().message,
                              .reason = status.error().reason};
          finished.insert(node.name);
          continue;
        }
        log(node.name.value + ": " + status->message);
        last_[node.name] = {
            .step = status->step, .message = status->message, .reason = status->reason};
        if (status->step == OrderStep::Ready || status->step == OrderStep::Blocked) {
          finished.insert(node.name);
          check_final_status(*status);
        }
      }
      clock_.advance(kPollInterval);
    }
  }

  bool run_cancel() {
    softlayer::ApiClient service = make_service();
    softlayer::OrderJournal journal(crashing_ledger_);
    softlayer::Canceller cancel(config_, journal, service, world());
    bool all = true;
    for (const auto& node : config_.nodes) {
      const auto targets = cancel.find_guests(std::span(&node.name, 1));
      if (!targets) {
        all = all && targets.error().code == Code::Refused;
        continue;
      }
      for (const auto& entry : *targets) {
        const auto result = cancel.cancel(entry);
        log("cancel " + node.name.value + (result ? "" : ": " + result.error().message));
        if (result) ++outcome_.cancelled;
        // A stuck provider transaction blocks cancellation. Reporting a timeout is correct then.
        const auto* guest = service_.find(entry.id);
        const bool hangs = guest != nullptr && guest->behavior.stuck;
        all = all && (result || (hangs && result.error().code == Code::TimedOut));
        cancel_blocked_ |= hangs && !result;
      }
    }
    return all && softlayer::remove_key(service, journal, kKey.fingerprint);
  }

  void check_final_status(const softlayer::OrderStatus& status) {
    const auto order = softlayer::OrderJournal(*ledger_).current_purchase(status.node);
    if (status.step == OrderStep::Blocked) {
      if (status.reason == Reason::None || status.explanation.evidence.empty() ||
          status.explanation.fix.empty()) {
        fail(status.node.value + " stopped without a reason, evidence or fix");
      }
      return;
    }
    const auto* guest = service_.find(status.guest.id);
    if (guest == nullptr || !order || order->guest != guest->id) {
      fail(status.node.value + " is ready, but its guest is not in the journal");
    } else if (!fakes::is_ready(*guest, clock_.now().tick) && !guest->cancelled) {
      // A later transaction is acceptable, but unfinished provisioning is not.
      if (clock_.now().tick - guest->at < guest->behavior.provisioning) {
        fail(status.node.value + " was reported ready while still provisioning");
      }
    }
  }

  void check_guest(const fakes::FakeSoftLayer::FakeGuest& guest,
                   const std::vector<Purchase>& orders) {
    const auto mark = softlayer::parse_marker(guest.user_data);
    if (!mark) return fail("an ordered guest has no marker");
    const auto order = std::ranges::find(orders, mark->nonce, &Purchase::nonce);
    if (order == orders.end()) return fail("a billed guest is not in the ledger");
    const bool named = order->state == PurchaseState::Unknown ||
                       (order->state == PurchaseState::Active && order->guest == guest.id);
    if (!named) return fail("the journal has no active order for billed guest " + guest.hostname());
    if (cancelled_all_ && order->state == PurchaseState::Active && !cancel_blocked_) {
      fail(guest.hostname() + " is billed after its cancellation");
    }
  }

  void check_foreign_guest(std::int64_t id, const std::string& before,
                           const std::vector<Purchase>& orders) {
    if (std::ranges::find(orders, id, &Purchase::guest) != orders.end()) {
      fail("a foreign guest was adopted");
    }
    const auto* guest = service_.find(id);
    if (guest->cancelled || !guest->note.empty() || !guest->tags.empty() ||
        guest->user_data != before) {
      fail("a foreign guest was modified");
    }
  }

  /// With the ledger, `skep machine orphans` must list none of our guests. Without it, it must list
  /// every billed guest that has our marker.
  void check_orphans(Tick now) {
    const auto orphans = [this](coordinator::Ledger& ledger) {
      softlayer::ApiClient service = make_service();
      std::set<std::int64_t> named;
      softlayer::OrderJournal journal(ledger);
      const auto found = softlayer::Canceller(config_, journal, service, world()).find_orphans();
      if (!found) fail("orphans: " + found.error().message);
      if (found) {
        for (const auto& entry : *found) named.insert(entry.id);
      }
      return named;
    };
    for (const std::int64_t id : orphans(*ledger_)) {
      if (!foreign_guests_.contains(id)) fail("a guest in the ledger was listed as an orphan");
    }
    const std::set<std::int64_t> named = orphans(*coordinator::make_memory_ledger());
    // Check only the guests that existed both before and after the listing.
    for (const auto& guest : service_.billed(clock_.now().tick)) {
      const bool ours = softlayer::parse_marker(guest.user_data).has_value();
      if (fakes::is_listed(guest, now) && ours != named.contains(guest.id)) {
        fail(ours ? "an orphan was not listed: " + guest.hostname()
                  : "a foreign guest was listed as an orphan");
      }
    }
  }

  /// Each node must have exactly one billed guest, or an error.
  void check_nodes(const std::vector<Purchase>& orders, Tick now) {
    for (const auto& node : config_.nodes) {
      int billed = 0;
      for (const auto& guest : service_.billed(now)) {
        billed +=
            guest.hostname() == node.name.value && !foreign_guests_.contains(guest.id) ? 1 : 0;
      }
      const bool stops = last_[node.name].step == OrderStep::Blocked;
      outcome_.stopped += stops ? 1 : 0;
      if (billed > 1) fail(node.name.value + " was bought twice");
      if (billed == 0 && !stops) fail(node.name.value + " has neither a guest nor an error");
      if (last_[node.name].step != OrderStep::Ready && !stops)
        fail(node.name.value + " is not ready");
      const bool unknown = std::ranges::any_of(orders, [&](const Purchase& entry) {
        return entry.node == node.name && entry.state == PurchaseState::Unknown;
      });
      const ReasonCode reason = last_[node.name].reason;
      if (unknown && reason != Reason::OrderOutcomeUnknown && reason != Reason::DuplicateMachine) {
        fail(node.name.value + " has an order with an unknown outcome, but reports " +
             std::string(to_string(reason)));
      }
      const bool may_stop =
          unknown || !foreign_guests_.empty() || guests_die_ || guests_stall_ || listing_delayed_;
      if (stops && !may_stop)
        fail(node.name.value + " stopped unexpectedly: " + last_[node.name].message);
    }
  }

  /// An order must be journaled first, use a new nonce, and be the node's only open order.
  void check_order(const softlayer::Request& request) {
    const auto body = nlohmann::json::parse(request.body)["parameters"][0];
    const auto mark = softlayer::parse_marker(body["userData"][0].value("value", ""));
    if (!mark) return fail("an order has no marker");
    if (!sent_.insert(mark->nonce).second) fail("an order was sent twice");
    int open = 0;
    bool journaled = false;
    for (const Purchase& entry : softlayer::OrderJournal(*ledger_).purchases()) {
      if (entry.node != mark->node) continue;
      open += entry.state == PurchaseState::Unknown || entry.state == PurchaseState::Active ? 1 : 0;
      journaled =
          journaled || (entry.nonce == mark->nonce && entry.state == PurchaseState::Unknown);
    }
    if (!journaled) fail("an order was sent before it was journaled");
    if (open > 1) fail("an order was sent while an earlier one is active or unknown");
    log("order " + mark->node.value);
  }

  ApiFault draw_fault(const fakes::ApiRequest& call) {
    if (fault_one_in_ == 0 || !random_.one_in(fault_one_in_)) return ApiFault::None;
    const ApiFault drawn = fault_kinds_[random_.below(fault_kinds_.size())];
    ++outcome_.faults[drawn];
    const bool order = call.target.find("createObject") != std::string::npos;
    if (order && is_ambiguous(drawn)) outcome_.lost_replies = true;
    if (order) log(std::string("fault injected into the order: ") + fakes::to_string(drawn));
    return drawn;
  }

  fakes::GuestBehavior draw_profile() {
    if (fault_free_) return {.provisioning = Duration{120'000}};
    fakes::GuestBehavior drawn{.provisioning = Duration(90'000 + random_.below(400'000))};
    drawn.dies = guests_die_ && random_.one_in(2);
    drawn.stuck = guests_stall_ && random_.one_in(2);
    if (listing_delayed_) drawn.listing_delay = Duration(random_.below(400'000));
    return drawn;
  }

  /// Puts the SSH key into the account before Skep runs.
  void add_operator_key() {
    operator_key_ = true;
    softlayer::ApiClient service = make_service();
    if (!service.call(softlayer::create_key("operator", kKey.text)).ok())
      fail("cannot add the operator's key");
  }

  void add_foreign_guest(const std::string& hostname, const std::string& user_data) {
    foreign_guests_[service_.add_guest(hostname, "example.com", user_data, clock_.now().tick)] =
        user_data;
  }

  void fail(const std::string& message) {
    log("VIOLATION " + message);
    outcome_.violations.push_back(message);
  }
  void log(const std::string& message) {
    if (!tracing_) return;
    outcome_.trace.push_back(format_duration(clock_.now().tick - Tick{Duration{1'000'000}}) + " " +
                             message);
  }

  struct LastStatus {
    OrderStep step = OrderStep::Refresh;
    std::string message;
    ReasonCode reason = Reason::None;
  };

  SeededRandom random_;
  const bool tracing_;
  SimClock clock_;
  CrashInjector injector_;
  fakes::FakeSoftLayer service_;
  FaultyTransport transport_;
  std::unique_ptr<coordinator::Ledger> ledger_;
  CrashingLedger crashing_ledger_;
  coordinator::Config config_;
  Outcome outcome_;
  std::uint64_t fault_one_in_ = 0;
  std::vector<ApiFault> fault_kinds_;
  std::uint64_t crashes_ = 0;
  bool fault_free_ = false;
  bool listing_delayed_ = false;
  bool guests_die_ = false;
  bool guests_stall_ = false;
  bool slow_ = false;
  bool cancelled_all_ = false;
  bool operator_key_ = false;  // The SSH key existed before Skep ran.
  bool cancel_blocked_ = false;
  std::map<std::int64_t, std::string> foreign_guests_;  // User data by guest ID.
  std::set<softlayer::Nonce> sent_;
  std::map<NodeId, LastStatus> last_;
};

}  // namespace

Outcome simulate(std::uint64_t seed, bool trace) {
  Simulation simulation(seed, trace);
  simulation.randomize();
  simulation.up(true);
  simulation.interfere();
  simulation.stop_faults();
  simulation.up(false);
  SeededRandom random(seed ^ 0x5eedU);
  if (random.one_in(2)) {
    simulation.settle();
    simulation.up(false);
  }
  if (random.one_in(3)) simulation.cancel_all();
  simulation.check();
  return std::move(simulation.outcome());
}

Outcome crash_at(std::uint64_t point, std::uint64_t& points) {
  Simulation simulation(1, false);
  simulation.configure_without_faults(3);
  simulation.crash_injector().arm(point);
  simulation.up(false);
  points = simulation.crash_injector().points;
  simulation.check();
  return std::move(simulation.outcome());
}

}  // namespace skep::sim::orders
