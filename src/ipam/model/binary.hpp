// Addresses and prefixes as bytes (base/codec.hpp): what commands and outcomes are made of. Pure.
#pragma once

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "ipam/model/address.hpp"

namespace ipam {

// Of an address whose family is known: u32 for IPv4, low u64 and high u64 for IPv6.
inline void write_address_value(base::Encoder& writer, const Address& address) {
  if (address.family == Family::ipv4) {
    writer.u32(static_cast<std::uint32_t>(address.value));
  } else {
    writer.u64(static_cast<std::uint64_t>(address.value));
    writer.u64(static_cast<std::uint64_t>(address.value >> 64));
  }
}

inline void read_address_value(base::ByteReader& reader, Address& address) {
  if (address.family == Family::ipv4) {
    address.value = reader.u32();
  } else if (address.family == Family::ipv6) {
    address.value = reader.u64();
    address.value |= static_cast<U128>(reader.u64()) << 64;
  } else {
    reader.fail();
  }
}

// u8 family, then the value.
inline void put(base::Encoder& out, const Address& address) {
  out.u8(static_cast<std::uint8_t>(address.family));
  write_address_value(out, address);
}
inline void get(base::Decoder& in, Address& address) {
  address.family = static_cast<Family>(in.u8());
  read_address_value(in, address);
}

// u8 family, u8 length, then the value of the base.
inline void put(base::Encoder& out, const Prefix& prefix) {
  ASSERT(is_valid(prefix));
  out.u8(static_cast<std::uint8_t>(prefix.base.family));
  out.u8(static_cast<std::uint8_t>(prefix.length));
  write_address_value(out, prefix.base);
}
inline void get(base::Decoder& in, Prefix& prefix) {
  prefix.base.family = static_cast<Family>(in.u8());
  prefix.length = in.u8();
  read_address_value(in, prefix.base);
  if (!is_valid(prefix)) in.fail();
}

}  // namespace ipam
