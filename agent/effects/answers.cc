#include "agent/effects/answers.h"

namespace skep::agent {
namespace {

constexpr std::size_t kWordsMax = 400;

std::string last_of(std::string_view view, std::size_t most) {
  while (!view.empty() && (view.back() == '\n' || view.back() == ' ')) view.remove_suffix(1);
  if (view.size() > most) view.remove_prefix(view.size() - most);
  return std::string(view);
}

}  // namespace

Result<std::string> output_of(const Answer& answer) {
  auto tool = as<ToolEnded>(answer);
  if (!tool) return std::move(tool).error();
  if (tool->status == 0) return std::move(tool->out);
  const std::string said = last_of(tool->err.empty() ? tool->out : tool->err, kWordsMax);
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
  const std::string whole = last_of(body, body.size());
  if (!whole.starts_with(kHead) || !whole.ends_with(kTail)) return last_of(whole, kWordsMax);
  std::string message;
  for (std::size_t at = kHead.size(); at < whole.size() - kTail.size(); ++at) {
    const bool escaped = whole[at] == '\\';
    if (escaped) ++at;
    message += escaped && whole[at] == 'n' ? ' ' : whole[at];
  }
  return last_of(message, kWordsMax);
}

Result<std::optional<std::string_view>> body_of(const Answer& answer) {
  const auto* http = answer ? std::get_if<HttpEnded>(&*answer) : nullptr;
  if (http == nullptr) return as<HttpEnded>(answer).error();
  if (http->status == 404) return std::optional<std::string_view>{};
  if (http->status >= 200 && http->status < 300) return std::optional<std::string_view>(http->body);
  return Error{Code::Unavailable,
               "status " + std::to_string(http->status) + ": " + said_by_engine(http->body)};
}

Effect look_whether_it_stood() {
  return ListFolder{.path = std::string(kConsulData)};
}

bool stood_here(const Answer& consul_data) {
  const auto data = as<FolderListed>(consul_data);
  return data && data->names && !data->names->empty();
}

}  // namespace skep::agent
