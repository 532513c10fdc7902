#include "coordinator/providers/softlayer/credentials.h"

#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <map>
#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/json.h"
#include "common/processes.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {
namespace {

Error bad_credentials(const std::string& problem) {
  return {Code::Denied, "credentials: " + problem, Reason::CredentialsUnavailable};
}

/// A line break would allow HTTP header injection.
bool is_single_line(const std::string& text) {
  return std::ranges::none_of(
      text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
}

Result<Credentials> from_environment() {
  const char* user = std::getenv("SL_USERNAME");
  const char* key = std::getenv("SL_API_KEY");
  if (user == nullptr || key == nullptr || *user == '\0' || *key == '\0') {
    Error error = bad_credentials("set both SL_USERNAME and SL_API_KEY");
    error.explanation.fix = {"With sudo, use `sudo --preserve-env=SL_USERNAME,SL_API_KEY skep`."};
    return error;
  }
  return parse_credentials("username = " + std::string(user) + "\napi_key = " + key + "\n",
                           "SL_USERNAME and SL_API_KEY");
}

Result<Credentials> from_command(const std::vector<std::string>& argv) {
  Command command{
      .argv = argv, .timeout = kCredentialCommandTimeout, .max_output = kMaxCredentialsSize};
  command.inherit_environment = true;
  // Never quote the command's output, even stderr: it may contain the key.
  auto result = run(command);
  if (!result) return bad_credentials(result.error().message);
  if (result->status != 0) {
    return bad_credentials(argv.front() + " exited with status " + std::to_string(result->status));
  }
  return parse_credentials(result->out, argv.front());
}

}  // namespace

Result<Credentials> parse_credentials(std::string_view text, const std::string& source) {
  std::map<std::string, std::string, std::less<>> values;
  while (!text.empty()) {
    const auto end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    const auto equals = line.find('=');
    if (equals == std::string_view::npos) continue;
    values[trim(line.substr(0, equals))] = without_quotes(trim(line.substr(equals + 1)));
  }
  Credentials found;
  if (const auto iam = values.find("iam_api_key"); iam != values.end() && !iam->second.empty()) {
    found = {.user = "apikey", .key = Secret(iam->second), .uses_iam = true};
  } else {
    found = {.user = values["username"], .key = Secret(values["api_key"])};
  }
  if (found.user.empty() || found.key.empty()) {
    return bad_credentials(source + " must provide username and api_key, or iam_api_key");
  }
  const bool valid = is_single_line(found.user) && is_single_line(found.key.reveal()) &&
                     found.user.find(':') == std::string::npos;
  if (!valid)
    return bad_credentials(source + ": the user name or key contains an invalid character");
  return found;
}

Secret format_credentials(const Credentials& credentials) {
  const std::string key = "api_key = \"" + credentials.key.reveal() + "\"\n";
  if (credentials.uses_iam) return Secret("iam_" + key);
  return Secret("username = \"" + credentials.user + "\"\n" + key);
}

Result<Credentials> load_credentials(const CredentialSource& source) {
  // A core dump would contain the key.
  constexpr rlimit kNone{.rlim_cur = 0, .rlim_max = 0};
  if (::setrlimit(RLIMIT_CORE, &kNone) != 0) {
    return Error{Code::Internal, std::string("setrlimit: ") + std::strerror(errno)};
  }
  if (source.environment) return from_environment();
  if (!source.command.empty()) return from_command(source.command);
  auto text = read_file(source.file, kMaxCredentialsSize);
  if (!text) return bad_credentials(text.error().message);
  if (!*text) return bad_credentials(source.file + ": no such file");
  return parse_credentials(**text, source.file);
}

Result<Token> parse_token(const HttpReply& reply, Tick now) {
  constexpr std::int64_t kMaxLifetimeSeconds = 86'400;
  if (reply.delivery != Delivery::Answered) {
    return Error{Code::Unavailable, "cannot reach the IAM token service: " + reply.message};
  }
  const auto value = parse_json(reply.body);
  if (!value || reply.status != 200) {
    const bool denied = reply.status >= 400 && reply.status < 500;
    return Error{denied ? Code::Denied : Code::Unavailable,
                 "the IAM token request failed with HTTP status " + std::to_string(reply.status)};
  }
  const std::int64_t seconds =
      std::clamp<std::int64_t>(json_int(*value, "expires_in"), 0, kMaxLifetimeSeconds);
  Token token{.bearer = Secret(json_string(*value, "access_token")),
              .refresh = Secret(json_string(*value, "refresh_token")),
              .expires_at = now + Duration(seconds * 1000)};
  if (token.bearer.empty() || !is_single_line(token.bearer.reveal())) {
    return Error{Code::Unavailable, "the IAM token service returned no valid token"};
  }
  return token;
}

}  // namespace skep::coordinator::softlayer
