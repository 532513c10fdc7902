#include "coordinator/render/changes/guests.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/render/changes/plan.h"

namespace skep::coordinator {
namespace {

std::string describe_usage(const GuestRow& guest) {
  if (!guest.inspection_error.empty())
    return "cannot inspect it: " + sanitize(guest.inspection_error);
  if (guest.usage.empty()) return "no agent, no claimed disk, no database";
  return sanitize(join(guest.usage, ", "));
}

std::string describe_guest_status(const GuestRow& guest) {
  if (!guest.inspection_error.empty()) return "may be in use; will not be cancelled";
  if (guest.usage.empty()) return "orphan: unused, but still billed";
  return "in use; will not be cancelled";
}

void guest_fields(Fields& f, const GuestRow& guest) {
  f("node", guest.node);
  f("guest", guest.id);
}

}  // namespace

std::string order_question(const std::vector<PlanLine>& lines, const Style& style) {
  return plan_lines_text(lines, style) +
         "\nThese servers are billed until you run `skep machine cancel`.";
}

std::string cancel_phrase(const std::string& cluster, const std::vector<GuestRow>& guests) {
  std::string text = "cancel";
  for (const GuestRow& guest : guests) text += " " + std::to_string(guest.id);
  return text + " of " + cluster;
}

std::string cancel_question(const std::vector<GuestRow>& guests) {
  std::string text;
  for (const GuestRow& guest : guests) {
    text += "  " + guest.node.value + "  " +
            (guest.gone
                 ? "guest " + std::to_string(guest.id) + " (already deleted; Skep will forget it)"
                 : sanitize(guest.description)) +
            "\n";
  }
  return text + "\nThis immediately cancels these servers and deletes all their data.";
}

std::string describe_cancelled(std::size_t guests) {
  return "Cancelled " + plural(guests, "guest") + ".";
}

std::string settle_question(const std::string& node) {
  return "The outcome of the order for " + node +
         " is unknown. Look it up in your provider's portal, then type\n  " + node +
         " was not bought\nor\n  " + node + " is guest ID\n> ";
}

std::vector<std::string> orphans_next_steps(const std::vector<GuestRow>& guests, bool has_ledger) {
  std::vector<std::string> fix;
  if (!std::ranges::all_of(guests, &GuestRow::is_orphan)) {
    fix.emplace_back(
        has_ledger
            ? "skep state adopt  # if the ledger is outdated; move .skep/ledger.db* away first"
            : "skep state adopt  # take over the running cluster");
  }
  if (std::ranges::any_of(guests, &GuestRow::is_orphan))
    fix.emplace_back("skep machine orphans --cancel");
  return fix;
}

std::string orphans_text(const std::string& cluster, const std::vector<GuestRow>& guests,
                         bool has_ledger) {
  std::string text =
      "Cluster " + cluster + " has " + plural(guests.size(), "untracked guest") + ":\n";
  for (const GuestRow& guest : guests) {
    text += "\n" + guest.node.value + ": " + sanitize(guest.description) + "\n" +
            labeled_text("Status", {describe_guest_status(guest)}, {}) +
            labeled_text("Evidence", {describe_usage(guest)}, {});
  }
  return text + "\nNothing was changed.\n" + next_steps(orphans_next_steps(guests, has_ledger));
}

void guests_fields(Fields& f, const std::vector<GuestRow>& guests, const std::string& message) {
  f.nested("guests", guests, guest_fields);
  f("message", message);
}

void orphans_fields(Fields& f, const std::vector<GuestRow>& guests, const std::string& message) {
  f.nested("guests", guests, [](Fields& g, const GuestRow& guest) {
    guest_fields(g, guest);
    // After a cancellation, the command prints guests_fields() instead, which lacks these.
    g.when(true, [&] {
      g("orphan", guest.is_orphan());
      g("usage", guest.usage);
      g("evidence", describe_usage(guest));
      g("status", describe_guest_status(guest));
    });
  });
  f("message", message);
}

}  // namespace skep::coordinator
