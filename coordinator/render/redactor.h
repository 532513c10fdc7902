// Removes secrets from logs and other text that an operator may pass on. Pure.
//
// Skep never logs a secret, but MariaDB, Consul and Docker may quote one in an error.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/secret.h"

namespace skep::coordinator {

inline constexpr std::string_view kRedacted = "[secret]";

class Redactor {
 public:
  explicit Redactor(std::vector<Secret> secrets);

  /// Replaces these with kRedacted: the given secrets, private keys in PEM, swarm join tokens, and
  /// the rest of the text after an SQL clause that introduces a password. Pass a log's lines in
  /// order, because a private key spans several.
  std::string redact(std::string text);

 private:
  void redact_private_keys(std::string& text);

  std::vector<Secret> secrets_;
  bool in_private_key_ = false;
};

}  // namespace skep::coordinator
