// A backup repository in memory. Records pass through the real encoding.

#pragma once

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/repository.h"
#include "agent/backup/restic/catalog_parser.h"
#include "agent/backup/restic/errors.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "common/descriptor.h"
#include "common/reasons/backup.h"

namespace skep::backup {

class FakeRepository : public Repository {
 public:
  struct Entry {
    Record record;
    std::string content;
  };

  std::map<SnapshotId, Entry> entries;
  std::set<SnapshotId> corrupted;  // These are listed, but cannot be downloaded.
  std::optional<Error> failure;    // While it is set, every call returns it.
  bool initialized = true;
  Utc now{};  // The time of new snapshots.
  int uploads = 0;

  Result<Catalog> catalog() override {
    if (failure) return *failure;
    if (!initialized) return repository_error(Reason::RepositoryNotFound, {});
    std::vector<Record> records;
    for (const auto& [id, entry] : entries) records.push_back(entry.record);
    return make_catalog(std::move(records));
  }

  Result<void> initialize() override {
    initialized = initialized || !failure;
    return status();
  }

  Result<Snapshot> upload(const Record& record, const Producer& produce) override {
    if (failure) return *failure;
    auto decoded = decode_tags(encode_tags(record));
    if (!decoded) return Error{Code::Invalid, "the record is not valid"};
    const Descriptor file(::memfd_create("upload", MFD_CLOEXEC));
    std::string content;
    auto result = produce(file.get());
    ::lseek(file.get(), 0, SEEK_SET);
    if (result) result = collect_into(content, gib(1))(file.get());
    if (!result) return result.error();
    const Snapshot snapshot{SnapshotId(fmt::format("{:08x}{:056}", ++uploads, 0)),
                            now,
                            NodeId("sw1"),
                            {content.size()},
                            {content.size()}};
    snapshot_of(*decoded) = snapshot;
    entries[snapshot.id] = {*decoded, content};
    return snapshot;
  }

  Result<void> download(const Record& record, const Consumer& consume) override {
    if (failure) return *failure;
    const auto entry = entries.find(snapshot_of(record).id);
    if (entry == entries.end()) return Error{Code::NotFound, "no such snapshot"};
    if (corrupted.contains(entry->first))
      return repository_error(Reason::RepositoryCorrupted, {"a pack is missing"});
    const Descriptor file(::memfd_create("download", MFD_CLOEXEC));
    const auto written = write_fully(file.get(), entry->second.content);
    ::lseek(file.get(), 0, SEEK_SET);
    return written ? consume(file.get()) : written;
  }

  Result<void> forget(const std::vector<SnapshotId>& snapshots) override {
    if (failure) return *failure;
    for (const SnapshotId& id : snapshots) entries.erase(id);
    return {};
  }

  Result<void> free_space() override { return status(); }
  Result<void> compact_index() override { return status(); }
  Result<RepairOutcome> repair(const RepairOptions& /*options*/) override {
    if (failure) return *failure;
    return RepairOutcome{};
  }

 private:
  Result<void> status() const { return failure ? *failure : Result<void>{}; }
};

}  // namespace skep::backup
