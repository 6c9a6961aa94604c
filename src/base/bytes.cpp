#include "base/bytes.hpp"

namespace base {

void ByteBuffer::flush(BytesView more) {
  flushed_.append(inline_, std::exchange(used_, 0));
  if (!more.empty()) flushed_.append(more);
}

BytesView ByteBuffer::view() {
  if (flushed_.empty()) return {inline_, used_};
  flush();
  return flushed_;
}

Bytes ByteBuffer::take() {
  flush();
  return std::move(flushed_);
}

template <class Out>
void BasicWriter<Out>::varint(std::uint64_t v) {
  for (; v >= 0x80; v >>= 7) u8(static_cast<std::uint8_t>(v | 0x80));
  u8(static_cast<std::uint8_t>(v));
}

template <class Out>
void BasicWriter<Out>::string(BytesView v) {
  varint(v.size());
  if (!v.empty()) raw(v);
}

template class BasicWriter<Bytes&>;
template class BasicWriter<ByteBuffer>;

bool ByteReader::boolean() {
  const std::uint8_t v = u8();
  if (v > 1) fail();
  return v == 1;
}

std::uint64_t ByteReader::varint() {
  if (!in_.empty() && (in_.front() & 0x80) == 0) return u8();
  std::uint64_t v = 0;
  int shift = 0;
  for (const char& next : in_) {
    const auto byte = static_cast<std::uint8_t>(next);
    if (shift == 63 && byte > 1) break;  // would not fit into 64 bits
    if (byte == 0) break;                // longer than it need be
    v |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
    if ((byte & 0x80) == 0) {
      in_.remove_prefix(static_cast<std::size_t>(&next - in_.data()) + 1);
      return v;
    }
    shift += 7;
  }
  fail();
  return 0;
}

BytesView ByteReader::string() { return raw(varint()); }

BytesView ByteReader::raw(std::size_t size) {
  if (size > in_.size()) {
    fail();
    return {};
  }
  const BytesView view = in_.substr(0, size);
  in_.remove_prefix(size);
  return view;
}

std::size_t ByteReader::count(std::size_t element_bytes_min) {
  const std::uint64_t n = varint();
  if (n > in_.size() / element_bytes_min) {
    fail();
    return 0;
  }
  return n;
}

}  // namespace base
