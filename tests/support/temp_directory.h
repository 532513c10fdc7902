// A temporary directory that is removed on destruction.

#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>

namespace skep::test {

class TempDirectory {
 public:
  TempDirectory() {
    std::string name = std::filesystem::temp_directory_path() / "skep-test-XXXXXX";
    path_ = ::mkdtemp(name.data());
  }
  TempDirectory(const TempDirectory&) = delete;
  TempDirectory& operator=(const TempDirectory&) = delete;
  /// Does not descend into mounts, which may expose directories of the host.
  ~TempDirectory() {
    const std::string command = "rm -rf --one-file-system '" + path_ + "'";
    [[maybe_unused]] const int status = std::system(command.c_str());
  }

  const std::string& path() const { return path_; }
  std::string operator/(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_;
};

}  // namespace skep::test
