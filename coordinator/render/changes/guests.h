// Prompts and results for ordering and cancelling billed guests (virtual servers). Pure.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

struct GuestRow {
  NodeId node;
  std::int64_t id = 0;
  std::string description;         // "guest 123456 (sw1.example.com in tor01, 10.0.0.5)"
  bool gone = false;               // The provider no longer has it.
  std::vector<std::string> usage;  // The signs of use that `orphans` found on it.
  std::string inspection_error;    // Set if `orphans` could not inspect it.

  /// Returns true if the guest is known to be unused, and so is safe to cancel.
  bool is_orphan() const { return usage.empty() && inspection_error.empty(); }
};

/// Returns the orders and prices to show before the ORDER prompt.
std::string order_question(const std::vector<PlanLine>& lines, const Style& style);

/// Returns the confirmation phrase, such as "cancel 123456 123457 of vega".
std::string cancel_phrase(const std::string& cluster, const std::vector<GuestRow>& guests);
/// Returns the warning that is shown before the operator confirms the cancellation of `guests`.
std::string cancel_question(const std::vector<GuestRow>& guests);
/// Returns "Cancelled 2 guests."
std::string describe_cancelled(std::size_t guests);

/// Returns the prompt of `skep machine settle`, which asks whether an unanswered order created a
/// guest.
std::string settle_question(const std::string& node);

/// Lists `guests`, which were ordered for this cluster but are not in the ledger (the coordinator's
/// database). `has_ledger` is false if there is no ledger at all.
std::string orphans_text(const std::string& cluster, const std::vector<GuestRow>& guests,
                         bool has_ledger);
std::vector<std::string> orphans_next_steps(const std::vector<GuestRow>& guests, bool has_ledger);

/// Returns the result of `cancel`, `settle` or `orphans --cancel`.
void guests_fields(Fields& f, const std::vector<GuestRow>& guests, const std::string& message);
void orphans_fields(Fields& f, const std::vector<GuestRow>& guests, const std::string& message);

}  // namespace skep::coordinator
