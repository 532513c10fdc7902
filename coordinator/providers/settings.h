// Typed access to Config::provider_settings and NodeConfig::provider_settings.

#pragma once

#include <any>

namespace skep::coordinator {

/// Returns the T in `settings`, or a default T if there is none. A node that is no longer in
/// skep.yaml has none.
template <typename T>
const T& settings_as(const std::any& settings) {
  static const T kDefaults{};
  const T* stored = std::any_cast<T>(&settings);
  return stored != nullptr ? *stored : kDefaults;
}

/// Like the above, but stores the default so that the caller can change it.
template <typename T>
T& settings_as(std::any& settings) {
  T* stored = std::any_cast<T>(&settings);
  return stored != nullptr ? *stored : settings.emplace<T>();
}

}  // namespace skep::coordinator
