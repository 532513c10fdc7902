#include "coordinator/cli/commands/serve_install/program.h"

#include <map>

#include "common/files.h"
#include "coordinator/cli/commands/serve_install/filesystem.h"
#include "coordinator/config/installed_files.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Maps each path under the installation's root to the file that it is copied from.
std::map<fs::path, fs::path> files_to_install() {
  std::error_code ec;
  std::map<fs::path, fs::path> files{{"bin/skep", installed::program()}};
  const auto add_directory = [&](const fs::path& name, const fs::path& source) {
    for (const fs::directory_entry& entry : fs::directory_iterator(source, ec)) {
      if (entry.is_regular_file(ec)) files[name / entry.path().filename()] = entry.path();
    }
  };
  if (installed::is_packaged()) {
    for (const char* name : {"lib", "libexec", "loader"})
      add_directory(name, fs::path(installed::root()) / name);
  }
  // Without these the service still runs, but cannot set up new machines.
  add_directory("images", installed::images_directory());
  if (const fs::path bundle = installed::agent_bundle(); fs::exists(bundle, ec))
    files[bundle.filename()] = bundle;
  return files;
}

}  // namespace

Result<std::string> install_program() {
  const std::string root = installed::root();
  if (root.starts_with("/usr/") && installed::images_directory() == root + "/images")
    return installed::program();

  // Each file is replaced atomically and durably: it may be in use, and must survive a power cut.
  const fs::path prefix = "/usr/local/lib/skep";
  const auto files = files_to_install();
  std::error_code ec;
  for (const auto& [name, source] : files) {
    const fs::path temporary = (prefix / name).concat(".new");
    RETURN_IF_ERROR(make_directory(temporary.parent_path()));
    fs::copy_file(source, temporary, fs::copy_options::overwrite_existing, ec);
    if (!ec) fs::permissions(temporary, fs::perms(0755), ec);
    if (ec) return filesystem_error("copy to " + temporary.string(), ec);
  }
  RETURN_IF_ERROR(sync_file_system(prefix));
  for (const auto& [name, source] : files) {
    fs::rename((prefix / name).concat(".new"), prefix / name, ec);
    if (ec) return filesystem_error(prefix / name, ec);
  }
  RETURN_IF_ERROR(sync_file_system(prefix));
  return (prefix / "bin/skep").string();
}

}  // namespace skep::coordinator
