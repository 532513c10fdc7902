// One run of the start program on fake files. The real StartPlanner makes the decisions.
//
// ibdata1 stands for the whole database. Its first line is the position that recovery finds, and
// also serves as the fingerprint.

#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "agent/datadir/start_planner.h"
#include "tests/fakes/fake_volume.h"

namespace skep::fakes {

class FakeStart {
 public:
  /// `path` is the volume's mount point on the host.
  FakeStart(FakeVolume files, std::string path, agent::datadir::StartMode mode)
      : files_(std::move(files)), path_(std::move(path)), planner_(mode) {}

  /// Applies the next action to the files and returns it. Returns Refuse if the action fails.
  agent::datadir::StartAction step();

  const std::optional<agent::datadir::Token>& token() const { return planner_.token(); }

  /// Called on every observation. By default there is enough space, and no series is known.
  std::function<void(agent::datadir::StartFacts&)> amend_facts = [](auto& /*facts*/) {};
  bool disk_full = false;  // Makes position recovery fail.

 private:
  std::string path_of(agent::datadir::Directory directory, std::string_view name) const;
  std::string stored_position() const;
  void plan();
  void set_aside(const agent::datadir::SetAside& action);

  FakeVolume files_;
  std::string path_;
  agent::datadir::StartPlanner planner_;
  std::deque<agent::datadir::StartAction> pending_;
  std::optional<protocol::Position> recovered_;
};

}  // namespace skep::fakes
