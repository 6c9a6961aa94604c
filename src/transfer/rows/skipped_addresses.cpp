#include "transfer/rows/skipped_addresses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <span>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "ipam/model/addresses/nat.hpp"

namespace transfer {
namespace {

// The target number of warnings for one location, such as "a NAT rule". If it has more free
// addresses than this, each warning lists several of them.
constexpr std::size_t warnings_per_place = 20;
constexpr std::size_t addresses_per_warning_max = 100;

bool is_address_word_byte(char c) {
  const char lower = base::lower_case(c);
  return base::is_digit(c) || (lower >= 'a' && lower <= 'z') || c == '.' || c == ':';
}

// Removes the first word from the text and returns it, without a trailing full stop.
std::string_view take_address_word(std::string_view& text) {
  std::size_t size = 0;
  while (size < text.size() && is_address_word_byte(text[size])) ++size;
  const std::string_view word = text.substr(0, size);
  text.remove_prefix(size);
  return base::trim(word, ".");
}

// Reads the "/24" or "-10.0.0.9" that may follow an address, and returns the resulting range.
Range take_range_after(const ipam::Address& address, std::string_view& text) {
  const bool has_length = text.starts_with('/');
  const std::size_t separator_bytes = text.starts_with(" - ") ? 3 : 1;
  if (!has_length && !text.starts_with('-') && separator_bytes == 1) return {address, address};
  std::string_view rest = text.substr(separator_bytes);
  const std::string_view word = take_address_word(rest);
  if (has_length) {
    const auto length = base::parse_integer<int>(word);
    if (!length || *length > ipam::bits_of(address.family)) return {address, address};
    const ipam::Prefix prefix = prefix_around(address, *length);
    return {prefix.base, prefix.last()};
  }
  const auto last = ipam::parse_address(word);
  if (!last || last->family != address.family || *last < address) return {address, address};
  text = rest;
  return {address, *last};
}

// Calls `see_address` for each single address in the text, and `see_range` for each range or
// network. A text such as 10.0.0.5/24 is both, and `see_range` then gets true as second argument.
void scan_addresses(std::string_view text, const auto& see_address, const auto& see_range) {
  while (!text.empty()) {
    if (!is_address_word_byte(text.front())) {
      text.remove_prefix(1);
      continue;
    }
    std::string_view word = take_address_word(text);
    if (word.find_first_of(".:") == std::string_view::npos) continue;
    if (const auto address = ipam::parse_address(word)) {
      const Range range = take_range_after(*address, text);
      const bool is_single = range.first == range.last;
      const bool is_host = is_single || range.first != *address;
      if (is_host) see_address(*address);
      if (!is_single && range.first.value != 0) see_range(range, is_host);
      continue;
    }
    // An IPv4 address can have a port or a label, as in "10.0.0.5:8080".
    while (!word.empty())
      if (const auto address = ipam::parse_address(base::take_until(word, ':')))
        see_address(*address);
  }
}

// Formats the range in CIDR notation if it is exactly one prefix, and otherwise as "first-last".
std::string block_or_range_text(const Range& range) {
  for (int length = 0; length < ipam::bits_of(range.first.family); ++length) {
    const ipam::Prefix prefix = prefix_around(range.first, length);
    if (prefix.base == range.first && prefix.last() == range.last) return to_string(prefix);
  }
  return range_text(range);
}

std::string skipped_warning_text(std::string_view location, std::string_view addresses,
                                 std::string_view remedy, bool is_dropped, bool is_one) {
  if (is_dropped)
    return fmt::format(
        "{} uses {}, which {} not imported: add a network or a reservation, so that "
        "these addresses are not allocated again",
        location, addresses, is_one ? "is" : "are");
  const std::string ending = remedy.empty() ? "" : fmt::format(". {}", remedy);
  if (is_one && !addresses.contains('-'))
    return fmt::format(
        "{} names {}, which is not a host of the file and remains free: allocate "
        "or reserve it if it is in use{}",
        location, addresses, ending);
  return fmt::format(
      "{} names {}, which are not hosts of the file and remain free: allocate or "
      "reserve them if they are in use{}",
      location, addresses, ending);
}

void pack_address(base::ByteWriter& out, const ipam::Address& address) {
  out.boolean(address.family == ipam::Family::ipv6);
  out.varint(static_cast<std::uint64_t>(address.value >> 64));
  out.varint(static_cast<std::uint64_t>(address.value));
}

ipam::Address unpack_address(base::ByteReader& in) {
  ipam::Address address{in.boolean() ? ipam::Family::ipv6 : ipam::Family::ipv4, in.varint()};
  address.value = address.value << 64 | in.varint();
  return address;
}

}  // namespace

std::vector<ipam::Address> single_addresses_in(std::string_view text) {
  std::vector<ipam::Address> addresses;
  scan_addresses(
      text, [&](const ipam::Address& address) { addresses.push_back(address); },
      [](const Range&, bool) {});
  return addresses;
}

ipam::Prefix prefix_around(const ipam::Address& address, int length) {
  ipam::Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

bool is_secret_name(std::string_view name) {
  const std::string lower = base::lower_case(name);
  for (const std::string_view word : {"passw", "passphrase", "secret", "token", "credential"})
    if (lower.contains(word)) return true;
  return lower.ends_with("key") ||
         is_one_of(lower, {"psk", "pw", "pwd", "pass", "passe", "pin", "kennwort", "community"});
}

std::string range_text(const Range& range) {
  if (range.first == range.last) return to_string(range.first);
  return fmt::format("{}-{}", to_string(range.first), to_string(range.last));
}

// Holds the imported networks and the used addresses of one VRF. The skipped addresses are checked
// against them.
class SkippedAddresses::Plan {
 public:
  void add(const Rows& rows) {
    for (base::ByteReader in(rows.networks); in.remaining() > 0;) {
      const ipam::Prefix prefix{unpack_address(in), in.u8()};
      networks_.emplace(prefix, in.boolean());
      lengths_.insert(prefix.length);
    }
    for (base::ByteReader in(rows.taken); in.remaining() > 0;)
      taken_.add({unpack_address(in), unpack_address(in)});
    if (rows.last_taken) taken_.add(*rows.last_taken);
  }

  // Adds the subnets of the hosts and ranges that lie outside the networks of the file.
  void add_host_subnets(const Rows& rows, const Lengths& lengths) {
    const auto add_subnet = [this](const ipam::Prefix& prefix) {
      networks_.emplace(prefix, false);
      lengths_.insert(prefix.length);
    };
    const auto add_around = [&](const ipam::Address& address) {
      if (network_of(address) == nullptr)
        add_subnet(prefix_around(address, lengths.at(address.family)));
    };
    for (base::ByteReader in(rows.host_networks); in.remaining() > 0;)
      add_subnet({unpack_address(in), in.u8()});
    for (base::ByteReader in(rows.taken); in.remaining() > 0;) add_around(unpack_address(in));
    if (!rows.last_taken) return;
    add_around(rows.last_taken->first);
    add_around(rows.last_taken->last);
  }

  // Returns the addresses in `range` that need a warning, and marks them as taken. Each address is
  // therefore reported once, and the total work stays linear even if many ranges overlap.
  std::vector<Range> report(Kind kind, const Range& range) {
    const auto* const network = network_of(range.first);
    if (kind == Kind::dropped_range) {
      const bool is_imported = network != nullptr && network->first.base == range.first &&
                               network->first.last() == range.last;
      if (is_imported || taken_.add(range).empty()) return {};
      return {range};
    }
    if (network == nullptr) return {};
    const ipam::UsableRange usable = ipam::usable_range(network->first, network->second);
    const Range inside{std::max(range.first, usable.first), std::min(range.last, usable.last)};
    if (inside.last < inside.first) return {};
    if (range.first != range.last && stands_for_network(range, inside, usable)) return {};
    return taken_.add(inside);
  }

 private:
  using Networks = std::map<ipam::Prefix, bool>;

  // Returns the smallest network that contains the address.
  const Networks::value_type* network_of(const ipam::Address& address) const {
    for (const int length : lengths_) {
      if (length > ipam::bits_of(address.family)) continue;
      const auto found = networks_.find(prefix_around(address, length));
      if (found != networks_.end()) return &*found;
    }
    return nullptr;
  }

  // Returns whether the range covers entire networks. Such a range comes from a firewall rule or a
  // route, which does not show that the addresses are in use.
  bool stands_for_network(const Range& range, const Range& inside,
                          const ipam::UsableRange& usable) const {
    if (inside.first == usable.first && inside.last == usable.last) return true;
    const auto next = networks_.upper_bound({range.first, ipam::bits_of(range.first.family)});
    return next != networks_.end() && next->first.last() <= range.last;
  }

  Networks networks_;
  std::set<int, std::greater<>> lengths_;
  RangeSet taken_;
};

void SkippedAddresses::add_row(const Object& object) {
  const auto take = [this](const std::string& vrf, const Range& range) -> Rows& {
    Rows& rows = rows_[vrf];
    std::optional<Range>& latest = rows.last_taken;
    // Consecutive addresses are merged into one range, which saves memory because most files list
    // their hosts in order.
    if (latest && latest->last.family == range.first.family && range.first.value > 0 &&
        latest->last.value == range.first.value - 1) {
      latest->last = range.last;
    } else if (const auto ended = std::exchange(latest, range)) {
      base::ByteWriter out(rows.taken);
      pack_address(out, ended->first);
      pack_address(out, ended->last);
    }
    return rows;
  };
  const auto is_range = [](const auto* row) {
    return row != nullptr && row->first.family == row->last.family && row->first <= row->last;
  };
  if (const auto* const network = std::get_if<NetworkRow>(&object)) {
    base::ByteWriter out(rows_[network->vrf].networks);
    pack_address(out, network->prefix.base);
    out.u8(static_cast<std::uint8_t>(network->prefix.length));
    out.boolean(network->is_pool);
    if (network->gateway) take(network->vrf, {*network->gateway, *network->gateway});
  }
  if (const auto* const host = std::get_if<AllocationRow>(&object); is_range(host)) {
    if (ipam::has_nat(host->metadata))
      for (const ipam::NatEntry& entry : ipam::nat_of(host->metadata).entries)
        take(host->vrf, {entry.outside, entry.outside});
    Rows& rows = take(host->vrf, {host->first, host->last});
    if (host->has_network && rows.last_host_network != host->network) {
      rows.last_host_network = host->network;
      base::ByteWriter out(rows.host_networks);
      pack_address(out, host->network.base);
      out.u8(static_cast<std::uint8_t>(host->network.length));
    }
  }
  if (const auto* const reserved = std::get_if<ReservationRow>(&object); is_range(reserved))
    take(reserved->vrf, {reserved->first, reserved->last});
}

void SkippedAddresses::add_text(const SourceLocation& location, std::string_view text,
                                bool is_dropped) {
  const auto see_address = [&](const ipam::Address& address) {
    add_note(location, Kind::address, {address, address});
  };
  scan_addresses(text, see_address, [&](const Range& range, bool is_of_host) {
    if (is_dropped)
      add_note(location, Kind::dropped_range, range);
    else if (!is_of_host)
      add_note(location, Kind::range, range);
  });
}

void SkippedAddresses::add_note(const SourceLocation& location, Kind kind, const Range& range) {
  ASSERT(range.first.family == range.last.family && range.first <= range.last);
  NoteSet& notes = kind <= Kind::range ? skipped_ : mentions_;
  if (notes.count >= skipped_addresses_max) {
    notes.has_unchecked = true;
    return;
  }
  const auto [note, is_new] =
      notes.by_vrf[Vrf(location.vrf)].try_emplace({kind, range.first, range.last});
  if (!is_new) return;
  ++notes.count;
  const auto known = locations_.try_emplace(
      LocationKey(location.source, location.name, location.remedy), locations_.size());
  note->second = {location.position, known.first->second};
}

// An unknown VRF has the rows of all VRFs, so that an address is reported only if none uses it.
std::vector<const SkippedAddresses::Rows*> SkippedAddresses::rows_in(const Vrf& vrf) const {
  std::vector<const Rows*> all;
  if (!vrf)
    for (const auto& entry : rows_) all.push_back(&entry.second);
  else if (const auto rows = rows_.find(*vrf); rows != rows_.end())
    all.push_back(&rows->second);
  return all;
}

std::vector<const SkippedAddresses::LocationKey*> SkippedAddresses::locations_by_id() const {
  std::vector<const LocationKey*> locations(locations_.size());
  for (const auto& [location, number] : locations_) locations.at(number) = &location;
  return locations;
}

SkippedAddresses::FindingsByPlace SkippedAddresses::free_addresses(RangeSet& reported) const {
  FindingsByPlace found;
  for (const auto& [vrf, notes] : skipped_.by_vrf) {
    Plan plan;
    for (const Rows* rows : rows_in(vrf)) plan.add(*rows);
    for (const auto& [key, note] : notes) {
      const auto& [kind, first, last] = key;
      const bool is_dropped = kind == Kind::dropped_range;
      for (const Range& part : plan.report(kind, {first, last})) {
        reported.add(part);
        found[{note.location, is_dropped}].push_back(
            {note.position, is_dropped ? block_or_range_text(part) : range_text(part)});
      }
    }
  }
  return found;
}

SkippedAddresses::FindingsByPlace SkippedAddresses::free_mentions(const Lengths& lengths,
                                                                  const RangeSet& reported) const {
  FindingsByPlace found;
  for (const auto& [vrf, notes] : mentions_.by_vrf) {
    if (std::get<Kind>(notes.rbegin()->first) == Kind::host_gateway) continue;
    Plan plan;
    for (const Rows* rows : rows_in(vrf)) plan.add(*rows);
    for (const Rows* rows : rows_in(vrf)) plan.add_host_subnets(*rows, lengths);
    for (const auto& [key, note] : notes) {
      const auto& [kind, first, last] = key;
      for (const Range& unused : plan.report(kind, {first, last})) {
        if (kind == Kind::host_gateway) continue;
        for (const Range& part : reported.parts_outside(unused))
          found[{note.location, false}].push_back({note.position, range_text(part)});
      }
    }
  }
  return found;
}

std::vector<SkippedAddresses::Warning> SkippedAddresses::mention_warnings(
    FindingsByPlace places, std::size_t count_max) const {
  const std::vector<const LocationKey*> locations = locations_by_id();
  std::vector<Warning> result;
  bool has_more = mentions_.has_unchecked;
  for (auto& [key, found] : places) {
    has_more = has_more || result.size() == count_max || found.size() > addresses_per_warning_max;
    if (result.size() == count_max) break;
    const auto& [source, name, remedy] = *locations.at(key.first);
    found.resize(std::min(found.size(), addresses_per_warning_max));
    std::string addresses;
    for (const Finding& one : found)
      addresses += fmt::format("{} (row {}), ", one.addresses, one.position);
    result.push_back(
        {0, fmt::format("{} {}which no row allocates or reserves: {}", name, addresses, remedy),
         source, false});
  }
  if (has_more)
    result.push_back({0,
                      "the file mentions more addresses than one report covers: reserve the listed "
                      "ones and preview the import again, or split the file",
                      {},
                      false});
  return result;
}

std::vector<SkippedAddresses::Warning> SkippedAddresses::warnings(std::size_t count_max,
                                                                  Lengths lengths) const {
  const std::vector<const LocationKey*> locations = locations_by_id();
  RangeSet reported;
  std::vector<Warning> result;
  std::size_t unnamed_count = 0;
  for (auto& [key, found] : free_addresses(reported)) {
    const auto& [source, name, remedy] = *locations.at(key.first);
    std::ranges::stable_sort(
        found, [](const Finding& a, const Finding& b) { return a.position < b.position; });
    const std::size_t step =
        std::min((found.size() - 1) / warnings_per_place + 1, addresses_per_warning_max);
    std::span<const Finding> rest = found;
    while (!rest.empty() && result.size() < count_max) {
      const std::span<const Finding> listed = rest.first(std::min(step, rest.size()));
      rest = rest.subspan(listed.size());
      std::string addresses;
      for (const Finding& one : listed)
        addresses += (addresses.empty() ? "" : ", ") + one.addresses;
      result.push_back(
          {listed.front().position,
           skipped_warning_text(name, addresses, remedy, key.second, listed.size() == 1), source});
    }
    unnamed_count += rest.size();
  }
  if (skipped_.has_unchecked)
    result.push_back({0,
                      fmt::format("the parts of the file that are not imported have more than "
                                  "{} addresses, and the others were not checked: some "
                                  "addresses that are in use may remain free",
                                  skipped_addresses_max),
                      {}});
  else if (unnamed_count > 0)
    result.push_back({0,
                      fmt::format("{} more addresses or ranges in the parts of the file that "
                                  "are not imported remain free",
                                  unnamed_count),
                      {}});
  lengths.insert({{ipam::Family::ipv4, 24}, {ipam::Family::ipv6, 64}});
  for (Warning& warning : mention_warnings(free_mentions(lengths, reported), count_max))
    result.push_back(std::move(warning));
  return result;
}

}  // namespace transfer
