#include "tests/fakes/fake_files.h"

#include <algorithm>

namespace skep::fakes {
namespace {

bool is_under(const std::string& path, const std::string& directory) {
  const std::size_t size = directory.size();
  return (path.size() == size || (path.size() > size && path[size] == '/')) &&
         path.starts_with(directory);
}

}  // namespace

FakeFiles::FakeFiles() {
  for (const char* directory : {"/etc", "/var/lib", "/usr/bin", "/usr/sbin", "/run", "/opt"}) {
    make_directory(directory);
  }
}

void FakeFiles::unmount(const std::string& target) {
  std::erase_if(mounts_, [&](const Mount& entry) { return entry.target == target; });
}

const FakeFiles::Mount* FakeFiles::mounted_at(const std::string& target) const {
  const auto found = std::find_if(mounts_.rbegin(), mounts_.rend(),
                                  [&](const Mount& entry) { return entry.target == target; });
  return found == mounts_.rend() ? nullptr : &*found;
}

const FakeFiles::Mount* FakeFiles::containing_mount(const std::string& path) const {
  const Mount* best = nullptr;
  for (const Mount& mount : mounts_) {
    if (!is_under(path, mount.target)) continue;
    if (best == nullptr || mount.target.size() >= best->target.size()) best = &mount;
  }
  return best;
}

bool FakeFiles::mounted_from(const std::string& source) const {
  return std::any_of(mounts_.begin(), mounts_.end(),
                     [&](const Mount& entry) { return entry.source == source; });
}

std::string FakeFiles::storage_key(const std::string& path) const {
  const Mount* mount = containing_mount(path);
  if (mount == nullptr) return path == "/" ? "" : path;
  std::string at;
  at.reserve(mount->uuid.size() + mount->root.size() + path.size() + 2);
  at.append(mount->uuid).append(":");
  if (mount->root.size() > 1) at.append(mount->root);
  at.append(path, mount->target.size());
  return at;
}

std::optional<std::string> FakeFiles::text(const std::string& path) const {
  if (std::string_view(path) == "/proc/self/mountinfo") return mountinfo();
  if (const auto link = links_.find(path); link != links_.end()) return text(link->second);
  const auto found = texts_.find(storage_key(path));
  if (found == texts_.end()) return std::nullopt;
  return found->second;
}

void FakeFiles::put(const std::string& path, const std::string& text) {
  links_.erase(path);
  const std::string directory = path.substr(0, path.rfind('/'));
  if (!directories_.contains(storage_key(directory))) make_directory(directory);
  texts_[storage_key(path)] = text;
}

void FakeFiles::remove(const std::string& path) {
  links_.erase(path);
  texts_.erase(storage_key(path));
}

void FakeFiles::make_directory(const std::string& path) {
  for (auto slash = path.find('/', 1);; slash = path.find('/', slash + 1)) {
    directories_.insert(storage_key(path.substr(0, slash)));
    if (slash == std::string::npos) return;
  }
}

bool FakeFiles::rename(const std::string& from, const std::string& to) {
  const std::string old = storage_key(from);
  const std::string fresh = storage_key(to);
  std::map<std::string, std::string> texts;
  std::set<std::string> directories;
  for (const auto& [path, text] : texts_) {
    if (is_under(path, old)) texts[fresh + path.substr(old.size())] = text;
  }
  for (const std::string& path : directories_) {
    if (is_under(path, old)) directories.insert(fresh + path.substr(old.size()));
  }
  remove_tree(from, /*interrupted=*/false);
  texts_.merge(texts);
  const bool any = !directories.empty() || texts_.contains(fresh);
  directories_.merge(directories);
  return any;
}

void FakeFiles::remove_tree(const std::string& path, bool interrupted) {
  const std::string root = storage_key(path);
  std::size_t files = 0;
  std::erase_if(texts_, [&](const auto& entry) {
    return is_under(entry.first, root) && (!interrupted || files++ % 2 == 0);
  });
  if (!interrupted)
    std::erase_if(directories_, [&](const auto& entry) { return is_under(entry, root); });
}

bool FakeFiles::is_directory(const std::string& path) const {
  return path == "/" || mounted_at(path) != nullptr || directories_.contains(storage_key(path));
}

bool FakeFiles::has_directory(const std::string& uuid, const std::string& path) const {
  return path == "/" || directories_.contains(uuid + ":" + path);
}

bool FakeFiles::erase_file_system(const std::string& uuid) {
  const auto on_it = [&](const std::string& at) { return at.starts_with(uuid + ":"); };
  std::erase_if(directories_, on_it);
  return std::erase_if(texts_, [&](const auto& entry) { return on_it(entry.first); }) > 0;
}

std::optional<std::vector<std::string>> FakeFiles::list(const std::string& path) const {
  if (!is_directory(path)) return std::nullopt;
  const std::string head = storage_key(path) + "/";
  std::vector<std::string_view> names;
  const auto add = [&](std::string_view entry) {
    if (!entry.starts_with(head)) return false;
    entry.remove_prefix(head.size());
    if (!entry.empty()) names.push_back(entry.substr(0, entry.find('/')));
    return true;
  };
  // The entries under one directory are adjacent in sorted order.
  for (auto at = texts_.lower_bound(head); at != texts_.end() && add(at->first);) ++at;
  for (auto at = directories_.lower_bound(head); at != directories_.end() && add(*at);) ++at;
  std::ranges::sort(names);
  return std::vector<std::string>(names.begin(), std::unique(names.begin(), names.end()));
}

std::optional<std::string> FakeFiles::link_at(const std::string& path) const {
  const auto found = links_.find(path);
  if (found == links_.end()) return std::nullopt;
  return found->second;
}

std::string FakeFiles::mountinfo() const {
  std::string text = "1 0 254:1 / / rw,relatime shared:1 - ext4 /dev/vda1 rw\n";
  int id = 30;
  for (const Mount& mount : mounts_) {
    ++id;
    text += std::to_string(id) + " 1 0:" + std::to_string(id) + " " + mount.root + " " +
            mount.target + " rw,noatime shared:9 - " + mount.type + " " + mount.source + " rw\n";
  }
  return text;
}

void FakeFiles::power_cut() {
  mounts_.clear();
  std::erase_if(texts_, [](const auto& entry) { return is_under(entry.first, "/run"); });
  std::erase_if(directories_, [](const auto& entry) { return entry.starts_with("/run/"); });
}

std::string FakeFiles::durable_state() const {
  std::string out;
  for (const auto& [path, text] : texts_) {
    if (!is_under(path, "/run")) out += path + "\n" + text + "\n";
  }
  for (const auto& path : directories_) {
    if (!is_under(path, "/run")) out += path + "/\n";
  }
  for (const auto& [path, to] : links_) out += path + " -> " + to + "\n";
  return out;
}

}  // namespace skep::fakes
