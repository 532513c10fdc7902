#include "coordinator/health/release.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "common/reasons/health.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

struct LongTermSeries {
  std::string_view series;
  std::chrono::year_month maintained_through;
};

/// Source: the MariaDB Foundation's maintenance policy. The series in between were maintained for
/// at most a year.
constexpr LongTermSeries kLongTermSeries[]{{"10.11", std::chrono::year{2028} / 2},
                                           {"11.4", std::chrono::year{2029} / 5},
                                           {"11.8", std::chrono::year{2028} / 6}};
constexpr std::string_view kFirstUnknownSeries = "12.3";

struct Flaw {
  std::string_view series;
  int fixed_in;  // The last number of the first release without it.
  std::string_view name;
};

/// It runs commands through wsrep_notify_cmd, which Skep sets, and has a CVSS score of 10.
constexpr Flaw kCriticalFlaws[]{
    {"10.11", 18, "CVE-2026-49261"}, {"11.4", 12, "CVE-2026-49261"}, {"11.8", 8, "CVE-2026-49261"}};

bool is_maintained(const std::string& series, Utc now) {
  const auto* known = std::ranges::find(kLongTermSeries, series, &LongTermSeries::series);
  if (known == std::end(kLongTermSeries))
    return !protocol::is_older_series(series, kFirstUnknownSeries);
  return now < std::chrono::sys_days((known->maintained_through + std::chrono::months(1)) / 1);
}

Error describe_flaw(const Flaw& flaw, int patch) {
  const std::string prefix = std::string(flaw.series) + ".";
  return {Code::Invalid,
          "MariaDB " + prefix + std::to_string(patch) + " has the critical security flaw " +
              std::string(flaw.name),
          Reason::ServerVulnerable,
          {.cause = "It was fixed in " + prefix + std::to_string(flaw.fixed_in) + ".",
           .fix = {"Set galera.image to a current release in skep.yaml, and run `skep up`."}}};
}

}  // namespace

std::vector<Error> find_release_problems(std::string_view version, Utc now) {
  const std::string series = protocol::series_of_version(version);
  if (series.empty()) return {};
  std::vector<Error> problems;
  const std::string_view rest = version.substr(series.size());
  const auto patch =
      rest.starts_with('.') ? parse_leading_integer<int>(rest.substr(1)) : std::nullopt;
  for (const Flaw& flaw : kCriticalFlaws) {
    if (flaw.series == series && patch && *patch < flaw.fixed_in)
      problems.push_back(describe_flaw(flaw, *patch));
  }
  if (is_maintained(series, now)) return problems;
  problems.push_back({Code::Invalid,
                      "MariaDB " + series + " is past its end of life",
                      Reason::ServerEndOfLife,
                      {.cause = "It gets no more fixes, not even for security flaws.",
                       .fix = {"Upgrade to a long-term release: set galera.version or "
                               "galera.image in skep.yaml, and run `skep up`."}}});
  return problems;
}

std::vector<Error> find_image_problems(const protocol::GaleraSpec& galera, Utc now) {
  if (protocol::series_of_image(galera.image).empty())
    return find_release_problems(galera.series, now);
  const std::string name = galera.image.substr(0, galera.image.find('@'));
  return find_release_problems(name.substr(name.rfind(':') + 1), now);
}

void check_server_release(const NodeState& node, Utc now, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health || !node.health->catalog) return;
  for (const Error& problem : find_release_problems(node.health->catalog->server_version, now))
    conditions.add(problem.reason, problem.message).explanation = problem.explanation;
}

}  // namespace skep::coordinator
