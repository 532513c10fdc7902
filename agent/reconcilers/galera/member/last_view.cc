#include "agent/reconcilers/galera/member/last_view.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "common/strings.h"

namespace skep::agent::galera {

namespace {

/// The next word, which is taken off the text; empty: there is none.
std::string_view take_word(std::string_view& text) {
  const auto is_space = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  const auto begin = std::ranges::find_if_not(text, is_space);
  const auto end = std::find_if(begin, text.end(), is_space);
  text = {end, text.end()};
  return {begin, end};
}

}  // namespace

std::optional<SavedView> parse_saved_view(std::string_view text) {
  SavedView saved;
  bool whole = false;
  for (auto word = take_word(text); !word.empty(); word = take_word(text)) {
    if (word == "view_id:") {
      take_word(text);  // its type
      saved.uuid = take_word(text);
      if (!parse_integer_into(take_word(text), saved.number)) return std::nullopt;
    }
    if (word == "member:") ++saved.members;
    if (word == "#vwend") whole = true;
  }
  return whole && saved.number > 0 && saved.members > 0 ? std::optional(saved) : std::nullopt;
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
    const bool behind = word.starts_with('-');
    (behind ? view.behind : view.addresses).emplace_back(word.substr(behind ? 1 : 0));
  }
  return view.addresses.empty() ? std::nullopt : std::optional(std::move(view));
}

std::string to_text(const View& view) {
  std::string text =
      std::to_string(view.epoch) + " " + std::to_string(view.number) + " " + view.uuid;
  for (const std::string& address : view.addresses) text += " " + address;
  for (const std::string& address : view.behind) text += " -" + address;
  return text;
}

bool LastView::is_left_behind() const {
  if (!saved || !told || told->has(self)) return false;
  // Else it may be of before the last seed.
  const bool is_new = begun >= epoch || (noted && noted->epoch == epoch && noted->is(*saved));
  return told->is_after({.epoch = is_new ? epoch : begun, .number = saved->number});
}

bool LastView::is_in_it() const {
  return saved && told && told->epoch == epoch && told->is(*saved) && told->has(self);
}

bool LastView::is_outside() const {
  return !saved && told && told->epoch == epoch && !told->has(self);
}

bool LastView::is_served() const {
  return saved && ((told && told->is(*saved)) || (noted && noted->is(*saved)));
}

std::vector<std::string> LastView::behind(const View& next) const {
  std::vector<std::string> left;
  if (!told || told->epoch != next.epoch) return left;
  const auto is_left = [&](const std::string& address) { return !next.has(address); };
  std::ranges::copy_if(told->addresses, std::back_inserter(left), is_left);
  std::ranges::copy_if(told->behind, std::back_inserter(left), is_left);
  left.resize(std::min(left.size(), kBehindMost));
  return left;
}

}  // namespace skep::agent::galera
