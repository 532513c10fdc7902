#include "agent/runtime/executor/abandoned_sql.h"

#include <cstddef>
#include <cstdint>
#include <functional>

#include "common/strings.h"

namespace skep::agent::executor {
namespace {

constexpr std::size_t kMaxFinishedBatches = 1'000;

}  // namespace

std::string batch_comment(const std::vector<std::string>& statements) {
  std::string shape;
  for (const std::string& statement : statements) {
    bool quoted = false;  // quote_string() writes a quote as two.
    for (const char c : statement) {
      if (c == '\'') {
        quoted = !quoted;
      } else if (!quoted && (c < '0' || c > '9')) {
        shape += c;
      }
    }
  }
  const auto hash = static_cast<std::uint32_t>(std::hash<std::string>{}(shape));
  return "/* skep " + std::to_string(hash) + " */ ";
}

std::string_view abandoning_user(const std::vector<std::string>& session, std::string_view comment,
                                 Duration timeout) {
  enum Column : std::uint8_t { User = 1, Seconds = 5, Statement = 7 };
  if (session.size() <= Statement || !session[Statement].starts_with(comment)) return {};
  const std::chrono::seconds elapsed(parse_integer<std::uint32_t>(session[Seconds]).value_or(0));
  if (elapsed < std::chrono::floor<std::chrono::seconds>(timeout)) return {};
  return session[User];
}

bool FinishedBatches::take(const std::string& server, const std::string& comment) {
  const std::scoped_lock lock(mutex_);
  return batches_.erase(comment + server) > 0;
}

void FinishedBatches::add(const std::string& server, const std::string& comment) {
  const std::scoped_lock lock(mutex_);
  if (batches_.size() >= kMaxFinishedBatches) batches_.clear();
  batches_.insert(comment + server);
}

FinishedBatches& finished_batches() {
  static FinishedBatches batches;
  return batches;
}

}  // namespace skep::agent::executor
