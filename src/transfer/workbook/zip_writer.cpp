// The ZIP record layouts in this file are defined in PKWARE's APPNOTE.TXT, section 4.3.
#include "transfer/workbook/zip_writer.hpp"

#include <zlib.h>

#include <algorithm>
#include <array>

#include "base/assert.hpp"

namespace transfer::workbook {

namespace {

constexpr std::uint64_t zip_version = 20, zip64_version = 45;

template <int Bytes>
std::string little_endian(std::uint64_t number) {
  std::string bytes;
  for (int i = 0; i < Bytes; ++i) bytes += static_cast<char>(number >> (8 * i));
  return bytes;
}
constexpr auto le16 = little_endian<2>;
constexpr auto le32 = little_endian<4>;
constexpr auto le64 = little_endian<8>;

// Returns the encoded fields that occur both in an entry's local header and in its central
// directory record.
std::string entry_fields(std::uint64_t version) {
  constexpr std::uint64_t sizes_follow = 8;
  // The fixed date 1980-01-01 makes equal exports byte-identical.
  constexpr std::uint64_t first_day = 0x21;
  return le16(version) + le16(sizes_follow) + le16(Z_DEFLATED) + le16(0) + le16(first_day);
}

}  // namespace

void ZipWriter::Free::operator()(z_stream_s* stream) const {
  deflateEnd(stream);
  std::default_delete<z_stream_s>()(stream);
}

ZipWriter::ZipWriter(std::uint64_t zip64_offset)
    : stream_(std::make_unique<z_stream>().release()), zip64_offset_(zip64_offset) {
  constexpr int memory_level = 8;
  const int status = deflateInit2(stream_.get(), Z_BEST_SPEED, Z_DEFLATED, -MAX_WBITS, memory_level,
                                  Z_DEFAULT_STRATEGY);
  ASSERT(status == Z_OK);
}

void ZipWriter::begin_entry(std::string& out, std::string_view name) {
  deflateReset(stream_.get());
  entry_name_ = name;
  entry_offset_ = offset_;
  entry_checksum_ = 0;
  append(out, "PK\3\4" + entry_fields(zip_version) + le32(0) + le32(0) + le32(0) +
                  le16(name.size()) + le16(0) + entry_name_);
}

void ZipWriter::write(std::string& out, std::string_view bytes) {
  if (bytes.empty()) return;
  entry_checksum_ =
      crc32_z(entry_checksum_, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
  pack(out, bytes, Z_NO_FLUSH);
}

void ZipWriter::flush(std::string& out) { pack(out, {}, Z_SYNC_FLUSH); }

void ZipWriter::end_entry(std::string& out) {
  pack(out, {}, Z_FINISH);
  ASSERT(stream_->total_in < UINT32_MAX && stream_->total_out < UINT32_MAX);
  const std::string sizes =
      le32(entry_checksum_) + le32(stream_->total_out) + le32(stream_->total_in);
  append(out, "PK\7\10" + sizes);
  const bool is_far = entry_offset_ >= zip64_offset_;
  const std::uint64_t version = is_far ? zip64_version : zip_version;
  const std::string extra = is_far ? le16(1) + le16(8) + le64(entry_offset_) : "";
  directory_ += "PK\1\2" + le16(version) + entry_fields(version) + sizes +
                le16(entry_name_.size()) + le16(extra.size()) + le16(0) + le16(0) + le16(0) +
                le32(0) + le32(is_far ? UINT32_MAX : entry_offset_) + entry_name_ + extra;
  ++entry_count_;
}

void ZipWriter::add_entry(std::string& out, std::string_view name, std::string_view bytes) {
  begin_entry(out, name);
  write(out, bytes);
  end_entry(out);
}

void ZipWriter::end(std::string& out) {
  const std::uint64_t start = offset_;
  append(out, directory_);
  const bool is_far = start >= zip64_offset_;
  if (is_far) {
    constexpr std::uint64_t record_bytes = 44;
    const std::string locator = "PK\6\7" + le32(0) + le64(offset_) + le32(1);
    append(out, "PK\6\6" + le64(record_bytes) + le16(zip64_version) + le16(zip64_version) +
                    le32(0) + le32(0) + le64(entry_count_) + le64(entry_count_) +
                    le64(directory_.size()) + le64(start) + locator);
  }
  append(out, "PK\5\6" + le16(0) + le16(0) + le16(entry_count_) + le16(entry_count_) +
                  le32(directory_.size()) + le32(is_far ? UINT32_MAX : start) + le16(0));
}

void ZipWriter::pack(std::string& out, std::string_view bytes, int mode) {
  // The const_cast is safe, because zlib does not write to its input.
  stream_->next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream_->avail_in = static_cast<uInt>(bytes.size());
  std::array<char, 4096> packed{};
  for (bool is_full = true; is_full;) {
    stream_->next_out = reinterpret_cast<Bytef*>(packed.data());
    stream_->avail_out = packed.size();
    const int status = deflate(stream_.get(), mode);
    ASSERT(status != Z_STREAM_ERROR);
    append(out, {packed.data(), packed.size() - stream_->avail_out});
    is_full = stream_->avail_out == 0;
  }
}

void ZipWriter::append(std::string& out, std::string_view bytes) {
  out += bytes;
  offset_ += bytes.size();
}

}  // namespace transfer::workbook
