// Encodes and decodes the idempotency keys in the column `records` of the table `outcomes`
// (key_rows.hpp). The records are concatenated in revision order. Each record has the fields of
// ipam::KeyRecord in declaration order, encoded as in base/bytes.hpp. The revision and the
// retention are varints, and the other numbers have eight bytes. This code does no I/O.
#pragma once

#include <functional>

#include "base/bytes.hpp"
#include "ipam/model/model.hpp"

namespace state {

void append_key_record(base::Bytes& records, const ipam::KeyRecord& record);

// One decoded record. The views point into the bytes that are being read.
struct StoredKey {
  // `record.outcome` is left empty, because most readers do not need a copy.
  ipam::KeyRecord record;
  base::BytesView outcome;
  base::BytesView encoded;  // This is the whole record.
};

// Calls `visit` for each record. Stops and returns false at the first record that is invalid or out
// of order.
bool read_key_records(base::BytesView records, const std::function<void(const StoredKey&)>& visit);

}  // namespace state
