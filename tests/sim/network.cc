#include "tests/sim/network.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "common/check.h"
#include "protocol/codec.h"
#include "protocol/version.h"

namespace skep::sim {

using namespace std::chrono_literals;

namespace {

// A NodeSpec of fifty nodes has about 20 KiB (protocol/limits.h); all else is less.
constexpr std::size_t kMessageMost = 32 * 1024;

// Peers of different builds are simulated as the current minor version and the next one.
static_assert(protocol::kVersionMinor == 0,
              "there is now an older minor version: simulate a peer that lacks the new fields");

// An envelope begins with its size, and its version in three bytes (protocol/README.md).
constexpr std::size_t kMinorAt = 3;
constexpr std::size_t kKindAt = 4;

/// One field more, at the end of the body, which is last: a build of the next minor has it.
void add_a_field(std::string& bytes, std::uint64_t sequence) {
  const std::size_t number = sequence < 0x80      ? 1
                             : sequence < 0x100   ? 2
                             : sequence < 0x10000 ? 3
                                                  : 5;
  const std::size_t body = kKindAt + 1 + number;
  // A map of up to 15 fields has its size in its first byte, a larger one in the two behind it.
  const auto first = static_cast<unsigned char>(bytes[body]);
  const bool small = first < 0x90;
  const int fields = small ? first - 0x80 : static_cast<unsigned char>(bytes[body + 2]);
  bytes.replace(body, small ? 1 : 3, std::string{'\xde', '\0', static_cast<char>(fields + 1)});
  bytes += "\xa5later\x93\x01\x02\xc0";  // "later": [1, 2, nil]
}

}  // namespace

void Network::listen(End end) {
  coordinator_ = std::move(end);
  listening_ = true;
  for (const auto& [node, line] : lines_) try_to_connect(node);
}

void Network::admit(const NodeId& node, const std::string& key) {
  admitted_[node] = key;
  try_to_connect(node);
}

void Network::forget_coordinator() {
  listening_ = false;
  admitted_.clear();
  for (auto& [node, line] : lines_) break_line(line);
}

void Network::dial(const NodeId& node, const std::string& key, End end) {
  Line& line = lines_[node];
  ++line.life;
  line.agent = std::move(end);
  line.key = key;
  line.dialling = true;
  line.up = false;
  try_to_connect(node);
}

void Network::hang_up(const NodeId& node) {
  Line& line = lines_[node];
  ++line.life;
  line.dialling = false;
  line.up = false;
}

void Network::cut(const NodeId& node) {
  Line& line = lines_[node];
  if (!line.up) return;
  break_line(line);
  try_to_connect(node);
}

void Network::break_line(Line& line) {
  if (!line.up) return;
  ++line.life;
  line.up = false;
  // Heartbeats tell the agent some time later.
  setting_.queue.after(setting_.chance.between(1ms, 800ms), [&line, life = line.life] {
    if (line.life == life && line.dialling) line.agent.disconnected();
  });
}

void Network::try_to_connect(const NodeId& node) {
  Line& line = lines_[node];
  if (line.up || !line.dialling || !listening_) return;
  // Reconnect interval: at most 1 s.  Later than the word of the break.
  setting_.queue.after(setting_.chance.between(801ms, 1800ms), [this, node, life = line.life] {
    Line& one = lines_[node];
    const auto key = admitted_.find(node);
    if (one.life != life || one.up || !one.dialling || !listening_) return;
    if (is_blocked(one)) return try_to_connect(node);
    if (key == admitted_.end() || key->second != one.key) return;
    one.up = true;
    if (setting_.trace.on()) setting_.trace.say(node.value, "connected");
    one.agent.connected();
  });
}

bool Network::is_blocked(const Line& line) const {
  return std::ranges::any_of(line.blocked,
                             [&](Tick until) { return setting_.queue.now() < until; });
}

void Network::block(const NodeId& node, Way way, Duration time) {
  Line& line = lines_[node];
  line.blocked[static_cast<std::size_t>(way)] = setting_.queue.now() + time;
  setting_.queue.after(setting_.chance.between(4s, 8s), [this, node] {
    if (is_blocked(lines_[node])) cut(node);
  });
}

std::string Network::written(const Line& line, Way way, const protocol::Message& message) {
  const std::uint64_t sequence = ++sequence_;
  const bool to_agent = way == Way::ToAgent;
  const std::string& from = to_agent ? coordinator_.build : line.agent.build;
  const std::string& to = to_agent ? line.agent.build : coordinator_.build;
  std::string bytes = protocol::encode(sequence, message);
  if (from <= to) return bytes;
  bytes[kMinorAt] = static_cast<char>(protocol::kVersionMinor + 1);
  add_a_field(bytes, sequence);
  return bytes;
}

void Network::carry(const NodeId& node, Way way, const protocol::Message& message) {
  auto& entry = *lines_.try_emplace(node).first;
  Line& line = entry.second;
  if (!line.up) return;
  ++setting_.tally.messages;
  std::string bytes = written(line, way, message);
  setting_.witness.looked_at_size({}, "bytes of a message", bytes.size(), kMessageMost);
  const auto direction = static_cast<std::size_t>(way);
  if (setting_.queue.now() < line.blocked[direction]) return;
  if (setting_.strikes(Fault::MessageLost)) return;
  const bool late = setting_.strikes(Fault::MessageLate);
  // What is said in one breath travels as one piece.
  const bool same_breath = line.said[direction] == setting_.queue.now();
  line.said[direction] = setting_.queue.now();
  const Tick then = late          ? setting_.queue.now() + setting_.chance.between(100ms, 4s)
                    : same_breath ? line.last[direction]
                                  : setting_.queue.now() + setting_.chance.between(0ms, 5ms);
  Queue::Deed deliver = [this, &entry, way, life = line.life, bytes = std::move(bytes)] {
    if (entry.second.life == life) arrive(entry, way, bytes);
  };
  if (setting_.strikes(Fault::MessageTwice)) {
    setting_.queue.at(then + setting_.chance.between(0ms, 3s), deliver);
  }
  if (setting_.strikes(Fault::MessageOvertaken)) {
    return setting_.queue.at(then + setting_.chance.between(1ms, 2s), std::move(deliver));
  }
  line.last[direction] = std::max(line.last[direction], then);
  setting_.queue.at(line.last[direction], std::move(deliver));
}

void Network::arrive(Lines::value_type& node, Way way, const std::string& bytes) {
  auto envelope = protocol::decode(bytes);
  CHECK(envelope.has_value(), "one end cannot read what the other wrote");
  const bool to_agent = way == Way::ToAgent;
  if (to_agent ? !node.second.dialling : !listening_) return;
  const End& end = to_agent ? node.second.agent : coordinator_;
  end.heard(node.first, envelope->sequence, std::move(envelope->message));
}

void Network::to_agent(const NodeId& node, const protocol::Message& message) {
  carry(node, Way::ToAgent, message);
}

void Network::to_coordinator(const NodeId& node, const protocol::Message& message) {
  carry(node, Way::ToCoordinator, message);
}

}  // namespace skep::sim
