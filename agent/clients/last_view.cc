#include "agent/clients/last_view.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "common/ipv4.h"
#include "common/strings.h"

namespace skep::agent::galera {

namespace {

/// Removes the next word from `text` and returns it. Returns an empty view at the end.
std::string_view take_word(std::string_view& text) {
  const auto is_space = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  const auto begin = std::ranges::find_if_not(text, is_space);
  const auto end = std::find_if(begin, text.end(), is_space);
  text = {end, text.end()};
  return {begin, end};
}

bool is_client_address(std::string_view text) {
  const std::size_t colon = text.find(':');
  const auto host = parse_ipv4(text.substr(0, colon));
  return host && !is_unusable({.address = *host}) && colon != std::string_view::npos &&
         parse_integer<std::uint16_t>(text.substr(colon + 1));
}

}  // namespace

std::optional<SavedView> parse_saved_view(std::string_view text) {
  SavedView saved;
  bool complete = false;
  for (auto word = take_word(text); !word.empty(); word = take_word(text)) {
    if (word == "view_id:") {
      take_word(text);  // Skip the view's type.
      saved.uuid = take_word(text);
      if (!parse_integer_into(take_word(text), saved.number)) return std::nullopt;
    }
    if (word == "member:") ++saved.members;
    if (word == "#vwend") complete = true;
  }
  return complete && saved.number > 0 && saved.members > 0 ? std::optional(saved) : std::nullopt;
}

bool View::is_well_formed() const {
  return !addresses.empty() && addresses.size() <= kMaxViewMembers &&
         evicted.size() <= kMaxEvicted && std::ranges::all_of(addresses, is_client_address) &&
         std::ranges::all_of(evicted, is_client_address);
}

bool View::has(const std::string& address) const {
  return std::ranges::find(addresses, address) != addresses.end();
}

bool View::is_after(const View& other) const {
  return std::tie(epoch, number) > std::tie(other.epoch, other.number);
}

std::optional<View> parse_view(std::string_view text) {
  View view;
  if (!parse_integer_into(take_word(text), view.epoch) ||
      !parse_integer_into(take_word(text), view.number)) {
    return std::nullopt;
  }
  view.uuid = take_word(text);
  for (auto word = take_word(text); !word.empty(); word = take_word(text)) {
    const bool evicted = word.starts_with('-');
    (evicted ? view.evicted : view.addresses).emplace_back(word.substr(evicted ? 1 : 0));
  }
  return view.is_well_formed() ? std::optional(std::move(view)) : std::nullopt;
}

std::string serialize(const View& view) {
  std::string text =
      std::to_string(view.epoch) + " " + std::to_string(view.number) + " " + view.uuid;
  for (const std::string& address : view.addresses) text += " " + address;
  for (const std::string& address : view.evicted) text += " -" + address;
  return text;
}

bool LastView::is_evicted() const {
  if (!saved || !published || published->has(self)) return false;
  // Without such evidence, the saved view may predate the last bootstrap.
  const bool is_new =
      started_epoch >= epoch || (pending && pending->epoch == epoch && pending->matches(*saved));
  return published->is_after({.epoch = is_new ? epoch : started_epoch, .number = saved->number});
}

bool LastView::is_current() const {
  return saved && published && published->epoch == epoch && published->matches(*saved) &&
         published->has(self);
}

bool LastView::can_only_join() const {
  return !saved && published && published->epoch == epoch && !published->has(self);
}

bool LastView::was_served() const {
  return saved &&
         ((published && published->matches(*saved)) || (pending && pending->matches(*saved)));
}

std::vector<std::string> LastView::evicted_by(const View& next) const {
  std::vector<std::string> missing;
  if (!published || published->epoch != next.epoch) return missing;
  const auto is_missing = [&](const std::string& address) { return !next.has(address); };
  std::ranges::copy_if(published->addresses, std::back_inserter(missing), is_missing);
  std::ranges::copy_if(published->evicted, std::back_inserter(missing), is_missing);
  missing.resize(std::min(missing.size(), kMaxEvicted));
  return missing;
}

}  // namespace skep::agent::galera
