// A working model of one machine that can execute every agent effect.
//
// Files, disks and packages are built in. Docker, Consul, MariaDB and the network are handlers that
// a test or the simulator provides. An effect without a handler fails, as on a bare machine.
//
// Faults: hang() makes a tool time out, and garble() makes it print garbage. interrupt() executes
// part of an effect, and power_cut() discards everything that is not on disk.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_disks.h"
#include "tests/fakes/fake_files.h"
#include "tests/fakes/fake_firewall.h"
#include "tests/fakes/fake_identities.h"
#include "tests/fakes/fake_packages.h"

namespace skep::fakes {

class FakeHost {
 public:
  /// Creates a minimal Debian host whose only disk is the system disk, /dev/vda.
  FakeHost();
  FakeHost(const FakeHost&) = delete;
  FakeHost& operator=(const FakeHost&) = delete;

  agent::EffectResult execute(const agent::Effect& effect);

  void interrupt(const agent::Effect& effect);
  void power_cut();

  void hang(const std::string& tool) { hanging_.insert(tool); }
  void garble(const std::string& tool) { garbled_.insert(tool); }

  /// Returns the changes made so far, in order, such as "pvcreate /dev/vdb1" or "write /etc/hosts".
  const std::vector<std::string>& changes() const { return changes_; }
  std::size_t effects() const { return effects_; }

  /// Returns everything that survives a power cut, as text for comparison.
  std::string durable_state() const;
  /// Returns durable_state() plus the mounts, unit states and running host name.
  std::string state() const;

  FakeFiles files;
  FakeDisks disks{files};
  FakePackages packages{files};
  FakeFirewall firewall{files};
  FakeIdentities identities{{.text = [this](const std::string& path) { return files.text(path); },
                             .put =
                                 [this](const std::string& path, const std::string& text) {
                                   changes_.push_back("write " + path);
                                   files.put(path, text);
                                 }}};
  std::map<std::string, agent::UnitStatus> units;
  std::string running_name = "localhost";
  std::string manager_mode = "default";  // NetworkManager's DNS mode.
  std::string tracking;                  // The output of `chronyc -c tracking`.

  std::function<agent::EffectResult(const agent::CallDocker&)> docker;
  std::function<agent::EffectResult(const agent::CallConsul&)> consul;
  std::function<agent::EffectResult(const agent::RunSql&)> sql;
  std::function<agent::EffectResult(const agent::Dial&)> dial;
  /// Handles additional tools. Returns nullopt to fall back to the built-in ones.
  std::function<std::optional<agent::EffectResult>(const agent::RunTool&)> more_tools;
  /// Called after each ChangeUnit.
  std::function<void(const agent::ChangeUnit&)> unit_changed;

 private:
  agent::EffectResult run(const agent::RunTool& tool, bool interrupted);
  std::optional<agent::ToolResult> run_builtin(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult name_service(const std::vector<std::string>& argv) const;
  agent::EffectResult change(const agent::ChangeUnit& change);
  void read_manager_mode();
  agent::EffectResult list(const std::string& path) const;
  agent::EffectResult read(const std::string& path) const;
  void package_installed(const std::string& name);
  bool may_start(const std::string& unit) const;

  int invocations_ = 0;  // The source of UnitStatus::invocation.
  std::set<std::string> hanging_;
  std::set<std::string> garbled_;
  std::vector<std::string> changes_;
  std::size_t effects_ = 0;
};

}  // namespace skep::fakes
