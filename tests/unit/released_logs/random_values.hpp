// Draws the values of random commands. They come from small sets and mostly name existing objects,
// so that commands often succeed and often concern the same addresses.
#pragma once

#include <map>

#include "base/random.hpp"
#include "ipam/state_machine.hpp"

namespace released_logs {

using namespace ipam;
using Objects = std::map<ObjectId, PlanObject>;

class RandomValues {
 protected:
  RandomValues(const StateMachine& state, base::Random& random)
      : state_(state),
        random_(random),
        space_(*parse_prefix(random.chance(75) ? "10.0.0.0/25" : "2001:db8::/121")) {}

  bool chance(std::uint64_t percent) { return random_.chance(percent); }
  template <class Type = std::uint32_t>
  Type number(std::uint64_t low, std::uint64_t high) {
    return static_cast<Type>(random_.between(low, high));
  }
  template <class Type = std::string>
  Type pick(const std::vector<Type>& choices) {
    return choices.empty() ? Type() : choices[random_.below(choices.size())];
  }

  template <class Record>
  std::vector<Record> all() const {
    std::vector<Record> records;
    for (const auto& [id, object] : objects_)
      if (const auto* record = std::get_if<Record>(&object)) records.push_back(*record);
    return records;
  }
  // Returns an id that may belong to a deleted object, or to none.
  template <class Id>
  Id any_id() {
    return Id(random_.between(1, state_.counters().*id_counter<Id>));
  }
  template <class Record>
  IdOfRecord<Record> id() {
    const auto existing = pick(all<Record>()).id;
    return existing && chance(95) ? existing : any_id<IdOfRecord<Record>>();
  }
  TokenId token(bool of_person) {
    std::vector<TokenId> ids;
    state_.for_each_token([&](const Token& one) {
      if (bool(one.owner) == of_person && !one.is_expired(now())) ids.push_back(one.id);
    });
    return !ids.empty() && chance(90) ? pick(ids) : any_id<TokenId>();
  }
  VrfReference vrf() {
    if (chance(65)) return vrf_default;
    return chance(85) ? VrfReference(id<Vrf>()) : VrfReference(name());
  }

  Prefix prefix_of(NetworkId id) const {
    const Network* const network = state_.network(id);
    return network != nullptr ? network->prefix : space_;
  }
  Address address_in(const Prefix& prefix) {
    const auto last = static_cast<std::uint64_t>(prefix.last().value - prefix.base.value);
    // Automatic allocation prefers low addresses, so named addresses meet it there.
    return after(prefix.base, chance(50) ? std::min<std::uint64_t>(last, 4) : last);
  }
  Address after(Address address, std::uint64_t distance_max) {
    address.value += random_.between(0, distance_max);
    return address;
  }
  Prefix prefix_around(const Address& address) {
    Prefix prefix{address, space_.length + pick<int>({0, 1, 1, 2, 2, 2, 3, 3, 3, 4, 5, 6, 7})};
    prefix.base.value &= prefix.mask();
    return prefix;
  }
  Prefix prefix() { return prefix_around(address_in(space_)); }
  std::uint8_t longer_length(NetworkId id) {
    return static_cast<std::uint8_t>(prefix_of(id).length + pick<int>({0, 1, 1, 1, 2, 2}));
  }

  TimeMs now() const { return state_.counters().now; }
  std::uint32_t seconds() { return pick<std::uint32_t>({30, 600, 600, 7200, 400'000}); }
  TimeMs deadline() { return now() + (chance(95) ? 1000 * TimeMs{seconds()} : -1000); }
  std::string name() { return pick({"oslo", "rome", "bern", "Oslo"}); }
  std::string group() { return pick({"lab", "ops"}); }
  std::string issuer() { return chance(70) ? "ldap:dc=example,dc=com" : "https://id.example.com"; }
  std::string person() { return pick({"user-a", "user-b"}); }
  std::string hostname() { return pick({"", "web", "WEB", "db.example.com"}); }
  std::string text() { return chance(1) ? std::string(1025, 'x') : pick({"", "old", "new"}); }
  std::string field_key() { return pick({"tier", "rack"}); }
  std::string field_value() {
    return pick({"", "1", "1", "0", "+07", "Yes", "prod", " PROD", "2024-02-29", "2023-02-29"});
  }
  std::vector<std::string> field_kinds() {
    std::vector<std::string> kinds;
    if (chance(70)) kinds.emplace_back("allocation");
    for (const char* const kind : {"network", "reservation", "vlan"})
      if (chance(35)) kinds.emplace_back(kind);
    return kinds;
  }
  base::Sha256 hash() { return base::sha256(std::to_string(number(1, 100))); }
  std::vector<std::string> tags() {
    std::vector<std::string> tags;
    if (chance(30)) tags.emplace_back("dhcp");
    if (chance(20)) tags.push_back(name());
    return tags;
  }
  Metadata metadata() {
    Metadata metadata;
    if (chance(40)) return metadata;
    if (chance(30))
      return {{pick({"site", "vlan_group"}), pick({"oslo", "rome"})}, {"vlan", "1"},
              {"vlan_name", name()}};
    for (const char* const key : {"site", "site", "tenant", "role", "vlan_group", "vlan_name"})
      if (chance(20)) metadata[key] = name();
    if (chance(40)) metadata["vlan"] = pick({"1", "2", "02", "3", "none"});
    if (chance(25)) metadata["mac"] = "00:00:00:00:00:01";
    if (chance(8)) metadata["more_macs"] = "00:00:00:00:00:02";
    if (chance(5)) metadata["dns.sync"] = "off";
    if (chance(5)) metadata["dnsmasq"] = "set:lab";
    if (chance(40)) metadata["dhcp.dns"] = pick({"10.0.0.53", "192.0.2.53"});
    if (chance(30)) metadata["dhcp.lease"] = pick({"30", "900", "900", "1h", "99999999"});
    if (chance(5)) metadata["vid_ranges"] = "2-3";
    if (chance(40)) metadata[field_key()] = field_value();
    return metadata;
  }
  MetadataPatch patch() {
    MetadataPatch patch{chance(15), {}};
    for (const auto& [key, value] : metadata())
      patch.entries[key] = chance(75) ? std::optional(value) : std::nullopt;
    return patch;
  }
  NetworkSelector selector() {
    NetworkSelector where{.within = chance(70) ? space_ : prefix()};
    if (chance(30)) where.metadata["site"] = name();
    if (chance(20)) where.metadata["vlan"] = "2";
    if (chance(20)) where.tags = tags();
    if (chance(70)) where.vrf = vrf();
    return where;
  }

  const StateMachine& state_;
  base::Random& random_;
  const Prefix space_;
  Objects objects_;  // This is a copy of the current address plan.
};

}  // namespace released_logs
