#include "agent/reconcilers/classic/endpoints/allocations.h"

#include <nlohmann/json.hpp>
#include <vector>

#include "agent/clients/json.h"
#include "common/base64.h"

namespace skep::agent::endpoints {
namespace {

constexpr std::size_t kBlockBytes = 4;
constexpr std::size_t kCountBytes = 8;
constexpr std::size_t kRunBytes = kBlockBytes + kCountBytes;
constexpr std::uint32_t kBlockBits = 32;

struct Run {
  std::uint64_t block;
  std::uint64_t count;
};

std::uint64_t from_big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8U | static_cast<unsigned char>(byte);
  return number;
}

std::string to_big_endian(std::uint64_t number, std::size_t size) {
  std::string bytes;
  while (size-- > 0) bytes += static_cast<char>(number >> (8 * size) & 0xFFU);
  return bytes;
}

/// Like Docker, keeps no empty run and no two adjacent runs of the same block.
void append_run(std::vector<Run>& runs, Run run) {
  if (run.count == 0) return;
  if (runs.empty() || runs.back().block != run.block) runs.push_back({run.block, 0});
  runs.back().count += run.count;
}

}  // namespace

std::optional<std::string> release_address(const std::string& record, std::uint32_t offset) {
  const JsonDocument json(record);
  const std::string bytes = decode_base64(json.root()["sequence"].text()).value_or("");
  const std::uint64_t target = offset / kBlockBits;
  const std::uint64_t bit = std::uint64_t{1} << (kBlockBits - 1 - offset % kBlockBits);

  std::vector<Run> runs;
  bool released = false;
  std::uint64_t first = 0;  // The index of the run's first block.
  for (std::size_t at = 2 * kCountBytes; at + kRunBytes <= bytes.size(); at += kRunBytes) {
    const Run run{from_big_endian(bytes.substr(at, kBlockBytes)),
                  from_big_endian(bytes.substr(at + kBlockBytes, kCountBytes))};
    if (target >= first && target < first + run.count && (run.block & bit) != 0) {
      append_run(runs, {run.block, target - first});
      append_run(runs, {run.block & ~bit, 1});
      append_run(runs, {run.block, first + run.count - target - 1});
      released = true;
    } else {
      append_run(runs, run);
    }
    first += run.count;
  }
  if (!released) return std::nullopt;

  const std::uint64_t unused = from_big_endian(bytes.substr(kCountBytes, kCountBytes)) + 1;
  std::string sequence = bytes.substr(0, kCountBytes) + to_big_endian(unused, kCountBytes);
  for (const Run& run : runs)
    sequence += to_big_endian(run.block, kBlockBytes) + to_big_endian(run.count, kCountBytes);
  const nlohmann::json changed{{"id", json.root()["id"].text()},
                               {"sequence", encode_base64(sequence)}};
  return changed.dump();
}

}  // namespace skep::agent::endpoints
