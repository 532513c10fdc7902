#include "tests/sim/recorder.h"

#include "agent/tasks/accounts/session.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "tests/fakes/coordinator/fake_credentials.h"
#include "tests/sim/describe_effect.h"

namespace skep::sim {

using namespace agent;
using namespace std::chrono_literals;

namespace {

// The product's longest ordinary deadline, which is for package transactions.
constexpr Duration kMaxEffectDeadline = 30min;
// mariadb-upgrade and init scripts may rebuild tables. They run as tasks, so they delay no repair.
// Neither does the probe that reads a suspect table.
constexpr Duration kMaxRebuildDeadline = std::chrono::weeks(2);

}  // namespace

std::optional<Duration> effect_deadline(const Effect& effect) {
  // Its statements may take longer, but the effect does not wait for them.
  if (const auto* sql = std::get_if<agent::RunInSession>(&effect)) return sql->wait + Duration{1};
  return std::visit(
      [](const auto& e) -> std::optional<Duration> {
        if constexpr (requires { e.timeout; }) return e.timeout;
        return std::nullopt;
      },
      effect);
}

void Recorder::scan_for_secrets(const NodeId& node, std::string_view where, std::string_view text) {
  ++texts_scanned;
  const bool leaked = text.find(kSecretMark) != std::string_view::npos ||
                      contains(text, coordinator::kFakeTokenPrefix) ||
                      text.find("private-key key=") != std::string_view::npos ||  // fake_key()
                      text.find(kTokenMark) != std::string_view::npos;
  if (!leaked) return;
  leaks.push_back({node, std::string(where)});
  ++changes;
}

void Recorder::check_deadline(const NodeId& node, const Effect& effect) {
  const auto deadline = effect_deadline(effect);
  if (!deadline) return;  // Local file operations have none: a hung disk hangs the agent too.
  ++deadlines_checked;
  const auto* tool = std::get_if<RunTool>(&effect);
  const bool rebuilds =
      tool != nullptr &&
      (contains(tool->argv, "mariadb-upgrade") || contains(tool->argv, "--check-upgrade") ||
       contains(tool->argv, tasks::accounts::kReplicatedSession) ||
       contains(tool->input, kTableRead));
  if (*deadline > 0ms && *deadline <= (rebuilds ? kMaxRebuildDeadline : kMaxEffectDeadline)) return;
  unbounded_effects.push_back({node, describe_effect(effect)});
  ++changes;
}

void Recorder::check_size(const NodeId& node, std::string_view what, std::size_t size,
                          std::size_t max) {
  ++sizes_checked;
  if (size <= max) return;
  oversized.push_back({node, std::string(what) + ": " + std::to_string(size) + ", and at most " +
                                 std::to_string(max) + " are allowed"});
  ++changes;
}

bool is_disruptive(const Effect& effect, const protocol::NodeSpec& spec) {
  if (const auto* change = std::get_if<ChangeUnit>(&effect)) {
    const bool stops = change->verb == UnitVerb::Restart || change->verb == UnitVerb::Stop;
    return stops && change->unit == "docker.service";
  }
  const auto* call = std::get_if<CallDocker>(&effect);
  if (call == nullptr || call->method == "GET") return false;
  if (call->path.starts_with("/swarm/leave")) return true;
  if (call->path.starts_with("/containers/skep-proxy/stop")) return spec.is_published();
  if (call->path.starts_with("/containers/consul")) {
    return !call->path.ends_with("/start") && !call->path.ends_with("/unpause");
  }
  const std::string member = "/containers/db-" + configured_name(spec.node).value;
  return call->path.starts_with(member + "/stop") || call->path == member + "/kill" ||
         (call->method == "DELETE" && call->path.starts_with(member + "?"));
}

}  // namespace skep::sim
