#include "agent/reconcilers/storage/lvm/facts.h"

#include <functional>

#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::lvm {
namespace {

constexpr std::size_t kClaim = 0;
constexpr std::size_t kDisks = 1;
constexpr std::size_t kFirstFollowUp = 2;

Effect report(const char* tool, const char* columns) {
  return RunTool{.argv = {tool, "--reportformat", "json", "--units", "b", "--options", columns}};
}

/// Calls `read` for each row of a report: {"report": [{"<kind>": [row, ...]}]}.
Result<void> read_rows(const EffectResult& result, const char* kind,
                       const std::function<void(const JsonView&)>& read) {
  auto out = tool_output(result);
  if (!out) return std::move(out).error().within(kind);
  const JsonDocument document(*out);
  const auto reports = document.root()["report"].elements();
  const JsonView rows = reports.empty() ? JsonView{} : reports.front()[kind];
  if (!rows.is_array()) return Error{Code::Corrupt, std::string(kind) + ": not an LVM report"};
  for (const JsonView& row : rows.elements()) read(row);
  return {};
}

/// Returns the claim and the device of its physical volume, which is empty if the disk is missing.
Result<std::pair<std::optional<Claim>, std::string>> read_claimed_partition(
    std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto claim, claim_from_result(results[kClaim]));
  auto disks = as<DiskListing>(results[kDisks]);
  if (!disks) return std::move(disks).error().within("list the disks");
  const Disk* disk = claim ? claimed_disk(*claim, disks->disks) : nullptr;
  return std::pair(claim, disk == nullptr ? "" : physical_volume(*claim, disk->device));
}

}  // namespace

std::vector<Effect> probes() {
  return {probe_claim(), ListDisks{}};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) {
  const auto found = read_claimed_partition(results);
  if (!found || !found->first || found->second.empty()) return {};
  if (found->first->layout != protocol::Layout::Lvm) return {};
  return {report("pvs", "pv_name,vg_name"), report("vgs", "vg_name,vg_tags,vg_size"),
          report("lvs", "vg_name,lv_name,lv_active"), ProbeDisk{found->second}};
}

Result<Facts> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto found, read_claimed_partition(results));
  Facts facts;
  facts.claim = std::move(found.first);
  facts.device = std::move(found.second);
  if (results.size() == kFirstFollowUp) return facts;

  RETURN_IF_ERROR(read_rows(results[kFirstFollowUp], "pv", [&facts](const JsonView& row) {
    facts.physical.push_back({.device = row["pv_name"].text(), .group = row["vg_name"].text()});
  }));
  RETURN_IF_ERROR(read_rows(results[kFirstFollowUp + 1], "vg", [&facts](const JsonView& row) {
    facts.groups.push_back(
        {.name = row["vg_name"].text(),
         .tags = split(row["vg_tags"].text(), ','),
         .size = {parse_leading_integer<std::uint64_t>(row["vg_size"].text()).value_or(0)}});
  }));
  RETURN_IF_ERROR(read_rows(results[kFirstFollowUp + 2], "lv", [&facts](const JsonView& row) {
    facts.logical.push_back({.group = row["vg_name"].text(),
                             .name = row["lv_name"].text(),
                             .active = row["lv_active"].text() == "active"});
  }));
  auto partition = as<DiskProbeResult>(results[kFirstFollowUp + 3]);
  if (!partition) return std::move(partition).error().within(facts.device);

  facts.partition = std::move(*partition);
  return facts;
}

}  // namespace skep::agent::lvm
