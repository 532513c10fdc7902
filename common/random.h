// Random numbers behind an interface, so that tests and the simulator can replay them from a seed.

#pragma once

#include <cstdint>

namespace skep {

class Random {
 public:
  virtual ~Random() = default;
  virtual std::uint64_t next() = 0;

  /// Returns a number from 0 to limit - 1. `limit` must be positive.
  std::uint64_t below(std::uint64_t limit);
  /// Returns true with probability 1/n.
  bool one_in(std::uint64_t n) { return below(n) == 0; }
};

/// Uses getrandom(2). Suitable for keys and unique ids.
class SystemRandom : public Random {
 public:
  std::uint64_t next() override;
};

/// Gives the same sequence for the same seed on every machine (SplitMix64, Steele et al. 2014).
class SeededRandom : public Random {
 public:
  explicit SeededRandom(std::uint64_t seed) : state_(seed) {}
  std::uint64_t next() override;

 private:
  std::uint64_t state_;
};

}  // namespace skep
