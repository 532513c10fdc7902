#include "agent/reconcile/teardown_reconciler.h"

#include <iterator>
#include <utility>

#include "agent/clients/docker.h"
#include "agent/effects/answers.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/suspect_layers.h"

namespace skep::agent {
namespace {

constexpr const char* kService = "docker.service";

/// They are asked before what the room itself asks.
constexpr std::size_t kOurs = 5;

struct Layer {
  bool stands = false;  // there is something to take off
  bool runs = false;
  bool stopped = false;  // nor is it starting or ending
  bool taken = false;    // this host was, once, or its engine came with Skep
};

/// Its package starts it where a volume is mounted already, whose step is not on record yet.
bool brought_engine(const std::string& packages) {
  const std::string lines = "\n" + packages;
  const auto has = [&](const char* line) { return lines.find(line) != std::string::npos; };
  return has("\ndocker.io\n") || has("\ndocker-ce\n");
}

Result<Layer> read(std::span<const Answer> seen, const Mark& mark) {
  auto text = text_of(seen[0]);
  if (!text) return std::move(text).error();
  auto unit = as<UnitSeen>(seen[1]);
  if (!unit) return std::move(unit).error();
  auto claimed = text_of(seen[3]);
  if (!claimed) return std::move(claimed).error();
  auto packages = text_of(seen[4]);
  if (!packages) return std::move(packages).error();
  Layer layer{.stands = *text && mark.stands(**text), .runs = unit->active == "active"};
  layer.stopped = unit->active == "inactive" || unit->active == "failed";
  layer.taken = layer.stands || brought_engine(packages->value_or(""));
  if (layer.taken) return layer;
  auto claim = claim_of(seen[3]);
  // One that is not understood does not say whose engine runs here.
  if (!claim && layer.runs) return std::move(claim).error();
  layer.taken = !claim || (*claim && (*claim)->step(kMountStep) == Progress::Made);
  return layer;
}

/// Nothing is left to take off.
bool off(const Layer& layer, LayerRoom::Needs needs) {
  if (layer.stands) return false;
  if (!layer.taken) return true;
  return needs == LayerRoom::Needs::Nothing || (needs == LayerRoom::Needs::Engine && !layer.runs);
}

/// The room's own looks have been answered by what they need.
bool answers(const Result<Layer>& layer, LayerRoom::Needs needs) {
  return layer && !off(*layer, needs) && (layer->runs || needs != LayerRoom::Needs::Engine);
}

bool starts_engine(const Result<Layer>& layer, LayerRoom::Needs needs) {
  return layer && !off(*layer, needs) && layer->stopped && needs == LayerRoom::Needs::Engine;
}

std::vector<Effect> after_ours(const std::string& mark, std::vector<Effect> theirs) {
  std::vector<Effect> all{ReadFile{.path = mark}, LookAtUnit{.unit = kService},
                          docker::look_at_info(), look_at_claim(),
                          ReadFile{.path = packages::kBroughtPath}};
  std::move(theirs.begin(), theirs.end(), std::back_inserter(all));
  return all;
}

}  // namespace

LayerRoom::LayerRoom(std::unique_ptr<Room> room, Mark mark, Needs needs, bool hangs)
    : room_(std::move(room)), mark_(std::move(mark)), needs_(needs), hangs_(hangs) {}

std::vector<Effect> LayerRoom::looks() const {
  return after_ours(mark_.path, room_->looks());
}

std::vector<Effect> LayerRoom::further_looks(std::span<const Answer> seen) const {
  const auto layer = read(seen, mark_);
  if (starts_engine(layer, needs_)) return docker::look_for_unsure_layers();
  return answers(layer, needs_) ? room_->further_looks(seen.subspan(kOurs)) : std::vector<Effect>{};
}

Result<Decision> LayerRoom::decide(std::span<const Answer> seen) const {
  auto layer = read(seen, mark_);
  if (!layer) return std::move(layer).error();
  if (off(*layer, needs_)) return Satisfied{};
  if (starts_engine(layer, needs_)) {
    auto unsure = docker::unsure_layers(seen.last(docker::kUnsureLooks));
    if (!unsure) return std::move(unsure).error();
    if (!unsure->empty()) return docker::take_off(unsure->front());
  }
  if (needs_ == Needs::Engine && !layer->runs) {
    return Change{.words = "start the engine, to take off what runs in it",
                  .effect = ChangeUnit{.verb = UnitVerb::Start, .unit = kService}};
  }
  if (needs_ == Needs::Engine && hangs_ && !docker::read_info(seen[2])) {
    return Change{.words = "restart the engine, which hangs, to take off what runs in it",
                  .effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = kService, .hangs = true}};
  }
  return room_->decide(seen.subspan(kOurs));
}

std::vector<Effect> LayerRoom::proof() const {
  return after_ours(mark_.path, room_->proof());
}

Result<void> LayerRoom::proved(std::span<const Answer> seen) const {
  auto layer = read(seen, mark_);
  if (!layer) return std::move(layer).error();
  if (off(*layer, needs_)) return {};
  return room_->proved(seen.subspan(kOurs));
}

Findings LayerRoom::found(std::span<const Answer> seen) const {
  return answers(read(seen, mark_), needs_) ? room_->found(seen.subspan(kOurs)) : Findings{};
}

}  // namespace skep::agent
