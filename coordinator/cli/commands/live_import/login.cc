#include "coordinator/cli/commands/live_import/login.h"

#include <utility>

#include "common/files.h"
#include "common/strings.h"
#include "coordinator/cli/passphrase.h"
#include "coordinator/import/live/saved_password.h"

namespace skep::coordinator::live_import {
namespace {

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

}  // namespace skep::coordinator::live_import
