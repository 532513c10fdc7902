#include "tests/unit/agent/core/scripted_node.h"

#include <algorithm>
#include <utility>

#include "agent/effects/answers.h"

namespace skep::agent {
namespace {

using protocol::Stage;

class TableRoom : public Room {
 public:
  explicit TableRoom(ScriptedRoom script) : script_(std::move(script)) {}
  std::string_view name() const override { return script_.name; }
  Stage stage() const override { return script_.stage; }
  std::vector<Effect> looks() const override { return {ReadFile{.path = "look " + script_.name}}; }
  std::vector<Effect> proof() const override { return {ReadFile{.path = "prove " + script_.name}}; }

  Result<Decision> decide(std::span<const Answer> seen) const override {
    const auto text = text_of(seen[0]);
    if (!text) return text.error();
    const std::string stands = text->value_or("missing");
    if (stands == "refused") {
      return refusal(Reason::DeviceNotEmpty, "it is somebody's data", {.fix = {"erase it"}});
    }
    if (stands == "waits")
      return Decision(Wait{.reason = Reason::AwaitingConsul, .words = "waits for a friend"});
    if (stands == "stands" || stands == "unproved") return Decision(Satisfied{});
    Effect effect = RunTool{.argv = {"make", script_.name}};
    if (!script_.unit.empty()) effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = script_.unit};
    if (!script_.file.empty()) effect = RemoveFile{.path = script_.file};
    if (script_.pulls) effect = CallDocker{.method = "POST", .path = "/pull", .silence = 5min};
    Change change{.words = "make " + script_.name,
                  .effect = std::move(effect),
                  .disruptive = script_.disruptive,
                  .revives = stands == "died"};
    if (!stands.starts_with("hopes") && stands != "doubts") return Decision(std::move(change));
    return Decision(Wait{.reason = Reason::AwaitingDocker,
                         .words = stands,
                         .in_vain = InVain{Duration(20'000), std::move(change), stands == "doubts"},
                         .progress = {stands == "hopes, advanced" ? "1" : "0"}});
  }
  Result<void> proved(std::span<const Answer> seen) const override {
    if (text_of(seen[0])->value_or("") == "stands") return {};
    return Error{Code::Corrupt, "not seen from outside"};
  }
  Findings found(std::span<const Answer> seen) const override {
    return {.engine = {.version = text_of(seen[0])->value_or("")}};
  }

 private:
  ScriptedRoom script_;
};

}  // namespace

ScriptedNode::ScriptedNode()
    : rooms{{"packages", Stage::Prepared}, {"engine", Stage::Prepared},
            {"position", Stage::Prepared}, {"consul", Stage::Quorate},
            {"swarm", Stage::Swarmed},     {"network", Stage::Networked},
            {"galera", Stage::Serving}},
      rooms_down{{"galera", Stage::Serving}, {"consul", Stage::Quorate}} {}

void ScriptedNode::start() {
  ++life_;
  under_way_.clear();
  core_ = std::make_unique<Core>(
      Settings{.node = NodeId("sw1"),
               .version = "0.1.0",
               .kept_path = "kept",
               .goal_path = "goal",
               .catalogue =
                   [this](const Context& context) {
                     contexts.push_back(context);
                     Rooms made;
                     for (const auto& each : context.spec.down ? rooms_down : rooms) {
                       made.push_back(std::make_unique<TableRoom>(each));
                     }
                     return made;
                   }},
      random_);
  const auto file = [&](const std::string& name) {
    return files.contains(name) ? std::optional(files[name]) : std::nullopt;
  };
  on(Started{.boot_id = "boot-" + std::to_string(life_),
             .facts = {.os_id = "debian"},
             .kept = file("kept"),
             .goal = file("goal"),
             .made = file(std::string(kMadePath)),
             .certificate_request = "CSR"});
}

void ScriptedNode::restart() {
  core_.reset();
  start();
}

void ScriptedNode::on(const Event& event) {
  for (Act& act : core_->on(event, clock())) {
    if (auto* effect = std::get_if<CarryOut>(&act)) under_way_.push_back(std::move(*effect));
    if (std::holds_alternative<EndEarly>(act)) held.clear();
    if (auto* message = std::get_if<Send>(&act)) sent.push_back(std::move(message->message));
    if (auto* follow = std::get_if<FollowLog>(&act)) followed.push_back(follow->container);
    if (auto* ready = std::get_if<Ready>(&act)) status = ready->words;
  }
  work();
}

void ScriptedNode::work() {
  for (auto next = under_way_.begin(); next != under_way_.end();) {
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
    const CarryOut order = std::move(*next);
    under_way_.erase(next);
    std::vector<Answer> answers;
    for (const Effect& effect : order.effects) answers.push_back(carry_out(effect));
    on(Answered{order.id, std::move(answers)});
    return;
  }
}

void ScriptedNode::release() {
  held.clear();
  work();
}

void ScriptedNode::pass(Duration duration) {
  const Tick end = now_ + duration;
  for (int ticks = 0; ticks < 100'000; ++ticks) {
    const auto due = core_->due();
    if (!due || *due > end) break;
    now_ = std::max(now_, *due);
    on(Ticked{});
  }
  now_ = end;
  on(Ticked{});
}

void ScriptedNode::assign(const protocol::Assign& assign) {
  on(Heard{1, assign});
}

protocol::Assign ScriptedNode::goal(GoalNumber number, Stage until) const {
  protocol::Assign assign{.term = 1, .instance = InstanceId("i-1"), .goal = number};
  assign.spec.cluster = ClusterId("c1");
  assign.spec.node = NodeId("sw1");
  assign.spec.until = until;
  assign.spec.peers = {{.node = NodeId("sw1"), .private_address = "10.77.0.11"}};
  return assign;
}

protocol::Report ScriptedNode::last(const std::string& room) const {
  const auto reports = all<protocol::Report>();
  const auto found = std::find_if(reports.rbegin(), reports.rend(),
                                  [&](const auto& each) { return each.room.value == room; });
  return found == reports.rend() ? protocol::Report{} : *found;
}

std::size_t ScriptedNode::count(const std::string& effect) const {
  return static_cast<std::size_t>(std::count(done.begin(), done.end(), effect));
}

Answer ScriptedNode::carry_out(const Effect& effect) {
  if (const auto* file = std::get_if<ReadFile>(&effect)) return read(file->path);
  if (std::holds_alternative<ListFolder>(effect)) return Answer(FolderListed{volume});
  if (const auto* tool = std::get_if<RunTool>(&effect)) return run(tool->argv);
  if (const auto* file = std::get_if<ReplaceFile>(&effect)) {
    done.push_back("store " + file->path);
    if (disk_full) return Error{Code::Unavailable, "no space left on device"};
    files[file->path] = file->text;
    return Answer(Done{});
  }
  if (const auto* file = std::get_if<RemoveFile>(&effect)) {
    done.push_back("remove " + file->path);
    files.erase(file->path);
    for (const ScriptedRoom& each : rooms) {
      if (each.file == file->path) stands[each.name] = "stands";
    }
    return Answer(Done{});
  }
  if (const auto* change = std::get_if<ChangeUnit>(&effect)) {
    done.push_back("restart " + change->unit);
    for (const ScriptedRoom& each : rooms) {
      if (each.unit == change->unit) stands[each.name] = "stands";
    }
    return Answer(Done{});
  }
  if (std::holds_alternative<RunSql>(effect)) {
    const std::string& asks = std::get<RunSql>(effect).statements.back();
    const bool rows = asks.starts_with("SELECT COALESCE");
    if (rows || asks.starts_with("SELECT 0")) {
      done.emplace_back(rows ? "read the sentinel" : "read the position");
      if (sentinel.empty()) return sql_error(1146, "no such table");
      return Answer(Rows{{sentinel}});
    }
    done.emplace_back("ask the member");
    if (member_hangs) return Error{Code::Unavailable, "2013 Lost connection"};
    if (member.empty()) return Error{Code::NotFound, "no socket"};
    return Answer(Rows{member});
  }
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    done.push_back(call->path);
    if (engine_gone) return Error{Code::Unavailable, "no engine"};
    if (engine_hangs) return Error{Code::TimedOut, "no answer in time"};
    if (call->path.ends_with("/top")) return Answer(HttpEnded{200, programs});
    if (call->path.ends_with("/start")) return Answer(HttpEnded{500, "no such runtime"});
    if (call->path == "/containers/db-sw1/json") {
      const bool gone = member.empty() && !runs_silently;
      return Answer(HttpEnded{.status = gone ? 404 : 200, .body = container});
    }
    if (call->path == "/info") {
      return Answer(HttpEnded{
          200, R"({"Swarm":{"LocalNodeState":"active","ControlAvailable":true,"NodeID":"n"}})"});
    }
    if (call->path == "/nodes/n") {
      return Answer(HttpEnded{200, R"({"ManagerStatus":{"Leader":true}})"});
    }
    return Answer(
        HttpEnded{200, std::string("\x01\0\0\0\0\0\0\x04one\n\x02\0\0\0\0\0\0\x04two\n", 24)});
  }
  done.emplace_back("ask Consul");
  return Answer(
      HttpEnded{200, R"({"Servers":[{"Address":"10.77.0.11:8300","Leader":true,"Voter":true}]})"});
}

Answer ScriptedNode::read(const std::string& path) {
  if (path.starts_with('/')) {
    return Answer(FileRead{files.contains(path) ? std::optional(files[path]) : std::nullopt});
  }
  const std::string room = path.substr(path.find(' ') + 1);
  ++looks;
  if (path.starts_with("look")) done.push_back(path);
  return Answer(FileRead{stands.contains(room) ? std::optional(stands[room]) : std::nullopt});
}

Answer ScriptedNode::run(const std::vector<std::string>& argv) {
  if (argv[0] == "df") return Answer(ToolEnded{.out = disks});
  if (argv[0] == "pidof") return Answer(ToolEnded{.status = member.empty() && !runs_silently});
  if (argv[0] == "du") return Answer(ToolEnded{.out = data_folder});
  done.push_back(argv[0] + " " + argv[1]);
  if (stands[argv[1]] == "broken") return Answer(ToolEnded{.status = 1, .err = "it broke\n"});
  if (stands[argv[1]] == "hopes" || stands[argv[1]] == "doubts") return Answer(ToolEnded{});
  stands[argv[1]] = stands[argv[1]] == "flaps" ? "waits" : "stands";
  return Answer(ToolEnded{});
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
