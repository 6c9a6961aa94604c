// Reads and writes the big-endian fields of DNS messages and keytabs. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace syncer::dns {

std::string big_endian(std::uint64_t value, int bytes);
// Returns the bytes, preceded by their length in two bytes.
std::string with_length(std::string_view bytes);
// Returns a domain name in lower case and without compression, or an empty string if it is invalid.
std::string wire_name(std::string_view name);

// Reads the fields of a message. After an error, every field is empty and is_valid() is false.
class WireReader {
 public:
  // REQUIRES: position <= message.size().
  WireReader(std::string_view message, std::size_t position)
      : message_(message), position_(position) {}

  bool is_valid() const { return is_valid_; }
  std::size_t position() const { return position_; }

  std::string_view bytes(std::size_t count);
  std::uint32_t number(std::size_t size);
  // Reads what with_length() writes.
  std::string_view counted_bytes() { return bytes(number(2)); }
  // Reads a domain name. Unusual bytes are escaped as \DDD, so that the name has no spaces and its
  // dots always separate labels.
  std::string name();

 private:
  std::string_view message_;
  std::size_t position_;
  bool is_valid_ = true;
};

}  // namespace syncer::dns
