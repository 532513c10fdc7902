#include "agent/runtime/executor/identities.h"

#include <fcntl.h>
#include <openssl/ec.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/openssl.h"
#include "common/reasons/certificates.h"

namespace skep::agent::executor {
namespace {

GeneratedKey key_to_pem(const openssl::Key& key, const openssl::Request& request) {
  const auto write_key = [&](BIO* out) {
    PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  };
  const auto write_request = [&](BIO* out) { PEM_write_bio_X509_REQ(out, request.get()); };
  return {Secret(openssl::written_by(write_key)), openssl::written_by(write_request)};
}

using x509::Part;

constexpr std::uint32_t kIdentityDirectoryMode = 0755;

std::uint32_t mode_of(Part part) {
  return part == Part::Key ? 0640 : 0644;
}

/// Keeps an inspection on one thread from mistaking an installation on another for damage.
Descriptor lock_identity(const std::string& directory) {
  Descriptor lock(::open((directory + "/.lock").c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0600));
  if (lock.is_open()) ::flock(lock.get(), LOCK_EX);
  return lock;
}

Result<void> set_access(const std::string& path, std::uint32_t group, std::uint32_t mode) {
  if (::chown(path.c_str(), ::geteuid(), group) == 0 && ::chmod(path.c_str(), mode) == 0) return {};
  return Error{Code::Unavailable, path + ": " + std::strerror(errno)};
}

bool has_access(const std::string& path, std::uint32_t group, std::uint32_t mode) {
  struct stat info {};
  return ::lstat(path.c_str(), &info) == 0 && info.st_uid == ::geteuid() && info.st_gid == group &&
         (info.st_mode & 0777U) == mode;
}

Result<void> install_part(const InstallIdentity& install, Part part, const std::string& text) {
  return replace_file(identity_file(install.directory, part), text, mode_of(part), install.group);
}

std::optional<x509::Defect> check_access(const InspectIdentity& probe) {
  for (const Part part : {Part::Authorities, Part::Certificate, Part::Key}) {
    if (!has_access(identity_file(probe.directory, part), probe.group, mode_of(part)))
      return x509::Defect{part, Reason::CertificateModified, "has the wrong owner or mode"};
  }
  if (has_access(probe.directory, probe.group, kIdentityDirectoryMode)) return std::nullopt;
  return x509::Defect{Part::Certificate, Reason::CertificateModified,
                      "is in a directory with the wrong owner or mode"};
}

}  // namespace

Result<void> generate_key(const GenerateKey& file) {
  const openssl::Key key(EVP_EC_gen("P-256"));
  const openssl::Request request(X509_REQ_new());
  if (key == nullptr || request == nullptr || X509_REQ_set_pubkey(request.get(), key.get()) != 1 ||
      X509_REQ_sign(request.get(), key.get(), EVP_sha256()) <= 0) {
    return openssl::last_error("generate a private key");
  }
  const GeneratedKey pem = key_to_pem(key, request);
  return replace_file(file.path, file.label + "\n" + pem.key.reveal() + pem.request, 0600);
}

Result<GeneratedKey> read_key(const ReadKey& file) {
  ASSIGN_OR_RETURN(auto contents, read_file(file.path));
  const std::string text = contents.value_or("");
  if (!text.starts_with(file.label + "\n")) return GeneratedKey{};
  const openssl::Key key = openssl::read_key(text);
  const openssl::Request request(
      PEM_read_bio_X509_REQ(openssl::reader(text).get(), nullptr, openssl::no_passphrase, nullptr));
  const bool intact = key && request && X509_REQ_verify(request.get(), key.get()) == 1;
  ERR_clear_error();
  return intact ? key_to_pem(key, request) : GeneratedKey{};
}

Result<void> install_identity(const InstallIdentity& install) {
  auto done = make_directory(install.directory, kIdentityDirectoryMode);
  const Descriptor lock = lock_identity(install.directory);
  if (done) done = set_access(install.directory, install.group, kIdentityDirectoryMode);
  if (done) done = install_part(install, Part::Authorities, install.identity.authorities);
  if (done) done = install_part(install, Part::Certificate, install.identity.certificate);
  if (done) done = install_part(install, Part::Key, install.identity.key.reveal());
  if (done) done = replace_file(revision_file(install.directory), install.revision);
  return done;
}

InstalledIdentity inspect_identity(const InspectIdentity& probe, Utc now) {
  const Descriptor lock = lock_identity(probe.directory);
  std::optional<x509::Defect> defect;
  const auto read_part = [&](Part part) -> std::string {
    const auto text = read_file(identity_file(probe.directory, part), mib(1));
    if (text && *text) return **text;
    defect = {part, Reason::CertificateUnreadable, text ? "is missing" : "cannot be read"};
    return "";
  };
  const x509::Identity identity{read_part(Part::Authorities), read_part(Part::Certificate),
                                Secret(read_part(Part::Key))};
  if (!defect) defect = x509::find_defect(identity, probe.usage, now);
  if (!defect) defect = check_access(probe);
  const auto revision = read_file(revision_file(probe.directory), kib(1));
  return {identity.authorities, identity.certificate, revision ? revision->value_or("") : "",
          defect};
}

}  // namespace skep::agent::executor
