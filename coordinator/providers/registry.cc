#include "coordinator/providers/registry.h"

#include <algorithm>
#include <array>
#include <vector>

#include "common/check.h"
#include "coordinator/providers/hosts/type.h"
#include "coordinator/providers/local/type.h"
#include "coordinator/providers/softlayer/type.h"

namespace skep::coordinator {

std::span<const ProviderType* const> provider_types() {
  static const std::array kTypes{&local_type(), &hosts_type(), &softlayer_type()};
  return kTypes;
}

const ProviderType& provider_type(std::string_view name) {
  const auto types = provider_types();
  const auto found = std::ranges::find(types, name, &ProviderType::name);
  CHECK(found != types.end(), "the provider is not in the registry");
  return **found;
}

config::Settings provider_settings(Config& config) {
  return provider_type(config.provider).settings(config);
}

ParsedConfig parse_config(const std::string& path, const std::string& text,
                          const options::FileSource& files) {
  const auto types = provider_types();
  const std::vector<const config::ProviderSchema*> schemas(types.begin(), types.end());
  return config::parse(path, text, schemas, files);
}

}  // namespace skep::coordinator
