#include "agent/routing/routes.h"

#include <algorithm>

namespace skep::agent::routing {
namespace {

/// Returns whether the member's existing connections are useless or harmful.
bool has_failed(const Member& member) {
  return member.usability == Usability::Down || member.usability == Usability::NotReplicating ||
         member.usability == Usability::RejectsQueries ||
         (member.usability == Usability::Unreachable && !member.unreachable_only_here);
}

bool is_in_service(const Member& member) {
  return member.usability == Usability::Usable && !member.peer.drained;
}

enum class ReaderClass : std::uint8_t {
  Other,
  Writer,
  Desynced,
  LastMember,
  Unfit
};  // Best first.

ReaderClass reader_class(const Member& member, const Member* writer) {
  if (!member.accepts_our_proxy) return ReaderClass::Unfit;
  if (!member.peer.drained) {
    if (member.usability == Usability::Usable || member.usability == Usability::ReadOnly)
      return &member == writer ? ReaderClass::Writer : ReaderClass::Other;
    if (member.usability == Usability::Desynced) return ReaderClass::Desynced;
  }
  return &member == writer ? ReaderClass::LastMember : ReaderClass::Unfit;
}

}  // namespace

const Member* active_writer(const Snapshot& snapshot) {
  const Member* writer =
      snapshot.find(snapshot.stand_in.empty() ? snapshot.record.writer : snapshot.stand_in);
  if (writer == nullptr || writer->usability == Usability::Down) return nullptr;
  const auto is_drained = [](const Member& member) { return member.peer.drained; };
  return std::ranges::all_of(snapshot.members, is_drained) ? nullptr : writer;
}

std::vector<Access> writer_access(const Snapshot& snapshot) {
  const Member* writer = active_writer(snapshot);
  std::vector<Access> access;
  for (const Member& member : snapshot.members) {
    if (&member == writer) {
      access.push_back(member.accepts_our_proxy ? Access::Open : Access::Keep);
    } else {
      const bool cannot_write = has_failed(member) || member.usability == Usability::ReadOnly ||
                                member.usability == Usability::Stale;
      access.push_back(cannot_write ? Access::Close : Access::Drain);
    }
  }
  return access;
}

std::vector<Access> reader_access(const Snapshot& snapshot) {
  const Member* writer = active_writer(snapshot);
  ReaderClass best = ReaderClass::LastMember;
  for (const Member& member : snapshot.members) best = std::min(best, reader_class(member, writer));
  std::vector<Access> access;
  for (const Member& member : snapshot.members) {
    if (reader_class(member, writer) == best) {
      access.push_back(Access::Open);
    } else if (has_failed(member)) {
      access.push_back(Access::Close);
    } else {
      const bool must_empty = member.peer.drained || member.usability == Usability::Stale;
      access.push_back(must_empty ? Access::Drain : Access::Keep);
    }
  }
  return access;
}

std::optional<DnsRole> dns_role(const Snapshot& snapshot, const NodeId& node) {
  const Member* own = snapshot.find(node);
  if (own == nullptr) return DnsRole::Absent;
  if (own == active_writer(snapshot)) {
    const bool others = std::ranges::any_of(snapshot.members, [own](const Member& member) {
      return &member != own && is_in_service(member);
    });
    return others ? DnsRole::Member : DnsRole::Reader;
  }
  if (!own->peer.drained && (own->usability == Usability::Unknown || own->unreachable_only_here))
    return std::nullopt;
  // A read-only member gets no tag either, because the plain name includes every tagged member.
  return is_in_service(*own) ? DnsRole::Reader : DnsRole::Absent;
}

}  // namespace skep::agent::routing
