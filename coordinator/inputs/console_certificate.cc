#include "coordinator/inputs/console_certificate.h"

#include "common/files.h"
#include "common/reasons/certificates.h"
#include "common/strings.h"
#include "common/x509.h"
#include "coordinator/api/http/tls_context.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/runtime/this_process.h"

namespace skep::coordinator {
namespace {

constexpr const char* kConsoleCertificateCopy = "/secrets/console_certificate";

Error console_certificate_error(const std::string& message, ReasonCode reason) {
  return {Code::Invalid,
          "console: " + message,
          reason,
          {.fix = {"Correct console.certificate and console.key in skep.yaml, or their files."}}};
}

}  // namespace

Result<Secret> read_console_certificate(const ConsoleConfig& console) {
  if (console.certificate_file.empty()) return Secret();
  std::string pem;
  for (const std::string& path : {console.certificate_file, console.key_file}) {
    const auto text = read_file(path, kib(64));
    if (!text || !*text) {
      return console_certificate_error(text ? path + " does not exist" : text.error().message,
                                       Reason::CertificateUnreadable);
    }
    pem += **text + "\n";
  }
  if (const auto tls = make_tls_context(Secret(pem)); !tls)
    return console_certificate_error(tls.error().message, tls.error().reason);
  return Secret(pem);
}

Result<void> copy_console_certificate(const ClusterContext& context) {
  if (context.config.console.certificate_file.empty()) return {};
  if (!check_state_access(context)) {
    print_stderr("skep: the console's certificate is only read by `sudo skep up`.\n");
    return {};
  }
  ASSIGN_OR_RETURN(const auto pem, read_console_certificate(context.config.console));
  RETURN_IF_ERROR(create_state_directory(context));
  return store_copy(context.state_dir, context.state_dir + kConsoleCertificateCopy, pem.reveal());
}

Result<Secret> read_console_certificate_copy(const ConsoleConfig& console,
                                             const std::string& directory) {
  if (console.certificate_file.empty()) return Secret();
  ASSIGN_OR_RETURN(const auto text, read_file(directory + kConsoleCertificateCopy));
  if (text && !text->empty()) return Secret(*text);
  return Error{Code::NotFound, "Skep has no copy of console.certificate; run `sudo skep up`"};
}

std::string console_url(const std::string& endpoint, const Secret& pem) {
  if (pem.empty()) return "http://" + endpoint + "/";
  const auto colon = endpoint.rfind(':');
  const auto chain = x509::describe(pem.reveal());
  if (chain && !contains(chain->front().names, "IP:" + endpoint.substr(0, colon))) {
    for (const std::string& name : chain->front().names) {
      const std::string host = name.substr(name.find(':') + 1);
      // Neither a wildcard nor an IPv6 address leads here.
      if (host.find_first_of("*:") == std::string::npos)
        return "https://" + host + endpoint.substr(colon) + "/";
    }
  }
  return "https://" + endpoint + "/";
}

}  // namespace skep::coordinator
