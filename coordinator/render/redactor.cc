#include "coordinator/render/redactor.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kPemLineLength = 64;

void redact_value(std::string& text, const std::string& value) {
  for (auto at = text.find(value); at != std::string::npos; at = text.find(value, at)) {
    text.replace(at, value.size(), kRedacted);
    at += kRedacted.size();
  }
}

void redact_join_tokens(std::string& text) {
  constexpr std::string_view kPrefix = "SWMTKN-";
  for (auto at = text.find(kPrefix); at != std::string::npos; at = text.find(kPrefix, at))
    text.replace(at, text.find_first_of(" \n\"'\\", at) - at, kRedacted);
}

/// MariaDB logs a replicated statement that fails, including passwords that Skep does not know.
void redact_password_clauses(std::string& text) {
  const std::string lower = to_lower(text);
  for (const std::string_view clause : {"identified by", "identified via", "identified with",
                                        "set password", "password(", "password="}) {
    if (const auto at = lower.find(clause); at < text.size())
      text = text.substr(0, at + clause.size()) + " " + std::string(kRedacted);
  }
}

}  // namespace

Redactor::Redactor(std::vector<Secret> secrets) : secrets_(std::move(secrets)) {
  std::erase(secrets_, Secret{});
  // One secret may contain another.
  std::ranges::sort(secrets_, std::greater{}, [](const Secret& s) { return s.reveal().size(); });
}

std::string Redactor::redact(std::string text) {
  redact_private_keys(text);
  for (const Secret& secret : secrets_) redact_value(text, secret.reveal());
  redact_join_tokens(text);
  redact_password_clauses(text);
  return text;
}

void Redactor::redact_private_keys(std::string& text) {
  constexpr std::string_view kLabel = "PRIVATE KEY-----";
  if (const auto at = text.find(kLabel); at != std::string::npos) {
    in_private_key_ = !contains(text, "-----END");
    if (at + kLabel.size() < text.size())
      text.replace(at + kLabel.size(), std::string::npos, kRedacted);
  } else if (in_private_key_) {
    // A short line ends the key, so that a header without a footer cannot hide the rest of a log.
    const std::size_t last_word = text.rfind(' ') + 1;
    in_private_key_ = text.size() - last_word >= kPemLineLength;
    text.replace(last_word, std::string::npos, kRedacted);
  }
}

}  // namespace skep::coordinator
