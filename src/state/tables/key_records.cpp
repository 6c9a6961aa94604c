#include "state/tables/key_records.hpp"

#include "ipam/model/plan_limits.hpp"

namespace state {

void append_key_record(base::Bytes& records, const ipam::KeyRecord& record) {
  base::ByteWriter out(records);
  out.varint(record.revision.value());
  out.u64(record.fingerprint.high);
  out.u64(record.fingerprint.low);
  out.string(record.owner);
  out.u64(record.request_hash);
  out.varint(record.retention_seconds);
  out.i64(record.deadline);
  out.string(record.outcome);
}

bool read_key_records(base::BytesView records, const std::function<void(const StoredKey&)>& visit) {
  StoredKey key;
  while (!records.empty()) {
    base::ByteReader in(records);
    const ipam::Revision previous = key.record.revision;
    key.record.revision = ipam::Revision(in.varint());
    key.record.fingerprint.high = in.u64();
    key.record.fingerprint.low = in.u64();
    key.record.owner = in.string();
    key.record.request_hash = in.u64();
    const std::uint64_t retention_seconds = in.varint();
    key.record.retention_seconds = static_cast<std::uint32_t>(retention_seconds);
    key.record.deadline = in.i64();
    key.outcome = in.string();
    if (!in.ok() || retention_seconds > ipam::idempotency_seconds_max ||
        key.record.revision <= previous)
      return false;
    key.encoded = records.substr(0, records.size() - in.remaining());
    records.remove_prefix(key.encoded.size());
    visit(key);
  }
  return true;
}

}  // namespace state
