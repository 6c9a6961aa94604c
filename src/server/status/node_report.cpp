#include "server/status/node_report.hpp"

#include "base/codec.hpp"

namespace server {
namespace {

constexpr std::uint8_t node_report_tag = 0x80;

}  // namespace

bool is_node_report(base::BytesView bytes) {
  return base::ByteReader(bytes).u8() == node_report_tag;
}

base::Bytes encode_node_report(const NodeReport& report) {
  base::Encoder out;
  out.u8(node_report_tag);
  base::put(out, report);
  return out.take();
}

std::optional<NodeReport> decode_node_report(base::BytesView bytes) {
  if (!is_node_report(bytes) || bytes.size() > node_report_bytes_max) return std::nullopt;
  base::Decoder in(bytes.substr(1));
  NodeReport report;
  base::get(in, report);
  if (!in.ok()) return std::nullopt;
  return report;
}

}  // namespace server
