#include "tests/sim/models/data_directory.h"

#include <algorithm>
#include <sstream>
#include <string>

#include "tests/fakes/wsrep_status.h"

namespace skep::sim {

using agent::database::kOpenName;
using agent::database::kUnsureName;
using agent::database::kWholeName;
using agent::database::parse_position;
using agent::database::to_text;
using protocol::kZeroUuid;

DataFolder::DataFolder(Files& files, const std::string& volume) : files_(files), volume_(volume) {}

bool DataFolder::there() const {
  return files_.list(volume_ + "/data").has_value() &&
         files_.list(volume_ + "/control").has_value();
}

bool DataFolder::has_state() const {
  const auto text = files_.read(at("grastate.dat"));
  const auto saved = text ? agent::database::parse_grastate(*text) : std::nullopt;
  return saved && saved->position.uuid != kZeroUuid && !transfer_under_way();
}

std::string DataFolder::group() const {
  constexpr std::string_view kKey = "wsrep_cluster_name=";
  const auto text = files_.read(std::string(agent::database::kConfigPath));
  const std::size_t at = text ? text->find(kKey) : std::string::npos;
  if (at == std::string::npos) return "";
  return text->substr(at + kKey.size(), text->find('\n', at) - at - kKey.size());
}

bool DataFolder::seems_used() const {
  const auto text = files_.read(at("grastate.dat"));
  const auto saved = text ? agent::database::parse_grastate(*text) : std::nullopt;
  return files_.read(at("ibdata1")) || (saved && saved->position.uuid != kZeroUuid);
}

bool DataFolder::is_of_no_member() const {
  return !files_.read(at("grastate.dat")) && files_.read(at("ibdata1")) && !transfer_under_way() &&
         !control("seeding");
}

Position DataFolder::innodb() const {
  const auto text = files_.read(at("ibdata1"));
  const auto position =
      text ? parse_position(std::string_view(*text).substr(0, text->find('\n'))) : std::nullopt;
  return position.value_or(Position{.uuid = std::string(kZeroUuid)});
}

std::size_t DataFolder::branch() const {
  const auto text = files_.read(at("ibdata1"));
  const std::size_t line = text ? text->find('\n') : std::string::npos;
  return line == std::string::npos ? 0 : std::stoul(text->substr(line + 1));
}

void DataFolder::commit(const Position& position, std::size_t branch) {
  files_.write(at("ibdata1"), to_string(position) + "\n" + std::to_string(branch));
}

std::int64_t DataFolder::surplus() const {
  const auto text = files_.read(at("surplus"));
  return text ? std::stoll(*text) : 0;
}

void DataFolder::set_surplus(std::int64_t rows) {
  if (rows != surplus()) files_.write(at("surplus"), std::to_string(rows));
}

std::int64_t DataFolder::rows() const {
  return innodb().seqno + surplus();
}

void DataFolder::adopt(const Position& position, std::size_t branch) {
  const Position before = innodb();
  const bool same = before.uuid == position.uuid;
  set_surplus(same ? std::max<std::int64_t>(0, rows() - position.seqno) : surplus());
  commit(position, branch);
}

void DataFolder::save_state(const Position& position, bool safe_to_bootstrap) {
  files_.write(at("grastate.dat"), "# GALERA saved state\nversion: 2.1\nuuid:    " + position.uuid +
                                       "\nseqno:   " + std::to_string(position.seqno) +
                                       "\nsafe_to_bootstrap: " + (safe_to_bootstrap ? "1" : "0") +
                                       "\n");
}

void DataFolder::forget_position() {
  const auto text = files_.read(at("grastate.dat"));
  const auto saved = text ? agent::database::parse_grastate(*text) : std::nullopt;
  if (!saved || saved->position.seqno < 0) return;
  save_state({.uuid = saved->position.uuid}, saved->safe_to_bootstrap);
}

void DataFolder::empty_it() {
  for (const auto& name : files_.list(volume_ + "/data").value_or(std::vector<std::string>{})) {
    files_.remove(at(name));
  }
}

void DataFolder::empty_for_transfer() {
  for (const auto& name : files_.list(volume_ + "/data").value_or(std::vector<std::string>{})) {
    if (name != "grastate.dat" && name != "gvwstate.dat") files_.remove(at(name));
  }
}

/// As save_view() wrote it.
std::optional<SavedView> DataFolder::view() const {
  constexpr std::string_view kViewIdPrefix = "view_id: 3 ";
  constexpr std::string_view kMember = "member: ";
  const auto text = files_.read(at("gvwstate.dat"));
  if (!text) return std::nullopt;
  const std::size_t id = text->find(kViewIdPrefix) + kViewIdPrefix.size();
  const std::size_t number = text->find(' ', id) + 1;
  SavedView view{.uuid = text->substr(id, number - id - 1),
                 .number = std::stoull(text->substr(number))};
  for (std::size_t at = text->find(kMember); at != std::string::npos;
       at = text->find(kMember, at)) {
    at += kMember.size();
    if (!view.members.empty()) view.members += ' ';
    view.members.append(*text, at, text->find(' ', at) - at);
  }
  return view;
}

void DataFolder::save_view(const SavedView& view) {
  std::string text = "#vwbeg\nview_id: 3 " + view.uuid + " " + std::to_string(view.number) + "\n";
  std::istringstream members(view.members);
  for (std::string member; members >> member;) text += "member: " + member + " 0\n";
  files_.write(at("gvwstate.dat"), text + "#vwend\n");
}

void DataFolder::forget_view() {
  files_.remove(at("gvwstate.dat"));
}

void DataFolder::forget_view_alone() {
  const auto last = view();
  if (last && last->members.find(' ') == std::string::npos) forget_view();
}

bool DataFolder::transfer_under_way() const {
  return files_.read(at("sst_in_progress")).has_value();
}

void DataFolder::mark_transfer(bool under_way) {
  if (under_way) {
    files_.write(at("sst_in_progress"), "");
  } else {
    files_.remove(at("sst_in_progress"));
  }
}

void DataFolder::damage_cache() {
  files_.write(at(agent::database::kCacheName), "torn");
}

bool DataFolder::cache_is_damaged() const {
  return files_.read(at(agent::database::kCacheName)).has_value();
}

void DataFolder::ask_for_transfer() {
  save_state({.uuid = std::string(kZeroUuid)}, false);
  mark_transfer(true);
}

void DataFolder::remember_whole() {
  files_.write(at(kWholeName), to_string(innodb()));
}

void DataFolder::take_back_request() {
  const std::string name = at(kWholeName);
  const auto whole = files_.read(name);
  if (!whole || (!transfer_under_way() && !is_unsure())) return;
  if (*whole == to_string(innodb())) {
    if (!files_.read(at(kUnsureName))) save_state({.uuid = innodb().uuid}, false);
    mark_transfer(false);
  }
  files_.remove(name);
}

void DataFolder::forget_cut_transfer() {
  if (transfer_under_way()) files_.remove(at("grastate.dat"));
}

void DataFolder::cut_schema_change() {
  save_state({.uuid = std::string(kZeroUuid)}, false);
  files_.write(at(kOpenName), "");
}

bool DataFolder::is_unsure() const {
  const bool marked = files_.read(at(kOpenName)) || files_.read(at(kUnsureName));
  return marked && files_.read(at("grastate.dat")) && !has_state() && !transfer_under_way();
}

void DataFolder::record_state(ServerState state) {
  const std::string path(agent::database::kServerStatePath);
  if (state != ServerState::Unknown) return files_.write(path, std::string(serialize(state)));
  files_.remove(path);
  files_.remove(std::string(agent::database::kStatusFilePath));
}

void DataFolder::record_reversal(std::int64_t own, std::int64_t group, bool notifies) {
  const std::string text = fakes::wsrep_status_file(fakes::reversal_message(own, group));
  files_.write(std::string(agent::database::kStatusFilePath), text);
  if (notifies) files_.write(at(agent::database::kInconsistentName), text);
}

void DataFolder::leave_open() {
  files_.write(at(kOpenName), "");
}

void DataFolder::verify_ahead() {
  if (!files_.read(at(kOpenName))) return;
  const std::string path = at(agent::database::kAheadName);
  const auto ahead = agent::database::parse_ahead(files_.read(path).value_or(""));
  if (ahead && innodb().seqno <= ahead->group) files_.remove(path);
}

void DataFolder::note_unsure() {
  if (!files_.read(at(kOpenName)) || !is_unsure()) return;
  files_.remove(at(kWholeName));
  files_.write(at(kUnsureName), "");
  files_.remove(at(kOpenName));
}

void DataFolder::forget_unsure() {
  for (const std::string_view name : {kUnsureName, kOpenName}) {
    if (files_.read(at(name))) files_.remove(at(name));
  }
}

std::optional<std::string> DataFolder::control(const std::string& name) const {
  return files_.read(volume_ + "/control/" + name);
}

void DataFolder::set_control(const std::string& name, const std::string& text) {
  files_.write(volume_ + "/control/" + name, text);
}

void DataFolder::remove_control(const std::string& name) {
  files_.remove(volume_ + "/control/" + name);
}

}  // namespace skep::sim
