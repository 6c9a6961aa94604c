#include "log_file.hpp"

#include <zlib.h>

#include <stdexcept>

#include "ipam/model/outcome_codec.hpp"

namespace released_logs {

Result result_of(const ipam::StateMachine& state, ipam::Revision revision,
                 const ipam::Applied& applied) {
  constexpr std::uint64_t entries_per_state_digest = 20;
  return {applied.needs_stored_outcome ? "" : ipam::encode_outcome(applied.outcome),
          applied.first_revision.value(), state.counters().digest,
          revision.value() % entries_per_state_digest == 0 ? state.digest() : 0};
}

std::vector<Entry> read_log(const std::string& path) {
  gzFile file = gzopen(path.c_str(), "rb");
  if (file == nullptr) throw std::runtime_error("cannot open " + path);
  base::Bytes bytes;
  char buffer[1 << 16];
  int size = 0;
  while ((size = gzread(file, buffer, sizeof buffer)) > 0)
    bytes.append(buffer, static_cast<std::size_t>(size));
  if (gzclose(file) != Z_OK || size < 0) throw std::runtime_error("cannot decompress " + path);

  std::vector<Entry> entries;
  base::ByteReader in(bytes);
  while (in.remaining() > 0) {
    Entry& entry = entries.emplace_back();
    entry.revision = ipam::Revision(in.varint());
    entry.time = in.i64();
    entry.command = in.string();
    entry.result = {base::Bytes(in.string()), in.varint(), in.u64(), in.u64()};
  }
  if (!in.ok()) throw std::runtime_error(path + " ends inside an entry");
  return entries;
}

void write_log(const std::string& path, const std::vector<Entry>& entries) {
  base::Bytes bytes;
  base::ByteWriter out(bytes);
  for (const Entry& entry : entries) {
    out.varint(entry.revision.value());
    out.i64(entry.time);
    out.string(entry.command);
    out.string(entry.result.outcome);
    out.varint(entry.result.first_revision);
    out.u64(entry.result.changes_digest);
    out.u64(entry.result.state_digest);
  }
  gzFile file = gzopen(path.c_str(), "wbx9");
  if (file == nullptr)
    throw std::runtime_error("cannot create " + path + "; name a new file in a writable folder");
  const std::size_t written = gzfwrite(bytes.data(), 1, bytes.size(), file);
  if (gzclose(file) != Z_OK || written != bytes.size())
    throw std::runtime_error("cannot write " + path);
}

}  // namespace released_logs
