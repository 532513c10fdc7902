#pragma once

#include <span>
#include <string_view>

namespace skep::coordinator {

/// A static file of the web console. It contains no cluster data.
struct Asset {
  std::string_view path;     ///< The URL path, such as "/index.html".
  std::string_view type;     ///< The value of the Content-Type header.
  std::string_view content;  ///< Not compressed.
};

/// Returns all files of the console. build.js generates the definition.
std::span<const Asset> console_assets();

}  // namespace skep::coordinator
