#include "tests/sim/describe_effect.h"

namespace skep::sim {

using namespace agent;

std::string describe_effect(const Effect& effect) {
  struct Visitor {
    std::string operator()(const RunTool& e) const {
      std::string line = "run";
      for (const std::string& argument : e.argv) line += " " + argument;
      return line;
    }
    std::string operator()(const ReadFile& e) const { return "read " + e.path; }
    std::string operator()(const ReplaceFile& e) const { return "write " + e.path; }
    std::string operator()(const RemoveFile& e) const { return "remove " + e.path; }
    std::string operator()(const MakeDirectory& e) const { return "mkdir " + e.path; }
    std::string operator()(const ListDirectory& e) const { return "list " + e.path; }
    std::string operator()(const ListDisks&) const { return "list disks"; }
    std::string operator()(const ProbeDisk& e) const { return "probe " + e.device; }
    std::string operator()(const CallDocker& e) const { return e.method + " " + e.path; }
    std::string operator()(const CallConsul& e) const { return e.method + " " + e.path; }
    std::string operator()(const ChangeUnit& e) const {
      constexpr const char* kVerbs[] = {"start", "stop", "restart", "enable", "disable", "reload"};
      return kVerbs[static_cast<std::size_t>(e.verb)] + (" " + e.unit);
    }
    std::string operator()(const InspectUnit& e) const { return "inspect " + e.unit; }
    std::string operator()(const InspectFirewalld&) const { return "inspect firewalld"; }
    std::string operator()(const ChangeFirewalld&) const { return "change firewalld"; }
    std::string operator()(const Dial& e) const { return "dial " + e.address; }
    std::string operator()(const RunSql& e) const { return e.statements.back(); }
    std::string operator()(const RunRemoteSql& e) const { return "query " + e.address; }
    std::string operator()(const RunInSession& e) const { return "query as " + e.session; }
    std::string operator()(const CloseSessions& /*e*/) const { return "close the sessions"; }
    std::string operator()(const CallProxy& e) const { return e.commands.front(); }
    std::string operator()(const InspectManager& e) const { return "inspect " + e.address; }
    std::string operator()(const GenerateKey& e) const { return "generate key " + e.path; }
    std::string operator()(const ReadKey& e) const { return "read key " + e.path; }
    std::string operator()(const ValidateIdentity& /*e*/) const { return "validate a certificate"; }
    std::string operator()(const InstallIdentity& e) const { return "install " + e.directory; }
    std::string operator()(const InspectIdentity& e) const { return "inspect " + e.directory; }
  };
  return std::visit(Visitor{}, effect);
}

}  // namespace skep::sim
