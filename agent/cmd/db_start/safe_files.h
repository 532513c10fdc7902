// Durable file operations for root in directories that belong to another user.
//
// Unlike those in common/files.h, they never follow a symbolic link in the last component of a
// path. All of them exit the program on an error.

#pragma once

#include <sys/stat.h>

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace skep::agent::db_start {

using FileStatus = struct stat;

struct Owner {
  uid_t user = 0;
  gid_t group = 0;
};

/// Returns nullopt if `path` does not exist.
std::optional<FileStatus> status_of(const std::string& path);

/// Returns the sorted names of the entries.
std::vector<std::string> list_names(const std::string& directory);

/// Visits everything below `directory`, in a stable order.
void visit_tree(const std::string& directory,
                const std::function<void(const std::string& path, const FileStatus&)>& visit);

/// Returns the first 64 KiB of a regular file, or nullopt if `path` is anything else.
std::optional<std::string> read_regular_file(const std::string& path);

/// Creates or replaces a file atomically.
void write_durably(const std::string& path, std::string_view text, std::optional<Owner> owner,
                   mode_t mode = 0640);

/// Removes a file or link if it exists.
void remove_durably(const std::string& path);

/// Renames a file or directory. It is an error if `to` exists.
void move_durably(const std::string& from, const std::string& to);

/// Creates a directory unless it exists.
void ensure_directory(const std::string& path);

}  // namespace skep::agent::db_start
