#include "agent/reconcilers/host/packages/vault.h"

#include <string_view>

#include "common/strings.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::packages {
namespace {

constexpr std::string_view kDisabledLine = "# Disabled by Skep: ";
constexpr std::string_view kAddedLineFollows = "# Added by Skep:";
constexpr std::string_view kFormerMirror = "baseurl=http://mirror.centos.org/";

/// A repository either has a `baseurl`, or a `mirrorlist` followed by a commented `baseurl`.
std::string with_vault(const std::string& text) {
  std::string out;
  bool after_mirror_list = false;
  for (const std::string& line : split_lines(text)) {
    const bool mirror_list = line.starts_with("mirrorlist=http://mirrorlist.centos.org");
    if (mirror_list || line.starts_with(kFormerMirror)) out += kDisabledLine;
    out += line + "\n";
    const std::string setting = after_mirror_list ? trim(line, "# ") : line;
    if (setting.starts_with(kFormerMirror)) {
      out += std::string(kAddedLineFollows) + "\nbaseurl=https://vault.centos.org/" +
             setting.substr(kFormerMirror.size()) + "\n";
    }
    after_mirror_list = mirror_list;
  }
  return out;
}

std::string without_vault(const std::string& text) {
  std::string out;
  bool added = false;
  for (const std::string& line : split_lines(text)) {
    if (!added && line != kAddedLineFollows)
      out += line.substr(line.starts_with(kDisabledLine) ? kDisabledLine.size() : 0) + "\n";
    added = line == kAddedLineFollows;
  }
  return out;
}

std::optional<Change> edit_vault_files(const Facts& facts, const Desired& desired,
                                       const std::string& description,
                                       std::string (*edit)(const std::string&)) {
  for (const std::string& path : vault_files(desired.host)) {
    std::string text = edit(facts.file(path).value_or(""));
    if (split_lines(text) == facts.lines(path)) continue;
    return Change{.description = description + path, .effect = ReplaceFile{path, std::move(text)}};
  }
  return std::nullopt;
}

}  // namespace

Names vault_files(const protocol::HostFacts& host) {
  const int major = protocol::major_version(host);
  if (host.os_id != "centos" || major > 8) return {};
  if (major == 7) return {"/etc/yum.repos.d/CentOS-Base.repo"};
  Names paths;
  for (const char* name : {"BaseOS", "AppStream", "Extras", "Extras-common"})
    paths.push_back(std::string("/etc/yum.repos.d/CentOS-Stream-") + name + ".repo");
  return paths;
}

std::optional<Change> switch_to_vault(const Facts& facts, const Desired& desired) {
  return edit_vault_files(facts, desired, "use vault.centos.org in ", with_vault);
}

std::optional<Change> switch_from_vault(const Facts& facts, const Desired& desired) {
  return edit_vault_files(facts, desired, "restore ", without_vault);
}

}  // namespace skep::agent::packages
