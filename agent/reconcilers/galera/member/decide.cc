#include "agent/reconcilers/galera/member/decide.h"

#include <algorithm>

#include "agent/reconcilers/galera/member/inconsistency.h"

namespace skep::agent::galera {
namespace {

// A member that is killed is an outage for all (galera.md 0.10).
constexpr std::uint32_t kStopGrace = 300;
// One that has yet to open its socket hears no signal: it would use up all of the above, while the
// whole cluster waits to be seeded.  So would one that waits for rows which it will never apply.
constexpr std::uint32_t kDeafGrace = 10;
constexpr std::uint32_t kSecretMode = 0600;
constexpr int kAbortExitCode = 134;
constexpr std::uint32_t kAbortsToSuspectCache = 3;

std::string epoch_words(Epoch epoch) {
  return "epoch " + std::to_string(epoch);
}

Result<void> may_act(const Facts& facts, const Wanted& wanted) {
  const auto& galera = wanted.spec.galera;
  const Epoch highest = std::max(wanted.promised, facts.begun);
  if (galera.epoch < highest) {
    return refusal(Reason::StaleEpoch, epoch_words(galera.epoch) + " is below " +
                                           epoch_words(highest) +
                                           ", which this node promised or began");
  }
  if (galera.state_uuid.empty() || !facts.has_state()) return {};
  if (const std::string& here = facts.saved->position.uuid; here != galera.state_uuid) {
    return refusal(Reason::DataUuidMismatch,
                   "the data here is of state " + here + ", the cluster's is " + galera.state_uuid +
                       ": another history; nothing was touched",
                   join_anew(wanted.spec));
  }
  return {};
}

std::optional<Change> next_file(const Facts& facts, const Wanted& wanted) {
  if (const std::string text = database::config_text(wanted.spec, wanted.host);
      facts.config != text) {
    return Change{.words = "write the database's configuration",
                  .effect = ReplaceFile{.path = std::string(database::kConfigPath), .text = text}};
  }
  if (const std::string text = wanted.spec.galera.root_password.reveal() + "\n";
      facts.password != text) {
    return Change{
        .words = "store the database's root password",
        .effect = ReplaceFile{
            .path = std::string(database::kPasswordPath), .text = text, .mode = kSecretMode}};
  }
  if (!facts.control_folder) {
    return Change{
        .words = "make the database's control folder",
        .effect = MakeFolder{.path = database::control_folder(wanted.spec), .mode = 0700}};
  }
  // Another database may come between this look and a start, and a person may start it himself.
  if (const std::string& pinned = wanted.spec.galera.state_uuid; facts.history != pinned) {
    return Change{.words = "note whose data the member may start on",
                  .effect = ReplaceFile{.path = database::control_folder(wanted.spec) + "/history",
                                        .text = pinned + "\n"}};
  }
  if (!facts.socket_folder) {
    return Change{.words = "make the database's socket folder",
                  .effect = MakeFolder{.path = std::string(database::kSocketFolder),
                                       .mode = 0700,
                                       .owner = database::kMysqlUser}};
  }
  return std::nullopt;
}

/// A damaged write set makes a server leave its group, or abort at every start (galera.md 2.8).
bool cache_is_suspect(const Facts& facts) {
  if (facts.inconsistent || facts.ahead) return false;
  const bool keeps_aborting = facts.member && facts.member->failed() &&
                              facts.member->exit_code == kAbortExitCode && facts.crashes &&
                              facts.crashes->in_a_row >= kAbortsToSuspectCache;
  return facts.broke_off || keeps_aborting;
}

Change remove_file(std::string words, std::string path) {
  return {.words = std::move(words), .effect = RemoveFile{.path = std::move(path)}};
}

/// Of a member that is not to start, or is on its way out.
std::optional<Change> put_down(const Facts& facts, const Wanted& wanted) {
  if (facts.registered.value_or(false)) return deregister();
  if (facts.token) {
    return remove_file("remove a token that nobody is to use",
                       database::control_folder(wanted.spec) + "/token");
  }
  if (facts.running()) {
    return stop(facts, wanted, "stop " + database::container_name(wanted.spec) + " in order");
  }
  return std::nullopt;
}

Result<Decision> take_off(const Facts& facts, const Wanted& wanted) {
  if (auto change = put_down(facts, wanted)) return *change;
  if (facts.member) return remove_member(wanted, "remove the database's container; its data stays");
  if (facts.recovery) {
    return Change{.words = "remove the recovery's container",
                  .effect = docker::remove_container(std::string(database::kRecoverContainer))};
  }
  if (facts.crashes) {
    return remove_file("forget how often the member ended", std::string(kCrashesPath));
  }
  if (facts.view.noted) return remove_file("forget its last view", std::string(kNotedPath));
  return Satisfied{};
}

}  // namespace

Explanation join_anew(const protocol::NodeSpec& spec) {
  // One that joins while another of them is Primary bridges both (galera.md 1.2).
  return {.fix = {"if the cluster's rows are the right ones:  " + stop_by_hand(spec),
                  "and first so on every node that says this; then save what is wanted, and take " +
                      database::data_folder(spec) +
                      " away on each; with `skep up` they join anew"}};
}

std::string stop_by_hand(const protocol::NodeSpec& spec) {
  return "skep ssh " + spec.node.value + " -- docker stop " + database::container_name(spec);
}

std::string cache_path(const protocol::NodeSpec& spec) {
  return database::data_folder(spec) + "/" + std::string(database::kCacheName);
}

Change deregister() {
  return {.words = "take this member out of mariadb.service.consul",
          .effect = CallConsul{.method = "PUT",
                               .path = "/v1/agent/service/deregister/" + std::string(kService)}};
}

Change stop(const Facts& facts, const Wanted& wanted, std::string words) {
  const bool has_nothing_open = is_deaf(facts) || facts.may_be_cut_off || facts.applies_nothing();
  const std::uint32_t grace = has_nothing_open ? kDeafGrace : kStopGrace;
  return {.words = std::move(words),
          .effect = docker::stop_container(database::container_name(wanted.spec), grace)};
}

std::string other_address(const Facts& facts, const Wanted& wanted) {
  const auto& spec = wanted.spec;
  return facts.member->other_address(spec.network.name, spec.self().overlay_address);
}

Change remove_member(const Wanted& wanted, std::string words) {
  return {.words = std::move(words),
          .effect = docker::remove_container(database::container_name(wanted.spec))};
}

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  if (auto change = mark_inconsistent(facts, wanted)) return *change;
  if (facts.reversed) {
    return Change{.words = "keep how far this member was ahead of the group that it met",
                  .effect = datadir::record_reversal(wanted.spec, *facts.reversed, facts.ahead)};
  }
  if (wanted.spec.down) return take_off(facts, wanted);
  if (auto may = may_act(facts, wanted); !may) return std::move(may).error();
  if (wanted.spec.galera.stopped) {
    if (auto change = put_down(facts, wanted)) return *change;
    return Satisfied{};
  }
  // Before all that may wait for a permit or for who paused the node.
  if (auto change = tell_view(facts)) return *change;
  if (auto change = next_file(facts, wanted)) return *change;
  // Every later start would read the same write set there, and end the same (galera.md 2.8).
  if (facts.has_cache && cache_is_suspect(facts)) {
    return remove_file("remove the member's cache of write sets, which may be damaged",
                       cache_path(wanted.spec));
  }
  if (facts.running()) return follow(facts, wanted);
  if (!wanted.spec.galera.run) {
    if (auto change = put_down(facts, wanted)) return *change;
    return Wait{
        .reason = Reason::AwaitingStartTurn,
        .words = wanted.spec.waits_for.empty() ? "its turn to start" : wanted.spec.waits_for};
  }
  return start(facts, wanted);
}

}  // namespace skep::agent::galera
