// Gives a fake program access to its host's files. In a power cut, the program must be stopped
// before its volume is unmounted.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace skep::fakes {

struct FakeVolume {
  std::function<std::optional<std::string>(const std::string& path)> text;
  std::function<void(const std::string& path, const std::string& text)> put;
  std::function<void(const std::string& path)> remove;
  /// Returns the names of the entries, or none if `path` is not a directory.
  std::function<std::vector<std::string>(const std::string& path)> list;
};

}  // namespace skep::fakes
