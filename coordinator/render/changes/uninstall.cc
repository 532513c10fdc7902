#include "coordinator/render/changes/uninstall.h"

#include <algorithm>

#include "common/strings.h"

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

void uninstall_fields(Fields& f, const UninstallSummary& summary, Utc at) {
  const auto host_fields = [](Fields& h, const UninstalledHost& host) {
    const auto report = host.result.value_or(protocol::UninstallReport{});
    const Error error = host.result ? Error{} : host.result.error();
    h("name", host.name);
    h("uninstalled", host.result.has_value());
    h.when(host.result.has_value(), [&] {
      h("kept_disk", report.kept_disk);
      h("erased_disk", report.erased_disk);
      h("mount_command", report.mount_command);
      h("data_path", report.data_path);
      h("kept_packages", report.kept_packages);
    });
    h.when(!host.result, [&] {
      h("refused", error.code == Code::Refused);
      h("message", error.message);
      h("reason", to_string(error.reason));
      h.explain(error.explanation);
    });
  };
  f.envelope("uninstall", summary.cluster, at);
  f.nested("hosts", summary.hosts, host_fields,
           "What is kept or erased if `uninstalled` is true, and otherwise the error.");
  f("skipped", summary.skipped);
  f("still_billed", summary.capabilities.billed && !summary.hosts.empty());
}

}  // namespace skep::coordinator
