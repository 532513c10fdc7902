// Tells the relays and witnesses of one node about each other.
//
// Each holds a read lock on one byte of a file, and a relay chooses that byte by its coordinator's
// term. The kernel releases the lock however the process ends.

#pragma once

#include <string>
#include <utility>

#include "common/descriptor.h"
#include "common/ids.h"
#include "common/result.h"

namespace skep::agent {

class Presence {
 public:
  /// Creates the file and its directory if necessary.
  static Result<Presence> open(const std::string& path);

  /// Each lasts until this object is destroyed.
  Result<void> announce_coordinator(Term term);
  Result<void> announce_standby();

  /// Each counts only the announcements of other objects.
  bool has_coordinator(Term lowest_term = 0) const;
  bool has_standby() const;

 private:
  explicit Presence(Descriptor file) : file_(std::move(file)) {}

  Descriptor file_;
};

}  // namespace skep::agent
