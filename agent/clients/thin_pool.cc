#include "agent/clients/thin_pool.h"

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::thin_pool {
namespace {

constexpr Bytes kMetadataBlockSize = kib(4);

/// Parses "USED/TOTAL", in blocks.
bool parse_usage(const std::string& text, Bytes block, protocol::Volume& space) {
  const auto counts = split(text, '/');
  if (counts.size() != 2 || !parse_integer_into(counts[0], space.used.count) ||
      !parse_integer_into(counts[1], space.size.count))
    return false;
  space.used.count *= block.count;
  space.size.count *= block.count;
  return space.size.count > 0;
}

}  // namespace

RunTool probe_status(Duration timeout) {
  return {.argv = {"dmsetup", "status", "--noflush", kDevice}, .timeout = timeout};
}

/// Source: the kernel's Documentation/admin-guide/device-mapper/thin-provisioning.rst.
Result<Status> read_status(const EffectResult& result) {
  enum Column : std::uint8_t { Target = 2, Transaction, Metadata, Data };
  ASSIGN_OR_RETURN(const auto line, tool_output(result));
  const auto cells = split_fields(line);
  Status status;
  if (cells.size() > Data && cells[Target] == "thin-pool" &&
      parse_integer_into(cells[Transaction], status.transaction) &&
      parse_usage(cells[Metadata], kMetadataBlockSize, status.metadata) &&
      parse_usage(cells[Data], kChunkSize, status.data))
    return status;
  return Error{Code::Corrupt, "not a working thin pool: " + first_line(line)};
}

std::uint32_t used_percent(const protocol::Volume& space) {
  return static_cast<std::uint32_t>((space.used.count * 100 + space.size.count - 1) /
                                    space.size.count);
}

}  // namespace skep::agent::thin_pool
