#include "agent/effects/signature.h"

namespace skep::agent {

std::string describe(const Signature& signature) {
  if (!signature.probe_error.empty()) return signature.probe_error;
  if (signature.partition_table) return signature.type + " partition table";
  std::string text = (signature.unfinished ? "unfinished " : "") + signature.type;
  if (!signature.label.empty()) text += " \"" + signature.label + "\"";
  if (!signature.uuid.empty()) text += " UUID " + signature.uuid;
  if (signature.bad_checksum) text += " (bad checksum)";
  return text.empty() ? "unknown signature" : text;
}

}  // namespace skep::agent
