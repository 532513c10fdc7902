#include "coordinator/systemd/installation.h"

#include <pwd.h>
#include <sys/stat.h>

#include <string_view>

#include "coordinator/systemd/packaged.h"

namespace skep::coordinator {
namespace {

constexpr const char* kUnitDirectory = "/etc/systemd/system/";
constexpr const char* kPackagedProgram = "/usr/lib/skep/bin/skep";
constexpr int kFirstSystemdWithCredentials = 247;

/// Doubles each %, which would otherwise start a systemd specifier.
std::string escape_specifiers(const std::string& text) {
  std::string quoted;
  for (const char c : text) quoted += c == '%' ? "%%" : std::string(1, c);
  return quoted;
}

std::string expand_template(std::string_view text, const ServiceLayout& layout) {
  const std::vector<std::pair<std::string, std::string>> placeholders{
      {"@PROGRAM@", layout.program},
      {"@FOLDER@", layout.directory},
      {"@FILE@", layout.config_file}};
  std::string result(text);
  for (const auto& [name, value] : placeholders) {
    for (auto at = result.find(name); at != std::string::npos; at = result.find(name, at)) {
      const std::string quoted = escape_specifiers(value);
      result.replace(at, name.size(), quoted);
      at += quoted.size();
    }
  }
  return result;
}

}  // namespace

bool ServiceAccount::can_edit(uid_t file_user, gid_t file_group, mode_t mode) const {
  return file_user == user || members_can_edit(file_group, mode);
}

bool ServiceAccount::members_can_edit(gid_t file_group, mode_t mode) const {
  return (mode & S_IWOTH) != 0 || (file_group == group && (mode & S_IWGRP) != 0);
}

std::optional<ServiceAccount> find_service_account() {
  const passwd* entry = ::getpwnam("skep");
  if (entry == nullptr) return std::nullopt;
  return ServiceAccount{entry->pw_uid, entry->pw_gid};
}

std::string service_home(const std::string& cluster) {
  return "/var/lib/skep/" + cluster;
}

std::string service_unit_name(const std::string& cluster) {
  return "skep-coordinator@" + cluster + ".service";
}

std::string service_credential_path(const std::string& cluster) {
  return "/etc/credstore/skep." + cluster;
}

std::vector<ServiceFile> service_files(const ServiceLayout& layout) {
  std::vector<ServiceFile> files;
  const auto add = [&](const std::string& path, std::string_view text, bool wanted) {
    files.push_back({path, wanted ? expand_template(text, layout) : ""});
  };
  const bool in_package = layout.program == kPackagedProgram;
  add("/etc/sysusers.d/skep.conf", packaged::kUsers, !in_package);
  add(kUnitDirectory + service_unit_name(""), packaged::kUnit, !in_package);
  const std::string drop_ins = kUnitDirectory + service_unit_name(layout.cluster) + ".d/";
  add(drop_ins + "local.conf", packaged::kLocalDropIn, layout.local);
  add(drop_ins + "credential.conf",
      layout.systemd_version >= kFirstSystemdWithCredentials ? packaged::kCredentialDropIn
                                                             : packaged::kCredentialCopyDropIn,
      layout.has_credential);
  return files;
}

}  // namespace skep::coordinator
