// A listing describes an interface as lines of the form "SUBJECT WORD...". A later version is
// compatible if it still has every word of every subject.

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/json.h"

namespace skep::compatibility {

/// The words of each subject. Neither contains spaces.
using Listing = std::map<std::string, std::set<std::string>>;

/// Returns `value` as JSON, with "_" for each space.
std::string to_word(const Json& value);

/// The word for an enumerator whose number is part of an interface: "Refused=3".
#define NUMBERED(name) (#name "=" + std::to_string(static_cast<int>(name)))

/// Joins `words` into lines of 100 columns, and indents all but the first.
std::string fill_lines(const std::vector<std::string>& words);

std::string format_listing(const Listing& listing);
Listing parse_listing(const std::string& text);

/// Returns "SUBJECT" or "SUBJECT WORD" for each part of `expected` that `actual` lacks.
std::vector<std::string> missing(const Listing& expected, const Listing& actual);

}  // namespace skep::compatibility
