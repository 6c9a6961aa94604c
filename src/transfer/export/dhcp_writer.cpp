#include "transfer/export/dhcp_writer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "base/text.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "transfer/export/dhcp_options.hpp"
#include "transfer/export/dnsmasq_settings.hpp"
#include "transfer/export/kea_family.hpp"
#include "transfer/export/zone.hpp"

namespace transfer::dhcp {
namespace {

// The highest IPv6 address is a multicast address, which no DHCP server leases. Every range ends
// below it, so adding one to an end never overflows.
constexpr ipam::U128 beyond_addresses = ~ipam::U128{0};
// The placeholder allocation ID for a gateway in UsedMap. It is the highest ID, so that a real
// allocation of the same address sorts first and can be written as a host.
constexpr std::uint64_t gateway_id = UINT64_MAX;
// The placeholder allocation ID for a quarantined address in UsedMap. It also sorts after a real
// allocation of the same address. Both can exist if the quarantine began during the export.
constexpr std::uint64_t quarantine_id = gateway_id - 1;
constexpr std::uint64_t vacated_id = quarantine_id - 1;

std::string_view state_in_pool(std::uint64_t id) {
  if (id == vacated_id) return "vacated";
  return id == quarantine_id ? "in quarantine" : "in use";
}

ipam::U128 end_number(const ipam::Address& last) {
  return std::min(last.value, beyond_addresses - 1);
}

void write_setting_problems(std::string& out, const std::vector<OwnSettings::Problem>& problems,
                            std::string_view owner) {
  for (const auto& [key, reason] : problems)
    out += fmt::format("{}{} of {}: {}.\n", left_out_comment, key, owner, reason);
}

std::string dnsmasq_values(std::string& out, const ipam::Allocation& allocation) {
  const ipam::Metadata& metadata = ipam::metadata_of(allocation);
  const auto found = metadata.find("dnsmasq");
  if (found == metadata.end()) return {};
  DnsmasqSettings settings = split_dnsmasq_settings(found->second);
  if (!settings.lost.empty())
    out += fmt::format("{}{} of {}: ipam does not export such values. Remove them from the "
                       "metadata key dnsmasq{}.\n",
                       left_out_comment, settings.lost, ipam::to_string(allocation.first),
                       settings.loses_tags ? ", and set tags with dhcp-mac in dnsmasq.conf" : "");
  return std::move(settings.kept);
}

std::string escaped_setting(std::string_view value) {
  std::string escaped;
  for (const char c : value) escaped.append(c == '\\' ? 2 : 1, c);
  return escaped;
}

// Returns the boot settings of a host in dhcpd's syntax. The value `none` is written too, because
// it turns off a setting that the host would inherit from dhcpd's main configuration.
std::string boot_statements(const Settings& settings) {
  std::string text;
  for (const SettingKind& kind : setting_kinds) {
    if (kind.dhcpd_name.empty() || !settings.contains(kind.setting)) continue;
    const std::string_view value = value_of(settings, kind.setting);
    if (kind.setting == Setting::next_server)
      text += fmt::format(" {} {};", kind.dhcpd_name, value.empty() ? "0.0.0.0" : value);
    else
      text += fmt::format(" {} \"{}\";", kind.dhcpd_name, escaped_setting(value));
  }
  return text;
}

// Returns the entries of "option-data" for the keys dhcp.option.CODE, and comments on the others.
std::vector<std::string> coded_options(std::string& out, const Options& options,
                                       const OptionSubnet& subnet) {
  std::vector<std::string> entries;
  for (const auto& [code, text] : options) {
    if (text.empty()) continue;
    const auto value = parse_option(subnet.prefix.base.family, code, text, &subnet);
    const auto comment = [&](std::string_view part, std::string_view reason) {
      out += fmt::format("{}{}{}{} of {}: {}.\n", left_out_comment, part, option_key_prefix, code,
                         ipam::to_string(subnet.prefix), reason);
    };
    if (!value) {
      comment("", value.error());
      continue;
    }
    if (value->lacks_default_route && subnet.gateway)
      comment("the default route in ", default_route_advice);
    entries.push_back(option_entry(code, *value));
  }
  return entries;
}

void write_subnet_settings(std::string& out, const Settings& settings, const Options& coded,
                           const OptionSubnet& subnet) {
  const ipam::Family family = subnet.prefix.base.family;
  std::vector<std::string> options;
  const auto add_option = [&options](std::string_view name, std::string_view words) {
    options.push_back(fmt::format(R"({{"name": "{}", "data": "{}"}})", name,
                                  fmt::join(base::split_list(words, " "), ", ")));
  };
  if (subnet.gateway && family == ipam::Family::ipv4)
    add_option("routers", ipam::to_string(*subnet.gateway));
  for (const SettingKind& kind : setting_kinds) {
    const std::string_view value = value_of(settings, kind.setting);
    const KeaName& kea = kind.in_kea(family);
    if (value.empty() || kea.name.empty()) continue;
    if (kea.option_code.empty())
      out += fmt::format("    \"{0}\": {2}{1}{2},\n", kea.name, escaped_setting(value),
                         kind.setting == Setting::lease ? "" : "\"");
    else
      add_option(kea.name, value);
  }
  if (const auto seconds = ipam::parse_dhcp_lease(value_of(settings, Setting::lease));
      seconds && family == ipam::Family::ipv6)
    for (const auto& [name, sixteenths] : ipv6_lease_timers)
      out += fmt::format("    \"{}\": {},\n", name, *seconds * sixteenths / 16);
  options.append_range(coded_options(out, coded, subnet));
  if (!options.empty())
    out += fmt::format("    \"option-data\": [{}],\n", fmt::join(options, ",\n      "));
}

}  // namespace

bool is_safe_hostname(std::string_view name) {
  if (!is_domain_name(name)) return false;
  const std::string label = base::lower_case(name.substr(0, name.find('.')));
  if (label.empty()) return false;
  if (base::is_digit(label.front())) return !is_lease_time(label);
  return label.front() >= 'a' && label.front() <= 'z' && label != "ignore" && label != "infinite";
}

void ExportWriter::end_rehearsal() {
  ASSERT(is_rehearsal_ && used_.empty());
  is_rehearsal_ = false;
  networks_.clear();
}

// Writes the start of the file. A file for Kea gets no "Generated by" comment, so that it is plain
// JSON unless it needs "left out" comments.
void ExportWriter::begin(std::string& out) const {
  out += is_kea() ? "[" : "# Generated by ipam. Do not edit this file.\n";
}

void ExportWriter::end(std::string& out) const {
  if (is_kea()) out += "\n]\n";
}

void ExportWriter::pass_network(const ipam::Network& network) {
  enter(network, SettingScope::subnet);
}

void ExportWriter::enter(const ipam::Network& network, SettingScope scope) {
  while (!networks_.empty() && !networks_.back().prefix.contains(network.prefix))
    networks_.pop_back();
  if (!networks_.empty() && networks_.back().prefix == network.prefix) return;
  OwnSettings own;
  if (network.extras) own = settings_in(network.extras->metadata, scope, network_settings_);
  if (!networks_.empty()) {
    own.values = inherit(std::move(own.values), networks_.back().settings);
    own.options.insert_range(networks_.back().options);
  }
  networks_.push_back(
      {network.prefix, std::move(own.values), std::move(own.options), std::move(own.problems)});
}

// Writes a comment for each ignored DHCP setting of the enclosing networks. Each comment is written
// only once, in the first subnet that it affects.
void ExportWriter::write_network_problems(std::string& out) {
  for (EnclosingNetwork& one : networks_)
    if (!one.problems.empty())
      write_setting_problems(out, std::exchange(one.problems, {}), ipam::to_string(one.prefix));
}

void ExportWriter::open_subnet(std::string& out, const ipam::Network& network) {
  usable_ = ipam::usable_range(network.prefix);
  start_pass(Pass::duplicates);
  enter(network, SettingScope::subnet);
  subnet_settings_ = networks_.back().settings;
  if (!is_kea()) return;
  out += fmt::format("{}\n  {{\n    \"id\": {},\n    \"subnet\": \"{}\",\n",
                     std::exchange(has_subnets_, true) ? "," : "",
                     derived_subnet_id(network.prefix), ipam::to_string(network.prefix));
  write_subnet_settings(out, subnet_settings_, networks_.back().options,
                        {network.prefix, network.gateway()});
}

// Adds a pool to the open subnet. Overlapping pools are merged, because Kea rejects them. An
// overlap can occur if a network and its child network both have a pool.
void ExportWriter::add_pool(std::string& out, const ipam::Reservation& reservation) {
  const OwnSettings own = settings_in(reservation.metadata, SettingScope::pool, network_settings_);
  write_setting_problems(out, own.problems, "the pool at " + ipam::to_string(reservation.first));
  Number first = std::max(reservation.first, usable_.first).value;
  Number last = end_number(std::min(reservation.last, usable_.last));
  if (first > last) return;
  auto other = pools_.upper_bound(first);
  if (other != pools_.begin() && std::prev(other)->second >= first) --other;
  for (; other != pools_.end() && other->first <= last; other = pools_.erase(other)) {
    first = std::min(first, other->first);
    last = std::max(last, other->second);
  }
  pools_.emplace(first, last);
}

void ExportWriter::add_network(std::string& out, const ipam::Network& network) {
  enter(network, SettingScope::hosts);
  write_network_problems(out);
  if (const auto gateway = network.gateway())
    add_used(gateway->value, gateway_id, {.last = end_number(*gateway)});
}

void ExportWriter::add_allocation(std::string& out, const ipam::Allocation& allocation) {
  ASSERT(!networks_.empty());
  const Number first = allocation.first.value;
  Used used{.last = end_number(allocation.last)};
  std::string mac = ipam::mac_of(allocation).value_or("");
  if (!mac.empty() && !ipam::is_interface_mac(mac)) mac.clear();
  const std::string* const duid =
      family() == ipam::Family::ipv6
          ? ipam::find_value(ipam::metadata_of(allocation), ipam::duid_key)
          : nullptr;
  const bool has_duid = duid != nullptr && !base::trim(*duid).empty();
  if ((mac.empty() && !has_duid) || allocation.first != allocation.last)
    return add_used(first, allocation.id.value(), std::move(used));
  OwnSettings own = settings_in(ipam::metadata_of(allocation), SettingScope::hosts, host_settings_);
  if (!own.problems.empty()) write_setting_problems(out, own.problems, text_of(first));
  const Settings settings = inherit(std::move(own.values), networks_.back().settings);
  if (value_of(settings, Setting::sync).empty()) {
    std::string normalized = has_duid ? ipam::duid_of(allocation) : std::string();
    if (allocation.first < usable_.first || allocation.first > usable_.last)
      used.problem = "it is the network or broadcast address of its subnet. Allocate another one";
    else if (has_duid && normalized.empty())
      used.problem =
          fmt::format("its DUID must have {} to {} hexadecimal bytes. Correct the key {}",
                      ipam::duid_bytes_min, ipam::duid_bytes_max, ipam::duid_key);
    else
      std::tie(used.mac, used.duid) = std::pair(std::move(mac), std::move(normalized));
    if (is_safe_hostname(allocation.hostname)) used.hostname = allocation.hostname;
    if (format_ == ExportFormat::dnsmasq)
      used.own = dnsmasq_values(out, allocation);
    else if (format_ == ExportFormat::dhcpd)
      used.own = boot_statements(settings);
    else
      used.own = boot_members(out, settings, first);
  }
  add_used(first, allocation.id.value(), std::move(used));
}

// Returns the host's boot settings as JSON members. Settings that equal the subnet's are omitted. A
// host cannot turn off a boot setting of its subnet, because Kea falls back to the subnet's value
// if the host's value is empty.
std::string ExportWriter::boot_members(std::string& out, const Settings& settings,
                                       Number address) const {
  std::string members;
  for (const SettingKind& kind : setting_kinds) {
    if (!kind.applies_to_hosts || kind.in_kea(family()).name.empty()) continue;
    const std::string_view value = value_of(settings, kind.setting);
    if (value == value_of(subnet_settings_, kind.setting)) continue;
    if (value.empty())
      out += fmt::format(
          "{}{}=none of {}: Kea sends the subnet's value to every host that has no "
          "other. Move the key from the subnet to the hosts that need it.\n",
          left_out_comment, kind.key, text_of(address));
    else
      members += fmt::format(R"(, "{}": "{}")", kind.in_kea(family()).name, escaped_setting(value));
  }
  return members;
}

void ExportWriter::add_quarantine(const ipam::Quarantine& quarantine) {
  add_used(quarantine.first.value, quarantine_id, {.last = end_number(quarantine.last)});
}

ipam::U128 ExportWriter::add_vacated(const ipam::VacatedRange& range) {
  const Number first = range.first.value;
  const auto after = used_.upper_bound({first, gateway_id});
  if (after != used_.begin() && std::prev(after)->second.last >= first)
    return std::prev(after)->second.last + 1;
  const Number next_used = after != used_.end() ? after->first.first : beyond_addresses;
  const Number last = std::min(end_number(range.last), next_used - 1);
  add_used(first, vacated_id, {.last = last});
  return last + 1;
}

std::optional<ipam::AddressRange> ExportWriter::next_in_pool(ipam::U128 from) const {
  const Number first = pool_address_from(from);
  if (first == beyond_addresses) return std::nullopt;
  return ipam::AddressRange{{family(), first},
                            {family(), std::prev(pools_.upper_bound(first))->second}};
}

void ExportWriter::add_used(Number first, std::uint64_t id, Used used) {
  const bool is_in_pool = pool_address_from(first) <= used.last;
  if (first == beyond_addresses || (!is_in_pool && !used.is_host() && used.problem.empty())) return;
  const Holder holder{ipam::AllocationId(id), first};
  const auto claim = [&holder](std::map<std::string, Holder>& claims, std::string_view identifier) {
    if (identifier.empty()) return;
    Holder& oldest = claims.try_emplace(std::string(identifier), holder).first->second;
    if (holder.id < oldest.id) oldest = holder;
  };
  // Kea prefers a reservation by MAC address, which it also takes from a DUID. A later host must
  // not divert an earlier one in that way.
  claim(oldest_by_mac_, used.mac);
  if (const std::string_view inner = ipam::mac_in_duid(used.duid); inner != used.mac)
    claim(oldest_by_mac_, inner);
  claim(oldest_by_duid_, used.duid);
  used_.emplace(std::pair(first, id), std::move(used));
}

// Returns why the host must give way to an older one, or an empty string.
std::string ExportWriter::rival_problem(const Used& host, std::uint64_t id) const {
  for (const auto& [claims, identifier, noun] : {std::tuple(&oldest_by_duid_, &host.duid, "DUID"),
                                                 {&oldest_by_mac_, &host.mac, "MAC address"}}) {
    if (identifier->empty()) continue;
    if (const Holder& oldest = claims->at(*identifier); oldest.id.value() != id)
      return fmt::format(
          "the older allocation {0} has the same {1}. Release one of them or change "
          "its {1}",
          text_of(oldest.address), noun);
  }
  return {};
}

ExportWriter::Number ExportWriter::pool_address_from(Number from) const {
  const auto after = pools_.upper_bound(from);
  if (after != pools_.begin() && std::prev(after)->second >= from) return from;
  return after != pools_.end() ? after->first : beyond_addresses;
}

bool ExportWriter::write_more(std::string& out) {
  switch (pass_) {
    case Pass::duplicates: check_next(out); return true;
    case Pass::pools: write_next_pool(out); return true;
    case Pass::hosts: write_next_host(out); return true;
    case Pass::cleanup: break;
  }
  // The maps are emptied one entry per call, because freeing a million entries at once would block
  // the caller's thread.
  if (!pools_.empty()) pools_.erase(pools_.begin());
  if (!oldest_by_mac_.empty()) oldest_by_mac_.erase(oldest_by_mac_.begin());
  if (!oldest_by_duid_.empty()) oldest_by_duid_.erase(oldest_by_duid_.begin());
  return !pools_.empty() || !oldest_by_mac_.empty() || !oldest_by_duid_.empty();
}

void ExportWriter::start_pass(Pass pass) {
  pass_ = pass;
  next_ = {};
  cursor_ = 0;
}

void ExportWriter::check_next(std::string& out) {
  const auto entry = used_.lower_bound(next_);
  if (entry == used_.end()) {
    if (is_kea()) out += "    \"pools\": [";
    return start_pass(is_kea() ? Pass::pools : Pass::hosts);
  }
  const auto [first, id] = entry->first;
  Used& used = entry->second;
  next_ = id == gateway_id ? UsedMap::key_type(first + 1, 0) : UsedMap::key_type(first, id + 1);
  if (used.is_host())
    used.problem = first < cursor_ ? "an older allocation has the same address. Release one of them"
                                   : rival_problem(used, id);
  cursor_ = std::max(cursor_, used.last + 1);
  const bool is_exposed = format_ == ExportFormat::dhcpd && pool_address_from(first) <= used.last;
  if (used.problem.empty() && !is_exposed) return;
  const std::string addresses =
      text_of(first) + (used.last == first ? "" : "-" + text_of(used.last));
  if (!used.problem.empty()) {
    used.mac.clear();
    used.duid.clear();
    out += fmt::format("{}{}: {}.\n", left_out_comment, addresses, used.problem);
  }
  // A host inside a pool is still written, because omitting it would not protect its address.
  const bool is_declared = used.is_host();
  if (is_exposed)
    out += fmt::format("{}{}{}: it is {} inside a pool, so dhcpd could lease it to another "
                       "client{}. Change the range in dhcpd's configuration and the pool in ipam "
                       "to exclude it{}.\n",
                       left_out_comment, is_declared ? "the exclusion of " : "", addresses,
                       state_in_pool(id),
                       is_declared ? ", although its host is exported" : "",
                       id == vacated_id ? ", or run `ipam observation forget --vacated` once no "
                                          "device uses it"
                                        : "");
}

// Writes the next part of a pool. Pools are split so that they exclude all addresses in use.
void ExportWriter::write_next_pool(std::string& out) {
  const Number first = pool_address_from(cursor_);
  if (first == beyond_addresses) {
    close_list(out);
    out += ",\n    \"reservations\": [";
    return start_pass(Pass::hosts);
  }
  const auto entry = used_.lower_bound(next_);
  const Number next_used = entry != used_.end() ? entry->first.first : beyond_addresses;
  if (next_used <= first) {
    cursor_ = std::max(cursor_, entry->second.last + 1);
    const auto following = std::next(entry);
    next_ = following != used_.end() ? following->first : UsedMap::key_type(beyond_addresses, 0);
    return;
  }
  const Number last = std::min(std::prev(pools_.upper_bound(first))->second, next_used - 1);
  write_element(out, fmt::format(R"({{"pool": "{} - {}"}})", text_of(first), text_of(last)));
  cursor_ = last + 1;
}

void ExportWriter::write_next_host(std::string& out) {
  if (used_.empty()) {
    if (is_kea()) {
      close_list(out);
      out += "\n  }";
    }
    return start_pass(Pass::cleanup);
  }
  const Number first = used_.begin()->first.first;
  const Used& used = used_.begin()->second;
  if (used.is_host()) {
    write_host(out, {ipam::AllocationId(used_.begin()->first.second), first}, used);
    cursor_ = first + 1;
  } else if (format_ == ExportFormat::dnsmasq) {
    // Keep dnsmasq from leasing a pool address that is in use. The line reserves the address for a
    // made-up client identifier.
    const Number address = pool_address_from(std::max(cursor_, first));
    if (address <= used.last) {
      out += fmt::format("id:ipam-{0},{0}\n", text_of(address));
      cursor_ = address + 1;
      return;
    }
  }
  used_.erase(used_.begin());
}

// Returns whether the host may be written with its hostname. dnsmasq keeps only the first label of
// a hostname, and removes that name from any other lease. Two hosts may therefore share a first
// label only if their full names are equal, as for one laptop in two subnets.
bool ExportWriter::claims_label(std::string& out, const Holder& host, const std::string& hostname) {
  const std::string name = base::lower_case(base::trim(hostname, "."));
  const auto entry = labels_.try_emplace(name.substr(0, name.find('.'))).first;
  LabelHolder& label = entry->second;
  if (is_rehearsal_) {
    if (label.host_count++ > 0 && label.oldest.id < host.id) return true;
    label.oldest = host;
    label.hostname = name;
    return true;
  }
  ASSERT(label.host_count > 0);
  const bool is_holder = label.hostname == name;
  if (!is_holder)
    out += fmt::format(
        "{}the name of {}: dnsmasq uses only the first label of a name, and the "
        "older allocation {} has the same one. Rename one of them.\n",
        left_out_comment, text_of(host.address), text_of(label.oldest.address));
  if (--label.host_count == 0) labels_.erase(entry);
  return is_holder;
}

void ExportWriter::write_host(std::string& out, const Holder& holder, const Used& host) {
  const std::string ip = text_of(holder.address);
  const std::string& name = host.hostname;
  if (is_kea()) {
    const bool is_ipv6 = family() == ipam::Family::ipv6;
    write_element(
        out,
        fmt::format(R"({{"{}": "{}", {}"{}"{}{}{}}})", host.duid.empty() ? "hw-address" : "duid",
                    host.duid.empty() ? host.mac : host.duid,
                    is_ipv6 ? R"("ip-addresses": [)" : R"("ip-address": )", ip, is_ipv6 ? "]" : "",
                    name.empty() ? "" : R"(, "hostname": ")" + name + '"', host.own));
  } else if (format_ == ExportFormat::dnsmasq) {
    const bool has_name = !name.empty() && claims_label(out, holder, name);
    out += fmt::format("{},{}{}{}\n", host.mac, ip,
                       has_name ? ',' + name.substr(0, name.find('.')) : "", host.own);
  } else {
    // A host declaration is named after its address, because these names must be unique and
    // hostnames are not.
    std::string label = ip;
    std::ranges::replace(label, '.', '-');
    out += fmt::format("host ipam-{} {{ hardware ethernet {}; fixed-address {};{}{} }}\n", label,
                       host.mac, ip, name.empty() ? "" : " option host-name \"" + name + "\";",
                       host.own);
  }
}

void ExportWriter::write_element(std::string& out, std::string_view element) {
  out += std::exchange(has_elements_, true) ? ",\n      " : "\n      ";
  out += element;
}

void ExportWriter::close_list(std::string& out) {
  out += std::exchange(has_elements_, false) ? "\n    ]" : "]";
}

}  // namespace transfer::dhcp
