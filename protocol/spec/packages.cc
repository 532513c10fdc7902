#include "protocol/spec/packages.h"

#include "common/strings.h"

namespace skep::protocol {

std::string version_for(const std::vector<EngineVersion>& versions, const std::string& system) {
  for (const EngineVersion& entry : versions) {
    if (entry.system.empty() || entry.system == system) return entry.version;
  }
  return "";
}

bool is_too_new_for_classic(const std::string& version) {
  return parse_leading_integer<int>(version) > parse_leading_integer<int>(kLastClassicEngine);
}

std::map<std::string, std::string> proxy_environment(const HttpProxySpec& proxy,
                                                     std::vector<std::string> direct) {
  if (proxy.url.empty()) return {};
  direct.insert(direct.begin(), {"localhost", "127.0.0.1"});
  direct.insert(direct.end(), proxy.no_proxy.begin(), proxy.no_proxy.end());
  return {{"http_proxy", proxy.url.reveal()},
          {"https_proxy", proxy.url.reveal()},
          {"no_proxy", join(direct, ",")}};
}

}  // namespace skep::protocol
