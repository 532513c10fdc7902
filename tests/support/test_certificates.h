// Creates real certificates with the openssl program.

#pragma once

#include <string>
#include <vector>

#include "common/check.h"
#include "common/files.h"
#include "common/processes.h"
#include "common/strings.h"
#include "common/x509.h"
#include "tests/support/temp_directory.h"

namespace skep::test {

/// Returns an identity that is its own authority and is valid for a day. `options` are further
/// arguments for `openssl req`, separated by spaces.
inline x509::Identity self_signed(const std::string& options = "") {
  const TempDirectory directory;
  std::vector<std::string> argv = split_fields(
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1 -subj /CN=db " +
      options);
  argv.insert(argv.end(), {"-keyout", directory / "key", "-out", directory / "cert"});
  CHECK(run({.argv = argv}).has_value(), "cannot run openssl");
  const std::string certificate = read_file(directory / "cert")->value();
  return {certificate, certificate, Secret(read_file(directory / "key")->value())};
}

}  // namespace skep::test
