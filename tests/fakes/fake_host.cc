#include "tests/fakes/fake_host.h"

#include <algorithm>
#include <type_traits>

#include "common/strings.h"
#include "tests/fakes/fake_erasure.h"
#include "tests/fakes/fake_users.h"

namespace skep::fakes {
namespace {

using agent::EffectResult;
using agent::RunTool;
using agent::ToolResult;
using agent::UnitVerb;

template <typename Call>
EffectResult forward_to(const std::function<EffectResult(const Call&)>& handler, const Call& call,
                        const char* name) {
  return handler ? handler(call)
                 : EffectResult(Error{Code::Unavailable, std::string(name) + " is unavailable"});
}

bool changes_the_machine(const RunTool& tool) {
  static const std::set<std::string> kOwn{"hostname", "ln", "groupadd", "useradd"};
  if (tool.argv[0] == "cryptsetup") return tool.argv[1] != "luksDump";
  if (tool.argv[0] == "clevis") return tool.argv[2] == "bind";
  if (kOwn.contains(tool.argv[0]) || FakePackages::is_mutating(tool)) return true;
  static const std::set<std::string> kDisk{
      "sfdisk", "partx",  "wipefs",   "pvcreate",   "vgcreate",  "mount",    "lvcreate", "vgchange",
      "btrfs",  "umount", "mkfs.xfs", "mkfs.btrfs", "lvconvert", "lvchange", "lvremove"};
  return kDisk.contains(tool.argv[0]) && FakeDisks::is_mutating(tool);
}

}  // namespace

FakeHost::FakeHost() {
  FakeDisk& own = disks.add("/dev/vda", gib(10), "SK-ROOT");
  own.in_use = true;
  own.content.signatures = {{.type = "dos", .partition_table = true}};
  own.content.first_nonzero = 0;
  own.partitions = {"/dev/vda1"};
  files.put("/etc/hostname", "localhost\n");
  files.put("/etc/hosts", "127.0.0.1 localhost\n127.0.1.1 localhost\n");
  files.put("/etc/passwd", "root:x:0:0:root:/root:/bin/bash\n");
  files.put("/etc/group", "root:x:0:\n");
  files.put("/etc/fstab", "# bare\n");
  files.put("/etc/resolv.conf", "nameserver 192.0.2.53\nsearch example.org\n");
  packages.installed = [this](const std::string& name) { package_installed(name); };
  packages.removed = [this](const std::string& name) {
    if (name != "docker.io" && name != "docker-ce") return;
    units.erase("docker.service");
    units.erase("docker.socket");
  };
}

EffectResult FakeHost::execute(const agent::Effect& effect) {
  ++effects_;
  return std::visit(
      [this](const auto& request) -> EffectResult {
        using Kind = std::decay_t<decltype(request)>;
        if constexpr (std::is_same_v<Kind, RunTool>) return run(request, /*interrupted=*/false);
        if constexpr (std::is_same_v<Kind, agent::ReadFile>) return read(request.path);
        if constexpr (std::is_same_v<Kind, agent::ReplaceFile>) {
          changes_.push_back("write " + request.path);
          files.put(request.path, request.text);
          return agent::Done{};
        }
        if constexpr (std::is_same_v<Kind, agent::RemoveFile>) {
          changes_.push_back("remove " + request.path);
          files.remove(request.path);
          return agent::Done{};
        }
        if constexpr (std::is_same_v<Kind, agent::MakeDirectory>) {
          changes_.push_back("make " + request.path);
          files.make_directory(request.path);
          return agent::Done{};
        }
        if constexpr (std::is_same_v<Kind, agent::ListDirectory>) return list(request.path);
        if constexpr (std::is_same_v<Kind, agent::ListDisks>) return disks.list();
        if constexpr (std::is_same_v<Kind, agent::ProbeDisk>) return disks.probe(request.device);
        if constexpr (std::is_same_v<Kind, agent::CallDocker>) {
          return forward_to(docker, request, "Docker");
        }
        if constexpr (std::is_same_v<Kind, agent::CallConsul>) {
          return forward_to(consul, request, "Consul");
        }
        if constexpr (std::is_same_v<Kind, agent::RunSql>)
          return forward_to(sql, request, "the database");
        if constexpr (std::is_same_v<Kind, agent::Dial>)
          return forward_to(dial, request, "the network");
        if constexpr (std::is_same_v<Kind, agent::ChangeUnit>) return change(request);
        if constexpr (std::is_same_v<Kind, agent::InspectUnit>) {
          const auto found = units.find(request.unit);
          if (found != units.end()) return found->second;
          return agent::UnitStatus{.load = "not-found", .active = "inactive"};
        }
        if constexpr (std::is_same_v<Kind, agent::InspectFirewalld>) return firewall.firewalld;
        if constexpr (std::is_same_v<Kind, agent::ChangeFirewalld>) {
          firewall.change(request);
          return agent::Done{};
        }
        if constexpr (IdentityEffect<Kind>) return identities.handle(request);
        return Error{Code::Internal, "FakeHost does not support this effect"};
      },
      effect);
}

void FakeHost::interrupt(const agent::Effect& effect) {
  // All other effects are atomic.
  if (const auto* tls = std::get_if<agent::InstallIdentity>(&effect)) identities.interrupt(*tls);
  if (const auto* tool = std::get_if<RunTool>(&effect)) (void)run(*tool, /*interrupted=*/true);
}

void FakeHost::power_cut() {
  files.power_cut();
  disks.power_cut();
  const auto firewall_unit = units.find("skep-firewall.service");
  firewall.boot(firewall_unit != units.end() && firewall_unit->second.enabled);
  for (auto& [name, unit] : units) {
    if (unit.active == "active")
      unit.active = unit.enabled && may_start(name) ? "active" : "inactive";
    unit.invocation = std::to_string(++invocations_);
  }
  read_manager_mode();
  const auto stored = split_lines(files.text("/etc/hostname").value_or(""));
  running_name = stored.empty() ? "localhost" : stored.front();
}

EffectResult FakeHost::run(const RunTool& tool, bool interrupted) {
  const std::string& name = tool.argv[0];
  if (hanging_.contains(name)) return Error{Code::TimedOut, name + " timed out"};
  if (garbled_.contains(name)) return ToolResult{.out = "  Please report this bug.\n"};
  if (more_tools && !interrupted) {
    if (auto result = more_tools(tool)) return *result;
  }
  if (!interrupted && changes_the_machine(tool)) changes_.push_back(join(tool.argv, " "));
  if (auto tool_result = run_erasure_tool(files, tool)) return *tool_result;
  if (auto tool_result = packages.run(tool, interrupted)) return *tool_result;
  if (auto tool_result = disks.run(tool, interrupted)) return *tool_result;
  if (auto tool_result = firewall.run(tool)) return *tool_result;
  if (auto tool_result = run_builtin(tool, interrupted)) return *tool_result;
  return Error{Code::NotFound, name + ": no such program"};
}

std::optional<ToolResult> FakeHost::run_builtin(const RunTool& tool, bool interrupted) {
  const auto& argv = tool.argv;
  if (argv[0] == "hostname") {
    if (!interrupted) running_name = argv[1];
    return ToolResult{};
  }
  if (argv[0] == "uname") return ToolResult{.out = running_name + "\n"};
  if (argv[0] == "getent") return name_service(argv);
  if (argv[0] == "readlink") {
    const auto link = files.link_at(argv.back());
    return link ? ToolResult{.out = *link + "\n"} : ToolResult{.status = 1};
  }
  if (argv[0] == "ln") {
    if (!interrupted) files.link(argv.back(), argv[argv.size() - 2]);
    return ToolResult{};
  }
  if (argv[0] == "mv") {
    const bool moved = interrupted || files.rename(argv[argv.size() - 2], argv.back());
    return ToolResult{.status = moved ? 0 : 1};
  }
  if (argv[0] == "rm") {
    files.remove_tree(argv.back(), interrupted);
    return ToolResult{};
  }
  if (argv[0] == "busctl") return ToolResult{.out = "s \"" + manager_mode + "\"\n"};
  if (argv[0] == "chronyc") return ToolResult{.out = tracking};
  return run_user_tool(files, tool);
}

ToolResult FakeHost::name_service(const std::vector<std::string>& argv) const {
  for (const auto& line : split_lines(files.text("/etc/hosts").value_or(""))) {
    const auto fields = split_fields(line);
    if (fields.size() < 2 || fields[0].starts_with('#')) continue;
    if (std::find(fields.begin() + 1, fields.end(), argv.back()) != fields.end()) {
      return {.out = fields[0] + " STREAM " + argv.back() + "\n"};
    }
  }
  return {.status = 2};
}

EffectResult FakeHost::read(const std::string& path) const {
  if (std::string_view(path) == "/proc/sys/kernel/hostname")
    return agent::FileContents{running_name + "\n"};
  return agent::FileContents{files.text(path)};
}

EffectResult FakeHost::list(const std::string& path) const {
  if (std::string_view(path) == "/dev") return agent::DirectoryListing{disks.nodes()};
  if (std::string_view(path) == "/dev/mapper" && disks.luks && disks.luks->open)
    return agent::DirectoryListing{std::vector<std::string>{"skep_disk"}};
  return agent::DirectoryListing{files.list(path)};
}

bool FakeHost::may_start(const std::string& unit) const {
  const std::string key = "ConditionPathIsMountPoint=";
  for (const char* file : {"/10-skep.conf"}) {
    const auto drop_in = files.text("/etc/systemd/system/" + unit + ".d" + file);
    for (const auto& line : split_lines(drop_in.value_or(""))) {
      if (line.starts_with(key) && files.mounted_at(line.substr(key.size())) == nullptr) {
        return false;
      }
    }
  }
  return true;
}

EffectResult FakeHost::change(const agent::ChangeUnit& change) {
  static const std::map<UnitVerb, std::string> kVerbs{
      {UnitVerb::Start, "start"},   {UnitVerb::Stop, "stop"},       {UnitVerb::Restart, "restart"},
      {UnitVerb::Enable, "enable"}, {UnitVerb::Disable, "disable"}, {UnitVerb::Reload, "reload"}};
  changes_.push_back(kVerbs.at(change.verb) + " " + change.unit);
  const bool loads = change.verb == UnitVerb::Enable || change.verb == UnitVerb::Start;
  if (loads && files.text("/etc/systemd/system/" + change.unit))
    units.try_emplace(change.unit, agent::UnitStatus{"loaded", "inactive"});
  const auto found = units.find(change.unit);
  if (found == units.end() && !change.unit.empty()) {
    return Error{Code::NotFound, "Unit " + change.unit + " not found."};
  }
  if (found != units.end()) {
    agent::UnitStatus& unit = found->second;
    const bool starts = change.verb == UnitVerb::Restart || unit.active != "active";
    if (change.verb == UnitVerb::Start || change.verb == UnitVerb::Restart) {
      unit.active = may_start(change.unit) ? "active" : "inactive";
      if (starts) unit.invocation = std::to_string(++invocations_);
    }
    if (change.verb == UnitVerb::Stop) unit.active = "inactive";
    if (change.verb == UnitVerb::Enable) unit.enabled = true;
    if (change.verb == UnitVerb::Disable) unit.enabled = false;
  }
  if (change.unit == "NetworkManager.service") read_manager_mode();
  if (unit_changed) unit_changed(change);
  return agent::Done{};
}

void FakeHost::read_manager_mode() {
  const auto config = files.text("/etc/NetworkManager/conf.d/90-skep.conf").value_or("");
  manager_mode = config.find("dns=none") == std::string::npos ? "default" : "none";
}

void FakeHost::package_installed(const std::string& name) {
  if (name != "docker.io" && name != "docker-ce") return;
  const bool starts = may_start("docker.service");
  units["docker.service"] = {"loaded", starts ? "active" : "inactive", true};
  units["docker.socket"] = {"loaded", "active", true};
  if (starts) files.make_directory("/var/lib/docker/image");
}

std::string FakeHost::durable_state() const {
  return files.durable_state() + disks.durable_state() + packages.durable_state();
}

std::string FakeHost::state() const {
  std::string out = durable_state() + files.mountinfo() + running_name + "\n";
  for (const auto& [name, unit] : units) {
    out += name + " " + unit.active + (unit.enabled ? " enabled\n" : "\n");
  }
  return out;
}

}  // namespace skep::fakes
