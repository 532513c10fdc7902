#include "coordinator/options/my_cnf.h"

#include <utility>

#include "common/strings.h"

namespace skep::options {
namespace {

/// This limit also ends a cycle of includes.
constexpr int kMaxIncludes = 64;
constexpr std::size_t kMaxFileOptions = 2'000;

/// Removes a comment that starts with '#' outside of quotes.
std::string_view strip_comment(std::string_view line) {
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (quote == 0) {
      if (line[i] == '#') return line.substr(0, i);
      if (line[i] == '"' || line[i] == '\'') quote = line[i];
    } else if (line[i] == '\\') {
      ++i;
    } else if (line[i] == quote) {
      quote = 0;
    }
  }
  return line;
}

std::string unescape(std::string_view text) {
  constexpr std::string_view kEscaped = "ntrbs\"'\\";
  constexpr std::string_view kPlain = "\n\t\r\b \"'\\";
  std::string value;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool escape = text[i] == '\\' && i + 1 < text.size();
    const std::size_t index = escape ? kEscaped.find(text[i + 1]) : std::string_view::npos;
    value += index == std::string_view::npos ? text[i] : kPlain[index];
    if (index != std::string_view::npos) ++i;
  }
  return value;
}

Option parse_option_line(const std::string& line, const Origin& origin) {
  const std::size_t equals = line.find('=');
  Option option{.name = trim(line.substr(0, equals)), .origin = origin};
  if (equals != std::string::npos)
    option.value = unescape(without_quotes(trim(line.substr(equals + 1))));
  return option;
}

class FileParser {
 public:
  FileParser(std::string series, const FileSource& files)
      : series_(std::move(series)), files_(files) {}

  Result<void> read(const std::string& path) {
    ASSIGN_OR_RETURN(const auto text, files_.read(path));
    std::optional<bool> for_server;  // Unset before the first section.
    Origin origin{.file = path, .line = 0};
    for (const std::string& raw : split_lines(text)) {
      ++origin.line;
      const std::string line = trim(strip_comment(raw));
      if (line.empty() || line.starts_with(';')) continue;
      if (line.starts_with('!')) {
        if (auto done = include(line, origin); !done)
          report(Level::Error, origin, done.error().message);
      } else if (line.starts_with('[') && line.ends_with(']')) {
        for_server = is_server_section(to_lower(trim(line, "[] \t")), origin);
      } else if (!for_server || line.starts_with('[')) {
        report(Level::Error, origin, "expected a section such as [mysqld]");
        break;
      } else if (result_.options.size() == kMaxFileOptions) {
        report(Level::Error, origin, "too many options");
        break;
      } else if (*for_server) {
        result_.options.push_back(parse_option_line(line, origin));
      }
    }
    return {};
  }

  OptionFile take_result() { return std::move(result_); }

 private:
  void report(Level level, const Origin& origin, std::string message) {
    result_.findings.push_back({level, origin, "", std::move(message)});
  }

  bool is_server_section(const std::string& name, const Origin& origin) {
    if (name == "sst") report(Level::Warning, origin, "ignored: Skep manages the section [sst]");
    for (const std::string program : {"mysqld", "mariadb", "mariadbd"}) {
      if (name == program) return true;
      if (!name.starts_with(program + "-")) continue;
      const std::string version = name.substr(program.size() + 1);
      if (!parse_leading_integer<unsigned>(version)) return false;
      if (version == series_) return true;
      report(Level::Warning, origin, "ignored unless galera.version is " + version);
    }
    return name == "server" || name == "galera" || name == "client-server";
  }

  Result<void> include(const std::string& line, const Origin& origin) {
    const std::string directive = split_fields(line).front();
    std::string path = trim(line.substr(directive.size()));
    if (path.empty() || (directive != "!include" && directive != "!includedir"))
      return Error{Code::Invalid, "expected `!include FILE` or `!includedir DIRECTORY`"};
    if (!path.starts_with('/')) {
      path.insert(0, origin.file.substr(0, origin.file.rfind('/') + 1));
    } else if (!origin.file.starts_with('/')) {
      report(Level::Warning, origin, "ignored: to include " + path + ", give a relative path");
      return {};
    }
    if (directive == "!include") return read_included(path);
    ASSIGN_OR_RETURN(const auto names, files_.list(path));
    if (!path.ends_with('/')) path += '/';
    for (const std::string& name : names) {
      if (!name.ends_with(".cnf")) continue;
      RETURN_IF_ERROR(read_included(path + name));
    }
    return {};
  }

  Result<void> read_included(const std::string& path) {
    if (++includes_ <= kMaxIncludes) return read(path);
    return Error{Code::Invalid, "too many included files; does one include itself?"};
  }

  std::string series_;
  const FileSource& files_;
  int includes_ = 0;
  OptionFile result_;
};

}  // namespace

Result<OptionFile> read_option_file(const std::string& path, const std::string& series,
                                    const FileSource& files) {
  FileParser parser(series, files);
  RETURN_IF_ERROR(parser.read(path));
  return parser.take_result();
}

}  // namespace skep::options
