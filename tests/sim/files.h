// The file system interface for the models of programs.

#pragma once

#include <optional>
#include <string>
#include <vector>

namespace skep::sim {

class Files {
 public:
  virtual ~Files() = default;
  /// Returns nullopt if the file does not exist.
  virtual std::optional<std::string> read(const std::string& path) const = 0;
  /// Writes durably, creating parent directories as needed.
  virtual void write(const std::string& path, const std::string& text) = 0;
  virtual void remove(const std::string& path) = 0;  ///< Recursive.
  /// Returns the entry names, or nullopt if the directory does not exist.
  virtual std::optional<std::vector<std::string>> list(const std::string& directory) const = 0;
};

}  // namespace skep::sim
