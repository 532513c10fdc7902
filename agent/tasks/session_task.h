// The base of tasks that are a dialogue with MariaDB, on connections that stay open.

#pragma once

#include <optional>
#include <string>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/tasks/task.h"
#include "common/job_account.h"

namespace skep::agent::tasks {

/// For a statement that reads or writes a whole table, and shows no progress. That is enough for a
/// terabyte at 2 MB/s.
inline constexpr Duration kWholeTableTimeout = std::chrono::weeks(1);

/// Returns `sql` for a session on this node's member, with kWholeTableTimeout. The session belongs
/// to a job account with `grants`, or to root if there are none.
inline RunInSession in_long_session(std::string session, std::string sql, Grants grants = {}) {
  return {std::move(session), std::string(database::kSocket), std::move(sql), kWholeTableTimeout,
          std::move(grants)};
}

/// `Derived` is a chain of handlers that begins with its start(). Each sends statements and names
/// the handler of their result.
template <typename Derived>
class SessionTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) final {
    auto& self = static_cast<Derived&>(*this);
    const auto awaited = std::exchange(awaited_, std::nullopt);
    if (!awaited) return (self.*handler_)(input, Rows{});
    // Each effect is short, so that a long statement does not delay the node's next task.
    if (input.result && std::holds_alternative<Done>(*input.result))
      return send({.session = awaited->session}, handler_);
    return (self.*handler_)(input, as<Rows>(input.result));
  }

  std::vector<Effect> cleanup() const override { return {CloseSessions{}}; }

 protected:
  using Handler = Result<Step> (Derived::*)(const TaskInput&, const Result<Rows>&);

  /// If `statements` do not wait for their result, the handler gets no rows.
  Result<Step> send(RunInSession statements, Handler handler) {
    handler_ = handler;
    if (statements.wait > Duration{0}) awaited_ = statements;
    return Execute{activity_, std::move(statements)};
  }

  /// For steps other than statements. The handler finds the result in its TaskInput.
  Result<Step> take(Step step, Handler handler) {
    handler_ = handler;
    return step;
  }

  Result<Step> execute(Effect effect, Handler handler) {
    return take(Execute{activity_, std::move(effect)}, handler);
  }

  Result<Step> rest(Duration duration, Handler handler) {
    return take(Sleep{activity_, duration}, handler);
  }

  void set_activity(std::string activity) { activity_ = std::move(activity); }

 private:
  friend Derived;
  SessionTask() = default;

  Handler handler_ = &Derived::start;
  std::optional<RunInSession> awaited_;
  std::string activity_ = "connecting to MariaDB";
};

}  // namespace skep::agent::tasks
