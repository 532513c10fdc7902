#include "coordinator/runtime/service/installation.h"

#include <string_view>

#include "coordinator/runtime/service/packaged.h"

namespace skep::coordinator {
namespace {

constexpr const char* kUnitDirectory = "/etc/systemd/system/";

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

std::string service_home(const std::string& cluster) {
  return "/var/lib/skep/" + cluster;
}

std::string service_unit_name(const std::string& cluster) {
  return "skep-coordinator@" + cluster + ".service";
}

std::vector<ServiceFile> service_files(const ServiceLayout& layout) {
  std::vector<ServiceFile> files{{"/etc/sysusers.d/skep.conf", std::string(packaged::kUsers)},
                                 {std::string(kUnitDirectory) + "skep-coordinator@.service",
                                  expand_template(packaged::kUnit, layout)}};
  if (layout.local) {
    files.push_back({kUnitDirectory + service_unit_name(layout.cluster) + ".d/local.conf",
                     expand_template(packaged::kLocalDropIn, layout)});
  }
  return files;
}

}  // namespace skep::coordinator
