#include "ipam/index/observations/observation_table.hpp"

#include <cstring>

#include "base/bytes.hpp"

namespace ipam {
namespace {

template <class Number>
Number number_at(const char* bytes) {
  Number number = 0;
  std::memcpy(&number, bytes, sizeof number);
  return number;
}

template <class Number>
void append_number(base::Bytes& bytes, Number number) {
  bytes.append(reinterpret_cast<const char*>(&number), sizeof number);
}

// Encodes an observation as a block of bytes. Every date except `last_seen` is stored as the number
// of days before `last_seen`, which usually takes one byte.
base::Bytes pack_observation(const Observation& one) {
  base::Bytes rest;
  base::ByteWriter out(rest);
  out.varint(one.last_seen - one.first_seen);
  out.varint(one.mac);
  if (one.mac != 0) out.varint(one.last_seen - one.mac_seen);
  out.varint(one.other_mac);
  if (one.other_mac != 0) out.varint(one.last_seen - one.other_mac_seen);
  out.varint(one.partial_days);
  out.varint(std::uint64_t{one.released_on} << 8 | one.evidence);
  out.string(one.hostname);
  if (const LeaseClient& client = one.client; client.exists()) {
    // The client usually has the observation's MAC address and name, which then take one byte.
    out.varint(static_cast<std::uint64_t>(client.since));
    out.varint(client.last_day);
    out.varint(client.mac ^ one.mac);
    out.string(client.duid);
    if (client.hostname != one.hostname) out.string(client.hostname);
  }

  base::Bytes bytes(1, static_cast<char>(bits_of(one.address.family) / 8));
  if (one.address.family == Family::ipv4)
    append_number(bytes, static_cast<std::uint32_t>(one.address.value));
  else
    append_number(bytes, one.address.value);
  append_number(bytes, one.last_seen);
  append_number(bytes, static_cast<std::uint16_t>(rest.size()));
  return bytes + rest;
}

}  // namespace

U128 PackedObservation::value() const {
  return address_bytes() == sizeof(U128) ? number_at<U128>(bytes_ + 1)
                                         : number_at<std::uint32_t>(bytes_ + 1);
}

Day PackedObservation::last_seen() const { return number_at<Day>(bytes_ + 1 + address_bytes()); }

Observation PackedObservation::unpacked(VrfId vrf) const {
  const char* const size = bytes_ + 1 + address_bytes() + sizeof(Day);
  base::ByteReader in({size + sizeof(std::uint16_t), number_at<std::uint16_t>(size)});
  const auto read_day = [&] { return last_seen() - static_cast<Day>(in.varint()); };
  Observation one;
  one.vrf = vrf;
  one.address = {address_bytes() == sizeof(U128) ? Family::ipv6 : Family::ipv4, value()};
  one.last_seen = last_seen();
  one.first_seen = read_day();
  one.mac = in.varint();
  if (one.mac != 0) one.mac_seen = read_day();
  one.other_mac = in.varint();
  if (one.other_mac != 0) one.other_mac_seen = read_day();
  one.partial_days = static_cast<Day>(in.varint());
  const std::uint64_t trace = in.varint();
  one.released_on = static_cast<Day>(trace >> 8);
  one.evidence = static_cast<EvidenceSet>(trace);
  one.hostname = in.string();
  if (in.remaining() == 0) return one;
  one.client.since = static_cast<TimeMs>(in.varint());
  one.client.last_day = static_cast<Day>(in.varint());
  one.client.mac = in.varint() ^ one.mac;
  one.client.duid = in.string();
  one.client.hostname = in.remaining() == 0 ? one.hostname : std::string(in.string());
  return one;
}

ObservationTable::~ObservationTable() {
  for (const auto& [space, tree] : spaces_)
    for (const PackedObservation one : tree) delete[] one.bytes_;
}

PackedObservation ObservationTable::find(VrfId vrf, const Address& address) const {
  return first_in(vrf, address, address.value);
}

PackedObservation ObservationTable::first_in(VrfId vrf, const Address& first, U128 last) const {
  PackedObservation found;
  visit(vrf, first, last, [&found](PackedObservation one) {
    found = one;
    return false;
  });
  return found;
}

void ObservationTable::put(const Observation& observation) {
  const base::Bytes bytes = pack_observation(observation);
  char* const block = new char[bytes.size()];
  bytes.copy(block, bytes.size());
  Tree& tree = spaces_[{observation.vrf, observation.address.family}];
  if (const PackedObservation old = tree.find(observation.address.value)) {
    tree.replace(PackedObservation(block));
    delete[] old.bytes_;
  } else {
    tree.insert(PackedObservation(block));
    ++size_;
  }
}

void ObservationTable::remove(VrfId vrf, const Address& address) {
  const auto space = spaces_.find({vrf, address.family});
  ASSERT(space != spaces_.end());
  const PackedObservation old = space->second.find(address.value);
  ASSERT(old);
  space->second.erase(address.value);
  delete[] old.bytes_;
  --size_;
  if (space->second.empty()) spaces_.erase(space);
}

}  // namespace ipam
