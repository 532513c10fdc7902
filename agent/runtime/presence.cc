#include "agent/runtime/presence.h"

#include <fcntl.h>

#include <cerrno>
#include <cstring>

#include "common/files.h"

namespace skep::agent {
namespace {

constexpr off_t kStandbyByte = 0;
constexpr off_t kToEndOfFile = 0;

off_t byte_of(Term term) {
  return static_cast<off_t>(kStandbyByte + 1 + term);
}

struct flock byte_range(short type, off_t start, off_t length) {
  return {.l_type = type, .l_whence = SEEK_SET, .l_start = start, .l_len = length, .l_pid = 0};
}

Result<void> lock_byte(const Descriptor& file, off_t byte) {
  auto lock = byte_range(F_RDLCK, byte, 1);
  if (::fcntl(file.get(), F_OFD_SETLK, &lock) == 0) return {};
  return Error{Code::Unavailable, std::string("cannot lock a file: ") + std::strerror(errno)};
}

bool is_locked(const Descriptor& file, off_t start, off_t length) {
  auto lock = byte_range(F_WRLCK, start, length);
  return ::fcntl(file.get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

}  // namespace

Result<Presence> Presence::open(const std::string& path) {
  RETURN_IF_ERROR(make_directory(path.substr(0, path.rfind('/'))));
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file.is_open()) return Error{Code::Unavailable, path + ": " + std::strerror(errno)};
  return Presence(std::move(file));
}

Result<void> Presence::announce_coordinator(Term term) {
  return lock_byte(file_, byte_of(term));
}

Result<void> Presence::announce_standby() {
  return lock_byte(file_, kStandbyByte);
}

bool Presence::has_coordinator(Term lowest_term) const {
  return is_locked(file_, byte_of(lowest_term), kToEndOfFile);
}

bool Presence::has_standby() const {
  return is_locked(file_, kStandbyByte, 1);
}

}  // namespace skep::agent
