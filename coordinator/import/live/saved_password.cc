#include "coordinator/import/live/saved_password.h"

#include "common/files.h"
#include "common/strings.h"
#include "coordinator/pki/import_login.h"

namespace skep::coordinator::live_import {
namespace {

/// Skep 1.0 kept the password here, on the line after the URL.
std::string old_password_path(const std::string& state_dir) {
  return state_dir + "/import.password";
}

}  // namespace

/// The URL must match, so that editing the record cannot send the password to another server.
Secret saved_password(const Source& source, const std::string& state_dir) {
  for (const auto& [id, spec] : read_import_logins(state_dir)) {
    if (Source{spec.user, spec.host, spec.port}.url() == source.url()) return spec.password;
  }
  const auto text = read_file(old_password_path(state_dir));
  const auto lines = split_lines(text ? text->value_or("") : "");
  return Secret(lines.size() == 2 && lines[0] == source.url() ? lines[1] : "");
}

Result<void> save_password(const Source& source, const std::string& state_dir) {
  // No spec has the ID 0.
  return store_import_login(state_dir, {0, source.host, source.port, source.user, source.password});
}

Result<void> forget_other_passwords(const std::string& state_dir, std::uint64_t id) {
  RETURN_IF_ERROR(remove_file(old_password_path(state_dir)));
  return remove_import_logins(state_dir, id);
}

}  // namespace skep::coordinator::live_import
