// The steps that turn the traces of the previous run into a state that later steps can rely on.

#include "agent/clients/server_state.h"
#include "agent/datadir/start_steps.h"
#include "common/strings.h"

namespace skep::agent::datadir {

/// Removes the previous run's status files. They may be the only evidence of a lost vote.
void close_previous_run(StartPlan& plan) {
  const Contents& data = plan.facts.data;
  if (plan.facts.lost_vote && data.has_zeroed_uuid() && !data.marked_inconsistent) {
    plan.write(Directory::Data, database::kInconsistentName, "");
  }
  plan.add(Remove{Directory::Socket, std::string(database::kServerStateName)});
  plan.add(Remove{Directory::Socket, std::string(database::kStatusFileName)});
}

void prepare_directories(StartPlan& plan) {
  // Data that will be refused is left exactly as it is.
  if (is_from_another_cluster(plan.facts) || plan.facts.data.kind == Kind::Standalone) return;
  plan.add(TakeOwnership{});
  // A restarted container reuses process ids, so the next SST would wait for an unrelated process.
  plan.remove({"wsrep_sst.pid", "rsync_sst.pid", "stunnel.pid"});
}

/// Galera also stops a joiner for write sets that it has received but not applied. Only the
/// recovered position shows whether a member with an open database is ahead (galera.md 2.9).
void recover_if_possibly_ahead(StartPlan& plan) {
  const Contents& data = plan.facts.data;
  if (!data.ahead_unverified || data.sst_in_progress) return;
  // The recovery deletes ibtmp1, and a crash after that must not skip the verification.
  plan.write(Directory::Data, database::kVerifyingAheadName, "");
  plan.recover_position();
}

void verify_ahead(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  if (!facts.recovered) return;
  if (facts.ahead && facts.recovered->seqno <= facts.ahead->cluster) {
    if (facts.data.kind != Kind::Member) {
      plan.write(Directory::Data, database::kInterruptedDdlName, "");
      plan.write(Directory::Data, database::kNoVoteLostName, "");  // The reversal stopped it.
    }
    plan.remove({database::kIntactName, database::kAheadName});
    plan.add(Log{"the member is at " + to_string(*facts.recovered) +
                 ", which is not ahead of the cluster"});
  } else {
    plan.write_grastate(protocol::kZeroUuid);
  }
  plan.remove({database::kTempTablespaceName, database::kVerifyingAheadName});
}

/// So far only ibtmp1 identifies an interrupted schema change, and position recovery deletes it.
void mark_interrupted_ddl(StartPlan& plan) {
  if (plan.facts.data.kind != Kind::InterruptedDdl || !plan.facts.data.open) return;
  plan.remove({database::kIntactName});  // The server has run since it was written.
  plan.write(Directory::Data, database::kInterruptedDdlName, "");
  plan.remove({database::kTempTablespaceName});
  plan.add(Log{"the member stopped without a valid state, so it can rejoin only by SST"});
}

/// Galera zeroes the UUID as soon as it requests a transfer. If nothing arrived, the data is
/// unchanged and may be the newest in the cluster.
void undo_sst_request(StartPlan& plan) {
  const StartFacts& facts = plan.facts;
  const Contents& data = facts.data;
  const bool requested =
      data.sst_in_progress || data.kind == Kind::SstAbandoned || data.kind == Kind::InterruptedDdl;
  if (!requested || !facts.intact) return;
  const auto fields = split_fields(*facts.intact);
  const bool unchanged = fields.size() == 2 && fields[1] == facts.fingerprint;
  if (const auto position = unchanged ? protocol::parse_position(fields[0]) : std::nullopt) {
    // Inconsistent data keeps the zero UUID, so that it is set aside before the next request.
    if (!data.is_inconsistent()) plan.write_grastate(position->uuid);
    plan.remove({database::kSstMarkerName});
    plan.add(Log{"the requested state transfer never began, so the data is intact"});
  } else if (data.sst_in_progress || !data.has_database ||
             contains(facts.names, database::kSstDirectoryName)) {
    plan.remove({database::kInterruptedDdlName});
  } else {
    // No SST changed the files, so the server did, and it shut down without a valid state.
    plan.write(Directory::Data, database::kInterruptedDdlName, "");
  }
  plan.remove({database::kIntactName});
}

}  // namespace skep::agent::datadir
