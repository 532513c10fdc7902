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

enum class Kind { Vm, Container };
/// The disk that every machine has beside its own.
inline constexpr const char* kSpare = "/dev/vdb";
/// Somebody may use it for himself as soon as it was looked at and claimed.
enum class Spare { Empty, HoldsFileSystem, UsedOnceClaimed };

class HostModel {
 public:
  HostModel(const NodeId& node, Kind kind, Spare spare);

  void power_cut();
  /// Another of the same kind.
  void renew();

  /// As somebody had it before Skep came.
  fakes::FakeHost& system() { return host_; }
  /// Of the EL family, instead of a Debian.
  void install_el(const std::string& id, const std::string& version);
  /// What stands there now is what `down` puts back, or leaves running; so may be what was
  /// expected.
  void remember();
  void expect(const std::string& path, const std::string& text) { before_[path].insert(text); }

  agent::Answer carry_out(const agent::Effect& effect);
  /// The power fails while it is carried out.
  void carry_out_half(const agent::Effect& effect) { host_.cut_during(effect); }

  /// Somebody writes a file that is ours or is about to be; gives its path.
  std::string edit_by_hand(Chance& chance);
  void clock_is_off(Duration by);

  bool active(const std::string& unit) const;
  protocol::HostFacts facts() const;

  bool mounted(const std::string& path) const { return host_.files.mounted_at(path) != nullptr; }

  /// Somebody's engine runs since before Skep came, and nobody has touched it.
  bool runs_engine_of_others() const { return is_theirs_ && active("docker.service"); }
  /// Whoever began it ends it, or says that it may end.
  void give_engine() { is_theirs_ = false; }
  bool ended_engine_of_others() const { return has_ended_theirs_; }
  /// Which of the host's files differ from what they were before the layers.
  std::string left_of_layers() const;

  /// From now on somebody keeps something on it, or may.
  void keep_disk(const std::string& device);
  /// He empties it, as Skep's words say, and keeps nothing there any more.
  void empty_disk(const std::string& device);
  /// He will give it to Skep, by a command of its own, whatever it holds.
  void offer_disk(const std::string& device) { offered_ = device; }
  /// Which one, where that command would take it.
  std::optional<agent::Disk> offered_disk() const;
  /// He typed the sentence.  One without a serial is not known again: it is given only empty.
  void give_disk(const agent::Disk& disk);

  /// How many somebody keeps, or kept until he gave them.
  std::size_t disks_kept() const { return kept_.size(); }
  /// One that was written before he gave that very disk; empty: none was.
  std::string taken_disk() const;
  /// A file system of ours was made anew where one with files stood.
  bool lost_its_files() const { return host_.disks.made_over_files > 0; }

  /// What `ss` tells of those who listen.
  std::string listeners;
  /// Somebody does it once the claim says that Skep got so far; true: it is done.
  bool (*later)(HostModel& host, const agent::Claim& claim) = nullptr;
  /// The disk that somebody names for it in skep.yaml; empty: none.
  std::string named_disk;
  fakes::FakeDisks& disks() { return host_.disks; }
  /// Of the volume for the database.
  Bytes data_volume = gib(4);
  /// The database's root has a password now, and no login by its socket.
  bool agent_is_locked_out = false;

  Files& files() { return files_; }
  const Files& files() const { return files_; }

 private:
  struct Kept {
    int writes = 0;            // before
    std::optional<int> given;  // how many there were when he gave it
  };
  class Paths : public Files {
   public:
    explicit Paths(fakes::FakeHost& host) : host_(host) {}
    std::optional<std::string> read(const std::string& path) const override;
    void write(const std::string& path, const std::string& text) override;
    void remove(const std::string& path) override;
    std::optional<std::vector<std::string>> list(const std::string& folder) const override;

   private:
    fakes::FakeHost& host_;
  };

  std::optional<agent::Answer> run(const agent::RunTool& tool);
  void use_disk();
  void claim_written(const std::string& text);
  std::string sizes() const;
  std::string standing(const std::string& path) const;
  void write_resolvers();
  agent::Answer uuids() const;

  NodeId node_;
  Kind kind_;
  Spare spare_;
  std::map<std::string, Kept> kept_;  // disks, by device
  std::string offered_;
  std::string os_id_ = "debian";
  std::string os_version_ = "12";
  bool is_theirs_ = false;  // the engine
  bool has_ended_theirs_ = false;
  fakes::FakeHost host_;
  Paths files_{host_};
  std::string loaded_drop_in_;
  // Files that `down` puts back, and what stood there, by us or by hand; "": there was none.
  std::map<std::string, std::set<std::string>> before_;
};

}  // namespace skep::sim
