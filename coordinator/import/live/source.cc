#include "coordinator/import/live/source.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

/// The limit of MASTER_PASSWORD. MariaDB's own error would quote the password.
constexpr std::size_t kMaxPasswordBytes = 96;

bool is_control_character(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
}

bool is_name_character(char c) {
  return is_letter_digit_or("._-", c);
}

std::string percent_decode(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool escape = text[i] == '%' && i + 2 < text.size();
    const auto byte = parse_integer<std::uint8_t>(escape ? text.substr(i + 1, 2) : "", 16);
    decoded += byte ? static_cast<char>(*byte) : text[i];
    if (byte) i += 2;
  }
  return decoded;
}

std::string quote_option(std::string_view value) {
  std::string quoted = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

}  // namespace

std::string Source::address() const {
  return fmt::format("{}:{}", host, port);
}

std::string Source::url() const {
  std::string text = "mariadb://";
  for (const char c : user) {
    text += is_name_character(c) ? std::string(1, c)
                                 : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return text + "@" + address();
}

Result<Source> parse_source_url(std::string_view url) {
  const Error malformed{Code::Invalid, "--from needs a URL like mariadb://USER@HOST:3306"};
  if (!url.starts_with("mariadb://") && !url.starts_with("mysql://")) return malformed;
  url.remove_prefix(url.find("//") + 2);
  if (url.ends_with('/')) url.remove_suffix(1);
  const std::size_t at = url.rfind('@');
  if (at == std::string_view::npos) return malformed;
  if (contains(url.substr(at), "/"))
    return Error{Code::Invalid, "--from imports the whole server, so its URL names no database"};

  const std::string_view login = url.substr(0, at);
  const std::size_t colon = login.find(':');
  const auto address = split(url.substr(at + 1), ':');
  if (address.empty() || address.size() > 2) return malformed;
  Source source{.user = percent_decode(login.substr(0, colon)), .host = address[0]};
  if (colon != std::string_view::npos)
    source.password = Secret(percent_decode(login.substr(colon + 1)));
  if (address.size() == 2 && !parse_integer_into(address[1], source.port)) return malformed;
  if (source.user.empty() || std::ranges::any_of(source.user, is_control_character) ||
      source.host.empty() || !std::ranges::all_of(source.host, is_name_character))
    return malformed;
  if (source.host == "localhost" || source.host.starts_with("127."))
    return Error{Code::Invalid, "--from needs an address at which the nodes can reach the source"};
  return source;
}

Result<void> check_password(const Secret& password) {
  const std::string& text = password.reveal();
  if (text.size() <= kMaxPasswordBytes && std::ranges::none_of(text, is_control_character))
    return {};
  return Error{Code::Invalid, "replication needs a password of at most " +
                                  plural(kMaxPasswordBytes, "printable character")};
}

Secret client_option_file(const Source& source) {
  if (source.host.empty()) {
    return Secret(fmt::format(
        "[client]\nsocket=/run/mysqld/mysqld.sock\nuser={}\ndefault-character-set=utf8mb4\n"
        "skip-ssl\n",
        quote_option(source.user)));
  }
  return Secret(fmt::format(
      "[client]\nprotocol=tcp\nhost={}\nport={}\nuser={}\npassword={}\n"
      "default-character-set=utf8mb4\nssl\n{}\n",
      source.host, source.port, quote_option(source.user), quote_option(source.password.reveal()),
      source.ca.empty() ? "skip-ssl-verify-server-cert"
                        : fmt::format("ssl-verify-server-cert\nssl-ca={}", kSourceCaPath)));
}

}  // namespace skep::coordinator::live_import
