// The checksum that each row carries in its last column, so that a changed byte is found,
// whichever: SQLite itself notices only what breaks its structure. Over the table's name and all
// values before it, each with its kind and length.
#pragma once

#include <bit>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.hpp"
#include "base/crc32c.hpp"
#include "base/sha256.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

// A row that this program cannot have written.
class Damage : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

inline sqlite::Blob as_blob(const base::Sha256& hash) {
  return {{reinterpret_cast<const char*>(hash.data()), hash.size()}};
}

class RowChecksum {
 public:
  explicit RowChecksum(std::string_view table) { add_sized(table); }

  void add(std::int64_t value) {
    static_assert(std::endian::native == std::endian::little);
    char* const out = extend(1 + sizeof value);
    out[0] = 1;
    std::memcpy(out + 1, &value, sizeof value);
  }
  void add(std::uint64_t value) { add(static_cast<std::int64_t>(value)); }
  void add(std::string_view text) {
    byte(2);
    add_sized(text);
  }
  void add(const std::string& text) { add(std::string_view(text)); }
  void add(sqlite::Blob blob) {
    byte(3);
    add_sized(blob.bytes);
  }
  void add(std::nullptr_t) { byte(4); }
  template <class T>
  void add(const std::optional<T>& value) {
    if (value) add(*value);
    else add(nullptr);
  }

  std::uint64_t value() const { return base::crc32c({buffer_, size_}, crc_); }

 private:
  void flush() { crc_ = base::crc32c({buffer_, std::exchange(size_, 0)}, crc_); }
  // Returns the place for the next bytes. REQUIRES: they are not more than the buffer holds.
  char* extend(std::size_t bytes) {
    if (size_ + bytes > sizeof buffer_) flush();
    return buffer_ + std::exchange(size_, size_ + bytes);
  }
  void byte(std::uint8_t value) { *extend(1) = static_cast<char>(value); }
  // The length as a varint, then the bytes.
  void add_sized(std::string_view bytes) {
    std::size_t left = bytes.size();
    for (; left >= 0x80; left >>= 7) byte(static_cast<std::uint8_t>(left | 0x80));
    byte(static_cast<std::uint8_t>(left));
    if (bytes.size() > sizeof buffer_) {
      flush();
      crc_ = base::crc32c(bytes, crc_);
    } else if (!bytes.empty()) {
      std::memcpy(extend(bytes.size()), bytes.data(), bytes.size());
    }
  }

  // Gathered here, as a checksum over a few bytes at a time is slow, and no row has to allocate.
  char buffer_[256];
  std::size_t size_ = 0;
  std::uint32_t crc_ = 0;
};

// Runs the statement, or gives a RowWriter, the values, and their checksum behind them.
template <class Target, class... Values>
void put_row(Target& target, std::string_view table, const Values&... values) {
  RowChecksum checksum(table);
  (checksum.add(values), ...);
  target.run(values..., checksum.value());
}

bool has_checksum(std::string_view table, const Row& row, int column);
// Throws Damage where the row's values do not have the checksum in `column`.
void check_row(std::string_view table, const Row& row, int column);

}  // namespace state
