// The conditions under which a start would damage or destroy data.

#include "agent/datadir/start_steps.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::datadir {
namespace {

Refuse refuse_to_overwrite(const std::string& problem) {
  return {StartExit::UnsuitableData,
          "the data directory " + problem +
              ". Move it to a safe place and run `skep up` to rejoin by SST"};
}

/// The checks that not even a forced SST overrides.
std::optional<Refuse> check_any_join(const StartFacts& facts) {
  if (facts.data.is_inconsistent()) {
    return Refuse{StartExit::UnsuitableData,
                  "the data is inconsistent with the cluster, and an SST would overwrite it. The "
                  "agent sets it aside before the member rejoins"};
  }
  if (!is_from_another_cluster(facts)) return std::nullopt;
  return refuse_to_overwrite("has state UUID " + facts.data.saved->position.uuid +
                             ", but the cluster has " + facts.cluster_uuid);
}

}  // namespace

bool is_from_another_cluster(const StartFacts& facts) {
  return facts.data.kind == Kind::Member && facts.data.has_uuid() &&
         protocol::is_uuid(facts.cluster_uuid) &&
         facts.data.saved->position.uuid != facts.cluster_uuid;
}

bool may_create_database(const StartFacts& facts) {
  return facts.bootstrapping || (!facts.data.has_database && !facts.data.has_uuid());
}

std::optional<Refuse> check_series(const StartFacts& facts) {
  // A server that cannot even print its version will fail with a better message.
  if (facts.server_series.empty()) return std::nullopt;
  const std::string image = "the image has MariaDB " + facts.server_series;
  if (!facts.expected_series.empty() && facts.expected_series != facts.server_series) {
    return Refuse{StartExit::WrongSeries, image + ", but the cluster needs " +
                                              facts.expected_series +
                                              ". Check galera.image and galera.version"};
  }
  if (!facts.data.has_database) return std::nullopt;
  if (!protocol::is_older_series(facts.server_series, facts.data_series)) return std::nullopt;
  return Refuse{StartExit::WrongSeries,
                image + ", which cannot open data that was used by " + facts.data_series};
}

std::optional<Refuse> check_join(const StartFacts& facts) {
  if (auto refused = check_any_join(facts)) return refused;
  if (facts.data.may_have_lost_vote()) {
    return Refuse{StartExit::UnsuitableData,
                  "the member stopped without a valid state, and an SST could overwrite rows that "
                  "only it has. The agent sets the data aside before the member rejoins"};
  }
  if (facts.data.kind == Kind::Standalone) {
    return refuse_to_overwrite("holds a database without grastate.dat");
  }
  if (facts.data.kind == Kind::Ahead) {
    return refuse_to_overwrite("holds transactions that the cluster does not have");
  }
  return std::nullopt;
}

std::optional<Refuse> check_forced_sst(const StartFacts& facts) {
  if (auto refused = check_any_join(facts)) return refused;
  if (facts.data.kind == Kind::Empty) return std::nullopt;
  if (!facts.can_set_aside) {
    return refuse_to_overwrite("must be replaced, but cannot be renamed within its volume");
  }
  if (facts.space.fits_second_copy()) return std::nullopt;
  return Refuse{StartExit::NoSpaceToSetAside,
                "there is no space to keep the old data next to a new copy (" +
                    describe_space(facts.space) + ")"};
}

}  // namespace skep::agent::datadir
