#include "agent/backup/archive/replay.h"

#include "agent/backup/archive/segment_reader.h"
#include "agent/backup/binlog/replay_patcher.h"
#include "agent/backup/binlog/writer.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/catalog/splice.h"
#include "agent/backup/repository/pipe_io.h"

namespace skep::backup {
namespace {

class ReplayStream {
 public:
  ReplayStream(Repository& repository, const RestorePlan& plan, int descriptor)
      : repository_(repository),
        last_(sequence_of(plan.gtid)),
        splice_(plan.backup),
        writer_([descriptor](std::string_view bytes) { return write_fully(descriptor, bytes); }) {}

  Result<void> append(const SegmentRecord& segment) {
    if (splice_.sequence() >= std::min(segment.last, last_)) return {};
    auto copied = copy(segment);
    if (copied || received_) return copied;
    // A restore can take hours, during which the segment may have been merged into another.
    const auto catalog = repository_.catalog();
    if (!catalog) return copied;
    for (const SegmentRecord* other : essential_segments(*catalog)) {
      if (chain_of(*other) == chain_of(segment) && other->first <= segment.first &&
          other->last >= segment.last) {
        return copy(*other);
      }
    }
    return copied;
  }

  Result<std::uint64_t> finish() {
    if (splice_.sequence() != last_) return archive_mismatch("the target's GTID is missing");
    RETURN_IF_ERROR(writer_.flush());
    return transactions_;
  }

 private:
  Result<void> copy(const SegmentRecord& segment) {
    received_ = false;
    RETURN_IF_ERROR(splice_.enter(segment));
    binlog::Visitor visitor;
    visitor.on_format = [this](const std::string& format) {
      received_ = true;
      writer_.set_format(format);
    };
    binlog::ReplayPatcher patcher;
    const binlog::Sink write = [this](std::string_view bytes) { return writer_.write(bytes); };
    visitor.on_event = [&](const binlog::Event& event) { patcher.begin(event); };
    visitor.on_bytes = [&](const binlog::Transaction&, std::string_view bytes) {
      return splice_.next_is_new() ? patcher.write(bytes, write) : Result<void>{};
    };
    visitor.on_transaction = [this](const binlog::Transaction& done) -> Result<binlog::Next> {
      if (splice_.next_is_new()) ++transactions_;
      RETURN_IF_ERROR(splice_.pass(done));
      return splice_.sequence() < last_ ? binlog::Next::Continue : binlog::Next::Stop;
    };
    return read_segment(repository_, segment, visitor);
  }

  Repository& repository_;
  std::uint64_t last_;
  Splice splice_;
  binlog::Writer writer_;
  std::uint64_t transactions_ = 0;
  bool received_ = false;  // The download of the current segment has delivered something.
};

}  // namespace

Result<std::uint64_t> write_replay(Repository& repository, const RestorePlan& plan, int descriptor,
                                   const ReplayProgress& progress) {
  Bytes done;
  const Bytes total = plan.binlog_size();
  ReplayStream stream(repository, plan, descriptor);
  for (const SegmentRecord& segment : plan.segments) {
    RETURN_IF_ERROR(stream.append(segment));
    done.count += segment.snapshot.size.count;
    if (progress) progress(done, total);
  }
  return stream.finish();
}

}  // namespace skep::backup
