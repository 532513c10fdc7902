#include "agent/runtime/host_facts.h"

#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <string>

#include "common/files.h"
#include "common/processes.h"
#include "protocol/report/operating_system.h"

namespace skep::agent {
namespace {

std::string read_or_empty(const std::string& path) {
  auto text = read_file(path);
  if (!text || !*text) return "";
  while (!(*text)->empty() && (**text).back() == '\n') (**text).pop_back();
  return std::move(**text);
}

std::string detect_virtualization() {
  // In a container, this file gives the same answer as systemd-detect-virt.
  std::string container = read_or_empty("/run/systemd/container");
  if (!container.empty()) return container;
  Command detect{{"systemd-detect-virt"}};
  detect.timeout = Duration{5'000};
  auto result = run(detect);
  if (!result || result->out.empty()) return "";
  return result->out.substr(0, result->out.find('\n'));
}

/// A host that has never used LVM has not loaded the module. The packages reconciler does that.
bool has_device_mapper(const protocol::HostFacts& host) {
  constexpr std::string_view kName = " device-mapper\n";
  if ((read_or_empty("/proc/devices") + "\n").find(kName) != std::string::npos) return true;
  if (protocol::is_container(host)) return false;
  Command modprobe{{"modprobe", "--dry-run", "dm_mod"}};
  modprobe.timeout = Duration{20'000};
  const auto result = run(modprobe);
  return result && result->status == 0;
}

/// Returns the start time of process 1 in clock ticks since boot (field 22 of stat in proc(5)).
std::string init_start_time() {
  constexpr int kFieldsBefore = 20;  // Counted from the parenthesized name.
  const std::string stat = read_or_empty("/proc/1/stat");
  std::size_t pos = stat.rfind(')');
  for (int i = 0; i < kFieldsBefore && pos != std::string::npos; ++i) pos = stat.find(' ', pos + 1);
  if (pos == std::string::npos) return "";
  return stat.substr(pos + 1, stat.find(' ', pos + 1) - pos - 1);
}

}  // namespace

std::string os_release_value(std::string_view text, std::string_view key) {
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (!line.starts_with(key) || line.size() <= key.size() || line[key.size()] != '=') continue;
    line.remove_prefix(key.size() + 1);
    const bool quoted = line.size() >= 2 && (line.front() == '"' || line.front() == '\'') &&
                        line.back() == line.front();
    return std::string(quoted ? line.substr(1, line.size() - 2) : line);
  }
  return "";
}

protocol::HostFacts collect_host_facts() {
  protocol::HostFacts facts;
  facts.machine_id = read_or_empty("/etc/machine-id");
  const std::string release = read_or_empty("/etc/os-release");
  facts.os_id = os_release_value(release, "ID");
  facts.os_version = os_release_value(release, "VERSION_ID");
  facts.os_codename = os_release_value(release, "VERSION_CODENAME");
  utsname kernel{};
  if (::uname(&kernel) == 0) facts.kernel = kernel.release;
  facts.virtualization = detect_virtualization();
  facts.cores = static_cast<std::uint32_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)));
  struct sysinfo info {};
  if (::sysinfo(&info) == 0) facts.memory = {std::uint64_t{info.totalram} * info.mem_unit};
  facts.device_mapper = has_device_mapper(facts);
  return facts;
}

std::string boot_id() {
  const std::string kernel = read_or_empty("/proc/sys/kernel/random/boot_id");
  const bool container = !read_or_empty("/run/systemd/container").empty();
  return container ? kernel + "/" + init_start_time() : kernel;
}

}  // namespace skep::agent
