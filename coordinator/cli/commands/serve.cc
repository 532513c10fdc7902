// skep serve: the coordinator, kept running: it watches, and makes the changes that others ask for.

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "common/backoff.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/log.h"
#include "common/notify.h"
#include "common/random.h"
#include "common/reason.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "common/time.h"
#include "coordinator/api/http/http_server.h"
#include "coordinator/api/http/metrics.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/serve_install.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/limits.h"
#include "coordinator/runtime/service/alert_dispatcher.h"
#include "coordinator/runtime/service/alerts.h"
#include "coordinator/runtime/service/installation.h"
#include "coordinator/runtime/service/operation_tracker.h"
#include "coordinator/runtime/service/without_ledger.h"

namespace skep::coordinator {
namespace {

/// A watch that came to its end (a ledger on a full disk, a port in use) is begun again after this.
constexpr Duration kWatchAgain{5'000};
/// One that lasts so long is well again.
constexpr Duration kWatchHolds{20'000};
/// A new watch has seen by then what a former one had told of: how fast a volume fills.
constexpr Duration kHealthKnown{600'000};

constexpr const char* kGroup = "skep";

/// Members of the group skep may ask, where there is one and we may let them in.
Access access_here() {
  const group* entry = ::getgrnam(kGroup);
  if (entry == nullptr) return {};
  const bool ours = ::geteuid() == 0 || ::getegid() == entry->gr_gid;
  return ours ? Access{.group = entry->gr_gid} : Access{};
}

std::string user_name(std::uint32_t user) {
  const passwd* entry = ::getpwuid(user);
  return entry != nullptr ? entry->pw_name : std::to_string(user);
}

std::string notify_socket() {
  const char* path = std::getenv("NOTIFY_SOCKET");
  return path == nullptr ? "" : path;
}

std::unique_ptr<Messenger> messenger_for(const WatchConfig& wanted) {
  std::vector<std::unique_ptr<Herald>> heralds;
  if (!wanted.webhook.empty()) heralds.push_back(make_webhook(wanted.webhook));
  if (!wanted.command.empty()) heralds.push_back(make_command(wanted.command));
  return std::make_unique<Messenger>(std::move(heralds));
}

/// A new node's key in somebody's home is none to the service's own user.
std::optional<Error> lacks_key(const ClusterContext& context, const Ledger& ledger) {
  std::error_code problem;
  for (const NodeConfig& node : context.config.nodes) {
    const bool known = ledger.has(fact::kAgentKey.of(node.name));
    if (known || node.key.empty() || std::filesystem::exists(node.key, problem)) continue;
    return Error{Code::Refused,
                 node.name.value + ": the service finds no " + node.key + "; stop it and run " +
                     "`skep serve --install` again, which takes the keys along",
                 Reason::SshKeyMissing};
  }
  return std::nullopt;
}

/// One run after the other until TERM: the change that was asked for, else a watch.
class Service {
 public:
  /// What `messenger` has not told yet is told.
  Service(const Invocation& invocation, const ClusterContext& context, Seat& seat, Ledger& ledger,
          std::unique_ptr<Messenger> messenger)
      : invocation_(invocation),
        context_(context),
        seat_(seat),
        ledger_(ledger),
        desk_(ledger.facts()),
        alerts_(ledger.facts()),
        notify_(notify_socket()),
        messenger_(std::move(messenger)) {
    seat_.take_changes(
        [this](const Question& question, const Peer& peer) { return answer(question, peer); });
    seat_.show(ledger_);
    tell_others(applied_config(context).watch);
  }

  Result<void> serve() {
    while (!interrupted()) {
      if (desk_.change() == nullptr) {
        watch();
      } else if (auto made = make(*desk_.change()); !made) {
        return made;
      }
    }
    notify_.stopping();
    return forget_untold();
  }

 private:
  Json answer(const Question& question, const Peer& peer) {
    if (const auto* one = std::get_if<AskProgress>(&question)) return desk_.progress(one->number);
    if (const auto* one = std::get_if<AskInterrupt>(&question)) {
      desk_.interrupt(one->number);
      return {{"accepted", true}};
    }
    const auto* asked = std::get_if<AskChange>(&question);
    if (asked == nullptr) return {{"error", "not known here"}};
    if (desk_.change() != nullptr) {
      Holder holder = desk_.change()->holder;
      if (view_) holder.doing = doing_in_words(*view_);
      return {{"held", encode_holder(holder)}};
    }
    if (std::string words = reads_another(*asked); !words.empty()) {
      return {{"refused", words}};
    }
    Holder holder = this_process("", SystemClock().now().utc);
    holder.pid = peer.pid;
    holder.user = user_name(peer.user);
    auto facts = desk_.take(*asked, holder);
    if (!facts) return {{"failed", facts.error().message}};
    const auto synced = ledger_.put(*facts);
    desk_.taken(synced.has_value());
    if (!synced) return {{"failed", "the ledger: " + synced.error().message}};
    log::info("change_taken", {{"number", desk_.change()->number},
                               {"what", desk_.change()->holder.command},
                               {"user", holder.user}});
    return {{"number", desk_.change()->number}};
  }

  /// The change would be made by our file.  Empty: it is the one that the asker read.
  std::string reads_another(const AskChange& asked) const {
    std::error_code problem;
    const std::string file = std::filesystem::absolute(context_.file, problem).string();
    const auto text = read_file(file, kConfigMax);
    const bool same = text && *text && sha256(**text) == asked.yaml;
    if (asked.yaml.empty() || same) return {};
    return "the service goes by " + file +
           ", which differs from the file given here; nothing was changed. Edit that one, or stop "
           "the service and run `skep serve --install` here, which takes this one along";
  }

  /// Where the YAML says so; that one of them cannot be is in the log, and holds up nothing.
  void tell_others(const WatchConfig& wanted) {
    if (told_by_ && *told_by_ == wanted) return;
    told_by_ = wanted;
    const std::vector<std::string> waiting = messenger_->end();
    messenger_ = messenger_for(wanted);
    for (const std::string& json : waiting) messenger_->send(json);
    web_.reset();
    if (wanted.metrics.empty()) return;
    auto web = listen_http(wanted.metrics);
    if (!web) return log::error("metrics_not_served", {{"why", web.error().message}});
    web_ = std::move(*web);
  }

  HttpResponse page(const HttpRequest& request) const {
    if (request.path != "/metrics") return {.status = 404, .body = "there is /metrics\n"};
    const WatchState state{
        .alerts = alerts_.standing(), .changing = desk_.change() != nullptr, .in_vain = in_vain()};
    const std::optional<View> seen = view_ && worth_showing(*view_) ? view_ : std::nullopt;
    return {.type = kMetricsType, .body = metrics_text(seen, state, SystemClock().now().utc)};
  }

  /// The last watch could not go on, and none has held since.
  bool in_vain() const { return !trouble_.empty() && desk_.change() == nullptr; }

  void show_last_view() {
    if (view_) seat_.show(unwatched(*view_, trouble_, SystemClock().now().utc));
  }

  /// The next service tells what nobody was reached for.
  Result<void> forget_untold() {
    told_.append(facts_of_untold(messenger_->end()));
    return told_.empty() ? Result<void>{} : ledger_.put(std::exchange(told_, {}));
  }

  /// Told twice after a crash, rather than never: what cuts the network may cut our power, too.
  void keep_told() {
    if (told_.empty() || !messenger_->heard()) return;
    if (auto kept = ledger_.put(std::exchange(told_, {})); !kept) {
      log::error("alert_not_on_record", {{"why", kept.error().message}});
    }
  }

  /// A change disturbs on purpose: of one only that the cluster has ceased to serve is told, which
  /// none but `down` wants.  Its asker may be gone for hours.
  void tell() {
    keep_told();
    const Change* change = desk_.change();
    const bool down = change != nullptr && change->asked.request.aim == Aim::Down;
    if (down || (change != nullptr && !served_)) return;
    const Now now = SystemClock().now();
    // In the moment in which a trouble ends the view is still the one from before it.
    const bool seen = trouble_.empty() && view_ && worth_showing(*view_);
    if (now.tick - began_ > kWatchHolds) {
      trouble_.clear();
      in_vain_ = 0;
    }
    std::vector<Concern> concerns;
    if (seen) concerns = concerns_of(cleaned(*view_));
    if (change != nullptr) {
      std::erase_if(concerns,
                    [](const Concern& one) { return one.reason != Reason::ClusterNotServing; });
    }
    if (in_vain_ > 1) {
      concerns.push_back(
          nobody_watches(trouble_, {"skep status", "journalctl -u 'skep-coordinator@*'"}));
    }
    using Unknown = Alerts::Unknown;
    const bool new_here = seen && view_->running < kHealthKnown;
    const auto told = alerts_.on(concerns, now,
                                 !seen               ? Unknown::All
                                 : change != nullptr ? Unknown::AllButServes
                                 : new_here          ? Unknown::Health
                                                     : Unknown::Nothing);
    for (const Alert& alert : told.alerts) {
      messenger_->send(dump_json(alert_document(context_.config.cluster, alert, now.utc)));
      log::warn(alert.begins ? "trouble_began" : "trouble_ended",
                {{"node", alert.concern.node.value}, {"what", alert.concern.words}});
    }
    told_.append(told.facts);
  }

  void pump() {
    const Tick now = SystemClock().now().tick;
    seat_.pump(now);
    if (web_) web_->pump([this](const HttpRequest& request) { return page(request); });
  }

  Result<View> run_once(const ClusterContext& context, const Request& request,
                        const std::function<bool()>& enough) {
    served_ = false;
    const Host host{.changed =
                        [&](const View& view) {
                          // Who has just begun takes everybody for lost.
                          if (!view_ || (worth_showing(view) && !in_vain())) view_ = view;
                          // As in `change`: what fails is tried and told at the end.
                          [[maybe_unused]] const auto kept = keep_recovered(context, view);
                          served_ = served_ || view.serves;
                          seat_.show(view);
                          if (in_vain()) show_last_view();
                          if (desk_.change() != nullptr) desk_.show(view);
                          tell();
                          notify_.ready(view.cluster + " " + cluster_words(view));
                        },
                    .stop =
                        [&] {
                          pump();
                          return interrupted() || enough();
                        },
                    .wakes = seat_.descriptor()};
    return run_coordinator(context, ledger_, request, host);
  }

  void watch() {
    const auto asked = [this] { return desk_.change() != nullptr; };
    ClusterContext applied = context_;
    applied.config = applied_config(context_);
    tell_others(applied.config.watch);
    began_ = SystemClock().now().tick;
    const auto view = run_once(applied, Request{.aim = Aim::Watch}, asked);
    if (interrupted() || asked()) {
      trouble_.clear();
      return;
    }
    // Only what is wrong ends a watch.
    const std::string words = !view          ? one_line(view.error())
                              : view->failed ? one_line(*view->failed)
                                             : "it ended by itself";
    ++in_vain_;
    if (trouble_ != words) log::error("watch_ended", {{"why", words}});
    trouble_ = words;
    notify_.ready("does not watch: " + words);
    began_ = SystemClock().now().tick;
    for (Duration waited{0}; waited < kWatchAgain && !interrupted() && !asked();
         waited += kLoopWait) {
      show_last_view();
      pump();
      tell();
      std::this_thread::sleep_for(kLoopWait);
    }
  }

  /// What was asked for stays on record where we are stopped meanwhile.
  Result<void> make(const Change& change) {
    Outcome outcome;
    auto opened = load_context(invocation_);
    if (std::holds_alternative<int>(opened)) {
      outcome.error = Error{Code::Invalid, context_.file + " has faults: skep check"};
    } else {
      ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
      context.agreed = change.asked.agreed;
      outcome = make(context, change.asked.request);
    }
    if (interrupted()) return {};
    log::info("change_ended", {{"number", change.number}, {"what", change.holder.command}});
    return ledger_.put(desk_.end(std::move(outcome)));
  }

  Outcome make(const ClusterContext& context, const Request& request) {
    if (request.aim == Aim::Up || request.aim == Aim::Recover) {
      if (auto may = check_config_change(context, ledger_); !may)
        return {.error = std::move(may).error()};
    }
    if (request.aim == Aim::Up) {
      if (auto lacks = lacks_key(context, ledger_)) return {.error = std::move(lacks)};
      if (auto kept = save_applied_config(context); !kept)
        return {.error = std::move(kept).error()};
    }
    auto view = run_once(context, request, [this] { return desk_.interrupted(); });
    if (!view) return {.error = std::move(view).error()};
    if (auto kept = keep_recovered(context, *view); !kept) {
      return {.error = std::move(kept).error()};
    }
    return {.view = std::move(*view), .last = last_stopped(ledger_)};
  }

  const Invocation& invocation_;
  const ClusterContext& context_;
  Seat& seat_;
  Ledger& ledger_;
  Desk desk_;
  Alerts alerts_;
  FactUpdates told_;  // facts to be on record once somebody has heard them
  Notify notify_;
  std::optional<View> view_;
  std::string trouble_;  // why the last watch ended, as logged, until one holds
  bool served_ = false;  // the cluster, in this run
  int in_vain_ = 0;      // watches in a row that ended at once
  Tick began_{};         // of the watch
  std::optional<WatchConfig> told_by_;
  std::unique_ptr<Messenger> messenger_;  // never null
  std::unique_ptr<HttpServer> web_;
};

/// Root's own command left it so, a `skep state import`: only our next start gives it back
/// (ExecStartPre in packaging/systemd).
bool is_of_another_user(const std::string& path) {
  struct stat seen {};
  return ::geteuid() != 0 && ::stat(path.c_str(), &seen) == 0 && seen.st_uid != ::geteuid();
}

/// What a person does about a ledger that does not open; the words say which.
std::vector<std::string> ways_to_open(const ClusterContext& context) {
  const std::string unit = unit_of(context.config.cluster);
  return {"df -h " + context.folder + ": a full disk needs room, and the service goes on by itself",
          "systemctl stop " + unit + ", take " + context.folder +
              "/ledger.db* away, skep state import FILE (without one: skep adopt), "
              "systemctl start " +
              unit};
}

/// The exit status; an error: it could not begin, and may later.  Whoever looks or mends finds the
/// seat free until then.
Result<int> serve_once(const Invocation& invocation, const ClusterContext& context,
                       WithoutLedger& without, std::unique_ptr<Messenger>& messenger) {
  const std::string& cluster = context.config.cluster;
  if (auto made = create_state_directory(context); !made) return std::move(made).error();
  // No later try of this process gets in.
  if (auto may = check_state_access(context); !may) return fail(invocation, cluster, may.error());
  auto seat = Seat::to_serve(context.folder, this_process("skep serve", SystemClock().now().utc),
                             access_here());
  if (!seat && seat.error().code == Code::Unavailable)
    return fail(invocation, cluster, seat.error());
  if (!seat) return std::move(seat).error();
  auto ledger = open_ledger(context);
  if (!ledger && is_of_another_user(context.folder + "/ledger.db")) {
    return fail(invocation, cluster, ledger.error());
  }
  if (!ledger) return std::move(ledger).error();
  if (auto known = without.hand_over(**ledger); !known) return std::move(known).error();
  log::info("service_started", {{"cluster", cluster}});
  const auto served = Service(invocation, context, *seat, **ledger, std::move(messenger)).serve();
  if (!served) return fail(invocation, cluster, served.error());
  log::info("service_stopped", {{"cluster", cluster}});
  return 0;
}

int serve_here(const Invocation& invocation, const ClusterContext& context) {
  log::to_stderr();
  catch_interrupts();
  auto messenger = messenger_for(applied_config(context).watch);
  WithoutLedger without(context.config.cluster, context.folder + "/told", *messenger);
  Notify notify(notify_socket());
  SystemRandom random;
  for (Backoff pauses; !interrupted();) {
    const auto ended = serve_once(invocation, context, without, messenger);
    if (ended) return *ended;
    const std::string why = one_line(ended.error());
    const Concern concern = nobody_watches(why, ways_to_open(context));
    log::error("service_not_started",
               {{"why", why}, {"next", join(concern.explanation.fix, " · ")}});
    notify.ready("does not watch: " + why);
    const Duration pause = pauses.next(random);
    for (Duration waited{0}; waited < pause && !interrupted(); waited += kLoopWait) {
      without.tell(concern, SystemClock().now());
      std::this_thread::sleep_for(kLoopWait);
    }
  }
  const auto stopped = without.stop();
  return stopped ? 0 : fail(invocation, context.config.cluster, stopped.error());
}

}  // namespace

int run_command(const Invocation& invocation, const ServeOptions& options) {
  auto opened = options.install ? load_context(invocation) : load_applied_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  return options.install ? install_service(invocation, context) : serve_here(invocation, context);
}

}  // namespace skep::coordinator
