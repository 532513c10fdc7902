#include "common/x509.h"

#include <arpa/inet.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>

#include "common/openssl.h"
#include "common/reasons/certificates.h"

namespace skep::x509 {
namespace {

/// Rules out RSA keys below 2048 bits and SHA-1, with which MariaDB does not start.
constexpr int kSecurityLevel = 2;

using Certificates = std::vector<openssl::Certificate>;

/// Returns none if any of them is damaged.
Certificates read_certificates(std::string_view pem) {
  const openssl::Bio in = openssl::reader(pem);
  Certificates all;
  while (X509* next = PEM_read_bio_X509(in.get(), nullptr, openssl::no_passphrase, nullptr))
    all.emplace_back(next);
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) all.clear();
  ERR_clear_error();
  return all;
}

/// Returns the start of 1970 for a malformed time.
Utc to_utc(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return Utc(std::chrono::seconds(::timegm(&parts)));
}

std::string name_text(const X509_NAME* name) {
  return openssl::written_by([&](BIO* out) { X509_NAME_print_ex(out, name, 0, XN_FLAG_RFC2253); });
}

std::vector<std::string> alternative_names(const X509* certificate) {
  const openssl::Owned<GENERAL_NAMES, GENERAL_NAMES_free> list(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(list.get()); ++i) {
    int type = 0;
    const auto* value = static_cast<const ASN1_STRING*>(
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(list.get(), i), &type));
    if (type == GEN_DNS) {
      const auto print = [&](BIO* out) { ASN1_STRING_print_ex(out, value, ASN1_STRFLGS_RFC2253); };
      names.push_back("DNS:" + openssl::written_by(print));
    }
    const int size = type == GEN_IPADD ? ASN1_STRING_length(value) : 0;
    if (size != 4 && size != 16) continue;
    std::array<char, INET6_ADDRSTRLEN> text{};
    ::inet_ntop(size == 4 ? AF_INET : AF_INET6, ASN1_STRING_get0_data(value), text.data(),
                INET6_ADDRSTRLEN);
    names.push_back("IP:" + std::string(text.data()));
  }
  return names;
}

std::optional<Defect> check_period(const X509* certificate, Utc now) {
  if (const Utc end = to_utc(X509_get0_notAfter(certificate)); now >= end)
    return Defect{Part::Certificate, Reason::CertificateExpired,
                  "expired on " + format_rfc3339(end)};
  const Utc start = to_utc(X509_get0_notBefore(certificate));
  if (now >= start) return std::nullopt;
  return Defect{Part::Certificate, Reason::CertificateNotYetValid,
                "is not valid before " + format_rfc3339(start)};
}

void free_stack(STACK_OF(X509) * stack) {
  sk_X509_free(stack);
}

std::optional<Defect> check_chain(const Certificates& chain, const Certificates& authorities,
                                  Utc now) {
  const openssl::Owned<X509_STORE, X509_STORE_free> store(X509_STORE_new());
  for (const auto& authority : authorities) X509_STORE_add_cert(store.get(), authority.get());
  const openssl::Owned<STACK_OF(X509), free_stack> untrusted(sk_X509_new_null());
  for (const auto& link : chain) sk_X509_push(untrusted.get(), link.get());
  const openssl::Owned<X509_STORE_CTX, X509_STORE_CTX_free> context(X509_STORE_CTX_new());
  X509_STORE_CTX_init(context.get(), store.get(), chain.front().get(), untrusted.get());
  X509_STORE_CTX_set_time(context.get(), 0, now.time_since_epoch() / std::chrono::seconds(1));
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context.get()), kSecurityLevel);
  if (X509_verify_cert(context.get()) == 1) return std::nullopt;

  const X509* culprit = X509_STORE_CTX_get_current_cert(context.get());
  if (auto defect = culprit != nullptr ? check_period(culprit, now) : std::nullopt) {
    defect->predicate.insert(0, "depends on a CA certificate that ");
    return defect;
  }
  return Defect{
      Part::Certificate, Reason::CertificateUntrusted,
      "is not trusted: " +
          std::string(X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()))) +
          " (issued by " + name_text(X509_get_issuer_name(chain.front().get())) + ")"};
}

/// MariaDB loads other keys too, but every handshake then fails. Source: RFC 8446, 4.2.3.
std::optional<Defect> check_key_type(const EVP_PKEY* key) {
  for (const char* type : {"RSA", "RSA-PSS", "ED25519", "ED448"}) {
    if (EVP_PKEY_is_a(key, type) == 1) return std::nullopt;
  }
  std::array<char, 64> curve{};
  EVP_PKEY_get_group_name(key, curve.data(), curve.size(), nullptr);
  for (const std::string_view usable : {"prime256v1", "secp384r1", "secp521r1"}) {
    if (usable == curve.data()) return std::nullopt;
  }
  return Defect{Part::Key, Reason::CertificateUnsuitable,
                "has a key type that TLS 1.3 does not support; use RSA, P-256 or P-384"};
}

std::optional<Defect> check_usage(X509* certificate, const Usage& usage) {
  const auto not_valid_for = [](const std::string& what) {
    return Defect{Part::Certificate, Reason::CertificateUnsuitable, "is not valid for " + what};
  };
  if (X509_check_purpose(certificate, X509_PURPOSE_SSL_SERVER, 0) != 1)
    return not_valid_for("a TLS server");
  if (usage.client && X509_check_purpose(certificate, X509_PURPOSE_SSL_CLIENT, 0) != 1)
    return not_valid_for("a TLS client");
  for (const std::string& name : usage.names) {
    const std::string value = name.substr(name.find(':') + 1);
    const int matches = name.starts_with("IP:")
                            ? X509_check_ip_asc(certificate, value.c_str(), 0)
                            : X509_check_host(certificate, value.data(), value.size(), 0, nullptr);
    if (matches != 1) return not_valid_for(value);
  }
  return std::nullopt;
}

}  // namespace

Result<std::vector<Description>> describe(std::string_view pem) {
  std::vector<Description> all;
  for (const auto& certificate : read_certificates(pem)) {
    all.push_back({.subject = name_text(X509_get_subject_name(certificate.get())),
                   .names = alternative_names(certificate.get()),
                   .not_before = to_utc(X509_get0_notBefore(certificate.get())),
                   .not_after = to_utc(X509_get0_notAfter(certificate.get()))});
  }
  ERR_clear_error();
  if (!all.empty()) return all;
  return Error{Code::Invalid, "not a certificate in PEM format", Reason::CertificateUnreadable};
}

std::optional<Defect> find_defect(const Identity& identity, const Usage& usage, Utc now) {
  const auto unreadable = [](Part part, const std::string& what) {
    return Defect{part, Reason::CertificateUnreadable, "is not " + what + " in PEM format"};
  };
  const Certificates authorities = read_certificates(identity.authorities);
  if (authorities.empty()) return unreadable(Part::Authorities, "a certificate");
  const Certificates chain = read_certificates(identity.certificate);
  if (chain.empty()) return unreadable(Part::Certificate, "a certificate");
  const openssl::Key key = openssl::read_key(identity.key.reveal());
  if (key == nullptr) return unreadable(Part::Key, "an unencrypted private key");

  X509* certificate = chain.front().get();
  std::optional<Defect> defect;
  if (X509_check_private_key(certificate, key.get()) != 1)
    defect = {Part::Key, Reason::CertificateKeyMismatch, "does not match the certificate"};
  if (!defect) defect = check_period(certificate, now);
  if (!defect) defect = check_chain(chain, authorities, now);
  if (!defect) defect = check_key_type(key.get());
  if (!defect) defect = check_usage(certificate, usage);
  ERR_clear_error();
  return defect;
}

}  // namespace skep::x509
