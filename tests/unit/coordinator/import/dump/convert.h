// Converts a dump that is given as text.

#pragma once

#include <string>
#include <utility>

#include "common/strings.h"
#include "coordinator/import/dump/converter.h"
#include "coordinator/import/dump/splitter.h"

namespace skep::coordinator::dump {

struct Converted : Scan {
  std::string sql;  // The dump's own statements, with whitespace collapsed.
};

inline Converted convert(const std::string& text, const Target& target = {.database = "shop"}) {
  Converter converter(target);
  std::string sql;
  const auto statements = Splitter().feed(text + "\n");
  for (const Statement& statement : statements.value()) {
    const auto step = converter.convert(statement);
    if (!step) continue;
    if (const auto* plain = std::get_if<Statement>(&*step)) sql += plain->text + "; ";
    if (const auto* use = std::get_if<Use>(&*step)) sql += use->statement.text + "; ";
  }
  return {std::move(converter).finish(), join(split_fields(sql), " ")};
}

}  // namespace skep::coordinator::dump
