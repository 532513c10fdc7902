#include "agent/tasks/task_record.h"

#include "common/json_codec.h"
#include "protocol/encoding/fields.h"

namespace skep::agent::tasks {

template <protocol::Is<TaskRecord> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("boot_id", m.boot_id);
  f("status", m.status);
}

ReplaceFile write_task_record(const TaskRecord& record) {
  return {.path = kTaskRecordPath, .text = dump_json(encode_json(record)) + "\n", .mode = 0600};
}

std::optional<TaskRecord> parse_task_record(std::string_view text) {
  const auto json = skep::parse_json(text);
  if (!json) return std::nullopt;
  auto record = decode_json<TaskRecord>(*json);
  return record ? std::optional(*std::move(record)) : std::nullopt;
}

}  // namespace skep::agent::tasks
