#include "coordinator/import/live/seed.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "coordinator/import/dump/classify.h"
#include "coordinator/import/live/receiver.h"
#include "coordinator/import/loader.h"
#include "coordinator/import/report.h"

namespace skep::coordinator::live_import {
namespace {

/// mariadb-backup records @@gtid_current_pos, which leaves out a domain if another member of a
/// Galera cluster has written its last transaction.
bool agrees_with_stream(const GtidPosition& source, const GtidPosition& stream) {
  return std::ranges::all_of(stream.domains, [&](const auto& entry) {
    const auto found = source.domains.find(entry.first);
    return found != source.domains.end() && found->second == entry.second;
  });
}

/// The members of a hand-built Galera cluster can have different GTIDs for the same transaction. So
/// the position is what the source has at the stream's own place in its binary log.
Result<SourcePosition> find_stream_position(const Member& member, const Source& source,
                                            const ServerFacts& facts,
                                            const protocol::UnpackedStream& stream) {
  const auto place = protocol::FilePosition::parse(stream.binlog_position);
  const auto claimed = SourcePosition::parse(stream.gtids);
  ASSIGN_OR_RETURN(const auto session, member.connect_to(source));
  if (place && claimed) {
    auto position = position_at(*session, facts, *place);
    if (position && agrees_with_stream(position->gtids, claimed->gtids)) return position;
    if (!position && position.error().code != Code::Corrupt) return position;
  }
  return incompatible(
      source.address(),
      {{"the source's binary logs do not have the stream's position, " +
            truncated(stream.binlog_position + " " + stream.gtids, 200),
        "Make the stream on the server that --from names, and keep its binary logs."}});
}

/// The stream may be older than what the source has now, so its own contents are checked too.
Result<Catalog> read_stream_catalog(const Member& copy, const Source& source,
                                    const ServerFacts& cluster) {
  const Source login{.user = "mysql"};
  ASSIGN_OR_RETURN(const auto session, copy.connect_to(login));
  ASSIGN_OR_RETURN(auto facts, read_settings(*session));
  RETURN_IF_ERROR(read_contents(*session, facts));
  RETURN_IF_ERROR(refuse_if_any(source, check_contents(facts, cluster, {}, CopyMethod::Files)));
  return read_catalog(copy, login, facts);
}

/// The seed replaces the grant tables. Skep creates the declared users again, and the source's.
Obstacles check_no_account_is_lost(const Definitions& definitions) {
  dump::Findings::Names lost;
  for (const std::string& account : definitions.target.accounts) {
    const bool is_recreated = definitions.target.protects(account.substr(0, account.rfind('@'))) ||
                              definitions.scan.findings.accounts.contains(account);
    if (!is_recreated) lost.insert(account);
  }
  if (lost.empty()) return {};
  return {{"--seed would remove the cluster's accounts " + shortened_names(lost),
           "Declare them in skep.yaml, or drop them and create them again afterwards."}};
}

/// The tables and sequences are in place already.
bool is_needed_after_seed(const dump::Step& step) {
  const auto* statement = std::get_if<dump::Statement>(&step);
  if (statement == nullptr) return true;
  const dump::Kind kind =
      dump::classify(dump::Tokens(statement->text, dump::kLeadingTokens, statement->dialect)).kind;
  return kind == dump::Kind::Set || kind == dump::Kind::Database;
}

struct Seeding {
  const Destination& destination;
  const StartRequest& request;
  const BothSides& sides;
  std::unique_ptr<Receiver> receiver{};
  SavedSeed seed{.source = request.source.address()};
  protocol::BackupJobResult copy{};

  Result<void> receive_and_check(const OnProgress& on_progress) {
    const Source& source = request.source;
    ASSIGN_OR_RETURN(receiver, Receiver::start(request.context, destination.writer,
                                               {.volume = request.context.config.disk.mysql_path,
                                                .server = destination.server,
                                                .site = destination.site,
                                                .size = sides.source.size}));
    ASSIGN_OR_RETURN(const auto stream, receiver->unpack(request.seed.value(), on_progress));
    RETURN_IF_ERROR(on_progress("Checking the stream"));
    ASSIGN_OR_RETURN(const auto position, find_stream_position(destination.members.front(), source,
                                                               sides.source, stream));
    seed.position = position.text();
    ASSIGN_OR_RETURN(seed.catalog,
                     read_stream_catalog(receiver->copy(stream), source, sides.cluster));
    ASSIGN_OR_RETURN(const auto definitions,
                     check_definitions(request.context, destination, source, seed.catalog, false));
    RETURN_IF_ERROR(refuse_if_any(source, check_no_account_is_lost(definitions)));
    return request.on_checked(sides.source, &definitions.scan.findings);
  }

  Result<void> receive_and_finish(const OnProgress& on_progress) {
    RETURN_IF_ERROR(receive_and_check(on_progress));
    ASSIGN_OR_RETURN(copy, receiver->finish(on_progress));
    seed.state_uuid = copy.position.value_or(protocol::Position{}).uuid;
    // Somebody may have begun to use the cluster while the stream arrived.
    ASSIGN_OR_RETURN(const auto now, read_both_sides(destination, request.source));
    RETURN_IF_ERROR(refuse_if_any(request.source, check_files(now.source, now.cluster)));
    return save_seed(request.context.state_dir, seed);
  }
};

}  // namespace

Result<SavedSeed> switch_to_seed(Destination& destination, const StartRequest& request,
                                 const BothSides& sides, const OnProgress& on_progress) {
  Seeding seeding{destination, request, sides};
  if (request.dry_run) {
    RETURN_IF_ERROR(seeding.receive_and_check(on_progress));
    return seeding.seed;
  }
  RETURN_IF_ERROR(request.as_operation("Receive the files of " + request.source.address(),
                                       std::bind_front(&Seeding::receive_and_finish, &seeding)));
  const RestoreParams params{.server = destination.server,
                             .data_size = seeding.copy.data_size,
                             .received = {{request.source.address(), destination.writer.node,
                                           seeding.copy.position.value_or(protocol::Position{})}}};
  ASSIGN_OR_RETURN(destination, request.restore(params));
  return seeding.seed;
}

Result<void> load_seed_definitions(const Member& member, const Definitions& definitions) {
  const auto steps = [&](const ImportWork::Run& run) -> Result<void> {
    for (const dump::Step& step : definitions.steps) {
      if (is_needed_after_seed(step)) RETURN_IF_ERROR(run(step));
    }
    return {};
  };
  RETURN_IF_ERROR(load_import(member.in_container, definitions.target, definitions.scan, {steps}));
  return {};
}

}  // namespace skep::coordinator::live_import
