// Guests: the screens before and after money is spent: prices, cancellations, orphans.  Pure.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// One guest as a screen tells of it.
struct GuestRow {
  NodeId node;
  std::int64_t id = 0;
  std::string description;                 // "guest 123456 (sw1.example.com in tor01, 10.0.0.5)"
  bool gone = false;                 // it is not there any more
  std::vector<std::string> usage;  // of an orphan's look: who lives in it
  std::string inspection_error;            // why nobody could look into it

  /// Nobody lives there: it may be cancelled.
  bool is_orphan() const { return usage.empty() && inspection_error.empty(); }
};

/// Below the prices, before ORDER is typed.
std::string order_question(const std::vector<PlanLine>& lines, const Style& style);

/// "cancel 123456 123457 of vega".
std::string cancel_phrase(const std::string& cluster, const std::vector<GuestRow>& guests);
std::string cancel_question(const std::vector<GuestRow>& guests);
/// "2 guests are cancelled and billed no more".
std::string describe_cancelled(std::size_t guests);

std::string settle_question(const std::string& node);

/// `ledger`: one is here, though it does not know them.
std::string orphans_text(const std::string& cluster, const std::vector<GuestRow>& guests,
                         bool has_ledger);
std::vector<std::string> orphans_next_steps(const std::vector<GuestRow>& guests, bool has_ledger);

/// Of `cancel`, `settle` and `orphans`.
Json guests_json(const std::string& command, const std::string& cluster, Utc at,
                     const std::vector<GuestRow>& guests, const std::string& message);
Json orphans_json(const std::string& cluster, Utc at, const std::vector<GuestRow>& guests,
                      const std::string& message);

}  // namespace skep::coordinator
