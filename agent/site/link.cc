#include "agent/site/link.h"

#include <algorithm>
#include <utility>

#include "agent/clients/own_table.h"
#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::site {
namespace {

/// Allows for a login with TLS across an ocean.
constexpr Duration kLinkTimeout{5'000};
constexpr Duration kLinkLoginInterval{60'000};
constexpr Duration kMaxAnswerAge{6'000};
/// A member can refuse a position for a passing reason, so it is asked again.
constexpr Duration kMissingBinlogsMemory{300'000};

Result<Rows> rows_of_statement(const RemoteRows& remote, std::size_t index) {
  if (index < remote.completed.size()) return remote.completed[index];
  return remote.failure.value_or(Error{Code::Corrupt, "unexpected response"});
}

}  // namespace

Result<MemberSample> read_remote_sample(const EffectResult& result) {
  ASSIGN_OR_RETURN(const RemoteRows remote, as<RemoteRows>(result));
  return parse_sample(rows_of_statement(remote, 1), rows_of_statement(remote, 2));
}

void Link::set_target(const protocol::NodeSpec& spec, const protocol::PairedSite& other,
                      std::vector<std::string> addresses) {
  if (login_ && other_ != other.number) clear_target();
  own_ = spec.site_number();
  other_ = other.number;
  // The sites share the client CA.
  login_ = RunRemoteSql{.source_address = spec.self().private_address,
                        .user = protocol::site_user(own_),
                        .password = other.password,
                        .authorities = spec.endpoint.monitor.authorities,
                        .timeout = kLinkTimeout,
                        .connection_lifetime = kLinkLoginInterval};
  addresses_ = std::move(addresses);
  if (!in_flight_ && !contains(addresses_, address_))
    address_ = addresses_.empty() ? "" : addresses_.front();
}

void Link::clear_target() {
  login_.reset();
  answer_.reset();
  error_.clear();
  lacking_.clear();
}

std::optional<Tick> Link::due(Duration interval) const {
  if (!login_ || address_.empty() || in_flight_) return std::nullopt;
  return asked_at_ ? *asked_at_ + interval : Tick{};
}

std::vector<Effect> Link::next(const std::optional<Report>& report, bool causal, Tick now) {
  in_flight_ = true;
  asked_at_ = now;
  RunRemoteSql read = *login_;
  const std::vector<std::string> parts = split(address_, ':');
  read.address = parts.front();
  read.port = parse_integer<std::uint16_t>(parts.back()).value_or(0);
  const std::string session = std::string(kOwnTableSession) + ", time_zone = '+00:00'";
  RunRemoteSql write = read;
  read.statements = sample_queries();
  read.statements.insert(read.statements.begin(),
                         session + (causal ? ", wsrep_sync_wait = 1" : ""));
  if (!report) return {std::move(read)};
  // It is an effect of its own, because it waits whenever the other site's commits do.
  write.statements = {session, update_report(own_, *report)};
  return {std::move(read), std::move(write)};
}

void Link::on_results(std::span<const EffectResult> results, const SourceNeeds* needs, Tick now) {
  in_flight_ = false;
  if (!login_) return;
  if (now - lacking_since_ > kMissingBinlogsMemory) lacking_.clear();
  auto sample = read_remote_sample(results.front());
  if (!sample) {
    error_ = truncated(address_ + ": " + sample.error().message, kMaxReportTextBytes);
    return try_next_address();
  }
  error_.clear();
  // The age counts from the question, because the answer may have been true only then.
  answer_ = Answer{address_, *std::move(sample), asked_at_.value_or(now)};
  if (needs == nullptr) {
    tried_ = 0;
    return;
  }
  if (fitness(*answer_, *needs) != Fitness::Fit) return try_next_address();
  // The writer has enough to do, and its binlog lacks what a client writes with sql_log_bin = 0.
  const bool may_find_better = answer_->sample.is_writer && tried_ < addresses_.size();
  if (may_find_better) {
    answer_.reset();
    return try_next_address();
  }
  if (!answer_->sample.is_writer) tried_ = 0;
}

/// The first round through all addresses goes without a pause.
void Link::try_next_address() {
  if (addresses_.empty()) return;
  auto next = std::ranges::find(addresses_, address_);
  if (next != addresses_.end()) ++next;
  address_ = next == addresses_.end() ? addresses_.front() : *next;
  if (++tried_ <= addresses_.size()) asked_at_.reset();
}

void Link::note_missing_binlogs(const std::string& address, Tick now) {
  if (lacking_.empty()) lacking_since_ = now;
  lacking_.insert(address);
}

const Answer* Link::recent_answer(Tick now) const {
  return answer_ && now - answer_->at <= kMaxAnswerAge ? &*answer_ : nullptr;
}

Fitness Link::fitness(const Answer& answer, const SourceNeeds& needs) const {
  const MemberSample& member = answer.sample;
  if (!needs.history.empty() && member.history != needs.history) return Fitness::OtherHistory;
  if (protocol::is_older_series(needs.series, member.series)) return Fitness::NewerSeries;
  if (lacking_.contains(answer.address)) return Fitness::LacksBinlogs;
  const bool is_behind = needs.history.empty() || member.logged.distance_to(needs.position) > 0;
  return is_behind ? Fitness::Behind : Fitness::Fit;
}

bool Link::do_all_lack_binlogs() const {
  const auto lacks = [this](const std::string& address) { return lacking_.contains(address); };
  return answer_ && !lacking_.empty() && std::ranges::all_of(answer_->sample.addresses, lacks);
}

}  // namespace skep::agent::site
