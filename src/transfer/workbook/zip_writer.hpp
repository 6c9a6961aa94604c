// Writes a ZIP archive as a stream, with each entry's size and checksum after its data. minizip
// cannot do this, because it seeks back to the entry's header. This code does no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct z_stream_s;

namespace transfer::workbook {

// Each member function appends the next bytes of the archive to `out`.
// REQUIRES: there are fewer than 65,535 entries, and each is smaller than 4 GiB.
class ZipWriter {
 public:
  // Offsets of at least `zip64_offset` are written in the ZIP64 format.
  explicit ZipWriter(std::uint64_t zip64_offset = UINT32_MAX);

  void begin_entry(std::string& out, std::string_view name);
  void write(std::string& out, std::string_view bytes);
  // Appends the output that the compressor has buffered for the open entry.
  void flush(std::string& out);
  void end_entry(std::string& out);
  void add_entry(std::string& out, std::string_view name, std::string_view bytes);
  void end(std::string& out);

 private:
  struct Free {
    void operator()(z_stream_s* stream) const;
  };
  void pack(std::string& out, std::string_view bytes, int mode);
  void append(std::string& out, std::string_view bytes);

  std::unique_ptr<z_stream_s, Free> stream_;
  std::uint64_t zip64_offset_;
  std::uint64_t offset_ = 0;
  std::string directory_;
  std::uint64_t entry_count_ = 0;
  std::string entry_name_;
  std::uint64_t entry_offset_ = 0;
  std::uint64_t entry_checksum_ = 0;
};

}  // namespace transfer::workbook
