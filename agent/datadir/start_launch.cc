// The steps that consume the token and launch the server, to bootstrap or to join.

#include "agent/clients/server_state.h"
#include "agent/datadir/start_steps.h"
#include "common/strings.h"

namespace skep::agent::datadir {
namespace {

Result<Token> accept_token(std::string_view text, std::uint64_t last_epoch) {
  auto token = parse_token(text);
  if (!token || token->epoch > last_epoch) return token;
  // Repeating an ordinary join is harmless.
  if (token->order == Order::JoinRsync && token->epoch == last_epoch) return token;
  return Error{Code::Invalid, "epoch " + std::to_string(token->epoch) + " is not above " +
                                  std::to_string(last_epoch) + ", the last epoch used"};
}

void launch_from_position(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  const protocol::Position& position = facts.recovered.value();
  if (position != plan.token->position) {
    return plan.add(Refuse{StartExit::UnsuitableData, "recovered " + to_string(position) +
                                                          ", but was asked to bootstrap from " +
                                                          to_string(*plan.token->position)});
  }
  plan.write(Directory::Control, "grastate." + std::to_string(plan.token->epoch),
             facts.grastate.value_or(""));
  // A member that joined by IST could differ from this one by the interrupted schema change.
  if (facts.data.kind == Kind::InterruptedDdl) {
    plan.add(Remove{Directory::Data, std::string(database::kGcacheName)});
    plan.remove({database::kSavedViewName});
  }
  plan.write_grastate(position.uuid, /*safe_to_bootstrap=*/true);
  plan.remove({database::kAheadName, database::kInterruptedDdlName, database::kNoVoteLostName,
               database::kInconsistentName});
  plan.add(Launch{.new_cluster = true, .position = position});
}

void record_intact(StartPlan& plan, const protocol::Position& position) {
  plan.write(Directory::Data, database::kIntactName,
             to_string(position) + " " + plan.facts.fingerprint + "\n");
}

void discard_stale_state(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  // An interrupted SST can leave a position that the data never reached.
  if (facts.data.sst_in_progress && facts.grastate) {
    plan.write(Directory::Control, "grastate.interrupted-sst", *facts.grastate);
    plan.remove({database::kGrastateName});
  }
  // With a view of only itself, the member would form a new cluster (pc.recovery). A larger view
  // is kept, because its other members cannot restore it without this one.
  const auto& view = facts.saved_view;
  if (view && view->find("member:") == view->rfind("member:")) {
    plan.write(Directory::Control, "gvwstate.single-member", *view);
    plan.remove({database::kSavedViewName});
  }
  plan.remove(
      {database::kIntactName, database::kInterruptedDdlName, database::kTempTablespaceName});
}

void launch_joiner(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  Launch joiner{.rsync = plan.is_ordered(Order::JoinRsync)};
  if (facts.data.kind == Kind::Member) {
    joiner.position = facts.recovered.value();
    if (!facts.data.saved) {
      // A corrupt grastate.dat would cause a needless SST. It also hid whose data this is.
      const std::string& uuid = joiner.position->uuid;
      plan.write_grastate(uuid);
      if (protocol::is_uuid(facts.cluster_uuid) && uuid != facts.cluster_uuid) {
        return plan.add(
            Refuse{StartExit::UnsuitableData,
                   "recovered state UUID " + uuid + ", but the cluster has " + facts.cluster_uuid});
      }
    }
    record_intact(plan, *joiner.position);
  } else if (facts.data.kind == Kind::InterruptedDdl) {
    // In a restored view this member would count as empty, and copy even from a lagging one.
    plan.remove({database::kSavedViewName});
    record_intact(plan, {.uuid = std::string(protocol::kZeroUuid)});
  } else {
    discard_stale_state(plan);
    plan.add(Log{"joining without a position"});
  }
  plan.write(Directory::Socket, database::kServerStateName,
             std::string(serialize(database::ServerState::Connecting)));
  plan.add(joiner);
}

}  // namespace

/// Records the epoch before the token is carried out, so that no token can bootstrap twice.
void consume_token(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  if (!facts.token) return;
  const auto last_epoch = parse_integer<std::uint64_t>(trim(facts.epoch.value_or("0")));
  if (!last_epoch) {
    return plan.add(Refuse{StartExit::InvalidRequest, "control/epoch is not a number"});
  }
  const Remove remove_token{Directory::Control, std::string(database::kTokenName)};
  const auto token = accept_token(*facts.token, *last_epoch);
  if (!token) {
    plan.write(Directory::Control, "token.refused", *facts.token);
    plan.add(remove_token);
    return plan.add(Refuse{StartExit::InvalidRequest, token.error().message});
  }
  plan.token = *token;
  const std::string epoch = std::to_string(token->epoch) + "\n";
  // Once the epoch is recorded, a crash turns the next start into a plain join. By then, a first
  // bootstrap must be recognizable, and diverged data must be out of the way.
  if (token->order == Order::BootstrapEmpty && may_create_database(facts)) {
    plan.write(Directory::Control, database::kBootstrappingName, "epoch " + epoch);
  }
  if (token->order == Order::JoinSst) {
    if (const auto refused = check_forced_sst(facts)) return plan.add(*refused);
    plan.set_data_aside();
    plan.add(TakeOwnership{});
  }
  plan.write(Directory::Control, database::kEpochName, epoch);
  plan.write(Directory::Control, "token.accepted", *facts.token);
  plan.add(remove_token);
  plan.add(Log{"accepted the token " + trim(*facts.token)});
}

/// Creates the database or recovers its position, unless the data forbids this start.
void prepare_launch(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  if (plan.is_ordered(Order::BootstrapEmpty)) {
    if (!may_create_database(facts)) {
      return plan.add(Refuse{StartExit::NotEmpty,
                             "the data directory already holds a database, so a new cluster "
                             "cannot use it"});
    }
    plan.set_data_aside();
    plan.add(InstallDatabase{});
  } else if (plan.is_ordered(Order::BootstrapFrom)) {
    if (facts.data.has_position()) return plan.recover_position();
    plan.add(Refuse{StartExit::UnsuitableData, "the data has no Galera state to bootstrap from"});
  } else if (const auto refused = check_join(facts)) {
    plan.add(*refused);
  } else if (facts.data.kind == Kind::Member) {
    plan.remove({database::kAheadName, database::kInterruptedDdlName, database::kNoVoteLostName});
    plan.recover_position();
  }
}

void launch(StartPlan& plan) {
  // An SST deletes the copy in the data directory. wsrep-notify restores it from this one.
  if (const std::string& series = plan.facts.server_series; !series.empty()) {
    plan.write(Directory::Socket, database::kSeriesName, series + "\n");
  }
  if (plan.is_ordered(Order::BootstrapFrom)) return launch_from_position(plan);
  if (!plan.is_ordered(Order::BootstrapEmpty)) return launch_joiner(plan);
  plan.record_series();
  plan.add(Launch{.new_cluster = true});
}

}  // namespace skep::agent::datadir
