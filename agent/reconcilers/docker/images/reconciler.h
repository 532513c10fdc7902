// The room that pulls what containers will be made from, before they are needed.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/images/decide.h"

namespace skep::agent::images {

class ImagesRoom : public Room {
 public:
  explicit ImagesRoom(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kImages; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> looks() const override { return images::looks(images_); }
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override {
    return images::further_looks(seen);
  }
  Result<Decision> decide(std::span<const Answer> seen) const override;

  /// The engine's list of all images names each.
  std::vector<Effect> proof() const override;
  Result<void> proved(std::span<const Answer> seen) const override;

 private:
  NodeId node_;
  std::vector<std::string> images_;  // empty on the way down
  bool were_here_ = false;           // what runs was made from them
  bool later_ = false;               // the last room pulls others
};

}  // namespace skep::agent::images
