// Feeds randomly mutated messages to the codec. Each must be rejected or survive a round trip.

#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "common/random.h"
#include "protocol/encoding/codec.h"
#include "tests/support/sample_messages.h"

namespace skep::protocol {
namespace mutation_test {

constexpr int kInputs = 20'000;

std::uint64_t seed() {
  const char* text = std::getenv("SKEP_SEED");
  return text == nullptr ? 20'261'124 : std::strtoull(text, nullptr, 10);
}

char random_byte(Random& random) {
  return static_cast<char>(random.below(256));
}

/// Changes, inserts, removes or duplicates a few bytes, or truncates the input.
void mutate(std::string& bytes, Random& random) {
  if (bytes.empty()) bytes += random_byte(random);
  const std::size_t pos = random.below(bytes.size());
  switch (random.below(6)) {
    case 0:
      bytes[pos] = random_byte(random);
      break;
    case 1:
      bytes[pos] = static_cast<char>(bytes[pos] ^ static_cast<char>(1U << random.below(8)));
      break;
    case 2:
      bytes.insert(pos, 1, random_byte(random));
      break;
    case 3:
      bytes.erase(pos, 1 + random.below(4));
      break;
    case 4:
      bytes.insert(pos, bytes.substr(random.below(bytes.size()), 1 + random.below(32)));
      break;
    default:
      bytes.resize(pos);
      break;
  }
}

TEST(CodecMutation, RejectsOrRoundTripsMutatedMessages) {
  std::cout << "seed " << seed() << '\n';
  SeededRandom random(seed());
  const auto messages = messages_of_all_kinds();
  int accepted = 0;
  for (int i = 0; i < kInputs; ++i) {
    std::string bytes = encode(messages[random.below(messages.size())]);
    for (std::uint64_t n = 1 + random.below(4); n > 0; --n) mutate(bytes, random);
    const auto once = decode(bytes);
    if (!once) {
      ASSERT_FALSE(once.error().message.empty());
      continue;
    }
    ++accepted;
    const auto twice = decode(encode(*once));
    ASSERT_TRUE(twice) << "input " << i << ": " << twice.error().message;
    ASSERT_EQ(*twice, *once) << "input " << i;
  }
  EXPECT_GT(accepted, 0);
}

TEST(CodecMutation, RejectsRandomBytes) {
  std::cout << "seed " << seed() << '\n';
  SeededRandom random(seed());
  for (int i = 0; i < kInputs; ++i) {
    std::string bytes(random.below(200), '\0');
    for (char& byte : bytes) byte = random_byte(random);
    ASSERT_FALSE(decode(bytes)) << "input " << i;
  }
}

TEST(CodecMutation, RejectsOrRoundTripsMutatedSpecFiles) {
  SeededRandom random(seed());
  const std::string original = encode(
      messages_of_all_kinds().size() > 1 ? std::get<Assign>(messages_of_all_kinds()[1].message).spec
                                         : NodeSpec{});
  for (int i = 0; i < kInputs / 4; ++i) {
    std::string bytes = original;
    mutate(bytes, random);
    const auto once = decode_node_spec(bytes);
    if (!once) continue;
    const auto twice = decode_node_spec(encode(*once));
    ASSERT_TRUE(twice) << "input " << i;
    ASSERT_EQ(*twice, *once) << "input " << i;
  }
}

}  // namespace mutation_test
}  // namespace skep::protocol
