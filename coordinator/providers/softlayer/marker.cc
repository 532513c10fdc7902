#include "coordinator/providers/softlayer/marker.h"

#include <fmt/format.h>

#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {
namespace {

constexpr std::string_view kCloudConfig = "#cloud-config";
constexpr std::string_view kPrefix = "# skep ";
constexpr std::size_t kNonceSize = 32;
constexpr std::string_view kHex = "0123456789abcdef";

std::string_view take_line(std::string_view& text) {
  const auto end = text.find('\n');
  std::string_view line = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

std::string_view take_word(std::string_view& line) {
  const auto end = line.find(' ');
  const std::string_view word = line.substr(0, end);
  line.remove_prefix(end == std::string_view::npos ? line.size() : end + 1);
  return word;
}

}  // namespace

Nonce generate_nonce(Random& random) {
  // Use a separate statement, because the evaluation order of arguments is unspecified.
  const std::uint64_t first = random.next();
  return Nonce(fmt::format("{:016x}{:016x}", first, random.next()));
}

Result<std::string> add_marker(const OwnerMarker& marker, std::string_view user_data) {
  std::string_view rest = user_data;
  const std::string_view first = take_line(rest);
  if (!user_data.empty() && first != kCloudConfig) {
    return Error{Code::Invalid, "user data must start with the line \"#cloud-config\""};
  }
  std::string text =
      fmt::format("{}\n{}{} {} {}\n{}", kCloudConfig, kPrefix, marker.cluster, marker.node.value,
                  marker.nonce.value, user_data.empty() ? "" : rest);
  if (text.size() > kMaxUserDataBytes) {
    return Error{Code::Invalid, fmt::format("user data has {} bytes; the maximum is {}",
                                            text.size(), kMaxUserDataBytes)};
  }
  return text;
}

std::optional<OwnerMarker> parse_marker(std::string_view user_data) {
  take_line(user_data);
  std::string_view line = take_line(user_data);
  if (!line.starts_with(kPrefix)) return std::nullopt;
  line.remove_prefix(kPrefix.size());
  OwnerMarker marker;
  marker.cluster = take_word(line);
  marker.node = NodeId(std::string(take_word(line)));
  marker.nonce = Nonce(std::string(line));
  const bool valid = !marker.cluster.empty() && !marker.node.empty() && line.size() == kNonceSize &&
                     line.find_first_not_of(kHex) == std::string_view::npos;
  return valid ? std::optional(marker) : std::nullopt;
}

}  // namespace skep::coordinator::softlayer
