#include "tests/unit/agent/core/scripted_node.h"

#include <algorithm>
#include <utility>

#include "agent/effects/results.h"
#include "common/reasons/docker.h"
#include "common/reasons/storage.h"
#include "tests/fakes/fake_preconditions.h"

namespace skep::agent {
namespace {

using protocol::Stage;

class ScriptedReconciler : public Reconciler {
 public:
  explicit ScriptedReconciler(ReconcilerScript script) : script_(std::move(script)) {}
  std::string_view name() const override { return script_.name; }
  Stage stage() const override { return script_.stage; }
  bool is_independent() const override { return script_.independent; }
  bool is_tolerable(const Error& /*error*/,
                    std::span<const EffectResult> /*results*/) const override {
    return script_.only_warns;
  }
  std::vector<Effect> probes() const override {
    return {ReadFile{.path = "probe " + script_.name}};
  }
  std::vector<Effect> verification_probes() const override {
    return {ReadFile{.path = "verify " + script_.name}};
  }

  Result<Decision> decide(std::span<const EffectResult> results) const override {
    const auto text = file_text(results[0]);
    if (!text) return text.error();
    const std::string state = text->value_or("missing");
    if (state == "refused") {
      return refusal(Reason::DeviceNotEmpty, "the device is not empty", {.fix = {"erase it"}});
    }
    if (state == "waiting")
      return Decision(Wait{.reason = Reason::AwaitingConsul, .message = "waiting for Consul"});
    if (state == "ready" || state == "unverified") return Decision(Satisfied{});
    Effect effect = RunTool{.argv = {"make", script_.name}};
    if (!script_.unit.empty()) effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = script_.unit};
    if (!script_.file.empty()) effect = RemoveFile{.path = script_.file};
    if (script_.pulls) effect = CallDocker{.method = "POST", .path = "/pull", .idle_timeout = 5min};
    Change change{.description = "make " + script_.name,
                  .effect = std::move(effect),
                  .disruptive = script_.disruptive,
                  .restores_service = state == "died"};
    if (!state.starts_with("timing out") && state != "backing off")
      return Decision(std::move(change));
    return Decision(Wait{
        .reason = Reason::AwaitingDocker,
        .message = state,
        .on_timeout = TimeoutAction{Duration(20'000), std::move(change), state == "backing off"},
        .progress = {state == "timing out, advanced" ? "1" : "0"}});
  }
  Result<void> verify(std::span<const EffectResult> results) const override {
    if (file_text(results[0])->value_or("") == "ready") return {};
    return Error{Code::Corrupt, "verification failed"};
  }
  Findings findings(std::span<const EffectResult> results) const override {
    return {.engine = {.version = file_text(results[0])->value_or("")}};
  }

 private:
  ReconcilerScript script_;
};

}  // namespace

ScriptedNode::ScriptedNode()
    : reconcilers{{"packages", Stage::Prepared}, {"engine", Stage::Prepared},
                  {"position", Stage::Prepared}, {"consul", Stage::Quorate},
                  {"swarm", Stage::Swarmed},     {"network", Stage::Networked},
                  {"galera", Stage::Serving}},
      teardown_reconcilers{{"galera", Stage::Serving}, {"consul", Stage::Quorate}} {}

void ScriptedNode::start() {
  ++starts_;
  in_flight_.clear();
  core_ = std::make_unique<Core>(
      Settings{.node = NodeId("sw1"),
               .version = "0.1.0",
               .state_path = "state",
               .spec_path = "spec",
               .registry =
                   [this](const Context& context) {
                     contexts.push_back(context);
                     Reconcilers created;
                     for (const auto& entry :
                          context.spec.down ? teardown_reconcilers : reconcilers) {
                       created.push_back(std::make_unique<ScriptedReconciler>(entry));
                     }
                     return created;
                   }},
      random_);
  const auto file = [&](const std::string& name) {
    return files.contains(name) ? std::optional(files[name]) : std::nullopt;
  };
  on(Started{.boot_id = "boot-" + std::to_string(starts_),
             .facts = {.os_id = "debian"},
             .state_file = file("state"),
             .spec_file = file("spec"),
             .applied_spec_file = file(std::string(kAppliedSpecPath))});
}

void ScriptedNode::restart() {
  core_.reset();
  start();
}

void ScriptedNode::on(const Event& event) {
  for (Action& action : core_->on(event, clock())) {
    if (auto* effect = std::get_if<ExecuteEffects>(&action))
      in_flight_.push_back(std::move(*effect));
    if (std::holds_alternative<CancelEffects>(action)) held.clear();
    if (auto* message = std::get_if<Send>(&action)) sent.push_back(std::move(message->message));
    if (auto* follow = std::get_if<FollowLog>(&action)) followed.push_back(follow->container);
    if (auto* ready = std::get_if<NotifyReady>(&action)) status = ready->message;
  }
  run_effects();
}

void ScriptedNode::run_effects() {
  for (auto next = in_flight_.begin(); next != in_flight_.end();) {
    const auto* tool = std::get_if<RunTool>(&next->effects.front());
    const auto* file = std::get_if<ReplaceFile>(&next->effects.front());
    const auto* call = std::get_if<CallDocker>(&next->effects.front());
    const bool hold = !held.empty() && ((tool != nullptr && tool->argv.back() == held) ||
                                        (file != nullptr && file->path == held) ||
                                        (call != nullptr && call->path == held));
    if (hold) {
      ++next;
      continue;
    }
    const ExecuteEffects batch = std::move(*next);
    in_flight_.erase(next);
    std::vector<EffectResult> results;
    for (const Effect& effect : batch.effects) results.push_back(execute(effect));
    on(EffectsCompleted{batch.id, std::move(results)});
    return;
  }
}

void ScriptedNode::release() {
  held.clear();
  run_effects();
}

void ScriptedNode::advance(Duration duration) {
  const Tick end = now_ + duration;
  for (int ticks = 0; ticks < 100'000; ++ticks) {
    const auto due = core_->due();
    if (!due || *due > end) break;
    now_ = std::max(now_, *due);
    on(TimerFired{});
  }
  now_ = end;
  on(TimerFired{});
}

void ScriptedNode::assign(const protocol::Assign& assign) {
  on(MessageReceived{1, assign});
}

protocol::Assign ScriptedNode::make_assign(Generation number, Stage until) const {
  protocol::Assign assign{.term = 1, .instance = InstanceId("i-1"), .generation = number};
  assign.spec.cluster = ClusterId("c1");
  assign.spec.node = NodeId("sw1");
  assign.spec.target_stage = until;
  assign.spec.peers = {{.node = NodeId("sw1"), .private_address = "10.77.0.11"}};
  return assign;
}

protocol::Report ScriptedNode::last(const std::string& reconciler) const {
  const auto reports = all<protocol::Report>();
  const auto found = std::find_if(reports.rbegin(), reports.rend(), [&](const auto& entry) {
    return entry.reconciler.value == reconciler;
  });
  return found == reports.rend() ? protocol::Report{} : *found;
}

std::size_t ScriptedNode::count(const std::string& effect) const {
  return static_cast<std::size_t>(std::count(executed.begin(), executed.end(), effect));
}

EffectResult ScriptedNode::execute(const Effect& effect) {
  if (const auto* file = std::get_if<ReadFile>(&effect)) return read(file->path);
  if (std::holds_alternative<ListDirectory>(effect)) return EffectResult(DirectoryListing{volume});
  if (std::holds_alternative<Dial>(effect))
    return EffectResult(DialResult{.outcome = DialOutcome::Refused});
  if (const auto* tool = std::get_if<RunTool>(&effect)) return run(tool->argv);
  if (const auto* file = std::get_if<ReplaceFile>(&effect)) {
    executed.push_back("store " + file->path);
    if (disk_full) return Error{Code::Unavailable, "no space left on device"};
    files[file->path] = file->text;
    return EffectResult(Done{});
  }
  if (const auto* file = std::get_if<RemoveFile>(&effect)) {
    executed.push_back("remove " + file->path);
    files.erase(file->path);
    for (const ReconcilerScript& entry : reconcilers) {
      if (entry.file == file->path) states[entry.name] = "ready";
    }
    return EffectResult(Done{});
  }
  if (const auto* change = std::get_if<ChangeUnit>(&effect)) {
    executed.push_back("restart " + change->unit);
    for (const ReconcilerScript& entry : reconcilers) {
      if (entry.unit == change->unit) states[entry.name] = "ready";
    }
    return EffectResult(Done{});
  }
  if (std::holds_alternative<RunSql>(effect)) {
    if (auto answer = fakes::answer_precondition(std::get<RunSql>(effect))) return *answer;
    const std::string& statement = std::get<RunSql>(effect).statements.back();
    if (contains(statement, "summary_by_digest")) return EffectResult(Rows{});
    if (contains(statement, "history_long") || contains(statement, "'causal read'"))
      return EffectResult(Rows{});
    const bool rows = statement.starts_with("SELECT COALESCE");
    if (rows || statement.starts_with("SELECT 0")) {
      executed.emplace_back(rows ? "read the sentinel" : "read the position");
      if (sentinel.empty()) return sql_error(1146, "no such table");
      return EffectResult(Rows{{sentinel}});
    }
    executed.emplace_back("query the member");
    if (member_hangs) return Error{Code::Unavailable, "2013 Lost connection"};
    if (member.empty()) return Error{Code::NotFound, "no socket"};
    return EffectResult(Rows{member});
  }
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    executed.push_back(call->path);
    if (docker_stopped) return Error{Code::Unavailable, "Docker is not running"};
    if (docker_hangs) return Error{Code::TimedOut, "request timed out"};
    if (call->path.ends_with("/top")) return EffectResult(HttpResult{200, processes});
    if (call->path.ends_with("/start")) return EffectResult(HttpResult{500, "no such runtime"});
    if (call->path == "/containers/db-sw1/json") {
      const bool gone = member.empty() && !runs_without_sql;
      return EffectResult(HttpResult{.status = gone ? 404 : 200, .body = container});
    }
    if (call->path == "/info") {
      if (swarm_failed)
        return HttpResult{200, R"({"Swarm":{"LocalNodeState":"error","Error":"x"}})"};
      return EffectResult(HttpResult{
          200, R"({"Swarm":{"LocalNodeState":"active","ControlAvailable":true,"NodeID":"n"}})"});
    }
    if (call->path == "/nodes/n") {
      return EffectResult(HttpResult{200, R"({"ManagerStatus":{"Leader":true}})"});
    }
    return EffectResult(
        HttpResult{200, std::string("\x01\0\0\0\0\0\0\x04one\n\x02\0\0\0\0\0\0\x04two\n", 24)});
  }
  if (const auto* listing = std::get_if<CallConsul>(&effect);
      listing != nullptr && listing->path == "/v1/agent/services")
    return EffectResult(HttpResult{200, "{}"});
  executed.emplace_back("query Consul");
  return EffectResult(
      HttpResult{200, R"({"Servers":[{"Address":"10.77.0.11:8300","Leader":true,"Voter":true}]})"});
}

EffectResult ScriptedNode::read(const std::string& path) {
  if (path.starts_with('/')) {
    return EffectResult(
        FileContents{files.contains(path) ? std::optional(files[path]) : std::nullopt});
  }
  const std::string reconciler = path.substr(path.find(' ') + 1);
  ++probes;
  if (path.starts_with("probe")) executed.push_back(path);
  return EffectResult(
      FileContents{states.contains(reconciler) ? std::optional(states[reconciler]) : std::nullopt});
}

EffectResult ScriptedNode::run(const std::vector<std::string>& argv) {
  if (argv[0] == "df") return EffectResult(ToolResult{.out = df_output});
  if (argv[0] == "pidof")
    return EffectResult(ToolResult{.status = member.empty() && !runs_without_sql});
  if (argv[0] == "du") return EffectResult(ToolResult{.out = du_output});
  executed.push_back(argv[0] + " " + argv[1]);
  if (states[argv[1]] == "broken")
    return EffectResult(ToolResult{.status = 1, .err = "it broke\n"});
  if (states[argv[1]] == "timing out" || states[argv[1]] == "backing off")
    return EffectResult(ToolResult{});
  states[argv[1]] = states[argv[1]] == "flapping" ? "waiting" : "ready";
  return EffectResult(ToolResult{});
}

std::vector<std::vector<std::string>> synced_member(const std::string& uuid,
                                                    std::int64_t committed) {
  return {{"wsrep_local_state_comment", "Synced"},
          {"wsrep_cluster_status", "Primary"},
          {"wsrep_cluster_state_uuid", uuid},
          {"wsrep_cluster_size", "3"},
          {"wsrep_ready", "ON"},
          {"wsrep_last_committed", std::to_string(committed)}};
}

}  // namespace skep::agent
