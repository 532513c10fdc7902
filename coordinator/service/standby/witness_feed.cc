#include "coordinator/service/standby/witness_feed.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/explanation.h"
#include "common/json_codec.h"
#include "common/log.h"
#include "common/processes.h"
#include "common/strings.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/standby/revision.h"
#include "coordinator/remote/commands.h"
#include "coordinator/state/standby_copy.h"

namespace skep::coordinator {
namespace {

constexpr Duration kReconnectDelay{2'000};
/// A node that is silent for this long gets a new connection. It must allow for the login.
constexpr Duration kStreamTimeout{20'000};
/// skep.yaml can change how a node is reached without a new revision.
constexpr Duration kRosterCheckInterval{30'000};

}  // namespace

WitnessFeed::Stream::Stream(Machine machine, std::vector<std::string> ssh, bool for_standby,
                            Mailbox<Arrival>& out)
    : machine_(std::move(machine)),
      ssh_(std::move(ssh)),
      out_(out),
      thread_([this, for_standby] { read(for_standby); }) {}

std::vector<std::string> WitnessFeed::Stream::command(const std::vector<std::string>& argv) const {
  std::vector<std::string> all = ssh_;
  all.push_back(root_command(machine_, argv));
  return all;
}

void WitnessFeed::Stream::read(bool for_standby) {
  std::vector<std::string> argv{"/opt/skep/bin/skep-agent", "witness"};
  if (for_standby) argv.emplace_back("--standby");
  std::string last_error;
  while (!cancel_) {
    const auto result = run({.argv = command(argv),
                             .inherit_environment = true,
                             .timeout = std::chrono::days(1),
                             .idle_timeout = kStreamTimeout,
                             .max_output = kib(4),
                             .on_line = [this](std::string_view line) { on_line(line); },
                             .cancel = &cancel_});
    const std::string error = result ? first_line(result->err) : "no response";
    if (std::exchange(last_error, error) != error && !cancel_)
      log::warn("witness_lost", {{"node", machine_.node.value}, {"error", error}});
    for (Duration waited{0}; waited < kReconnectDelay && !cancel_; waited += kLoopInterval)
      std::this_thread::sleep_for(kLoopInterval);
  }
}

void WitnessFeed::Stream::on_line(std::string_view line) {
  const auto json = parse_json(line);
  const auto report = decode_json<protocol::WitnessReport>(json ? *json : Json());
  if (!report) return;
  Arrival arrival{machine_.node, *report, SystemClock().now().tick, ""};
  if (!report->copy_digest.empty() && report->copy_digest != fetched_digest_) {
    auto fetched = run({.argv = command({"cat", protocol::kStateCopyPath}),
                        .inherit_environment = true,
                        .timeout = kRemoteScriptTimeout,
                        .max_output = mib(16),
                        .cancel = &cancel_});
    if (fetched && fetched->status == 0) arrival.copy = std::move(fetched->out);
  }
  const bool has_copy = !arrival.copy.empty();
  if (out_.put(std::move(arrival)) && has_copy) fetched_digest_ = report->copy_digest;
}

Result<void> WitnessFeed::follow(const Facts& facts) {
  ClusterContext current = context_;
  current.config = resolve_roster(operating_config(context_), facts);
  ASSIGN_OR_RETURN(const auto provider, make_provider(current));
  ASSIGN_OR_RETURN(auto machines, provider->describe_recorded(current.config.nodes, facts));
  std::erase_if(machines, [&](const Machine& m) { return !facts.has(fact::kAgentKey.of(m.node)); });

  std::erase_if(streams_, [&](const auto& stream) {
    return std::ranges::count(machines, stream.first, &Machine::node) == 0;
  });
  for (const Machine& machine : machines) {
    ASSIGN_OR_RETURN(auto ssh, ssh_arguments(current, machine, false, ""));
    std::unique_ptr<Stream>& stream = streams_[machine.node];
    if (stream == nullptr || stream->ssh() != ssh)
      stream = std::make_unique<Stream>(machine, std::move(ssh), for_standby_, arrivals_);
  }
  return {};
}

std::optional<StateFile> WitnessFeed::poll(const Facts& facts) {
  const Tick now = SystemClock().now().tick;
  if (followed_ != ledger_version(facts) || now - followed_at_ >= kRosterCheckInterval) {
    followed_ = ledger_version(facts);
    followed_at_ = now;
    if (auto followed = follow(facts); !followed)
      log::error("witnesses_unreachable", {{"error", one_line(followed.error())}});
  }
  std::optional<StateFile> newest;
  // A faulty node must not keep this loop busy.
  for (std::size_t i = 0; i < kMaxNodes && !arrivals_.empty(); ++i) {
    const Arrival arrival = *arrivals_.try_take();
    witnesses_.add(arrival.node, arrival.report, arrival.at);
    if (arrival.copy.empty()) continue;
    auto copy = open_copy(arrival.copy, context_.state_dir, facts);
    if (!copy) {
      log::warn("copy_unreadable", {{"node", arrival.node.value}, {"error", copy.error().message}});
    } else if (!newest || is_newer_copy(*copy, *newest)) {
      newest = *std::move(copy);
    }
  }
  return newest;
}

bool is_newer_copy(const StateFile& copy, const StateFile& other) {
  return std::pair(ledger_version(copy.facts), copy.at) >
         std::pair(ledger_version(other.facts), other.at);
}

}  // namespace skep::coordinator
