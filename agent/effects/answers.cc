#include "agent/effects/answers.h"

#include "common/reason.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

constexpr std::size_t kMaxErrorTextBytes = 400;

/// Source: MariaDB manual, "MariaDB Error Code Reference".
Reason sql_error_reason(unsigned number) {
  switch (number) {
    case 1040:  // ER_CON_COUNT_ERROR
      return Reason::SqlTooManyConnections;
    case 1045:  // ER_ACCESS_DENIED_ERROR
    case 1698:  // ER_ACCESS_DENIED_NO_PASSWORD_ERROR
      return Reason::SqlAccessDenied;
    case 1049:  // ER_BAD_DB_ERROR
    case 1146:  // ER_NO_SUCH_TABLE
      return Reason::SqlTableMissing;
    default:
      return Reason::None;
  }
}

}  // namespace

Result<std::string> output_of(const Answer& answer) {
  auto tool = as<ToolEnded>(answer);
  if (!tool) return std::move(tool).error();
  if (tool->status == 0) return std::move(tool->out);
  const std::string said =
      last_bytes(trim_right(tool->err.empty() ? tool->out : tool->err), kMaxErrorTextBytes);
  return Error{Code::Unavailable, "exit status " + std::to_string(tool->status) + ": " + said};
}

Result<std::optional<std::string>> text_of(const Answer& answer) {
  const auto* file = answer ? std::get_if<FileRead>(&*answer) : nullptr;
  if (file == nullptr) return as<FileRead>(answer).error();
  return file->text;
}

std::string said_by_engine(std::string_view body) {
  constexpr std::string_view kHead = R"({"message":")";
  constexpr std::string_view kTail = R"("})";
  const std::string whole = trim_right(body);
  if (!whole.starts_with(kHead) || !whole.ends_with(kTail))
    return last_bytes(whole, kMaxErrorTextBytes);
  std::string message;
  for (std::size_t at = kHead.size(); at < whole.size() - kTail.size(); ++at) {
    const bool escaped = whole[at] == '\\';
    if (escaped) ++at;
    message += escaped && whole[at] == 'n' ? ' ' : whole[at];
  }
  return last_bytes(trim_right(message), kMaxErrorTextBytes);
}

Result<std::optional<std::string_view>> body_of(const Answer& answer) {
  const auto* http = answer ? std::get_if<HttpEnded>(&*answer) : nullptr;
  if (http == nullptr) return as<HttpEnded>(answer).error();
  if (http->status == 404) return std::optional<std::string_view>{};
  if (http->status >= 200 && http->status < 300) return std::optional<std::string_view>(http->body);
  return Error{Code::Unavailable,
               "status " + std::to_string(http->status) + ": " + said_by_engine(http->body)};
}

bool http_error_contains(const Answer& answer, std::string_view text) {
  const auto* http = answer ? std::get_if<HttpEnded>(&*answer) : nullptr;
  return http != nullptr && !body_of(answer) && http->body.find(text) != std::string::npos;
}

Error sql_error(unsigned number, std::string_view text) {
  return {Code::Unavailable, std::to_string(number) + " " + std::string(text),
          sql_error_reason(number)};
}

Effect look_whether_it_stood() {
  return ListFolder{.path = std::string(kConsulData)};
}

bool stood_here(const Answer& consul_data) {
  const auto data = as<FolderListed>(consul_data);
  return data && data->names && !data->names->empty();
}

}  // namespace skep::agent
