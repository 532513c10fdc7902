#include "tests/unit/compatibility/listing.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::compatibility {

std::string to_word(const Json& value) {
  std::string word = dump_json(value);
  std::ranges::replace(word, ' ', '_');
  return word;
}

std::string fill_lines(const std::vector<std::string>& words) {
  constexpr std::size_t kWidth = 100;
  std::vector<std::string> lines{""};
  for (const std::string& word : words) {
    if (lines.back().size() + word.size() >= kWidth) lines.emplace_back("   ");
    lines.back() += (lines.back().empty() ? "" : " ") + word;
  }
  return join(lines, "\n") + "\n";
}

std::string format_listing(const Listing& listing) {
  std::string text;
  for (const auto& [subject, words] : listing) {
    std::vector<std::string> entry{subject};
    entry.insert(entry.end(), words.begin(), words.end());
    text += fill_lines(entry);
  }
  return text;
}

Listing parse_listing(const std::string& text) {
  Listing listing;
  std::string subject;
  for (const std::string& line : split_lines(text)) {
    const std::vector<std::string> words = split_fields(line);
    if (words.empty()) continue;
    auto first = words.begin();
    if (!line.starts_with(' ')) subject = *first++;
    listing[subject].insert(first, words.end());
  }
  return listing;
}

std::vector<std::string> missing(const Listing& expected, const Listing& actual) {
  std::vector<std::string> found;
  for (const auto& [subject, words] : expected) {
    if (!actual.contains(subject)) {
      found.push_back(subject);
      continue;
    }
    for (const std::string& word : words) {
      // A field of a document may become required: "key?:type" is satisfied by "key:type".
      std::string required = word;
      if (const auto mark = word.find("?:"); mark != std::string::npos) required.erase(mark, 1);
      const auto& present = actual.at(subject);
      if (!present.contains(word) && !present.contains(required))
        found.push_back(subject + " " + word);
    }
  }
  return found;
}

}  // namespace skep::compatibility
