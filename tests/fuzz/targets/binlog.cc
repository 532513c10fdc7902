// The target for binlogs, which come from a member or from the backup repository.

#include <algorithm>

#include "agent/backup/binlog/search.h"
#include "common/check.h"
#include "tests/fuzz/targets/targets.h"
#include "tests/support/sample_binlog.h"

namespace skep::fuzz {
namespace {

namespace bin = backup::binlog;

/// Without this, nearly every mutation would end at a checksum.
std::string with_valid_checksums(std::string_view input) {
  std::string bytes(input);
  for (std::size_t at = bin::kMagic.size(); at < input.size();) {
    const std::size_t size = bin::decode_header(input.substr(at)).size;
    if (size < bin::kChecksumSize || size > input.size() - at) break;
    const std::string_view covered = input.substr(at, size - bin::kChecksumSize);
    bytes.replace(at + covered.size(), bin::kChecksumSize,
                  bin::sample::bytes_of(bin::crc32(covered)));
    at += size;
  }
  return bytes;
}

/// Returns a description of each transaction, and of the error if there is one.
std::vector<std::string> describe_binlog(std::string_view input, std::size_t piece) {
  std::vector<std::string> lines;
  std::string copy;
  bin::TransactionSearch search("shop.t");
  bin::Visitor visitor;
  visitor.on_event = [&](const bin::Event& event) { search.add(event); };
  visitor.on_bytes = [&](const bin::Transaction&, std::string_view bytes) {
    copy += bytes;
    return Result<void>{};
  };
  visitor.on_transaction = [&](const bin::Transaction& done) {
    CHECK(copy == input.substr(done.begin, done.end - done.begin), "the copy differs");
    copy.clear();
    const std::string text = search.match().value_or(protocol::ArchivedEvent{}).statement;
    CHECK(std::ranges::none_of(text, [](unsigned char c) { return c < ' '; }), "not printable");
    const std::string next = bin::make_fingerprint(0, {}, 0, done.fingerprint);
    CHECK(bin::seqno_of(next) == bin::seqno_of(done.fingerprint), "DDL loses the last seqno");
    lines.push_back(done.fingerprint + (done.is_half_alter ? " half " : " ") + text);
    return bin::Next::Continue;
  };
  const auto ending = bin::sample::parse(input, visitor, piece);
  lines.push_back(ending ? "" : ending.error().message);
  return lines;
}

bool read_binlog(std::string_view input) {
  const std::string bytes = with_valid_checksums(input);
  const auto lines = describe_binlog(bytes, SIZE_MAX);
  CHECK(lines == describe_binlog(bytes, 7), "the transactions depend on read boundaries");
  return lines.size() > 1 && lines.back().empty();
}

}  // namespace

Target binlog() {
  namespace sample = bin::sample;
  return {{sample::file_start() + sample::run(1, 2) + sample::rotation(),
           sample::file_start() + sample::rows({UINT64_MAX}) + sample::ddl({0}) +
               sample::ddl({.sequence = 1, .extra_flags = 2}),
           sample::file_start() + sample::ddl({1, 1, "GRANT ALL ON t TO u IDENTIFIED BY 'p'"})},
          read_binlog};
}

}  // namespace skep::fuzz
