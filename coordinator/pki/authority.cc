#include "coordinator/pki/authority.h"

#include <openssl/ec.h>
#include <openssl/x509v3.h>

#include <cstddef>
#include <ctime>
#include <utility>
#include <vector>

#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

/// In bytes. A P-256 request has about 400.
constexpr std::size_t kMaxSigningRequestSize = 4'096;
constexpr int kSerialBits = 127;

std::string certificate_pem(X509* certificate) {
  return openssl::written_by([&](BIO* out) { PEM_write_bio_X509(out, certificate); });
}

std::string private_key_pem(EVP_PKEY* key) {
  return openssl::written_by(
      [&](BIO* out) { PEM_write_bio_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr); });
}

std::time_t unix_time(Utc time) {
  return std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
}

bool set_subject(X509* certificate, const std::string& name, EVP_PKEY* key, Utc now) {
  const auto* text = reinterpret_cast<const unsigned char*>(name.c_str());
  return X509_set_version(certificate, X509_VERSION_3) == 1 &&
         X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_UTF8, text,
                                    -1, -1, 0) == 1 &&
         X509_set_pubkey(certificate, key) == 1 &&
         ASN1_TIME_set(X509_getm_notBefore(certificate), unix_time(now - kBackdating)) != nullptr;
}

/// The values have the syntax of x509v3_config(5). Also adds the key identifiers, without which
/// strict verification (the default from Python 3.13) fails.
bool add_extensions(X509* certificate, X509* issuer,
                    std::vector<std::pair<int, std::string>> extensions) {
  extensions.emplace_back(NID_subject_key_identifier, "hash");
  if (issuer != certificate) extensions.emplace_back(NID_authority_key_identifier, "keyid:always");
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  for (const auto& [id, value] : extensions) {
    const openssl::Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str()));
    if (!extension || X509_add_ext(certificate, extension.get(), -1) != 1) return false;
  }
  return true;
}

bool add_alternative_names(X509* certificate, const std::vector<std::string>& names) {
  if (names.empty()) return true;
  const openssl::Owned<GENERAL_NAMES, GENERAL_NAMES_free> list(GENERAL_NAMES_new());
  for (const std::string& name : names) {
    const openssl::Owned<ASN1_OCTET_STRING, ASN1_OCTET_STRING_free> address(
        a2i_IPADDRESS(name.c_str()));
    GENERAL_NAME* entry =
        a2i_GENERAL_NAME(nullptr, nullptr, nullptr, address ? GEN_IPADD : GEN_DNS, name.c_str(), 0);
    if (entry == nullptr || sk_GENERAL_NAME_push(list.get(), entry) <= 0) return false;
  }
  return X509_add1_ext_i2d(certificate, NID_subject_alt_name, list.get(), 0, 0) == 1;
}

bool sign_until(X509* certificate, X509* issuer, EVP_PKEY* issuer_key, Utc expires_at) {
  const openssl::Owned<BIGNUM, BN_free> serial(BN_new());
  return BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(certificate)) != nullptr &&
         ASN1_TIME_set(X509_getm_notAfter(certificate), unix_time(expires_at)) != nullptr &&
         X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
         X509_sign(certificate, issuer_key, EVP_sha256()) > 0;
}

bool is_p256(const EVP_PKEY* key) {
  char group[32] = "";
  return key != nullptr && EVP_PKEY_get_group_name(key, group, sizeof group, nullptr) == 1 &&
         std::string_view(group) == SN_X9_62_prime256v1;
}

Error invalid_signing_request(const std::string& defect) {
  ERR_clear_error();
  return {Code::Invalid, "the signing request " + defect, Reason::CertificateRequestInvalid};
}

}  // namespace

Result<Authority> Authority::create(const std::string& name, Utc now) {
  Authority authority;
  authority.key_.reset(EVP_EC_gen("P-256"));
  authority.certificate_.reset(X509_new());
  X509* const own = authority.certificate_.get();
  const bool created = authority.key_ && set_subject(own, name, authority.key_.get(), now) &&
                       add_extensions(own, own,
                                      {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                       {NID_key_usage, "critical,keyCertSign,cRLSign"}}) &&
                       sign_until(own, own, authority.key_.get(), now + kAuthorityLifetime);
  if (!created) return openssl::last_error("cannot create " + name);
  return authority;
}

Result<Authority> Authority::parse(std::string_view pem) {
  Authority authority;
  authority.key_ = openssl::read_key(pem);
  authority.certificate_.reset(
      PEM_read_bio_X509(openssl::reader(pem).get(), nullptr, openssl::no_passphrase, nullptr));
  const bool matches =
      authority.key_ && authority.certificate_ &&
      X509_check_private_key(authority.certificate_.get(), authority.key_.get()) == 1;
  ERR_clear_error();
  if (!matches) return Error{Code::Corrupt, "has no private key that matches its certificate"};
  return authority;
}

std::string Authority::certificate() const {
  return certificate_pem(certificate_.get());
}

Secret Authority::to_pem() const {
  return Secret(certificate() + private_key_pem(key_.get()));
}

Result<void> Authority::renew(Utc now) {
  X509* const own = certificate_.get();
  // The start never moves forward, so a renewal by a clock that is far ahead does no harm.
  const std::time_t start = unix_time(now - kBackdating);
  const bool has_started = ASN1_TIME_cmp_time_t(X509_get0_notBefore(own), start) <= 0 ||
                           ASN1_TIME_set(X509_getm_notBefore(own), start) != nullptr;
  if (has_started && sign_until(own, own, key_.get(), now + kAuthorityLifetime)) return {};
  return openssl::last_error("cannot renew the CA");
}

Result<std::string> Authority::sign(std::string_view request, const CertificateProfile& profile,
                                    Utc now) const {
  if (request.size() > kMaxSigningRequestSize) return invalid_signing_request("is too large");
  const openssl::Request parsed(PEM_read_bio_X509_REQ(openssl::reader(request).get(), nullptr,
                                                      openssl::no_passphrase, nullptr));
  if (!parsed) return invalid_signing_request("is malformed");
  EVP_PKEY* const key = X509_REQ_get0_pubkey(parsed.get());
  if (!is_p256(key)) return invalid_signing_request("has no P-256 key");
  if (X509_REQ_verify(parsed.get(), key) != 1)
    return invalid_signing_request("has an invalid signature");
  return certify(key, profile, now);
}

Result<x509::Identity> Authority::issue_identity(const CertificateProfile& profile, Utc now) const {
  const openssl::Key key(EVP_EC_gen("P-256"));
  if (!key) return openssl::last_error("cannot generate a key");
  ASSIGN_OR_RETURN(auto issued, certify(key.get(), profile, now));
  return x509::Identity{certificate(), std::move(issued), Secret(private_key_pem(key.get()))};
}

Result<std::string> Authority::certify(EVP_PKEY* key, const CertificateProfile& profile,
                                       Utc now) const {
  std::vector<std::string> usages;
  if (profile.server) usages.emplace_back("serverAuth");
  if (profile.client) usages.emplace_back("clientAuth");
  const openssl::Certificate leaf(X509_new());
  const bool created =
      set_subject(leaf.get(), profile.common_name, key, now) &&
      add_extensions(leaf.get(), certificate_.get(),
                     {{NID_basic_constraints, "critical,CA:FALSE"},
                      {NID_key_usage, "critical,digitalSignature"},
                      {NID_ext_key_usage, join(usages, ",")}}) &&
      add_alternative_names(leaf.get(), profile.names) &&
      sign_until(leaf.get(), certificate_.get(), key_.get(), now + profile.lifetime);
  if (!created)
    return openssl::last_error("cannot create a certificate for " + profile.common_name);
  return certificate_pem(leaf.get());
}

}  // namespace skep::coordinator
