#include "agent/effects/results.h"

#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr std::size_t kMaxErrorTextBytes = 400;

/// Source: MariaDB manual, "MariaDB Error Code Reference".
ReasonCode sql_error_reason(unsigned number) {
  switch (number) {
    case 1040:  // ER_CON_COUNT_ERROR
      return Reason::SqlTooManyConnections;
    case 1045:  // ER_ACCESS_DENIED_ERROR
    case 1130:  // ER_HOST_NOT_PRIVILEGED
    case 1142:  // ER_TABLEACCESS_DENIED_ERROR
    case 1698:  // ER_ACCESS_DENIED_NO_PASSWORD_ERROR
    case 1820:  // ER_MUST_CHANGE_PASSWORD
    case 1862:  // ER_MUST_CHANGE_PASSWORD_LOGIN
    case 4151:  // ER_ACCOUNT_HAS_BEEN_LOCKED
      return Reason::SqlAccessDenied;
    case 1049:  // ER_BAD_DB_ERROR
    case 1146:  // ER_NO_SUCH_TABLE
    case 1176:  // ER_KEY_DOES_NOT_EXISTS, from base_table() in agent/clients/own_table.h
      return Reason::SqlTableMissing;
    default:
      return Reason::None;
  }
}

}  // namespace

Result<std::string> tool_output(const EffectResult& result) {
  ASSIGN_OR_RETURN(auto tool, as<ToolResult>(result));
  if (tool.status == 0) return std::move(tool.out);
  const std::string output =
      last_bytes(trim_right(tool.err.empty() ? tool.out : tool.err), kMaxErrorTextBytes);
  return Error{Code::Unavailable, "exit status " + std::to_string(tool.status) + ": " + output};
}

Result<std::optional<std::string>> file_text(const EffectResult& result) {
  const auto* file = result ? std::get_if<FileContents>(&*result) : nullptr;
  if (file == nullptr) return as<FileContents>(result).error();
  return file->text;
}

std::string docker_error_message(std::string_view body) {
  constexpr std::string_view kPrefix = R"({"message":")";
  constexpr std::string_view kSuffix = R"("})";
  const std::string trimmed = trim_right(body);
  if (!trimmed.starts_with(kPrefix) || !trimmed.ends_with(kSuffix))
    return last_bytes(trimmed, kMaxErrorTextBytes);
  std::string message;
  for (std::size_t at = kPrefix.size(); at < trimmed.size() - kSuffix.size(); ++at) {
    const bool escaped = trimmed[at] == '\\';
    if (escaped) ++at;
    message += escaped && trimmed[at] == 'n' ? ' ' : trimmed[at];
  }
  return last_bytes(trim_right(message), kMaxErrorTextBytes);
}

Result<std::optional<std::string_view>> http_body(const EffectResult& result) {
  const auto* http = result ? std::get_if<HttpResult>(&*result) : nullptr;
  if (http == nullptr) return as<HttpResult>(result).error();
  if (http->status == 404) return std::optional<std::string_view>{};
  if (http->status >= 200 && http->status < 300) return std::optional<std::string_view>(http->body);
  return Error{Code::Unavailable,
               "status " + std::to_string(http->status) + ": " + docker_error_message(http->body)};
}

bool http_error_contains(const EffectResult& result, std::string_view text) {
  const auto* http = result ? std::get_if<HttpResult>(&*result) : nullptr;
  return http != nullptr && !http_body(result) && http->body.find(text) != std::string::npos;
}

Error sql_error(unsigned number, std::string_view text) {
  return {Code::Unavailable, std::to_string(number) + " " + std::string(text),
          sql_error_reason(number)};
}

Effect probe_consul_data() {
  return ListDirectory{.path = std::string(kConsulDataPath)};
}

bool has_joined_quorum(const EffectResult& consul_data) {
  const auto data = as<DirectoryListing>(consul_data);
  return data && data->names && !data->names->empty();
}

}  // namespace skep::agent
