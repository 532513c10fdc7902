// Keeps the checksums of a member's accounts and schemas current, at a bounded cost. Pure.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "agent/catalog/queries.h"
#include "agent/routing/records.h"
#include "protocol/report/health.h"

namespace skep::agent::catalog {

class Scanner {
 public:
  /// The scanner works while the member is `serving`, and forgets all once it is not `running`.
  void set_member(bool running, bool serving);
  /// Only the scans of a paired cluster list its sequences and its privileged procedures.
  void set_paired(bool is_paired) { is_paired_ = is_paired; }
  /// Checks for changes as soon as possible.
  void probe_now() { poll_due_ = Tick{}; }

  /// Returns when to call next(), or nullopt while the scanner is idle or awaits results.
  std::optional<Tick> due() const;
  /// Returns queries to run in order. Call on_results() exactly once with their results.
  std::vector<Effect> next(Tick now);
  void on_results(std::span<const EffectResult> results, Tick now);

  /// Returns nullopt until the running server has been scanned.
  std::optional<protocol::Catalog> catalog(Tick now) const;
  /// Returns nullopt unless two scans in a row have agreed on each checksum.
  std::optional<routing::CatalogRecord> checksums() const;
  /// Returns the names of the first few sequences that the last scan has listed.
  const std::vector<std::string>& sequences() const { return run_.sequences.names; }
  /// The same for privileged_procedures_query().
  const std::vector<std::string>& privileged_procedures() const { return run_.procedures.names; }
  /// Returns the failure of a query, unless the catalog has been current since.
  std::optional<protocol::FailingProbe> failure(Tick now) const;
  /// Returns whether the last scan found more objects than a digest can name.
  bool has_many_tables() const {
    return run_.schemas.digest.objects.size() >= protocol::kMaxCatalogObjects;
  }

 private:
  /// A digest, and what is needed to extend its last range.
  struct Tracked {
    /// Takes the result of a scan between the seqnos `before` and `after`. `count` is the statement
    /// counter, or nullopt if a statement ran during the scan.
    void update(protocol::CatalogDigest scanned, std::int64_t before, std::int64_t after,
                std::optional<std::uint64_t> count);

    protocol::CatalogDigest digest;
    std::optional<std::uint64_t> statements;  // The counter throughout the last range.
    bool confirmed = false;                   // The last two scans agreed.
  };

  /// What is known about the current run of the server.
  struct Run {
    Tracked accounts;
    Tracked schemas;
    protocol::Catalog rest;  // Without those two.
    protocol::TableList sequences;
    protocol::TableList procedures;
    std::optional<Tick> current_at;
    std::optional<Tick> failing_since;
    std::string error;                 // Of the latest query that failed.
    std::optional<Tick> requested_at;  // Of the latest queries.
    bool scanning = false;             // The next or current queries are those of the schemas.
    Tick earliest_scan{};
    Tick latest_scan{};
  };

  void on_poll(const Marker& before, const EffectResult& accounts, const Marker& after, Tick now);
  void on_scan(const Marker& before, std::span<const EffectResult> results, const Marker& after);

  bool serving_ = false;
  bool is_paired_ = false;
  bool in_flight_ = false;
  Tick poll_due_{};
  Run run_;
};

}  // namespace skep::agent::catalog
