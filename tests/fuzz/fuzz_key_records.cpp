// Fuzzes the decoder for the idempotency key records in state.db, which a node can receive in a
// peer's snapshot. Every accepted input must encode to the same bytes again.
#include <cstdint>
#include <string_view>

#include "base/assert.hpp"
#include "state/tables/key_records.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view records(reinterpret_cast<const char*>(data), size);
  base::Bytes written;
  const bool is_valid = state::read_key_records(records, [&written](const state::StoredKey& key) {
    ipam::KeyRecord record = key.record;
    record.outcome = key.outcome;
    state::append_key_record(written, record);
    ASSERT(written.ends_with(key.encoded));
  });
  ASSERT(records.starts_with(written));
  ASSERT(is_valid == (written == records));
  return 0;
}
