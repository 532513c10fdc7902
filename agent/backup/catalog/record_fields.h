// The fields of each record that are stored in the repository. Keys must keep their meaning.

#pragma once

#include "agent/backup/catalog/catalog.h"
#include "protocol/encoding/is.h"

namespace skep::backup {

template <protocol::Is<StreamRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
}

template <protocol::Is<BackupRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("stream", m.stream.id);
  f("time", m.time);
  f("timeline", m.position.uuid);
  f("seqno", m.position.seqno);
  f("gtid", m.gtid);
  f("fingerprint", m.fingerprint);
  f("imported_gtid", m.imported_gtid);
  f("series", m.series);
  f("image", m.image);
  f("data_size", m.data_size);
  f("resync", m.resync);
  f("min_rank", m.min_rank);
}

template <protocol::Is<SegmentRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("timeline", m.timeline);
  f("chain", m.chain);
  f("domain", m.domain);
  f("server_id", m.server_id);
  f("first", m.first);
  f("last", m.last);
  f("first_time", m.first_time);
  f("last_time", m.last_time);
  f("previous_fingerprint", m.previous_fingerprint);
  f("last_fingerprint", m.last_fingerprint);
  f("digest", m.digest);
}

template <protocol::Is<GapRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("timeline", m.timeline);
  f("chain", m.chain);
  f("sequence", m.sequence);
  f("statement", m.statement);
  f("table", m.table);
  f("min_rank", m.min_rank);
}

template <protocol::Is<VerificationRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("backup", m.backup);
  f("passed", m.passed);
  f("message", m.message);
  f("restore_ms", m.restore_time);
  f("min_rank", m.min_rank);
  f("reason", m.reason);
}

template <protocol::Is<ReplayRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("backup", m.backup);
  f("passed", m.passed);
  f("reached", m.reached);
  f("reached_time", m.reached_time);
  f("message", m.message);
}

template <protocol::Is<ReadingRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("number", m.number);
  f("pass", m.pass);
  f("finished_pass", m.finished_pass);
  f("chain", m.chain);
  f("sequence", m.sequence);
  f("has_more", m.has_more);
  f("damaged", m.damaged);
  f("damage_time", m.damage_time);
  f("message", m.message);
}

template <protocol::Is<OwnerRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("number", m.number);
  f("cluster_name", m.cluster_name);
  f("cluster", m.cluster);
  f("timeline", m.timeline);
}

template <protocol::Is<StateRecord> M, typename F>
void fields(M& m, F&& f) {
  f("uploaded", m.snapshot.time);
  f("cluster", m.cluster);
  f("key_id", m.key_id);
  f("time", m.time);
}

}  // namespace skep::backup
