// Reading and writing of byte strings: little-endian fixed numbers, LEB128 varints and
// length-prefixed strings. Every codec of the project stands on this header, so every length
// that comes from outside is checked in one place.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace base {

using Bytes = std::string;
using BytesView = std::string_view;
// Bytes that several owners keep (log, wire, disk) without a copy. Never null where one is passed.
using SharedBytes = std::shared_ptr<const Bytes>;

inline SharedBytes share(Bytes bytes) { return std::make_shared<const Bytes>(std::move(bytes)); }

// Converts between this machine's byte order and little-endian, in either direction.
constexpr std::uint64_t little_endian(std::uint64_t v) {
  return std::endian::native == std::endian::little ? v : std::byteswap(v);
}

// Collects bytes in an inline array, and moves them to a string only when the array is full. Most
// records fit, so they need no memory allocation and no call into std::string for each field.
class ByteBuffer {
 public:
  static constexpr std::size_t inline_bytes = 256;

  explicit ByteBuffer(Bytes&& start) : flushed_(std::move(start)) {}

  void push_back(char byte) {
    if (used_ == inline_bytes) flush();
    inline_[used_++] = byte;
  }
  void append(BytesView bytes) {
    if (bytes.size() > inline_bytes - used_) return flush(bytes);
    used_ += bytes.copy(inline_ + used_, bytes.size());
  }

  // Returns all bytes so far. The view is valid until the buffer changes.
  BytesView view();
  // Returns all bytes. The buffer must not be used afterwards.
  Bytes take();

 private:
  void flush(BytesView more = {});

  Bytes flushed_;
  std::size_t used_ = 0;
  char inline_[inline_bytes];
};

// `Out` is Bytes& for ByteWriter, and ByteBuffer for Encoder (codec.hpp).
template <class Out>
class BasicWriter {
 public:
  void u8(std::uint8_t v) { out_.push_back(static_cast<char>(v)); }
  void u16(std::uint16_t v) { fixed<2>(v); }
  void u32(std::uint32_t v) { fixed<4>(v); }
  void u64(std::uint64_t v) { fixed<8>(v); }
  void i64(std::int64_t v) { u64(static_cast<std::uint64_t>(v)); }
  void boolean(bool v) { u8(v ? 1 : 0); }
  void varint(std::uint64_t v);
  // Length as a varint, then the bytes.
  void string(BytesView v);
  void raw(BytesView v) { out_.append(v); }

 protected:
  explicit BasicWriter(std::in_place_t, auto&& out) : out_(std::forward<decltype(out)>(out)) {}

  Out out_;

 private:
  template <std::size_t bytes>
  void fixed(std::uint64_t v) {
    char little[bytes];
    v = little_endian(v);
    std::memcpy(little, &v, bytes);
    raw({little, bytes});
  }
};

// Appends to a string that it does not own.
class ByteWriter : public BasicWriter<Bytes&> {
 public:
  explicit ByteWriter(Bytes& out) : BasicWriter(std::in_place, out) {}
};

// Reads from bytes that it does not own. After the first read beyond the end or of an impossible
// value, ok() is false for good and every further read gives 0 or an empty view: a decoder reads
// everything and checks ok() and at_end() once at the end, and before it trusts a count.
class ByteReader {
 public:
  explicit ByteReader(BytesView in) : in_(in) {}

  std::uint8_t u8() { return static_cast<std::uint8_t>(fixed<1>()); }
  std::uint16_t u16() { return static_cast<std::uint16_t>(fixed<2>()); }
  std::uint32_t u32() { return static_cast<std::uint32_t>(fixed<4>()); }
  std::uint64_t u64() { return fixed<8>(); }
  std::int64_t i64() { return static_cast<std::int64_t>(fixed<8>()); }
  bool boolean();
  std::uint64_t varint();
  BytesView string();
  BytesView raw(std::size_t size);
  // A count of elements that each take at least `element_bytes_min` (at least 1): more than could
  // follow makes the reader fail, so a count can be trusted for reserve().
  std::size_t count(std::size_t element_bytes_min);

  bool ok() const { return ok_; }
  bool at_end() const { return ok_ && in_.empty(); }
  std::size_t remaining() const { return in_.size(); }
  void fail() {
    ok_ = false;
    in_ = {};
  }

 private:
  template <std::size_t bytes>
  std::uint64_t fixed() {
    if (in_.size() < bytes) {
      fail();
      return 0;
    }
    std::uint64_t v = 0;
    std::memcpy(&v, in_.data(), bytes);
    in_.remove_prefix(bytes);
    return little_endian(v);
  }
  BytesView in_;
  bool ok_ = true;
};

}  // namespace base
