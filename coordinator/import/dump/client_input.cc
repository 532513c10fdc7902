#include "coordinator/import/dump/client_input.h"

#include <iterator>

#include "common/base64.h"
#include "common/strings.h"

namespace skep::coordinator::dump {

std::string single_statement(std::string_view statement, Bytes max_allowed_packet) {
  const auto decoded = [](std::string_view bytes) {
    return "FROM_BASE64('" + encode_base64(bytes) + "')";
  };
  // The encoding adds a third, so a large statement travels in two pieces.
  const std::size_t piece = max_allowed_packet.count / 2;
  if (statement.size() <= piece) return "EXECUTE IMMEDIATE " + decoded(statement) + ";\n";
  std::string line = "SET @skep_sql = " + decoded(statement.substr(0, piece)) + "; ";
  line += "SET @skep_sql = CONCAT(@skep_sql, " + decoded(statement.substr(piece)) + "); ";
  return line + "EXECUTE IMMEDIATE @skep_sql;\n";
}

void LineMap::add(std::uint64_t dump_line) {
  std::optional<std::int64_t> offset;
  if (dump_line != 0) offset = static_cast<std::int64_t>(dump_line) - next_line_;
  if (offsets_.rbegin()->second != offset) offsets_[next_line_] = offset;
  ++next_line_;
}

std::string LineMap::translate(std::string message) const {
  const std::string label = " at line ";
  const std::string number = text_between(message, label, ":");
  const auto line = parse_integer<std::uint32_t>(number);
  if (!line) return message;
  const auto offset = std::prev(offsets_.upper_bound(*line))->second;
  return message.replace(message.find(label), label.size() + number.size(),
                         offset ? label + std::to_string(*line + *offset) : "");
}

}  // namespace skep::coordinator::dump
