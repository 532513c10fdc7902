// The JSON of the commands that have little to report. Pure.

#pragma once

#include <map>
#include <string>

#include "coordinator/model/view/json_output.h"
#include "protocol/backup/job.h"
#include "protocol/backup/target.h"

namespace skep::coordinator {

inline void message_fields(Fields& f, const std::string& message) {
  f("message", message);
}

inline void file_fields(Fields& f, const std::string& file) {
  f("file", file);
}

inline void state_file_fields(Fields& f, const std::string& file, const std::string& message) {
  f("file", file);
  f("message", message);
}

inline void local_machine_fields(Fields& f, const std::string& node, const std::string& message) {
  f("node", node);
  f("message", message);
}

inline void env_fields(Fields& f, const std::string& node, const std::string& host,
                       const std::string& certificates) {
  f("node", node);
  f("DOCKER_HOST", host);
  f("DOCKER_TLS_VERIFY", "1");
  f("DOCKER_CERT_PATH", certificates);
}

inline void ui_fields(Fields& f, const std::string& url, bool service) {
  f("url", url, "Includes the access token.");
  f("service", service, "The service serves the console, so this command exits.");
}

inline void restore_point_fields(Fields& f, const protocol::ResolvedTarget& point) {
  f("backup", point.target.backup);
  f("time", point.time);
  f("gtid", point.gtid);
}

inline void recovered_database_fields(Fields& f, const std::string& database,
                                      const protocol::ResolvedTarget& point,
                                      const protocol::BackupJobResult& result) {
  f("database", database);
  restore_point_fields(f, point);
  f("tables", result.tables);
  f("notes", result.notes);
}

inline void alerts_test_fields(Fields& f, const std::map<std::string, Result<void>>& outcomes) {
  const std::vector<std::pair<std::string, Result<void>>> receivers(outcomes.begin(),
                                                                    outcomes.end());
  f.nested("receivers", receivers, [](Fields& r, const auto& receiver) {
    const auto& [name, sent] = receiver;
    r("name", Choice{name, {"alertmanager", "command", "heartbeat", "slack", "webhook"}});
    r("delivered", sent.has_value());
    r("error", sent ? "" : sent.error().message);
  });
}

}  // namespace skep::coordinator
