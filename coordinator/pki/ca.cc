#include "coordinator/pki/ca.h"

#include <arpa/inet.h>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <cstddef>
#include <ctime>
#include <memory>
#include <utility>
#include <vector>

#include "common/files.h"
#include "common/reason.h"
#include "coordinator/config/limits.h"

namespace skep::coordinator {
namespace {

/// In bytes. A P-256 request has about 600.
constexpr std::size_t kMaxRequestSize = 8'192;

template <auto Free>
struct Deleter {
  template <typename T>
  void operator()(T* pointer) const {
    Free(pointer);
  }
};
using Key = std::unique_ptr<EVP_PKEY, Deleter<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Deleter<X509_free>>;
using Request = std::unique_ptr<X509_REQ, Deleter<X509_REQ_free>>;
using Bio = std::unique_ptr<BIO, Deleter<BIO_free_all>>;
using Names = std::unique_ptr<GENERAL_NAMES, Deleter<GENERAL_NAMES_free>>;

constexpr long kDaySeconds = 24L * 60 * 60;
constexpr int kSerialBits = 127;

struct Extension {
  int id;
  std::string value;
};

Error openssl_error(const std::string& what) {
  char text[256] = "unknown OpenSSL error";
  if (const auto code = ERR_get_error(); code != 0) ERR_error_string_n(code, text, sizeof text);
  ERR_clear_error();
  return {Code::Internal, what + ": " + text};
}

Bio memory_bio(const std::string& text) {
  return Bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

std::string bio_contents(BIO* bio) {
  char* begin = nullptr;
  const long length = BIO_get_mem_data(bio, &begin);
  return length > 0 ? std::string(begin, static_cast<std::size_t>(length)) : std::string{};
}

std::string to_pem(X509* certificate) {
  const Bio bio(BIO_new(BIO_s_mem()));
  PEM_write_bio_X509(bio.get(), certificate);
  return bio_contents(bio.get());
}

std::string to_pem(EVP_PKEY* key) {
  const Bio bio(BIO_new(BIO_s_mem()));
  PEM_write_bio_PrivateKey(bio.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
  return bio_contents(bio.get());
}

bool set_name(X509_NAME* name, const char* field, const std::string& value) {
  return X509_NAME_add_entry_by_txt(name, field, MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(value.data()),
                                    static_cast<int>(value.size()), -1, 0) == 1;
}

bool set_serial(X509* certificate) {
  const std::unique_ptr<BIGNUM, Deleter<BN_free>> number(BN_new());
  return BN_rand(number.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

/// Creates a certificate. It is self-signed if `issuer` is null.
Result<Certificate> issue(EVP_PKEY* subject_key, const std::string& name, X509* issuer,
                          EVP_PKEY* issuer_key, int days,
                          const std::vector<Extension>& extensions) {
  Certificate created(X509_new());
  X509* const certificate = created.get();
  X509* const signer = issuer == nullptr ? certificate : issuer;
  bool ok = X509_set_version(certificate, X509_VERSION_3) == 1 && set_serial(certificate);
  // Backdated, because a node's clock may be behind.
  ok = ok && X509_gmtime_adj(X509_getm_notBefore(certificate), -kDaySeconds) != nullptr;
  ok = ok && X509_gmtime_adj(X509_getm_notAfter(certificate), kDaySeconds * days) != nullptr;
  ok = ok && set_name(X509_get_subject_name(certificate), "CN", name);
  ok = ok && X509_set_issuer_name(certificate, X509_get_subject_name(signer)) == 1;
  ok = ok && X509_set_pubkey(certificate, subject_key) == 1;
  X509V3_CTX context;
  X509V3_set_ctx(&context, signer, certificate, nullptr, nullptr, 0);
  for (const Extension& entry : extensions) {
    const std::unique_ptr<X509_EXTENSION, Deleter<X509_EXTENSION_free>> extension(
        X509V3_EXT_conf_nid(nullptr, &context, entry.id, entry.value.c_str()));
    ok = ok && extension && X509_add_ext(certificate, extension.get(), -1) == 1;
  }
  if (!ok || X509_sign(certificate, issuer_key, EVP_sha256()) == 0) {
    return openssl_error("cannot create a certificate for " + name);
  }
  return created;
}

/// Describes the first alternative name in `request` that is not `subject`'s, or returns "".
std::string find_foreign_name(X509_REQ* request, const CertificateSubject& subject) {
  STACK_OF(X509_EXTENSION)* extensions = X509_REQ_get_extensions(request);
  const Names names(static_cast<GENERAL_NAMES*>(
      X509V3_get_d2i(extensions, NID_subject_alt_name, nullptr, nullptr)));
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
  if (!names) return {};
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    int type = 0;
    const auto* value = static_cast<ASN1_STRING*>(GENERAL_NAME_get0_value(name, &type));
    const bool textual = type == GEN_DNS || type == GEN_EMAIL || type == GEN_URI;
    if (type != GEN_IPADD && !textual) return "an unsupported type of name";
    std::string text(reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
                     static_cast<std::size_t>(ASN1_STRING_length(value)));
    if (type == GEN_IPADD) {
      char address[INET6_ADDRSTRLEN] = "";
      inet_ntop(text.size() == 4 ? AF_INET : AF_INET6, text.data(), address, sizeof address);
      text = address;
    }
    if (type == GEN_DNS && text == subject.name) continue;
    if (type == GEN_IPADD && (text == subject.address || text == "127.0.0.1")) continue;
    return "\"" + text.substr(0, 253) + "\"";
  }
  return {};
}

class FileCa : public CertificateAuthority {
 public:
  FileCa(Key key, Certificate certificate)
      : key_(std::move(key)),
        certificate_(std::move(certificate)),
        pem_(to_pem(certificate_.get())) {}

  const std::string& certificate() const override { return pem_; }

  Result<std::string> sign(const std::string& request, const CertificateSubject& subject) override {
    if (request.size() > kMaxRequestSize)
      return Error{Code::Invalid, "the certificate request is too large"};
    const Bio bio = memory_bio(request);
    const Request parsed(PEM_read_bio_X509_REQ(bio.get(), nullptr, nullptr, nullptr));
    ERR_clear_error();
    if (!parsed)
      return Error{Code::Invalid, subject.name + " sent a malformed certificate request"};
    EVP_PKEY* const key = X509_REQ_get0_pubkey(parsed.get());
    if (key == nullptr || X509_REQ_verify(parsed.get(), key) != 1) {
      ERR_clear_error();
      return Error{Code::Refused,
                   subject.name + " sent a certificate request with an invalid signature",
                   Reason::CertificateRequestInvalid};
    }
    if (const std::string foreign = find_foreign_name(parsed.get(), subject); !foreign.empty()) {
      return Error{Code::Refused,
                   subject.name + " requested a certificate for " + foreign +
                       ", but may only use " + subject.name + " and " + subject.address,
                   Reason::CertificateRequestInvalid};
    }
    const std::string names =
        "DNS:" + subject.name + (subject.address.empty() ? "" : ",IP:" + subject.address);
    return issue_pem(key, subject.name,
                     {{NID_basic_constraints, "critical,CA:FALSE"},
                      {NID_key_usage, "critical,digitalSignature"},
                      {NID_ext_key_usage, "serverAuth"},
                      {NID_subject_alt_name, names}});
  }

  Result<std::string> operator_certificate(EVP_PKEY* key) {
    return issue_pem(key, "operator",
                     {{NID_basic_constraints, "critical,CA:FALSE"},
                      {NID_key_usage, "critical,digitalSignature"},
                      {NID_ext_key_usage, "clientAuth"}});
  }

 private:
  Result<std::string> issue_pem(EVP_PKEY* key, const std::string& name,
                                std::vector<Extension> extensions) {
    extensions.push_back({NID_authority_key_identifier, "keyid"});
    auto created = issue(key, name, certificate_.get(), key_.get(), kCertificateDays, extensions);
    if (!created) return std::move(created).error();
    return to_pem(created->get());
  }

  Key key_;
  Certificate certificate_;
  std::string pem_;
};

Result<void> create_authority(const std::string& directory, const std::string& cluster) {
  const Key key(EVP_EC_gen("P-256"));
  if (!key) return openssl_error("cannot generate a key");
  auto created = issue(key.get(), "skep " + cluster, nullptr, key.get(), kAuthorityDays,
                       {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                        {NID_key_usage, "critical,keyCertSign,cRLSign"},
                        {NID_subject_key_identifier, "hash"}});
  if (!created) return std::move(created).error();
  // Write the certificate last, so that a crash cannot leave it without its key.
  if (auto result = replace_file(directory + "/key.pem", to_pem(key.get()), 0600); !result)
    return result;
  return replace_file(directory + "/cert.pem", to_pem(created->get()), 0644);
}

Result<std::unique_ptr<FileCa>> read_authority(const std::string& key_pem,
                                               const std::string& certificate_pem,
                                               const std::string& directory) {
  const Bio key_bio = memory_bio(key_pem);
  const Bio certificate_bio = memory_bio(certificate_pem);
  Key key(PEM_read_bio_PrivateKey(key_bio.get(), nullptr, nullptr, nullptr));
  Certificate certificate(PEM_read_bio_X509(certificate_bio.get(), nullptr, nullptr, nullptr));
  ERR_clear_error();
  if (!key || !certificate || X509_check_private_key(certificate.get(), key.get()) != 1) {
    ERR_clear_error();
    return Error{Code::Corrupt,
                 directory + ": key.pem does not match cert.pem. Restore both from a backup"};
  }
  return std::make_unique<FileCa>(std::move(key), std::move(certificate));
}

/// Returns false if the certificate expires soon, or is not valid yet because it was issued with a
/// wrong clock.
bool is_valid_for_long(const std::string& pem) {
  const Bio bio = memory_bio(pem);
  const Certificate parsed(PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr));
  ERR_clear_error();
  return parsed && X509_cmp_current_time(X509_get0_notBefore(parsed.get())) < 0 &&
         certificate_expiry(pem) - SystemClock().now().utc >= kCertificateExpiryWarning;
}

Result<void> ensure_operator_certificate(FileCa& ca, const std::string& directory) {
  auto existing = read_file(directory + "/cert.pem", kib(64));
  if (!existing) return std::move(existing).error();
  if (*existing && is_valid_for_long(**existing)) return {};
  if (auto created = make_directory(directory, 0700); !created) return created;
  const Key key(EVP_EC_gen("P-256"));
  if (!key) return openssl_error("cannot generate a key");
  auto certificate = ca.operator_certificate(key.get());
  if (!certificate) return std::move(certificate).error();
  if (auto result = replace_file(directory + "/ca.pem", ca.certificate(), 0644); !result)
    return result;
  if (auto result = replace_file(directory + "/key.pem", to_pem(key.get()), 0600); !result)
    return result;
  return replace_file(directory + "/cert.pem", *certificate, 0644);
}

}  // namespace

Utc certificate_expiry(const std::string& certificate) {
  const Bio bio = memory_bio(certificate);
  const Certificate parsed(PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr));
  std::tm end{};
  if (!parsed || ASN1_TIME_to_tm(X509_get0_notAfter(parsed.get()), &end) != 1) {
    ERR_clear_error();
    return Utc{};
  }
  return Utc(std::chrono::seconds(::timegm(&end)));
}

Result<std::unique_ptr<CertificateAuthority>> open_ca(const std::string& directory,
                                                      const std::string& cluster) {
  const std::string ca_directory = directory + "/ca";
  if (auto created = make_directory(ca_directory, 0700); !created)
    return std::move(created).error();
  auto certificate = read_file(ca_directory + "/cert.pem", kib(64));
  if (!certificate) return std::move(certificate).error();
  if (!*certificate) {
    if (auto created = create_authority(ca_directory, cluster); !created) {
      return std::move(created).error().within("cannot create the cluster's CA");
    }
    certificate = read_file(ca_directory + "/cert.pem", kib(64));
    if (!certificate) return std::move(certificate).error();
  }
  auto key = read_file(ca_directory + "/key.pem", kib(64));
  if (!key) return std::move(key).error();
  if (!*key || !*certificate) {
    return Error{Code::Corrupt, ca_directory + "/key.pem is missing. Restore it from a backup"};
  }
  auto ca = read_authority(**key, **certificate, ca_directory);
  if (!ca) return std::move(ca).error();
  if (auto created = ensure_operator_certificate(**ca, directory + "/operator"); !created) {
    return std::move(created).error().within("cannot create the operator's certificate");
  }
  return std::unique_ptr<CertificateAuthority>(std::move(*ca));
}

}  // namespace skep::coordinator
