#include "syncer/dhcp/comparison/differences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/rows/range_set.hpp"
#include "transfer/rows/skipped_addresses.hpp"

namespace syncer::dhcp {
namespace {

std::optional<std::string> effective_value(const Declaration& one, const std::string& name) {
  for (const OpaqueSettings* const settings : {&one.own, one.inherited.get()})
    if (settings != nullptr && settings->contains(name)) return settings->at(name);
  return std::nullopt;
}

// Kea can also name a client with a DHCP option, which a host's name overrides.
bool has_name_option(const Declaration& host) {
  return effective_value(host, "option host-name") || effective_value(host, "option 12");
}

// Secrets are hidden, because the differences are logged.
std::string shown_value(const std::string& name, const std::string& value) {
  return transfer::is_secret_name(name) ? "(hidden)" : value;
}

std::string shown_setting(const std::string& name, const std::string& value) {
  return value.empty() ? name : name + ' ' + shown_value(name, value);
}

void add_addresses(transfer::RangeSet& set, const std::optional<std::string>& list) {
  if (!list) return;
  for (const std::string_view word : base::split_list(*list, ", "))
    if (const auto address = ipam::parse_address(word)) set.add({*address, *address});
}

class Comparison {
 public:
  std::vector<Difference> run(const Declarations& present, const Declarations& wanted) {
    for (const Declaration& one : present) {
      removed_.push_back(&one);
      if (one.kind == Kind::subnet) subnets_.insert(one.name);
      if (one.kind == Kind::host) add_addresses(reserved_, effective_value(one, address_setting));
    }
    for (const Declaration& one : wanted) {
      if (!one.is_outside) added_.push_back(&one);
      add_addresses(occupied_, effective_value(one, one.kind == Kind::host ? address_setting
                                                                           : routers_setting));
      if (one.kind != Kind::subnet) continue;
      for (const ipam::Address& end : {one.range.first, one.range.last}) occupied_.add({end, end});
    }
    for (const bool is_outside : {false, true})
      for (const bool by_place : {true, false}) compare_namesakes(is_outside, by_place);
    compare_remaining_pools();
    for (const Declaration* const one : removed_)
      if (one->kind != Kind::pool && !one->is_outside) note_entire(*one, "is removed", true);
    for (const Declaration* const one : added_)
      if (one->kind != Kind::pool) note_entire(*one, "is new", false);
    std::ranges::stable_sort(found_,
                             [](const auto& a, const auto& b) { return a.is_loss > b.is_loss; });
    return std::move(found_);
  }

 private:
  using Kind = Declaration::Kind;
  using Unmatched = std::vector<const Declaration*>;

  // Compares the declarations that have the same name, and takes them out of both lists.
  void compare_namesakes(bool is_outside, bool by_place) {
    using Key = std::tuple<Kind, std::string_view, std::string_view>;
    const auto key_of = [by_place](const Declaration& one) {
      return Key(one.kind, one.name, by_place ? std::string_view(one.place) : "");
    };
    std::multimap<Key, std::size_t> candidates;
    for (std::size_t i = 0; i < added_.size(); ++i) candidates.emplace(key_of(*added_[i]), i);
    for (const Declaration*& before : removed_) {
      if (before->is_outside != is_outside) continue;
      const auto match = candidates.lower_bound(key_of(*before));
      if (match == candidates.end() || match->first != key_of(*before)) continue;
      compare_settings(*before, *added_[match->second]);
      before = added_[match->second] = nullptr;
      candidates.erase(match);
    }
    std::erase(removed_, nullptr);
    std::erase(added_, nullptr);
  }

  // A setting that both only inherit is reported once, for the declaration that has it.
  void compare_settings(const Declaration& before, const Declaration& after) {
    OpaqueSettings names = before.own;
    names.insert(after.own.begin(), after.own.end());
    for (const auto& entry : names) {
      const std::string& name = entry.first;
      const auto old_value = effective_value(before, name);
      const auto new_value = effective_value(after, name);
      if (old_value == new_value) continue;
      if (!new_value) {
        note(before, "loses " + shown_setting(name, *old_value), true);
      } else if (!old_value) {
        // Any other new setting overrides a default of the server. IDs have their own guard.
        note(before, "gains " + shown_setting(name, *new_value),
             name == hostname_setting ? has_name_option(before) : name != id_setting);
      } else if (before.is_outside && name == address_setting) {
        // Both declarations remain, and their order and subnets decide which one dhcpd uses.
        note(before, "gains the second address " + *new_value, true, /*is_certain=*/false);
      } else {
        note(before,
             fmt::format("{} {} {} with {}", before.own.contains(name) ? "replaces" : "overrides",
                         name, shown_value(name, *old_value), shown_value(name, *new_value)),
             name != hostname_setting ||
                 base::lower_case(*old_value) != base::lower_case(*new_value));
      }
    }
  }

  // Pools are compared by their addresses, because ipam splits them around hosts.
  void compare_remaining_pools() {
    std::map<std::string_view, std::pair<Unmatched, Unmatched>> by_subnet;
    for (const Declaration* const one : removed_)
      if (one->kind == Kind::pool) by_subnet[one->place].first.push_back(one);
    for (const Declaration* const one : added_)
      if (one->kind == Kind::pool) by_subnet[one->place].second.push_back(one);
    for (const auto& entry : by_subnet) {
      const auto& [old_pools, new_pools] = entry.second;
      for (const Declaration* const before : old_pools) {
        for (const Declaration* const after : new_pools)
          if (before->range.first <= after->range.last && after->range.first <= before->range.last)
            compare_settings(*before, *after);
        transfer::RangeSet in_use = addresses_outside(*before, new_pools);
        transfer::RangeSet lost = in_use;
        lost.remove(occupied_);
        in_use.remove(lost);
        note_addresses(*before, "no longer offers ", lost, true);
        note_addresses(*before, "leaves out the occupied ", in_use, false);
      }
      for (const Declaration* const after : new_pools)
        note_addresses(*after, "begins to offer ", addresses_outside(*after, old_pools),
                       subnets_.contains(after->place));
    }
  }

  transfer::RangeSet addresses_outside(const Declaration& pool, const Unmatched& others) const {
    transfer::RangeSet addresses;
    addresses.add(pool.range);
    for (const Declaration* const other : others) addresses.remove(other->range);
    addresses.remove(reserved_);
    return addresses;
  }

  void note_addresses(const Declaration& pool, const char* verb,
                      const transfer::RangeSet& addresses, bool is_loss) {
    std::string list;
    for (const transfer::Range& range : addresses.ranges())
      transfer::dhcp::append(list, ", ", transfer::range_text(range));
    if (!list.empty()) note(pool, verb + list, is_loss);
  }

  void note_entire(const Declaration& one, std::string change, bool is_loss) {
    std::string list;
    for (const auto& [name, value] : one.own)
      if (value.empty() || value != one.place)
        transfer::dhcp::append(list, ", ", shown_setting(name, value));
    transfer::dhcp::append(change, ", with ", list);
    note(one, std::move(change), is_loss);
  }

  void note(const Declaration& one, std::string change, bool is_loss, bool is_certain = true) {
    static constexpr std::array kinds{"subnet", "pool", "host", "statement"};
    std::string object =
        fmt::format("{} {}", kinds.at(static_cast<std::size_t>(one.kind)), one.name);
    if (one.kind == Kind::host && !one.place.empty()) object += fmt::format(" ({})", one.place);
    if (one.is_outside) object += " of the main configuration";
    if (noted_.emplace(object, change).second)
      found_.push_back({std::move(object), std::move(change), is_loss, is_certain});
  }

  Unmatched removed_;
  Unmatched added_;
  std::set<std::string> subnets_;  // The subnets of the present file.
  transfer::RangeSet reserved_;    // The hosts of the present file, which no pool offers.
  // The hosts, routers, network addresses and broadcast addresses of the new file.
  transfer::RangeSet occupied_;
  std::set<std::pair<std::string, std::string>> noted_;
  std::vector<Difference> found_;
};

}  // namespace

std::vector<Difference> compare_files(transfer::ExportFormat format, std::string_view present,
                                      std::string_view wanted, const Surroundings& around) {
  const auto parse = [format, &around](std::string_view text) -> ParsedDeclarations {
    if (transfer::is_kea_format(format)) return kea_declarations(text, around);
    if (format == transfer::ExportFormat::dhcpd) return dhcpd_declarations(text, around);
    return dnsmasq_declarations(text);
  };
  const auto unparsable = [](const char* file, const std::string& error) {
    return Difference{.object = file, .change = "cannot be parsed: " + error, .is_certain = false};
  };
  const auto before = parse(present);
  if (!before) return {unparsable("the present file", before.error())};
  const auto after = parse(wanted);
  if (!after) return {unparsable("the new file", after.error())};
  return Comparison().run(*before, *after);
}

}  // namespace syncer::dhcp
