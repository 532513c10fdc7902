#include "coordinator/service/console/console.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/log.h"
#include "common/reasons/health.h"
#include "common/x509.h"
#include "coordinator/api/console/console_server.h"
#include "coordinator/api/console/token.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/inputs/console_certificate.h"
#include "coordinator/render/lists.h"
#include "coordinator/web/assets.h"

namespace skep::coordinator {

Result<void> Console::listen(const Binding& binding) {
  RETURN_IF_ERROR(ensure_console_token(directory_));
  if (listener_ && binding == binding_) return {};
  listener_.reset();
  ASSIGN_OR_RETURN(const auto tls, binding.certificate.empty()
                                       ? Result<TlsContext>(TlsContext())
                                       : make_tls_context(binding.certificate));
  const ConsoleSite site{console_assets(), feed_, directory_};
  auto listener = serve_console(binding.endpoint, site, tls);
  if (!listener && binding.or_free_port) {
    log::warn("console_port_in_use", {{"error", listener.error().message}});
    listener = serve_console("127.0.0.1:0", site, tls);
  }
  if (!listener) return std::move(listener).error();
  listener_ = std::move(*listener);
  binding_ = binding;
  const auto chain = x509::describe(binding.certificate.reveal());
  certificate_expiry_ = chain ? std::optional(chain->front().not_after) : std::nullopt;
  log::info("console_started", {{"url", console_url(listener_->endpoint(), binding.certificate)},
                                {"hint", "`skep ui` prints the link with the token"}});
  return {};
}

void Console::configure(const ConsoleConfig& config) {
  const std::string earlier_error = std::exchange(listen_error_, {});
  if (config.listen.empty()) {
    off_reason_ = {Code::Unavailable, "console.listen is off"};
    return listener_.reset();
  }
  const auto pem = read_console_certificate_copy(config, directory_);
  const bool is_default = config.listen == ConsoleConfig().listen;
  const Result<void> listening = pem ? listen({config.listen, is_default, *pem}) : pem.error();
  if (listening) return;
  listener_.reset();
  off_reason_ = listening.error();
  listen_error_ = off_reason_.message;
  if (listen_error_ != earlier_error)
    log::error("console_listen_failed", {{"error", listen_error_}});
}

std::optional<Utc> Console::certificate_expiry() const {
  return listener_ ? certificate_expiry_ : std::nullopt;
}

Result<Secret> Console::link() const {
  if (!listener_) return off_reason_;
  ASSIGN_OR_RETURN(const auto token, read_console_token(directory_));
  return Secret(console_url(listener_->endpoint(), binding_.certificate) +
                "#token=" + token.reveal());
}

void Console::update(const ClusterContext& context, const View& view,
                     const EventReader& read_last) {
  if (!listener_) return;
  // A service that cannot monitor answers with its last status.
  const auto failure =
      std::ranges::find(view.verdict.conditions, Reason::NotMonitored, &ActiveCondition::reason);
  if (failure != view.verdict.conditions.end()) return mark_stale(failure->message);
  const Tick now = SystemClock().now().tick;
  documents_.publish(view, directory_, feed_, now);
  feed_.mark_live(now);
  update_events(view, read_last);
  backups_.update(context, view, feed_, now);
}

void Console::mark_stale(const std::string& cause) {
  feed_.mark_stale("The status cannot be updated: " + sanitize(cause));
}

void Console::update_events(const View& view, const EventReader& read_last) {
  const auto newest = read_last(1);
  if (!newest) return;
  const std::int64_t number = newest->empty() ? 0 : newest->back().number;
  if (number == last_event_) return;
  auto events = read_last(kDefaultLineCount);
  if (!events) return;
  last_event_ = number;
  feed_.publish("events", [cluster = view.cluster, at = view.at, list = std::move(*events)] {
    return json_envelope("events", cluster, at, render_json(events_fields, list));
  });
}

}  // namespace skep::coordinator
