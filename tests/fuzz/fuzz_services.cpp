// Fuzzes the decoder for the status of services, which comes from another node or from the file
// `services`. The input has no checksum, because the fuzzer could not guess one. Every accepted
// input must encode to the same bytes again. The table of services must still be loadable after it
// has received the input.
#include <cstdint>

#include "api/services/service_table.hpp"
#include "base/assert.hpp"
#include "base/crc32c.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr ipam::TimeMs now = 1'700'000'000'000;
  base::Bytes bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(api::decode_services(bytes));
  const std::uint32_t checksum = base::crc32c(bytes);
  base::ByteWriter(bytes).u32(checksum);
  const auto batch = api::decode_services(bytes);
  if (!batch) return 0;
  ASSERT(api::encode_services(*batch) == bytes);
  api::ServiceTable table;
  table.load(*batch);
  table.receive(*batch, now);
  table.advance_to(now);
  ASSERT(api::decode_services(api::encode_services(table.take_for_saving(now))).has_value());
  return 0;
}
