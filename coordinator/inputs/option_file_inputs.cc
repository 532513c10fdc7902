#include "coordinator/inputs/option_file_inputs.h"

#include <filesystem>
#include <map>
#include <vector>

#include "common/files.h"
#include "common/json_codec.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/providers/registry.h"
#include "coordinator/runtime/this_process.h"

namespace skep::coordinator {
namespace {

constexpr const char* kOptionFilesCopy = "/option-files/copy.json";

/// What the parser has read, by the paths that it asked for.
struct OptionFilesCopy {
  std::map<std::string, std::string> files;
  std::map<std::string, std::vector<std::string>> directories;
};

void fields(protocol::Is<OptionFilesCopy> auto& m, auto&& f) {
  f("files", m.files);
  f("directories", m.directories);
}

template <typename T>
auto recording(std::function<Result<T>(const std::string&)> source,
               std::map<std::string, T>& copies) {
  return [get = std::move(source), &copies](const std::string& path) {
    Result<T> content = get(path);
    if (content) copies[path] = *content;
    return content;
  };
}

template <typename T>
auto replaying(std::map<std::string, T> recorded) {
  return [copies = std::move(recorded)](const std::string& path) -> Result<T> {
    if (copies.contains(path)) return copies.at(path);
    return Error{Code::NotFound, "the service has no copy of " + path + "; run `sudo skep up`"};
  };
}

}  // namespace

Result<void> copy_option_files(const ClusterContext& context) {
  if (context.config.option_file.empty()) return {};
  if (!check_state_access(context)) {
    print_stderr("skep: edits of " + context.config.option_file +
                 " are only read by `sudo skep up`.\n");
    return {};
  }
  const options::FileSource originals =
      files_relative_to(std::filesystem::path(context.state_dir).parent_path());
  OptionFilesCopy copy;
  (void)parse_config(context.file, context.text,
                     {.read = recording(originals.read, copy.files),
                      .list = recording(originals.list, copy.directories)});
  RETURN_IF_ERROR(create_state_directory(context));
  return store_copy(context.state_dir, context.state_dir + kOptionFilesCopy,
                    dump_json(encode_json(copy)));
}

options::FileSource copied_option_files(const std::string& state_dir) {
  const auto text = read_file(state_dir + kOptionFilesCopy).value_or(std::nullopt);
  const Json document = parse_json(text.value_or("")).value_or(Json());
  OptionFilesCopy copy = decode_json<OptionFilesCopy>(document).value_or(OptionFilesCopy{});
  return {.read = replaying(std::move(copy.files)), .list = replaying(std::move(copy.directories))};
}

}  // namespace skep::coordinator
