#include "agent/reconcilers/storage/driver/decide.h"

#include <fmt/format.h>

#include "agent/reconcilers/storage/driver/pool.h"
#include "common/reasons/storage.h"
#include "protocol/reconciler_names.h"

namespace skep::agent::driver {
namespace {

using protocol::StorageDriver;

Error keep_driver(ReasonCode reason, const Claim& claim, StorageDriver wanted, std::string cause,
                  std::string fix) {
  const std::string current(protocol::to_string(driver_in_use(claim)));
  return refusal(
      reason, fmt::format("the storage driver is {}, not {}", current, protocol::to_string(wanted)),
      {.cause = std::move(cause),
       .evidence = {fmt::format(
           "the disk has layout {}, {} and {} thin pool", protocol::to_string(claim.layout),
           protocol::to_string(claim.file_system), claim.has_thin_pool() ? "a" : "no")},
       .fix = {std::move(fix),
               "Or set engine.storage_driver back to " + current + ", and run `skep up`."}});
}

}  // namespace

Result<void> check_layout(const Claim& claim, StorageDriver wanted) {
  const bool suits =
      claim.has_thin_pool() == (wanted == StorageDriver::DeviceMapper) &&
      (wanted != StorageDriver::Btrfs || claim.file_system == protocol::FileSystem::Btrfs);
  if (suits || wanted == StorageDriver::Automatic) return {};
  return keep_driver(
      Reason::StorageDriverNeedsNewDisk, claim, wanted,
      "The new driver needs another layout, and Skep does not rearrange a disk that holds data.",
      "Move to a new disk: run `skep up`, then `skep replace " + claim.node.value + "`.");
}

Result<Decision> decide(const Facts& facts, const protocol::DiskSpec& spec) {
  if (facts.claim.has_thin_pool()) {
    auto step = ensure_pool(facts, spec);
    if (!step || !std::holds_alternative<Satisfied>(*step)) return step;
  }
  if (!asks_for_switch(facts.claim, spec)) return Satisfied{};
  const StorageDriver wanted = spec.storage_driver;
  RETURN_IF_ERROR(check_layout(facts.claim, wanted));
  if (facts.has_images) {
    return keep_driver(Reason::StorageDriverPending, facts.claim, wanted,
                       "The new driver would not see the existing images and containers.",
                       "Run `skep rebuild`, or `skep replace " + facts.claim.node.value +
                           "` to avoid its downtime.");
  }
  Claim next = facts.claim;
  next.storage_driver = wanted;
  return Change{
      .description = fmt::format("switch to storage driver {}", protocol::to_string(wanted)),
      .effect = write_claim(next),
      .restores_service = true,
      .affects = protocol::reconciler::kEngine};
}

}  // namespace skep::agent::driver
