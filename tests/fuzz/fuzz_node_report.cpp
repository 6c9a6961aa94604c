// Fuzzes the decoder for the report that another node sends about itself and the cluster. An
// accepted input must begin with the encoding of its report.
#include <cstddef>
#include <cstdint>

#include "base/assert.hpp"
#include "server/status/node_report.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const base::BytesView bytes(reinterpret_cast<const char*>(data), size);
  if (const auto report = server::decode_node_report(bytes))
    ASSERT(bytes.starts_with(server::encode_node_report(*report)));
  return 0;
}
