// The console's documents that are derived from a status snapshot.

#pragma once

#include <memory>
#include <string>

#include "coordinator/api/console/feed.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class StatusDocuments {
 public:
  /// Publishes the documents that come from a View, and takes a sample if one is due.
  /// `directory` is the state directory.
  void publish(const View& observed, const std::string& directory, ConsoleFeed& feed, Tick now);

 private:
  std::shared_ptr<const View> bring_up_;  // Its last snapshot, in case it is never saved.
};

}  // namespace skep::coordinator
