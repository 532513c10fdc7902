#include "coordinator/preflight/evaluate.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/preflight/network.h"

namespace skep::coordinator::checks {
namespace {

/// The time reconciler waits until a clock is this accurate.
constexpr Duration kClockWarningSkew{1'000};
/// chrony takes more than ten minutes to slew this much.
constexpr Duration kClockFailureSkew{60'000};

CheckResult check_access(const InspectedHost& host) {
  const std::string& user = host.target.machine.ssh_user;
  if (!host.error)
    return CheckResult::pass(Check::Ssh,
                             "logged in as " + user + (user == "root" ? "" : ", with sudo"));
  CheckResult result = CheckResult::fail(Check::Ssh, *host.error);
  if (result.reason == Reason::None) result.reason = Reason::AgentCannotRun;
  return result;
}

/// Returns the host with the median clock. Between two, the coordinator's own clock decides.
const InspectedHost& reference_clock(std::span<const InspectedHost> hosts) {
  std::vector<const InspectedHost*> sorted;
  for (const InspectedHost& host : hosts) {
    if (!host.error) sorted.push_back(&host);
  }
  std::ranges::sort(sorted, {}, &InspectedHost::clock_offset);
  const InspectedHost& lower = *sorted[(sorted.size() - 1) / 2];
  const InspectedHost& upper = *sorted[sorted.size() / 2];
  return abs(lower.clock_offset) <= abs(upper.clock_offset) ? lower : upper;
}

std::optional<CheckResult> check_skew(const InspectedHost& host, const InspectedHost& reference) {
  const Duration skew = host.clock_offset - reference.clock_offset;
  const Duration certain = abs(skew) - host.clock_error - reference.clock_error;
  if (certain <= kClockWarningSkew) return std::nullopt;
  const std::string ssh = "skep ssh " + host.name().value + " -- ";
  return CheckResult{
      Check::Clock,
      certain > kClockFailureSkew ? CheckStatus::Fail : CheckStatus::Warn,
      std::to_string(std::chrono::round<std::chrono::seconds>(abs(skew)).count()) +
          (skew.count() > 0 ? " s ahead of " : " s behind ") + reference.name().value,
      Reason::ClockSkew,
      {.cause = "Certificates and leases require synchronized clocks.",
       .fix = {
           "Give all nodes the same time servers, then step the clock: " + ssh + "chronyc makestep",
           "Without chrony: " + ssh + "systemctl restart systemd-timesyncd"}}};
}

CheckResult missing_address(const InspectedHost& host) {
  return CheckResult::fail(
      Check::Subnets, Reason::PrivateAddressMissing,
      "no interface has the address " + host.target.spec.self().private_address,
      {.cause = "The cluster listens on this address. The host's network paths were not tested.",
       .fix = {"List the host's addresses: skep ssh " + host.name().value + " -- ip -4 address",
               "Set the node's private_address to the one in network.private."}});
}

CheckResults own_results(const InspectedHost& host, std::span<const InspectedHost> hosts) {
  if (host.target.network_only) return {};
  if (host.error) return {check_access(host)};
  CheckResults results = host.report.results;
  results.push_back(check_access(host));
  const auto overrule = [&results](const CheckResult& problem) {
    std::erase_if(results, [&](const CheckResult& result) {
      return result.check == problem.check && result.status == CheckStatus::Pass;
    });
    results.push_back(problem);
  };
  if (host.mtu == 0) overrule(missing_address(host));
  if (const auto skew = check_skew(host, reference_clock(hosts))) overrule(*skew);
  return results;
}

}  // namespace

CheckResults evaluate(std::span<const InspectedHost> hosts) {
  CheckResults results;
  for (const InspectedHost& host : hosts) {
    for (const CheckResult& own : own_results(host, hosts)) results.push_back(own.on(host.name()));
    for (const CheckResult& path : check_paths_to(host, hosts))
      results.push_back(path.on(host.name()));
  }
  return results;
}

Result<void> require_passed(const CheckResults& results) {
  const auto add = [](std::vector<std::string>& lines, const std::string& line) {
    if (!line.empty() && !contains(lines, line)) lines.push_back(line);
  };
  std::vector<std::string> failed;
  std::vector<std::string> causes;
  Explanation all;
  for (const CheckResult& result : results) {
    if (result.status != CheckStatus::Fail) continue;
    add(failed, std::string(protocol::to_string(result.check)));
    add(causes, result.explanation.cause);
    add(all.evidence, result.node.value + ": " + result.message + " (" +
                          std::string(to_string(result.reason)) + ")");
    for (const std::string& line : result.explanation.evidence) add(all.evidence, line);
    for (const std::string& line : result.explanation.fix) add(all.fix, line);
  }
  if (failed.empty()) return {};
  all.cause = join(causes, " ");
  all.fix.emplace_back("To continue regardless: skep up --skip-checks");
  return refusal(Reason::HostCheckFailed,
                 "host checks failed (" + join(failed, ", ") + "), so nothing was installed",
                 std::move(all));
}

}  // namespace skep::coordinator::checks
