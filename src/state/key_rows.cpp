#include "state/key_rows.hpp"

#include <fmt/format.h>

#include <array>
#include <optional>

#include "ipam/model/outcome_codec.hpp"
#include "state/row_checksum.hpp"

namespace state {
namespace {

constexpr int key_columns = 8;
constexpr int outcome_column = 6;
constexpr std::size_t fingerprint_bytes = 16;

[[noreturn]] void damaged_key(std::uint64_t revision, std::string_view what) {
  throw Damage(fmt::format("row {} of table outcomes {}", revision, what));
}

// The outcome is left empty.
ipam::KeyRecord read_key(const Row& row) {
  check_row("outcomes", row, key_columns - 1);
  const std::string_view bytes = row.blob(1);
  if (bytes.size() != fingerprint_bytes || row.number(4) > ipam::idempotency_seconds_max)
    damaged_key(row.number(0), "has an invalid value");
  ipam::KeyFingerprint fingerprint;
  for (std::size_t i = 0; i < 8; ++i) {
    fingerprint.high = fingerprint.high << 8 | static_cast<unsigned char>(bytes[i]);
    fingerprint.low = fingerprint.low << 8 | static_cast<unsigned char>(bytes[8 + i]);
  }
  return {.revision = ipam::Revision(row.number(0)),
          .fingerprint = fingerprint,
          .owner = std::string(row.text(2)),
          .request_hash = row.number(3),
          .retention_seconds = static_cast<std::uint32_t>(row.number(4)),
          .deadline = row.integer(5),
          .outcome = {}};
}

}  // namespace

KeyRows::KeyRows(sqlite::Connection& connection)
    : connection_(connection),
      new_keys_(connection, "outcomes", key_columns),
      put_offset_(connection.prepare("INSERT OR REPLACE INTO clock_offsets VALUES(?,?,?)")),
      delete_(connection.prepare("DELETE FROM outcomes WHERE revision=?")),
      select_(connection.prepare("SELECT * FROM outcomes WHERE revision=?")) {}

void KeyRows::write(const ipam::KeyRecord& record) {
  std::array<char, fingerprint_bytes> bytes{};
  for (std::size_t i = 0; i < 8; ++i) {
    bytes[i] = static_cast<char>(record.fingerprint.high >> (56 - 8 * i));
    bytes[8 + i] = static_cast<char>(record.fingerprint.low >> (56 - 8 * i));
  }
  put_row(new_keys_, "outcomes", record.revision.value(),
          sqlite::Blob{{bytes.data(), bytes.size()}}, std::string_view(record.owner),
          record.request_hash, std::uint64_t{record.retention_seconds}, record.deadline,
          sqlite::Blob{record.outcome});
}

void KeyRows::write(const ipam::ClockOffset& offset) {
  put_row(put_offset_, "clock_offsets", offset.after.value(), offset.offset_ms);
}

void KeyRows::erase(ipam::Revision revision) {
  new_keys_.flush_around(revision.value());
  delete_.run(revision.value());
}

ipam::EncodedOutcome KeyRows::outcome_of(ipam::Revision revision) {
  select_.start(revision.value());
  std::optional<ipam::EncodedOutcome> outcome;
  if (select_.step()) outcome = read_key_outcome(select_);
  select_.reset();
  if (!outcome) damaged_key(revision.value(), "is missing");
  return *std::move(outcome);
}

void KeyRows::load(ipam::StateMachine& machine, ipam::Revision last_applied) {
  sqlite::Statement offsets = connection_.prepare("SELECT * FROM clock_offsets");
  while (offsets.step()) {
    const Row row(offsets);
    check_row("clock_offsets", row, 2);
    machine.load_clock_offset({ipam::Revision(row.number(0)), row.integer(1)});
  }
  ipam::Revision previous;
  connection_.scan("outcomes", "", [&](std::span<const Row::Value> values) {
    const Row row(values);
    const ipam::KeyRecord record = read_key(row);
    if (record.revision <= previous || record.revision > last_applied)
      damaged_key(record.revision.value(), "is duplicated or out of order");
    previous = record.revision;
    machine.load_key(record, row.blob(outcome_column).size());
  });
}

ipam::EncodedOutcome read_key_outcome(const Row& row) {
  const ipam::Revision revision = read_key(row).revision;
  if (!ipam::decode_outcome(row.blob(outcome_column)))
    damaged_key(revision.value(), "has an outcome that cannot be read");
  return {std::string(row.blob(outcome_column))};
}

}  // namespace state
