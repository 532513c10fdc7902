// Helpers for the steps of `skep serve --install` that use std::filesystem.

#pragma once

#include <filesystem>
#include <string>

#include "common/result.h"

namespace skep::coordinator {

inline Error filesystem_error(const std::string& what, const std::error_code& ec) {
  return Error{Code::Unavailable, what + ": " + ec.message()};
}

/// Lets the service's user enter `directory`, regardless of root's umask.
inline void make_traversable(const std::filesystem::path& directory, std::error_code& ec) {
  using std::filesystem::perms;
  std::filesystem::permissions(directory, perms::owner_all | perms::group_exec | perms::others_exec,
                               std::filesystem::perm_options::add, ec);
}

}  // namespace skep::coordinator
