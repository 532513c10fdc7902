// Reads the server's options from an existing option file (my.cnf) and the files that it includes.
// Source: MariaDB manual, "Configuring MariaDB with Option Files".

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/result.h"
#include "protocol/options/option.h"

namespace skep::options {

/// Access to files. Both functions fail if the path does not exist.
struct FileSource {
  std::function<Result<std::string>(const std::string& path)> read{};
  /// Returns the sorted names in a directory.
  std::function<Result<std::vector<std::string>>(const std::string& path)> list{};
};

struct OptionFile {
  std::vector<Option> options;  // In the order in which MariaDB would read them.
  std::vector<Finding> findings;
};

/// Fails only if `path` itself cannot be read. A section such as [mariadb-11.8] is read if it names
/// `series`, which is empty if unknown.
///
/// Relative includes start at the including file's directory. An absolute one is followed only from
/// a file with an absolute path: in a copied file, it refers to another computer.
Result<OptionFile> read_option_file(const std::string& path, const std::string& series,
                                    const FileSource& files);

}  // namespace skep::options
