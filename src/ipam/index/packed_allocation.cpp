#include "ipam/index/packed_allocation.hpp"

#include <bit>
#include <cstring>

#include "base/assert.hpp"
#include "base/bytes.hpp"
#include "ipam/index/texts/stored_texts.hpp"
#include "ipam/model/binary.hpp"

namespace ipam {

namespace {

// What write_address_value() wrote is read as a number in its place.
static_assert(std::endian::native == std::endian::little);

base::BytesView rest_at(const char* at) {
  const std::uint64_t size = read_varint(at);
  return {at, size};
}

// Most sizes fit into one byte. A search reads so many that the call would cost more than the work.
[[gnu::always_inline]] inline std::size_t read_size(const char*& at) {
  const auto byte = static_cast<unsigned char>(*at);
  if (byte >= 0x80) return read_varint(at);
  ++at;
  return byte;
}

[[gnu::always_inline]] inline std::string_view read_packed_string(const char*& at) {
  const std::size_t size = read_size(at);
  at += size;
  return {at - size, size};
}

const char* after_two_varints(const char* at) {
  while ((*at++ & 0x80) != 0) {}
  while ((*at++ & 0x80) != 0) {}
  return at;
}

}  // namespace

U128 PackedAllocation::address_at(std::size_t offset) const {
  if (flags() & is_ipv6) {
    U128 value;
    std::memcpy(&value, bytes_ + offset, sizeof value);
    return value;
  }
  std::uint32_t value;
  std::memcpy(&value, bytes_ + offset, sizeof value);
  return value;
}

NetworkId PackedAllocation::network_id() const {
  const char* at = after_addresses();
  read_varint(at);
  return NetworkId(read_varint(at));
}

std::string_view PackedAllocation::hostname() const {
  const char* at = after_addresses();
  read_varint(at);
  read_varint(at);
  base::ByteReader reader(rest_at(at));
  return reader.string();
}

TimeMs PackedAllocation::allocated_at() const {
  const char* at = after_addresses();
  read_varint(at);
  read_varint(at);
  base::ByteReader reader(rest_at(at));
  std::ignore = reader.string();
  return static_cast<TimeMs>(reader.varint());
}

// The rest: hostname; time and revision as varints; then, where the flags say so, description,
// tags, AllocationExtras, the end of its lease and the time of its last edit as varints, and
// HostOrigin.
void PackedAllocation::unpack(Allocation& allocation) const {
  const std::uint8_t has = flags();
  allocation.first = first();
  allocation.last = last();
  const char* at = after_addresses();
  allocation.id = AllocationId(read_varint(at));
  allocation.network_id = NetworkId(read_varint(at));
  base::Decoder reader(rest_at(at));
  allocation.hostname = reader.string();
  allocation.allocated_at = static_cast<TimeMs>(reader.varint());
  allocation.revision = Revision(reader.varint());
  allocation.description = has & has_description ? reader.string() : std::string_view();
  allocation.tags.clear();
  if (has & has_tags) get(reader, allocation.tags);
  allocation.extras = {};
  if (has & has_extras) {
    AllocationExtras extras;
    get(reader, extras);
    allocation.extras.set(std::move(extras));
  }
  allocation.expires_at = std::nullopt;
  if (has & has_expiry) allocation.expires_at = static_cast<TimeMs>(reader.varint());
  allocation.updated_at = has & has_update_time ? static_cast<TimeMs>(reader.varint()) : 0;
  allocation.origin = {};
  if (has & has_origin) {
    HostOrigin origin;
    get(reader, origin);
    allocation.origin.set(origin);
  }
  allocation.status = AllocationStatus::allocated;
  allocation.released_at = std::nullopt;
  ASSERT(reader.at_end());
}

bool PackedAllocation::read_texts(StoredTexts& texts) const {
  const char* at = after_two_varints(after_addresses());
  if (read_size(at) > indexed_bytes_max) return false;
  StoredText* out = texts.texts_.data();
  const auto read = [&](TextPlace place, std::string_view key) __attribute__((always_inline)) {
    const std::string_view value = read_packed_string(at);
    // Even an empty metadata value replaces an inherited one.
    if (!value.empty() || place == TextPlace::metadata || place == TextPlace::tag)
      *out++ = {place, key, value};
  };
  const std::size_t room = texts.texts_.size() - 2 - attributes.size();
  read(TextPlace::hostname, {});
  at = after_two_varints(at);
  if (flags() & has_description) read(TextPlace::description, {});
  const std::size_t tags = flags() & has_tags ? read_size(at) : 0;
  if (tags > room) return false;
  for (std::size_t i = 0; i < tags; ++i) read(TextPlace::tag, {});
  if (flags() & has_extras) {
    read(TextPlace::attribute, attributes.front().name);
    const std::size_t entries = read_size(at);
    if (tags + entries > room) return false;
    for (std::size_t i = 0; i < entries; ++i) read(TextPlace::metadata, read_packed_string(at));
    for (const Attribute& one : attributes_after_owner) read(TextPlace::attribute, one.name);
  }
  texts.count_ = static_cast<std::size_t>(out - texts.texts_.data());
  return true;
}

AllocationTable::~AllocationTable() {
  for (const PackedAllocation allocation : by_id_) delete[] allocation.bytes_;
}

PackedAllocation AllocationTable::make(const Allocation& allocation) {
  ASSERT(allocation.status == AllocationStatus::allocated && !allocation.released_at);
  using Packed = PackedAllocation;
  base::Encoder rest;
  rest.string(allocation.hostname);
  rest.varint(static_cast<std::uint64_t>(allocation.allocated_at));
  rest.varint(allocation.revision.value());
  std::uint8_t flags = allocation.first.family == Family::ipv6 ? Packed::is_ipv6 : 0;
  if (!allocation.description.empty()) {
    flags |= Packed::has_description;
    rest.string(allocation.description);
  }
  if (!allocation.tags.empty()) {
    flags |= Packed::has_tags;
    put(rest, allocation.tags);
  }
  if (allocation.extras) {
    flags |= Packed::has_extras;
    put(rest, *allocation.extras);
  }
  if (allocation.expires_at) {
    flags |= Packed::has_expiry;
    rest.varint(static_cast<std::uint64_t>(*allocation.expires_at));
  }
  if (allocation.updated_at != 0) {
    flags |= Packed::has_update_time;
    rest.varint(static_cast<std::uint64_t>(allocation.updated_at));
  }
  if (allocation.origin) {
    flags |= Packed::has_origin;
    put(rest, *allocation.origin);
  }
  if (allocation.last != allocation.first) flags |= Packed::is_block;
  base::Encoder whole;
  whole.u8(flags);
  write_address_value(whole, allocation.first);
  if (flags & Packed::is_block) write_address_value(whole, allocation.last);
  whole.varint(allocation.id.value());
  whole.varint(allocation.network_id.value());
  whole.string(rest.view());
  const base::BytesView packed = whole.view();
  auto* const bytes = new char[packed.size()];
  packed.copy(bytes, packed.size());
  return PackedAllocation(bytes);
}

PackedAllocation AllocationTable::add(const Allocation& allocation) {
  const PackedAllocation added = make(allocation);
  const bool is_new = by_id_.insert(added);
  ASSERT(is_new);
  return added;
}

void AllocationTable::replace(PackedAllocation allocation) {
  const PackedAllocation before = by_id_.find(allocation.id());
  ASSERT(before);
  by_id_.replace(allocation);
  delete[] before.bytes_;
}

void AllocationTable::remove(AllocationId id) {
  const PackedAllocation removed = by_id_.find(id);
  ASSERT(removed);
  by_id_.erase(id);
  delete[] removed.bytes_;
}

}  // namespace ipam
