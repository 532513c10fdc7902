// The section `classic` of skep.yaml.

#pragma once

#include <string>

namespace skep::coordinator {

inline constexpr const char* kNoManagerImage = "none";

struct ClassicConfig {
  std::string manager_image = kNoManagerImage;  // As written: a name, a path or "none".
  std::string manager_archive{};                // The file, if `manager_image` is a path.

  bool has_managers() const { return manager_image != kNoManagerImage; }
};

}  // namespace skep::coordinator
