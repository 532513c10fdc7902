// Builds the contents of a wsrep_status_file, laid out as MariaDB 10.11 writes it.

#pragma once

#include <cstdint>
#include <string>

namespace skep::fakes {

/// Returns a status file with one error. `message` must be escaped for JSON.
inline std::string wsrep_status_file(const std::string& message) {
  return "{\n\t\"errors\": [\n\t\t{\n\t\t\t\"timestamp\": 1798731065.0,\n\t\t\t\"msg\": \"" +
         message + "\"\n\t\t}\n\t],\n\t\"warnings\": [\n\t]\n}\n";
}

constexpr const char* kStatusFileWithoutErrors =
    "{\n\t\"errors\": [\n\t],\n\t\"warnings\": [\n\t]\n}\n";

constexpr const char* kLostVoteMessage =
    "WSREP: Inconsistency detected: Inconsistent by consensus on "
    "1422ae60-052f-11f2-8a80-6640e2072aa7:9";

/// Returns Galera's error for a member at seqno `own` that meets a group at seqno `group`.
inline std::string reversal_message(std::int64_t own, std::int64_t group) {
  return R"(WSREP: .\/gcs\/src\/gcs_group.cpp:group_post_state_exchange():453: )"
         "Reversing history: " +
         std::to_string(own) + " -> " + std::to_string(group) + ", this member has applied " +
         std::to_string(own - group) +
         " more events than the primary component.Data loss is possible. Must abort.";
}

}  // namespace skep::fakes
