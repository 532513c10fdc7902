// FakePackages: apt and dpkg, or rpm with dnf and yum, of a fake host.
//
// Faults: an installation that is cut leaves packages unpacked and dpkg's journal, a removal one
// that is half there; source_is_down makes fetching fail; unknown lists names that no source has.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_files.h"

namespace skep::fakes {

class FakePackages {
 public:
  explicit FakePackages(FakeFiles& files);

  /// Nothing: not one of its tools.
  std::optional<agent::ToolResult> run(const agent::RunTool& tool, bool interrupted);
  static bool is_mutating(const agent::RunTool& tool);

  void install(const std::string& name);
  std::string durable_state() const;

  std::map<std::string, std::string> states;  // dpkg's three letters, by package
  std::set<std::string> unknown;
  std::set<std::string> multiple_versions;  // rpm: there in more than one version, as a kernel's modules are
  bool repository_down = false;
  bool has_lists = false;
  bool rpm = false;
  bool unreadable = false;      // rpm cannot open its database
  bool docker_available = false;  // by a source of the host's own
  int initramfs_updates = 0;
  std::function<void(const std::string&)> installed;  // told of each package
  std::function<void(const std::string&)> removed;

 private:
  agent::ToolResult apt_get(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult rpm_query(const std::vector<std::string>& argv) const;
  agent::ToolResult configure();
  agent::ToolResult remove(const std::vector<std::string>& argv, bool interrupted);
  void leave_unpacked(const std::vector<std::string>& names);

  FakeFiles& files_;
};

}  // namespace skep::fakes
