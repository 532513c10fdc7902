// FakeDisks: disks, partitions and LVM of a fake host, and the tools that change them.
//
// Faults: a tool that is cut leaves half its work (bytes without a signature, a
// table without partitions); parses_partitions = false makes the kernel wait for partx,
// names_late makes /dev wait for udevadm.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_files.h"

namespace skep::fakes {

/// What lies on a device.
struct FakeContent {
  Bytes size;
  std::vector<agent::Signature> signatures;
  std::optional<std::uint64_t> first_nonzero;
  std::string type;  // of a file system
  std::string uuid;
};

struct FakeDisk {
  std::string serial;
  std::string bus;
  FakeContent content;
  bool in_use = false;
  bool read_only = false;
  std::string table;                    // as `sfdisk --dump` prints it; empty: none
  std::vector<std::string> partitions;  // that the kernel shows
  int writes = 0;                       // by any tool
};

class FakeDisks {
 public:
  struct Group {
    std::set<std::string> tags;
    std::string device;
    std::map<std::string, std::string> volumes;  // name -> size as it was asked for
  };

  explicit FakeDisks(FakeFiles& files) : files_(files) {}

  FakeDisk& add(const std::string& device, Bytes size, const std::string& serial);

  /// Nothing: not one of its tools.  `half`: the power fails while it runs.
  std::optional<agent::ToolResult> run(const agent::RunTool& tool, bool interrupted);
  static bool is_mutating(const agent::RunTool& tool);

  agent::DiskListing list() const;
  agent::EffectResult probe(const std::string& device) const;
  std::vector<std::string> nodes() const;  // names in /dev

  /// By hand: `blkdiscard` after `vgchange --activate n`; false: something is mounted from it.
  bool erase_disk(const std::string& device);
  /// By hand: `vgrename`.
  void rename_group(const std::string& from, const std::string& to);

  void power_cut();
  std::string durable_state() const;

  std::map<std::string, FakeDisk> disks;        // by device
  std::map<std::string, FakeContent> parts;     // partitions and logical volumes, by device
  std::map<std::string, std::string> physical;  // device -> group
  std::map<std::string, Group> groups;
  std::set<std::string> active;  // groups
  bool parses_partitions = true;
  bool delays_device_nodes = false;
  bool activates_at_boot = true;
  int destructive_formats = 0;  // how often a file system was, and they are gone

 private:
  agent::ToolResult partition(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult wipe(const std::vector<std::string>& argv);
  agent::ToolResult discard(const std::string& device);
  agent::ToolResult lvm(const std::vector<std::string>& argv, bool interrupted);
  agent::ToolResult make_physical(const std::vector<std::string>& argv, bool interrupted);
  agent::ToolResult activate(const std::vector<std::string>& argv);
  agent::ToolResult make_volume(const std::vector<std::string>& argv);
  agent::ToolResult report(const std::string& tool) const;
  agent::ToolResult format(const std::vector<std::string>& argv, bool interrupted);
  agent::ToolResult mount(const std::vector<std::string>& argv);
  agent::ToolResult subvolume(const std::vector<std::string>& argv);
  agent::ToolResult lsblk_type(const std::string& device) const;
  agent::Disk to_disk(const std::string& device, const FakeDisk& disk) const;
  FakeContent* content(const std::string& device);
  /// It stands on a disk, and the kernel shows no node of it.
  bool is_hidden(const std::string& device) const;
  /// The kernel refuses an exclusive open: mounted, or volumes on it are active.
  bool is_busy(const std::string& device) const;
  /// With all files on it.
  void erase(const std::string& part);
  void remove_physical_volume(const std::string& device);
  void count_write(const std::string& device);
  void show_partitions(const std::string& device);

  FakeFiles& files_;
  std::set<std::string> pending_nodes_;  // partitions that /dev does not show yet
};

}  // namespace skep::fakes
