// Orders many guests in simulated time, with the coordinator's number of workers, a slow API and
// about 15 minutes of provisioning per guest. Fails if that takes over 10% longer than the slowest
// guest, or needs more than 50 calls in one second.
//
//   bench_orders [NODES] [SEED]

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <queue>
#include <vector>

#include "coordinator/core/call_scheduler.h"
#include "coordinator/providers/softlayer/provisioner.h"
#include "coordinator/runtime/worker_pool.h"
#include "tests/fakes/softlayer/fake_softlayer.h"
#include "tests/sim/orders/faulty_transport.h"

namespace {

using namespace skep;
using namespace skep::coordinator;

/// Shows the simulated time of the worker that is making the current call.
class WorkersClock : public Clock {
 public:
  Now now() const override { return {.tick = tick, .utc = Utc{tick.time_since_epoch()}}; }
  Tick tick{Duration{1'000'000}};
};

class TimedTransport : public softlayer::HttpClient {
 public:
  TimedTransport(fakes::FakeSoftLayer& service, WorkersClock& clock, Random& random)
      : service_(service), clock_(clock), random_(random) {}

  softlayer::HttpReply send(const softlayer::Request& request,
                            const softlayer::Login& login) override {
    // An order takes 10 to 40 s, and any other call up to 3 s.
    const bool order = request.kind == softlayer::RequestKind::Order;
    const Duration latency(order ? 10'000 + random_.below(30'000) : 200 + random_.below(2'800));
    call_times.push_back(clock_.tick);
    const fakes::ApiReply response =
        service_.handle({.method = request.method,
                         .target = softlayer::request_url("/rest/v3.1/", request),
                         .authorization = std::string("Bearer ").append(login.key.reveal()),
                         .body = request.body},
                        clock_.tick + latency / 2);
    clock_.tick += latency;
    return {.delivery = softlayer::Delivery::Answered,
            .status = response.status,
            .body = response.body};
  }

  std::vector<Tick> call_times;

 private:
  fakes::FakeSoftLayer& service_;
  WorkersClock& clock_;
  Random& random_;
};

std::size_t busiest_second(std::vector<Tick> times) {
  std::ranges::sort(times);
  std::size_t peak = 0;
  for (std::size_t first = 0, last = 0; last < times.size(); ++last) {
    while (times[last] - times[first] >= Duration{1'000}) ++first;
    peak = std::max(peak, last - first + 1);
  }
  return peak;
}

struct Due {
  Tick at;
  std::size_t node;
  bool operator>(const Due& other) const { return at > other.at; }
};

}  // namespace

int main(int count, char** arguments) {
  const int nodes = count > 1 ? std::atoi(arguments[1]) : 50;
  const auto seed = count > 2 ? std::strtoull(arguments[2], nullptr, 10) : 1ULL;
  SeededRandom random(seed);
  WorkersClock clock;
  fakes::FakeSoftLayer service("", "");
  service.bearer = "k";
  service.max_calls_per_second = 50;
  Duration longest{0};
  service.choose_behavior = [&](const std::string&) {
    const fakes::GuestBehavior profile{.provisioning = Duration(780'000 + random.below(240'000))};
    longest = std::max(longest, profile.provisioning);
    return profile;
  };
  TimedTransport transport(service, clock, random);
  const softlayer::Dependencies world{
      .clock = clock, .random = random, .sleep = [&](Duration time) { clock.tick += time; }};
  softlayer::ApiClient client(transport, world, []() -> Result<softlayer::Credentials> {
    return softlayer::Credentials{.user = "u", .key = Secret("k")};
  });
  const Config config = sim::orders::make_config(nodes);
  const auto ledger = make_memory_ledger();
  softlayer::OrderJournal journal(*ledger);
  softlayer::Provisioner provisioner(config, journal, client, world);

  const Tick started = clock.tick;
  Tick finished = started;
  std::vector<Tick> workers(kMaxWorkers, started);
  std::priority_queue<Due, std::vector<Due>, std::greater<>> queue;
  for (std::size_t i = 0; i < config.nodes.size(); ++i) queue.push({started, i});
  while (!queue.empty()) {
    const Due due = queue.top();
    queue.pop();
    Tick& worker = *std::ranges::min_element(workers);
    clock.tick = std::max(worker, due.at);
    const auto status = provisioner.order(config.nodes[due.node], softlayer::OrderOptions{});
    worker = clock.tick;
    if (status && status->step == softlayer::OrderStep::Blocked) {
      std::cerr << status->message << '\n';
      return 1;
    }
    if (status && status->step == softlayer::OrderStep::Ready) {
      finished = std::max(finished, clock.tick);
      continue;
    }
    queue.push({clock.tick + kMachinePollInterval, due.node});
  }
  const Duration elapsed = finished - started;
  const std::size_t busiest = busiest_second(transport.call_times);
  const double ratio = static_cast<double>(elapsed.count()) / static_cast<double>(longest.count());
  std::cout << nodes << " nodes ready after " << format_duration(elapsed)
            << ", longest single provisioning " << format_duration(longest) << ", ratio " << ratio
            << "; " << transport.call_times.size() << " calls, " << busiest
            << " in the busiest second\n";
  constexpr double kMaxRatio = 1.1;
  constexpr std::size_t kMaxCallsPerSecond = 50;
  return ratio <= kMaxRatio && busiest <= kMaxCallsPerSecond &&
                 service.orders() == static_cast<std::uint64_t>(nodes)
             ? 0
             : 1;
}
