#include "coordinator/model/ledger/operation.h"

#include <algorithm>

namespace skep::coordinator {
namespace {

enum class Reversibility : std::uint8_t { Reversible, Irreversible };

struct StepTraits {
  std::string_view title;
  Reversibility reversibility;
};

constexpr StepTraits kStepTraits[] = {
#define STEP(kind, function, title, reversibility) {title, Reversibility::reversibility},
#include "coordinator/model/ledger/steps.def"
#undef STEP
};

}  // namespace

std::string_view step_title(StepKind kind) {
  return kStepTraits[static_cast<std::size_t>(kind)].title;
}

bool is_committed(const Step& step) {
  const StepTraits& traits = kStepTraits[static_cast<std::size_t>(step.kind)];
  return traits.reversibility == Reversibility::Irreversible && step.state != StepState::Pending;
}

bool has_switched_data(const std::vector<Step>& steps) {
  return std::ranges::any_of(steps, [](const Step& step) {
    return step.kind == StepKind::CommitRestore && step.state == StepState::Done;
  });
}

bool concerns_site_role(const OperationParams& params) {
  return std::holds_alternative<SiteSwitchParams>(params) ||
         std::holds_alternative<SitePromoteParams>(params) ||
         std::holds_alternative<SiteConfirmParams>(params) ||
         std::holds_alternative<SiteStopParams>(params) ||
         std::holds_alternative<SiteResumeParams>(params);
}

std::string_view operation_kind(const OperationParams& params) {
  return std::visit([](const auto& typed) { return typed.kName; }, params);
}

}  // namespace skep::coordinator
