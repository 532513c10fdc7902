// Models a machine's operating system: a FakeHost with a spare disk and Debian's tools. It also
// tracks which disks, files and services are foreign (not Skep's), for the invariant checkers.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/ids.h"
#include "protocol/messages.h"
#include "tests/fakes/fake_host.h"
#include "tests/sim/files.h"
#include "tests/sim/rng.h"

namespace skep::sim {

enum class HostKind { Vm, Container };
/// Every machine has this disk in addition to its system disk.
inline constexpr const char* kSpareDevice = "/dev/vdb";
/// With UsedOnceClaimed, foreign data appears on the disk just after Skep has claimed it.
enum class SpareDisk { Empty, HoldsFileSystem, UsedOnceClaimed };

class HostModel {
 public:
  HostModel(const NodeId& node, HostKind kind, SpareDisk spare);

  void power_cut();
  HostKind kind() const { return kind_; }

  /// Resets the host to a new one of the same kind, with a different disk serial number.
  void replace_hardware();

  /// Gives quirks direct access to the host.
  fakes::FakeHost& system() { return host_; }
  /// Replaces Debian with an Enterprise Linux distribution.
  void install_el(const std::string& id, const std::string& version);
  std::string debian_release = "12";  ///< Without install_el(). Replacements have it too.
  /// Records the current state as the one that `down` must restore.
  void record_baseline();
  /// Also accepts `text` as the restored contents of `path`.
  void allow_baseline(const std::string& path, const std::string& text) {
    baseline_[path].insert(text);
  }

  agent::EffectResult execute(const agent::Effect& effect);
  /// Executes an effect that is interrupted by a power failure.
  void execute_partially(const agent::Effect& effect) { host_.interrupt(effect); }

  /// Overwrites a random file that Skep manages, and returns its path.
  std::string edit_by_hand(Rng& rng);
  void set_clock_offset(Duration offset);

  bool is_active(const std::string& unit) const;
  protocol::HostFacts facts() const;

  bool is_mounted(const std::string& path) const { return host_.files.mounted_at(path) != nullptr; }

  /// Whether a Docker daemon from before Skep is still running.
  bool runs_foreign_docker() const { return docker_is_foreign_ && is_active("docker.service"); }
  /// Records that the owner of that daemon allows it to be stopped.
  void release_docker() { docker_is_foreign_ = false; }
  bool stopped_foreign_docker() const { return stopped_foreign_docker_; }
  /// Describes a file that differs from the baseline. Returns "" if none does.
  std::string describe_leftovers() const;

  /// Marks a disk as holding foreign data, so that any later write is a violation.
  void protect_disk(const std::string& device);
  /// Erases a protected disk as its owner would, which ends the protection.
  void empty_disk(const std::string& device);
  /// Marks a disk for the operator's next `skep disk give`.
  void offer_disk(const std::string& device) { offered_ = device; }
  /// Returns the marked disk, if that command would accept it.
  std::optional<agent::Disk> offered_disk() const;
  /// Records the operator's consent to overwrite a disk. A disk without a serial number stays
  /// protected, because it cannot be identified reliably.
  void give_disk(const agent::Disk& disk);

  /// Includes disks that have since been given to Skep.
  std::size_t protected_disk_count() const { return protected_.size(); }
  /// Returns a protected device that was written without consent, or "".
  std::string overwritten_disk() const;
  /// Whether Skep created a file system over one of its own that held files.
  bool reformatted_own_files() const { return host_.disks.destructive_formats > 0; }

  /// The output of `ss`.
  std::string listeners;
  /// Called after each write of the disk claim until it returns true. Lets a quirk interfere at a
  /// particular step of the disk setup.
  bool (*on_claim)(HostModel& host, const agent::Claim& claim) = nullptr;
  /// The device that the operator sets for this node in skep.yaml, if any.
  std::string configured_disk;
  fakes::FakeDisks& disks() { return host_.disks; }
  Bytes data_volume_size = gib(4);
  /// Whether MariaDB's root account needs a password instead of socket authentication.
  bool agent_is_locked_out = false;

  Files& files() { return files_; }
  const Files& files() const { return files_; }

 private:
  struct ProtectedDisk {
    int writes = 0;  ///< The disk's write count when the protection began.
    std::optional<int> writes_when_given;
  };
  class HostFiles : public Files {
   public:
    explicit HostFiles(fakes::FakeHost& host) : host_(host) {}
    std::optional<std::string> read(const std::string& path) const override;
    void write(const std::string& path, const std::string& text) override;
    void remove(const std::string& path) override;
    std::optional<std::vector<std::string>> list(const std::string& directory) const override;

   private:
    fakes::FakeHost& host_;
  };

  std::optional<agent::EffectResult> run(const agent::RunTool& tool);
  void put_foreign_data();
  void claim_written(const std::string& text);
  std::string df_output() const;
  std::string file_state(const std::string& path) const;
  void write_resolvers();
  agent::EffectResult mount_uuids() const;

  NodeId node_;
  HostKind kind_;
  SpareDisk spare_;
  std::map<std::string, ProtectedDisk> protected_;  ///< Keyed by device.
  std::string offered_;
  std::string os_id_ = "debian";
  std::optional<std::string> el_release_;
  bool docker_is_foreign_ = false;
  bool stopped_foreign_docker_ = false;
  fakes::FakeHost host_;
  HostFiles files_{host_};
  std::string loaded_drop_in_;
  // The acceptable contents of each file that `down` restores. "" means that it does not exist.
  std::map<std::string, std::set<std::string>> baseline_;
};

}  // namespace skep::sim
