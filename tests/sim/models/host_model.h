// HostModel: the machine's own half: tests/fakes' host, with a disk of its own and the tools of a
// Debian.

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
/// The disk that every machine has beside its own.
inline constexpr const char* kSpareDevice = "/dev/vdb";
/// Somebody may use it for himself as soon as it was looked at and claimed.
enum class SpareDisk { Empty, HoldsFileSystem, UsedOnceClaimed };

class HostModel {
 public:
  HostModel(const NodeId& node, HostKind kind, SpareDisk spare);

  void power_cut();
  /// Another of the same kind.
  void replace_hardware();

  /// As somebody had it before Skep came.
  fakes::FakeHost& system() { return host_; }
  /// Of the EL family, instead of a Debian.
  void install_el(const std::string& id, const std::string& version);
  /// What stands there now is what `down` puts back, or leaves running; so may be what was
  /// expected.
  void record_baseline();
  void allow_baseline(const std::string& path, const std::string& text) { baseline_[path].insert(text); }

  agent::EffectResult execute(const agent::Effect& effect);
  /// The power fails while it is carried out.
  void execute_partially(const agent::Effect& effect) { host_.interrupt(effect); }

  /// Somebody writes a file that is ours or is about to be; gives its path.
  std::string edit_by_hand(Rng& rng);
  void set_clock_offset(Duration offset);

  bool is_active(const std::string& unit) const;
  protocol::HostFacts facts() const;

  bool is_mounted(const std::string& path) const { return host_.files.mounted_at(path) != nullptr; }

  /// Somebody's engine runs since before Skep came, and nobody has touched it.
  bool runs_foreign_docker() const { return docker_is_foreign_ && is_active("docker.service"); }
  /// Whoever began it ends it, or says that it may end.
  void release_docker() { docker_is_foreign_ = false; }
  bool stopped_foreign_docker() const { return stopped_foreign_docker_; }
  /// Which of the host's files differ from what they were before the layers.
  std::string describe_leftovers() const;

  /// From now on somebody keeps something on it, or may.
  void protect_disk(const std::string& device);
  /// He empties it, as Skep's words say, and keeps nothing there any more.
  void empty_disk(const std::string& device);
  /// He will give it to Skep, by a command of its own, whatever it holds.
  void offer_disk(const std::string& device) { offered_ = device; }
  /// Which one, where that command would take it.
  std::optional<agent::Disk> offered_disk() const;
  /// He typed the sentence.  One without a serial is not known again: it is given only empty.
  void give_disk(const agent::Disk& disk);

  /// How many somebody keeps, or kept until he gave them.
  std::size_t protected_disk_count() const { return protected_.size(); }
  /// One that was written before he gave that very disk; empty: none was.
  std::string overwritten_disk() const;
  /// A file system of ours was made anew where one with files stood.
  bool reformatted_own_files() const { return host_.disks.destructive_formats > 0; }

  /// What `ss` tells of those who listen.
  std::string listeners;
  /// Somebody does it once the claim says that Skep got so far; true: it is done.
  bool (*on_claim)(HostModel& host, const agent::Claim& claim) = nullptr;
  /// The disk that somebody names for it in skep.yaml; empty: none.
  std::string configured_disk;
  fakes::FakeDisks& disks() { return host_.disks; }
  /// Of the volume for the database.
  Bytes data_volume_size = gib(4);
  /// The database's root has a password now, and no login by its socket.
  bool agent_is_locked_out = false;

  Files& files() { return files_; }
  const Files& files() const { return files_; }

 private:
  struct ProtectedDisk {
    int writes = 0;            // before
    std::optional<int> writes_when_given;  // how many there were when he gave it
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
  std::map<std::string, ProtectedDisk> protected_;  // disks, by device
  std::string offered_;
  std::string os_id_ = "debian";
  std::string os_version_ = "12";
  bool docker_is_foreign_ = false;  // the engine
  bool stopped_foreign_docker_ = false;
  fakes::FakeHost host_;
  HostFiles files_{host_};
  std::string loaded_drop_in_;
  // Files that `down` puts back, and what stood there, by us or by hand; "": there was none.
  std::map<std::string, std::set<std::string>> baseline_;
};

}  // namespace skep::sim
