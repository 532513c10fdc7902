// cryptsetup and Clevis for FakeDisks, with one LUKS2 container. An interrupted luksFormat leaves a
// header without keys, and an interrupted binding a key slot without a token.

#include <algorithm>

#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"
#include "tests/fakes/fake_disks.h"

namespace skep::fakes {
namespace {

constexpr Bytes kLuksHeaderSize = mib(16);

std::string argument_after(const agent::RunTool& tool, const std::string& option) {
  const auto found = std::ranges::find(tool.argv, option);
  return found == tool.argv.end() ? "" : found[1];
}

int number_after(const agent::RunTool& tool, const std::string& option) {
  return parse_integer<int>(argument_after(tool, option)).value_or(-1);
}

agent::ToolResult luks_status(bool succeeded) {
  return succeeded ? agent::ToolResult{} : agent::ToolResult{.status = 2, .err = "No key.\n"};
}

std::string dump_header(const FakeLuks& luks) {
  std::string text = "LUKS header information\nKeyslots:\n";
  for (const auto& [slot, key] : luks.slots)
    text += "  " + std::to_string(slot) + ": luks2\n\tKey:        512 bits\n";
  text += "Tokens:\n";
  for (const auto& [id, token] : luks.tokens) {
    text += "  " + std::to_string(id) + ": clevis\n";
    if (token.slot) text += "\tKeyslot:    " + std::to_string(*token.slot) + "\n";
  }
  return text + "Digests:\n  0: pbkdf2\n";
}

}  // namespace

bool FakeLuks::accepts(const std::string& key) const {
  return std::ranges::any_of(slots, [&](const auto& slot) { return slot.second == key; });
}

std::optional<agent::ToolResult> FakeDisks::run_luks_tool(const agent::RunTool& tool,
                                                          bool interrupted) {
  const auto& argv = tool.argv;
  // Trials on a file always work.
  const auto is_trial = [](const std::string& word) { return word.ends_with("trial"); };
  if (std::ranges::any_of(argv, is_trial)) return agent::ToolResult{};
  if (argv[0] == "cryptsetup") return cryptsetup(tool, interrupted);
  if (argv[0] == "clevis") return clevis(tool, interrupted);
  if (argv[0] != "curl" && !contains(argv, "try-tang")) return std::nullopt;
  return luks_status(std::ranges::any_of(tang_servers, [&](const auto& server) {
    return contains(argv.back(), server.first) && contains(argv.back(), server.second);
  }));
}

agent::ToolResult FakeDisks::format_luks(const agent::RunTool& tool, bool interrupted) {
  const std::string& device = tool.argv.back();
  if (content(device) == nullptr || is_busy(device)) return luks_status(false);
  count_write(device);
  content(device)->first_nonzero = 0;
  content(device)->signatures = {{.type = "crypto_LUKS", .uuid = argument_after(tool, "--uuid")}};
  remove_physical_volume(kCryptDevice);
  parts[kCryptDevice] = {.first_nonzero = 0, .random = true};
  luks = {.device = device};
  if (!interrupted) luks->slots[number_after(tool, "--key-slot")] = first_line(tool.input);
  return {};
}

agent::ToolResult FakeDisks::cryptsetup(const agent::RunTool& tool, bool interrupted) {
  const std::string& action = tool.argv[1];
  if (action == "luksFormat") return format_luks(tool, interrupted);
  if (!luks || content(luks->device) == nullptr || content(luks->device)->signatures.empty())
    return {.status = 1, .err = "Not a valid LUKS device.\n"};
  if (interrupted) return {};
  if (action == "luksDump") return {.out = dump_header(*luks)};
  if (action == "token") return luks_status(luks->tokens.erase(number_after(tool, "--token-id")));
  if (action == "close") return luks_status(!(luks->open = is_busy(kCryptDevice)));
  if (action == "luksKillSlot") {
    const int slot = parse_integer<int>(tool.argv.back()).value_or(-1);
    for (auto& [id, token] : luks->tokens) {
      if (token.slot == slot) token.slot.reset();
    }
    return luks_status(luks->slots.erase(slot));
  }
  const std::vector<std::string> keys = split_lines(tool.input);
  if (keys.empty() || !luks->accepts(keys[0])) return luks_status(false);
  const int slot = number_after(tool, "--key-slot");
  if (action == "luksAddKey") return luks_status(luks->slots.emplace(slot, keys.at(1)).second);
  if (contains(tool.argv, "--test-passphrase")) return luks_status(luks->slots[slot] == keys[0]);
  if (luks->open != (action == "resize")) return luks_status(false);
  luks->open = true;
  parts[kCryptDevice].size = {content(luks->device)->size.count - kLuksHeaderSize.count};
  return {};
}

agent::ToolResult FakeDisks::clevis(const agent::RunTool& tool, bool interrupted) {
  const int slot = number_after(tool, "-s");
  if (!luks) return luks_status(false);
  if (tool.argv[2] == "pass") {
    for (const auto& [id, token] : luks->tokens) {
      if (token.slot == slot && tang_servers.contains(token.url)) return {.out = luks->slots[slot]};
    }
    return luks_status(false);
  }
  const std::string url = text_between(tool.argv.back(), R"("url":")", "\"");
  const bool is_trusted =
      tang_servers.contains(url) && contains(tool.argv.back(), tang_servers[url]);
  if (!is_trusted || !luks->accepts(tool.input) || luks->slots.contains(slot))
    return luks_status(false);
  luks->slots[slot] = "bound-" + std::to_string(++luks->bindings_made);
  if (!interrupted) luks->tokens[luks->bindings_made] = {url, slot};
  return {};
}

}  // namespace skep::fakes
