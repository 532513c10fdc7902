// The disks, partitions and LVM state of a FakeHost, and the tools that change them.
//
// Faults: an interrupted tool leaves data without a signature, or a table without partitions.
// Without `parses_partitions`, the kernel needs partx to see a new partition. With
// `delays_device_nodes`, /dev shows it only after `udevadm settle`.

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

/// The contents of a block device.
struct FakeContent {
  Bytes size;
  std::vector<agent::Signature> signatures;
  std::optional<std::uint64_t> first_nonzero;
  std::string type;  // The file system type, if any.
  std::string uuid;
  Bytes formatted{};    // The size of the file system or physical volume.
  bool random = false;  // The nonzero bytes look like ciphertext.
};

struct FakeDisk {
  std::string serial;
  std::string bus;
  FakeContent content;
  bool in_use = false;
  bool read_only = false;
  std::string table;  // The output of `sfdisk --dump`. Empty if there is no table.
  std::vector<std::string> partitions;  // Those known to the kernel.
  int writes = 0;                       // The number of tool runs that wrote to the disk.
  std::vector<std::string> aliases{};
};

struct FakeLuks {
  struct Token {
    std::string url;
    std::optional<int> slot;
  };
  std::string device;
  std::map<int, std::string> slots{};  // The key in each.
  std::map<int, Token> tokens{};
  int bindings_made = 0;
  bool open = false;

  bool accepts(const std::string& key) const;
};

/// The key in FakeDisks::parts of what the LUKS container holds.
inline constexpr const char* kCryptDevice = "/dev/mapper/skep_disk";

class FakeDisks {
 public:
  struct Pool {
    std::uint64_t transaction = 0;  // Not 0 once Docker has used the pool.
    bool active = true;
  };
  struct Group {
    std::set<std::string> tags;
    std::string device;
    std::map<std::string, std::string> volumes;  // The requested size by volume name.
    std::optional<Pool> pool{};                  // Set if the volume "pool" is a thin pool.
  };

  explicit FakeDisks(FakeFiles& files) : files_(files) {}

  FakeDisk& add(const std::string& device, Bytes size, const std::string& serial);

  /// Runs a disk tool, or returns nullopt for any other program. With `interrupted`, the power
  /// fails while the tool is running.
  std::optional<agent::ToolResult> run(const agent::RunTool& tool, bool interrupted);
  static bool is_mutating(const agent::RunTool& tool);

  agent::DiskListing list() const;
  agent::EffectResult probe(const std::string& device) const;
  std::vector<std::string> nodes() const;  // The entries of /dev.

  /// Simulates an operator's `vgchange --activate n` and `blkdiscard`. Returns false if the disk is
  /// still in use.
  bool erase_disk(const std::string& device);
  /// Simulates an operator's `vgrename`.
  void rename_group(const std::string& from, const std::string& to);

  void power_cut();
  std::string durable_state() const;

  std::map<std::string, FakeDisk> disks;        // By device.
  std::map<std::string, FakeContent> parts;     // Partitions and logical volumes, by device.
  std::map<std::string, std::string> physical;  // The volume group of each device.
  std::map<std::string, Group> groups;
  std::set<std::string> active;  // Active volume groups.
  std::optional<FakeLuks> luks;
  std::map<std::string, std::string> tang_servers;  // The thumbprint of each that is up, by URL.
  /// Where the unbroken run of zeros begins that partial overwrites have made at the end of a disk.
  std::uint64_t zeroed_from = UINT64_MAX;
  bool parses_partitions = true;
  bool delays_device_nodes = false;
  bool activates_at_boot = true;
  bool old_sfdisk = false;      // As on CentOS 7, which needs --force.
  int destructive_formats = 0;  // How often mkfs destroyed existing files.

 private:
  /// Runs a tool that measures or extends something, if `tool` is one (fake_disk_growth.cc).
  std::optional<agent::ToolResult> resize(const agent::RunTool& tool);
  std::optional<agent::ToolResult> resize_file_system(const std::vector<std::string>& argv);
  /// Runs a tool that concerns the thin pool, if `argv` is one (fake_thin_pool.cc).
  std::optional<agent::ToolResult> manage_pool(const std::vector<std::string>& argv);
  /// Runs a tool that concerns encryption, if `tool` is one (fake_luks.cc).
  std::optional<agent::ToolResult> run_luks_tool(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult cryptsetup(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult format_luks(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult clevis(const agent::RunTool& tool, bool interrupted);
  /// Returns the key in `parts` for the thin pool's device, and any other device unchanged.
  static std::string resolve_link(const std::string& device);
  Bytes unallocated(const std::string& group);
  /// Returns the size of the disk's first partition according to its table.
  static Bytes partition_size(const FakeDisk& disk);
  agent::ToolResult partition(const agent::RunTool& tool, bool interrupted);
  agent::ToolResult wipe(const std::vector<std::string>& argv);
  agent::ToolResult discard(const std::string& device);
  agent::ToolResult zero_range(const std::vector<std::string>& argv);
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
  /// Returns whether a partition or volume exists on disk but has no device in the kernel.
  bool is_hidden(const std::string& device) const;
  /// Returns whether the device is mounted or has active volumes, so an exclusive open would fail.
  bool is_busy(const std::string& device) const;
  /// Removes a partition or volume together with its files.
  void erase(const std::string& part);
  void remove_physical_volume(const std::string& device);
  void count_write(const std::string& device);
  void show_partitions(const std::string& device);

  FakeFiles& files_;
  std::set<std::string> pending_nodes_;  // Partitions that /dev does not show yet.
};

}  // namespace skep::fakes
