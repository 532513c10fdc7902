// Runs `galera` scenarios against GaleraModel, observing its status, state files and log.

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include "tests/sim/conformance/driver.h"
#include "tests/sim/models/galera_model.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using protocol::kZeroUuid;

/// Every write is durable, because these scenarios only kill processes.
class MemoryFiles : public Files {
 public:
  std::optional<std::string> read(const std::string& path) const override {
    const auto found = files_.find(path);
    return found == files_.end() ? std::nullopt : std::optional(found->second);
  }
  void write(const std::string& path, const std::string& text) override { files_[path] = text; }
  void remove(const std::string& path) override {
    std::erase_if(files_, [&](const auto& file) {
      return file.first == path || file.first.starts_with(path + "/");
    });
  }
  std::optional<std::vector<std::string>> list(const std::string& directory) const override {
    std::vector<std::string> names;
    for (const auto& [path, text] : files_) {
      if (path.starts_with(directory + "/")) names.push_back(path.substr(directory.size() + 1));
    }
    return names;
  }

 private:
  std::map<std::string, std::string> files_;
};

class GaleraDriver : public Driver {
 public:
  explicit GaleraDriver(Environment& env) : env_(env), model_(env, links_) {
    for (const char* id : {"1", "2", "3"}) {
      Member& member = members_[id];
      model_.add(NodeId(id),
                 {.files = &member.files,
                  .on_exit =
                      [&member](int code) {
                        member.running = false;
                        member.exit_state = "exited " + std::to_string(code);
                      },
                  .on_log = [&member](const std::string& line) { member.log.push_back(line); },
                  .kill = [] {},
                  .cut_power = [] {}});
    }
    model_.stop_clients();
  }

  Result<void> perform(const Step& step) override {
    const auto& arguments = step.arguments;
    if (step.verb == "given") return given(arguments.at(0));
    if (step.verb == "insert") return insert(arguments.at(0), std::stoi(arguments.at(1)));
    if (step.verb == "token") return token(step);
    if (step.verb == "forget") return forget(arguments.at(0), arguments.at(1));
    if (step.verb == "partition") return partition({arguments.begin(), arguments.end()});
    if (step.verb == "heal") return partition({});
    static const std::map<std::string, void (GaleraDriver::*)(const std::string&)> kVerbs{
        {"start", &GaleraDriver::start}, {"start-with-noted", &GaleraDriver::start_with_noted},
        {"stop", &GaleraDriver::stop},   {"kill", &GaleraDriver::kill},
        {"wipe", &GaleraDriver::wipe},   {"lag", &GaleraDriver::lag},
        {"note", &GaleraDriver::note},   {"alter", &GaleraDriver::alter}};
    const auto verb = kVerbs.find(step.verb);
    if (verb == kVerbs.end()) return Error{Code::Invalid, "unknown action"};
    for (const std::string& argument : arguments) {
      for (const std::string& id : resolve(argument)) (this->*verb->second)(id);
    }
    return {};
  }

  std::vector<std::string> resolve(const std::string& argument) const override {
    if (argument == "killed") return {killed_};
    if (argument != "donor" && argument != "others") return {argument};
    std::vector<std::string> found;
    for (const auto& [id, member] : members_) {
      const auto status = model_.status(NodeId(id));
      const bool donates = status && status->at("wsrep_local_state_comment") == "Donor/Desynced";
      if (argument == "donor" ? donates : member.running && id != killed_) found.push_back(id);
    }
    return found;
  }

  Result<std::string> observe(const Step& step, const std::string& id) override {
    if (step.verb == "see") return state(id);
    if (step.verb == "rows") return std::to_string(directory(id).rows() - base_);
    if (step.verb == "history") return history(id);
    if (step.verb == "transfer") return transfer_kind(id);
    if (step.verb == "logged") return logged(id, step.expected);
    if (step.verb == "control") return control(id, step.arguments.at(1));
    if (step.verb == "saved") return saved(id);
    if (step.verb == "view") return std::string(directory(id).view() ? "saved" : "none");
    if (step.verb == "recovers") return recovers(id);
    if (step.verb == "ahead" || step.verb == "equal") return compare(step, id);
    return Error{Code::Invalid, "unknown expectation"};
  }

 private:
  struct Member {
    MemoryFiles files;
    bool running = false;
    std::string exit_state = "down";
    std::vector<std::string> log;  // Since the last start.
    Position noted;
  };

  DataDirectory directory(const std::string& id) { return {members_.at(id).files, "/opt/mysql"}; }

  void until_synced(const std::string& id) {
    while (!model_.is_synced(NodeId(id))) env_.queue.step(env_.queue.now() + 1s);
  }

  Result<void> given(const std::string& count) {
    directory("1").set_control("token", "bootstrap-empty 1\n");
    for (const char* id : {"1", "2", "3"}) {
      if (id > count) break;
      start(id);
      until_synced(id);
    }
    return insert("1", 1);
  }

  Result<void> insert(const std::string& id, int rows) {
    if (!model_.is_synced(NodeId(id))) return Error{Code::Unavailable, id + " is not Synced"};
    if (std::exchange(table_created_, true) == false) base_ = directory(id).rows();
    if (first_uuid_.empty())
      first_uuid_ = model_.status(NodeId(id))->at("wsrep_cluster_state_uuid");
    model_.commit(NodeId(id), rows);
    return {};
  }

  Result<void> token(const Step& step) {
    std::string text;
    for (std::size_t i = 1; i < step.arguments.size(); ++i) {
      const std::string& argument = step.arguments[i];
      Position here = directory(step.arguments[0]).innodb_position();
      if (argument == "here+1") ++here.seqno;
      text += (i > 1 ? " " : "") + (argument.starts_with("here") ? to_string(here) : argument);
    }
    directory(step.arguments[0]).set_control("token", text);
    return {};
  }

  Result<void> forget(const std::string& id, const std::string& name) {
    directory(id).remove_control(name);
    return {};
  }

  Result<void> partition(const std::set<std::string>& isolated) {
    std::set<NodeId> nodes;
    for (const std::string& id : isolated) nodes.insert(NodeId(id));
    links_.partition(std::move(nodes));
    model_.links_changed();
    return {};
  }

  void mark_started(const std::string& id) {
    members_.at(id).running = true;
    members_.at(id).log.clear();
  }
  void start(const std::string& id) {
    mark_started(id);
    model_.start(NodeId(id));
  }
  void start_with_noted(const std::string& id) {
    mark_started(id);
    model_.start_at_position(NodeId(id), members_.at(id).noted);
  }
  void stop(const std::string& id) {
    model_.stop(NodeId(id));
    members_.at(id).running = false;
    members_.at(id).exit_state = "exited 0";
  }
  void kill(const std::string& id) {
    model_.kill(NodeId(id));
    members_.at(id).running = false;
    members_.at(id).exit_state = "killed";
    killed_ = id;
  }
  void wipe(const std::string& id) { directory(id).clear(); }
  void lag(const std::string& id) { model_.lag(NodeId(id)); }
  void alter(const std::string& id) { model_.change_schema(NodeId(id)); }
  void note(const std::string& id) { members_.at(id).noted = directory(id).innodb_position(); }

  std::string state(const std::string& id) {
    const Member& member = members_.at(id);
    if (!member.running) return member.exit_state;
    const auto status = model_.status(NodeId(id));
    if (!status) return directory(id).is_transfer_in_progress() ? "receiving" : "waiting";
    if (status->at("wsrep_cluster_status") != "Primary") return "non-Primary";
    return status->at("wsrep_local_state_comment") + " of " + status->at("wsrep_cluster_size");
  }

  std::string history(const std::string& id) {
    const auto status = model_.status(NodeId(id));
    if (!status) return "none";
    const std::string& uuid = status->at("wsrep_cluster_state_uuid");
    return uuid == kZeroUuid ? "none" : uuid == first_uuid_ ? "first" : "other";
  }

  std::string transfer_kind(const std::string& id) {
    const bool sst = std::ranges::any_of(members_.at(id).log, [](const std::string& line) {
      return line.find("wsrep_sst_") != std::string::npos;
    });
    return sst ? "SST" : "IST";
  }

  std::string logged(const std::string& id, const std::string& text) {
    const auto& log = members_.at(id).log;
    const bool found = std::ranges::any_of(
        log, [&](const std::string& line) { return line.find(text) != std::string::npos; });
    return found ? text : log.empty() ? "nothing" : log.back();
  }

  std::string control(const std::string& id, const std::string& name) {
    std::string text = directory(id).control(name).value_or("none");
    while (text.ends_with('\n')) text.pop_back();
    return text;
  }

  std::string saved(const std::string& id) {
    const auto text = members_.at(id).files.read("/opt/mysql/data/grastate.dat");
    const auto state = text ? agent::database::parse_grastate(*text) : std::nullopt;
    if (!state) return "none";
    return std::string(state->position.seqno < 0 ? "unknown, " : "known, ") +
           (state->safe_to_bootstrap ? "safe" : "unsafe");
  }

  Position position(const std::string& id) {
    const bool has_position = directory(id).contents().has_position();
    return has_position ? directory(id).innodb_position()
                        : Position{.uuid = std::string(kZeroUuid)};
  }
  std::string recovers(const std::string& id) {
    const Position found = position(id);
    return found.uuid == kZeroUuid ? "zero" : found.uuid == first_uuid_ ? "first" : "other";
  }
  std::string compare(const Step& step, const std::string& id) {
    const auto order = position(id).seqno <=> position(step.expected).seqno;
    const bool holds = step.verb == "ahead" ? order > 0 : order == 0;
    return holds ? step.expected : "not " + step.verb + " of " + step.expected;
  }

  Environment& env_;
  Links links_;
  std::map<std::string, Member> members_;
  GaleraModel model_;
  bool table_created_ = false;
  std::int64_t base_ = 0;
  std::string first_uuid_;
  std::string killed_;  // The member that was killed last.
};

}  // namespace

std::unique_ptr<Driver> make_galera_driver(Environment& env) {
  return std::make_unique<GaleraDriver>(env);
}

}  // namespace skep::sim
