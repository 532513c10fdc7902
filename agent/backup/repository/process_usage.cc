#include "agent/backup/repository/process_usage.h"

#include "common/files.h"

namespace skep::backup {

std::optional<ProcessUsage> read_process_usage(const std::string& entry) {
  const auto text = [&](const char* name) {
    return read_file("/proc/" + entry + "/" + name).value_or(std::nullopt).value_or("");
  };
  return parse_process_usage(text("stat"), text("io"));
}

}  // namespace skep::backup
