// The fuzz targets: one for each kind of input that Skep does not trust.

#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace skep::fuzz {

struct Target {
  /// Valid inputs, from which the fuzzer derives others.
  std::vector<std::string> seeds;
  /// Returns whether the product accepted the input. Aborts if it broke one of its guarantees.
  std::function<bool(std::string_view input)> run;
};

Target binlog();
Target certificate_request();
Target consul_response();
Target control_request();
Target docker_response();
Target log_lines();
Target message();
Target option_file();
Target sql_dump();
Target sql_packet();
Target state_export();

inline const std::map<std::string, Target (*)()> kTargets{
    {"binlog", binlog},
    {"certificate-request", certificate_request},
    {"consul-response", consul_response},
    {"control-request", control_request},
    {"docker-response", docker_response},
    {"log-lines", log_lines},
    {"message", message},
    {"option-file", option_file},
    {"sql-dump", sql_dump},
    {"sql-packet", sql_packet},
    {"state-export", state_export}};

}  // namespace skep::fuzz
