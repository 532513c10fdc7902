#include "tests/fakes/fake_start.h"

#include "agent/clients/database.h"
#include "common/strings.h"

namespace skep::fakes {

namespace datadir = agent::datadir;

std::string FakeStart::path_of(datadir::Directory directory, std::string_view name) const {
  std::string parent(agent::database::kSocketDirectory);
  if (directory == datadir::Directory::Data) parent = path_ + "/data";
  if (directory == datadir::Directory::Control) parent = path_ + "/control";
  return parent.append("/").append(name);
}

std::string FakeStart::stored_position() const {
  const auto text = files_.text(path_ + "/data/ibdata1");
  return text ? first_line(*text) : std::string(protocol::kZeroUuid) + ":-1";
}

void FakeStart::plan() {
  auto facts = datadir::read_start_facts(files_.list(path_ + "/data"), [this](auto in, auto name) {
    return files_.text(path_of(in, name));
  });
  facts.fingerprint = stored_position();
  facts.recovered = recovered_;
  amend_facts(facts);
  for (auto& action : planner_.next(facts)) pending_.push_back(std::move(action));
}

void FakeStart::set_aside(const datadir::SetAside& action) {
  std::vector<std::string> names = action.names;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string from = path_ + "/data/" + names[i];
    for (const std::string& child : files_.list(from)) names.push_back(names[i] + "/" + child);
    if (const auto text = files_.text(from)) {
      files_.put(path_ + "/" + action.target + "/" + names[i], *text);
    }
  }
  for (const std::string& name : names) files_.remove(path_ + "/data/" + name);
}

datadir::StartAction FakeStart::step() {
  if (pending_.empty()) plan();
  datadir::StartAction action = std::move(pending_.front());
  pending_.pop_front();
  if (const auto* write = std::get_if<datadir::Write>(&action)) {
    files_.put(path_of(write->directory, write->name), write->text);
  } else if (const auto* remove = std::get_if<datadir::Remove>(&action)) {
    files_.remove(path_of(remove->directory, remove->name));
  } else if (const auto* entries = std::get_if<datadir::SetAside>(&action)) {
    set_aside(*entries);
  } else if (std::holds_alternative<datadir::InstallDatabase>(action)) {
    files_.put(path_ + "/data/ibdata1", std::string(protocol::kZeroUuid) + ":-1");
  } else if (std::holds_alternative<datadir::RecoverPosition>(action)) {
    if (disk_full) return datadir::Refuse{datadir::StartExit::DiskFull, "InnoDB: error 28"};
    recovered_ = protocol::parse_position(stored_position());
    if (!recovered_) return datadir::Refuse{datadir::StartExit::RecoveryFailed, "InnoDB: corrupt"};
    files_.remove(path_ + "/data/ibtmp1");
  }
  return action;
}

}  // namespace skep::fakes
