#include "coordinator/render/changes/uninstall.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/strings.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {
namespace {

std::string uninstalled_host_text(const UninstalledHost& host, const Style& style) {
  if (!host.result) return error_text(Error(host.result.error()).within(host.name.value), style);
  const protocol::UninstallReport& report = *host.result;
  std::string text = host.name.value + ": Skep is uninstalled\n";
  const auto add = [&](const char* label, const std::string& value) {
    text += labeled_text(label, {sanitize(value)}, style);
  };
  if (!report.erased_disk.empty()) add("Data", "erased from " + report.erased_disk);
  if (!report.kept_disk.empty()) add("Data", "kept on " + report.kept_disk);
  if (!report.mount_command.empty())
    add("Files", "in " + report.data_path + " after `" + report.mount_command + "`");
  if (!report.kept_packages.empty())
    add("Packages", "still needed: " + join(report.kept_packages, " "));
  return text;
}

}  // namespace

Exit uninstall_exit(const UninstallSummary& summary) {
  for (const UninstalledHost& host : summary.hosts) {
    if (!host.result) return exit_for(host.result.error().code);
  }
  return Exit::Success;
}

std::string uninstall_text(const UninstallSummary& summary, const Style& style) {
  std::string text = summary.hosts.empty() ? "There is no host to uninstall.\n" : "";
  for (const UninstalledHost& host : summary.hosts) text += uninstalled_host_text(host, style);
  for (const std::string& node : summary.skipped)
    text += node + ": skipped. If it comes back, run `skep uninstall` again.\n";

  const bool keeps_data = std::ranges::any_of(summary.hosts, [](const UninstalledHost& host) {
    return host.result && !host.result->kept_disk.empty();
  });
  std::vector<std::string> commands;
  if (uninstall_exit(summary) != Exit::Success) {
    commands.push_back(summary.retry + "  # continue");
  } else if (keeps_data) {
    if (summary.whole_cluster) {
      text += "\nKeep skep.yaml and .skep for as long as you need the data.\n";
      commands.emplace_back("skep up  # start the cluster again, with its data");
    }
    commands.push_back(summary.retry + " --wipe-data  # erase the data");
  }
  if (summary.capabilities.billed && !summary.hosts.empty()) {
    text += "\n" + paint(style, Color::Warning, "The servers are still billed.") + "\n";
    commands.emplace_back("skep machine cancel  # cancel them, which deletes their data");
  }
  if (summary.capabilities.on_this_computer)
    commands.emplace_back("skep local destroy  # delete the machines and their data");
  return commands.empty() ? text : text + next_steps(commands);
}

Json uninstall_json(const UninstallSummary& summary, Utc at) {
  Json hosts = Json::array();
  for (const UninstalledHost& host : summary.hosts) {
    hosts.push_back(parse_json(protocol::encode_uninstall_result(host.result)).value());
    hosts.back()["name"] = host.name.value;
  }
  return json_envelope("uninstall", summary.cluster, at,
                       {{"hosts", hosts},
                        {"skipped", summary.skipped},
                        {"still_billed", summary.capabilities.billed && !hosts.empty()}});
}

}  // namespace skep::coordinator
