// Every wait, failure and refusal has words.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class Words : public Checker {
 public:
  std::string_view name() const override { return "explained-waits"; }

  std::string look(const Truth& truth) override {
    const auto& all = truth.witness.waits;
    for (; seen_ < all.size(); ++seen_) {
      ++looked_at_;
      const Witness::Wait& wait = all[seen_];
      if (wait.words.empty()) return wait.node.value + ": " + wait.what + " without a message";
      if (wait.reason == Reason::None) {
        return wait.node.value + ": " + wait.what + " without a reason code: " + wait.words;
      }
    }
    return "";
  }

 private:
  std::size_t seen_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_words() {
  return std::make_unique<Words>();
}

}  // namespace skep::sim
