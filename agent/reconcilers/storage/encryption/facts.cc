#include "agent/reconcilers/storage/encryption/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/effects/results.h"
#include "agent/reconcilers/storage/encryption/key_plan.h"
#include "common/strings.h"

namespace skep::agent::encryption {
namespace {

enum ProbeIndex : std::size_t { ClaimAt, DisksAt, MappingsAt, KeyFilesAt, PartitionAt, HeaderAt };

Result<std::vector<std::string>> entries(const EffectResult& result) {
  ASSIGN_OR_RETURN(auto listing, as<DirectoryListing>(result));
  return listing.names.value_or(std::vector<std::string>{});
}

/// Reads the results of probes().
Result<Facts> read_without_follow_ups(std::span<const EffectResult> results) {
  Facts facts;
  ASSIGN_OR_RETURN(facts.claim, claim_from_result(results[ClaimAt]));
  if (!facts.claim || !facts.claim->encrypted) return facts;
  ASSIGN_OR_RETURN(const auto listing, as<DiskListing>(results[DisksAt]));
  if (const Disk* disk = claimed_disk(*facts.claim, listing.disks)) {
    facts.device = first_partition(disk->device);
    facts.sector = disk->sector;
  }
  ASSIGN_OR_RETURN(const auto mappings, entries(results[MappingsAt]));
  facts.is_open = contains(mappings, kCryptName);
  ASSIGN_OR_RETURN(facts.key_files, entries(results[KeyFilesAt]));
  return facts;
}

bool needs_unlock_keys(const Facts& facts, const protocol::EncryptionSpec& spec) {
  return !facts.is_open ||
         (!missing_keys(*facts.claim, spec).empty() && !enrolled_passphrase(*facts.claim, spec));
}

std::vector<DiskKey> missing_bindings(const Claim& claim, const protocol::EncryptionSpec& spec) {
  std::vector<DiskKey> keys = missing_keys(claim, spec);
  std::erase_if(keys, [](const DiskKey& key) { return key.kind != DiskKey::Kind::Tang; });
  return keys;
}

}  // namespace

Header parse_header(std::string_view dump) {
  Header header;
  std::string section;
  bool in_clevis_token = false;
  for (const std::string& line : split_lines(dump)) {
    const std::vector<std::string> fields = split_fields(line);
    if (fields.empty()) continue;
    if (!line.starts_with(' ') && !line.starts_with('\t')) section = fields[0];
    // An entry begins with "  8: luks2". Its properties are indented by a tab.
    if (const auto number = parse_leading_integer<int>(fields[0]); number && line[0] == ' ') {
      if (section == "Keyslots:") header.slots.insert(*number);
      in_clevis_token = section == "Tokens:" && fields.back() == "clevis";
      if (in_clevis_token) header.orphaned_tokens.push_back(*number);
    } else if (in_clevis_token && fields[0] == "Keyslot:") {
      header.orphaned_tokens.pop_back();
      in_clevis_token = false;
    }
  }
  return header;
}

std::vector<Effect> probes() {
  return {probe_claim(), ListDisks{}, ListDirectory{"/dev/mapper"},
          ListDirectory{luks::kKeyDirectory}};
}

std::vector<Effect> follow_up_probes(const protocol::EncryptionSpec& spec,
                                     std::span<const EffectResult> results) {
  const auto facts = read_without_follow_ups(results);
  if (!facts || facts->device.empty()) return {};
  std::vector<Effect> more{ProbeDisk{facts->device}, luks::cryptsetup({"luksDump", facts->device})};
  if (needs_unlock_keys(*facts, spec))
    std::ranges::move(luks::probe_unlock_keys(*facts->claim, facts->device),
                      std::back_inserter(more));
  for (const DiskKey& key : missing_bindings(*facts->claim, spec))
    more.emplace_back(luks::probe_binding(key.url, key.thumbprint));
  return more;
}

Result<Facts> read(const protocol::EncryptionSpec& spec, std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto facts, read_without_follow_ups(results));
  if (facts.device.empty()) return facts;
  auto partition = as<DiskProbeResult>(results[PartitionAt]);
  if (!partition) return std::move(partition).error().within(facts.device);
  facts.partition = std::move(*partition);
  ASSIGN_OR_RETURN(const auto dump, as<ToolResult>(results[HeaderAt]));
  if (dump.status == 0) facts.header = parse_header(dump.out);

  results = results.subspan(HeaderAt + 1);
  if (needs_unlock_keys(facts, spec))
    facts.unlock_keys = luks::read_unlock_keys(*facts.claim, results);
  std::size_t next = facts.unlock_keys.probe_count;
  for (const DiskKey& key : missing_bindings(*facts.claim, spec)) {
    if (const auto trial = tool_output(results[next++]); !trial)
      facts.unusable_servers[key.url] = trial.error().message;
  }
  return facts;
}

}  // namespace skep::agent::encryption
