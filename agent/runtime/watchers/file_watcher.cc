#include "agent/runtime/watchers/file_watcher.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cstring>

namespace skep::agent {

FileWatcher::FileWatcher(const std::vector<std::string>& paths)
    : descriptor_(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)), paths_(paths.begin(), paths.end()) {
  if (!descriptor_.is_open()) return;
  for (const auto& path : paths_) {
    const std::string directory = path.substr(0, path.rfind('/'));
    const int watch = ::inotify_add_watch(descriptor_.get(), directory.c_str(),
                                          IN_CLOSE_WRITE | IN_MOVED_TO | IN_DELETE);
    if (watch >= 0) directories_[watch] = directory;
  }
}

void FileWatcher::take(std::vector<Event>& events) {
  if (!descriptor_.is_open()) return;
  std::set<std::string> changed;
  alignas(inotify_event) std::array<char, 4096> buffer;
  for (;;) {
    const ssize_t bytes_read = ::read(descriptor_.get(), buffer.data(), buffer.size());
    if (bytes_read <= 0) break;
    for (std::size_t offset = 0; offset < static_cast<std::size_t>(bytes_read);) {
      inotify_event event;
      std::memcpy(&event, buffer.data() + offset, sizeof event);
      const auto directory = directories_.find(event.wd);
      if (directory != directories_.end() && event.len > 0) {
        changed.insert(directory->second + "/" + (buffer.data() + offset + sizeof event));
      }
      offset += sizeof event + event.len;
    }
  }
  for (const auto& path : changed) {
    if (paths_.contains(path)) events.emplace_back(FileEvent{path});
  }
}

}  // namespace skep::agent
