// The files, directories and mounts of a FakeHost.
//
// Files under a mount point belong to the mounted file system, so they disappear and reappear with
// the mount. A power cut removes all mounts and the contents of /run.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace skep::fakes {

class FakeFiles {
 public:
  struct Mount {
    std::string target;
    std::string root;  // The mounted subtree, such as "/" or "/docker".
    std::string type;
    std::string source;
    std::string uuid;  // The file system's UUID.
  };

  FakeFiles();

  std::optional<std::string> text(const std::string& path) const;
  void put(const std::string& path, const std::string& text);  // Creates parent directories.
  void remove(const std::string& path);
  void make_directory(const std::string& path);
  /// Atomically moves a file or directory tree. Returns false if `from` does not exist.
  bool rename(const std::string& from, const std::string& to);
  /// Removes a tree, or only every second file if `interrupted`.
  void remove_tree(const std::string& path, bool interrupted);
  bool is_directory(const std::string& path) const;
  /// Returns the sorted entries, or nullopt if the directory does not exist.
  std::optional<std::vector<std::string>> list(const std::string& path) const;

  void link(const std::string& path, const std::string& to) { links_[path] = to; }
  std::optional<std::string> link_at(const std::string& path) const;
  const std::map<std::string, std::string>& links() const { return links_; }

  void mount(const Mount& mount) { mounts_.push_back(mount); }
  void unmount(const std::string& target);
  const Mount* mounted_at(const std::string& target) const;
  const Mount* containing_mount(const std::string& path) const;
  bool mounted_from(const std::string& source) const;
  std::string mountinfo() const;
  /// Returns whether a file system has this directory, regardless of whether it is mounted.
  bool has_directory(const std::string& uuid, const std::string& path) const;
  /// Erases everything on a file system, as mkfs does. Returns whether it held any file.
  bool erase_file_system(const std::string& uuid);

  void power_cut();

  /// Returns all files and directories that survive a power cut, as text for comparison.
  std::string durable_state() const;

 private:
  /// Returns "/etc/hosts" for a path on the root file system, and "<uuid>:/data/x" on others.
  std::string storage_key(const std::string& path) const;

  std::map<std::string, std::string> texts_;  // By storage_key().
  std::set<std::string> directories_;         // By storage_key().
  std::map<std::string, std::string> links_;
  std::vector<Mount> mounts_;
};

}  // namespace skep::fakes
