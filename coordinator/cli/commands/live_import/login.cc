#include "coordinator/cli/commands/live_import/login.h"

#include <utility>

#include "common/files.h"
#include "common/strings.h"
#include "coordinator/cli/passphrase.h"
#include "coordinator/pki/import_login.h"

namespace skep::coordinator::live_import {
namespace {

/// Skep 1.0 kept the password here, on the line after the URL.
std::string old_password_path(const std::string& state_dir) {
  return state_dir + "/import.password";
}

/// The URL must match, so that editing the record cannot send the password to another server.
Secret saved_password(const Source& source, const std::string& state_dir) {
  for (const auto& [id, spec] : read_import_logins(state_dir)) {
    if (Source{spec.user, spec.host, spec.port}.url() == source.url()) return spec.password;
  }
  const auto text = read_file(old_password_path(state_dir));
  const auto lines = split_lines(text ? text->value_or("") : "");
  return Secret(lines.size() == 2 && lines[0] == source.url() ? lines[1] : "");
}

Secret find_password(const Source& source, const ImportOptions& options,
                     const std::string& state_dir) {
  if (!options.password_file.empty()) return first_line_of_file(options.password_file);
  if (!source.password.empty()) return source.password;
  if (Secret saved = saved_password(source, state_dir); !saved.empty()) return saved;
  return prompt_without_echo(("Password for " + source.url() + ": ").c_str());
}

}  // namespace

Result<Source> complete_login(Source source, const ImportOptions& options,
                              const std::string& state_dir) {
  if (!options.ca_file.empty()) {
    const auto text = read_file(options.ca_file, mib(1));
    source.ca = text ? text->value_or("") : "";
    if (!contains(source.ca, "BEGIN CERTIFICATE") || contains(source.ca, "PRIVATE KEY"))
      return Error{Code::Invalid, options.ca_file + " must be a file of PEM certificates only"};
  }
  source.password = find_password(source, options, state_dir);
  if (source.password.empty()) {
    return Error{Code::Invalid, options.password_file.empty()
                                    ? "the source's password is missing; pass --password-file FILE"
                                    : "cannot read a password from " + options.password_file};
  }
  RETURN_IF_ERROR(check_password(source.password));
  return source;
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
