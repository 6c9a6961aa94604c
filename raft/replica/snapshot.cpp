#include "raft/replica/snapshot.hpp"

#include <utility>

#include "base/crc32c.hpp"

namespace raft {
namespace {

constexpr std::uint32_t snapshot_magic = 0x314e5352;  // "RSN1"

}  // namespace

base::Bytes encode(const Snapshot& snapshot) {
  const SnapshotHeader& header = snapshot.header;
  base::Bytes bytes;
  base::ByteWriter writer(bytes);
  writer.u32(snapshot_magic);
  writer.u64(header.meta.last.index.value());
  writer.u64(header.meta.last.term.value());
  writer.string(encode(header.meta.configuration));
  writer.u64(header.first_record.number);
  writer.u64(header.first_record.hash);
  writer.i64(header.first_record.time_ms);
  writer.i64(header.time_ms);
  writer.string(snapshot.state);
  writer.u32(base::crc32c(bytes));
  return bytes;
}

std::optional<Snapshot> decode_snapshot(base::BytesView bytes) {
  base::ByteReader reader(bytes);
  if (reader.u32() != snapshot_magic) return std::nullopt;
  SnapshotHeader header;
  header.meta.last = {Index(reader.u64()), Term(reader.u64())};
  auto configuration = decode_configuration(reader.string());
  header.first_record = {reader.u64(), reader.u64(), reader.i64()};
  header.time_ms = reader.i64();
  const base::BytesView state = reader.string();
  const std::uint32_t crc = base::crc32c(bytes.substr(0, bytes.size() - reader.remaining()));
  if (reader.u32() != crc || !reader.at_end() || !configuration) return std::nullopt;
  header.meta.configuration = std::move(*configuration);
  return Snapshot{std::move(header), base::Bytes(state)};
}

}  // namespace raft
