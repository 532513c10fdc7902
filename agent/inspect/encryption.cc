// Checks what an encrypted data disk needs, and where its plaintext could still reach a disk.

#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "agent/reconcilers/shared/luks.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::inspect {
namespace {

/// `swap` has the fields of a line of /proc/swaps: "/dev/vda2 partition 1048572 0 -2".
bool is_safe_swap(const Host& host, const std::vector<std::string>& swap) {
  std::string device = swap[0];
  if (device.starts_with("/dev/zram")) return true;
  if (swap[1] == "file") {
    const RunTool find{.argv = {"findmnt", "--noheadings", "--nofsroot", "--output", "SOURCE",
                                "--target", device}};
    device = trim(tool_output(host.execute(find)).value_or(""));
  }
  const RunTool layers{.argv = {"lsblk", "--inverse", "--noheadings", "--output", "TYPE", device}};
  return contains(split_fields(tool_output(host.execute(layers)).value_or("")), "crypt");
}

std::optional<CheckResult> check_swap(const Host& host) {
  std::vector<std::string> unsafe;
  const auto swaps = file_text(host.execute(ReadFile{"/proc/swaps"}));
  if (!swaps) return from_error(Check::Disks, swaps.error());
  for (const std::string& line : split_lines(swaps->value_or(""))) {
    const std::vector<std::string> swap = split_fields(line);
    if (line.starts_with('/') && swap.size() > 1 && !is_safe_swap(host, swap))
      unsafe.push_back(swap[0]);
  }
  if (unsafe.empty()) return std::nullopt;
  return CheckResult::warn(
      Check::Disks, Reason::SwapNotEncrypted, "swap is not encrypted: " + join(unsafe, " "),
      {.cause = "Rows and keys in memory can be written there in the clear.",
       .fix = {"Turn it off, and remove it from /etc/fstab: " + host.remote("swapoff --all"),
               "Or encrypt it with a random key; see crypttab(5)."}});
}

}  // namespace

CheckResults check_encryption(const Host& host) {
  const protocol::EncryptionSpec& spec = host.context.spec.disk.encryption;
  if (spec.mode == protocol::Encryption::None) return {};
  CheckResults results;
  if (auto swap = check_swap(host)) results.push_back(*std::move(swap));
  for (const auto& [url, thumbprint] : spec.tang) {
    // A new host may not have curl yet.
    const auto answer = as<ToolResult>(host.execute(luks::probe_server(url, thumbprint)));
    if (!answer || answer->status == 0) continue;
    results.push_back(CheckResult::warn(
        Check::Disks, Reason::TangUnreachable, "no key from the Tang server " + url,
        {.cause = "The server is unreachable, or has no key with that thumbprint.",
         .evidence = {first_line(answer->err)},
         .fix = {"Compare disks.tang with what `tang-show-keys` prints on the server."}}));
  }
  return results;
}

}  // namespace skep::agent::inspect
