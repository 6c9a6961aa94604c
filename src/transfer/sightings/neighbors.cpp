// Reads ARP and IPv6 neighbor tables: `ip neigh`, `arp -a` and `arp -n` on Unix and Windows, and
// `show ip arp` on routers. In all of them, an entry is a line with an IP and a MAC address.
#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/sightings/parsers.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::sightings {
namespace {

using devices::has_text;
using devices::Lines;

// Returns whether this is a heading such as "Interface: 192.0.2.5 --- 0x4", which Windows prints
// above each table with the computer's own address.
bool is_interface_heading(std::string_view line) { return has_text(line, " --- 0x"); }

bool is_neighbor_heading(std::string_view line) {
  return is_interface_heading(line) || line.starts_with("IP ARP Table") ||
         (line.starts_with("Address ") && has_text(line, " HWtype ")) ||
         (line.starts_with("IP address ") && has_text(line, " HW type ")) ||
         (line.starts_with("Protocol ") && has_text(line, " Hardware Addr ")) ||
         (line.starts_with("IPv6 Address ") && has_text(line, " Link-layer Addr "));
}

// Returns whether the line has the column names of a neighbor table. A manually maintained list
// with a name or description column must not match, because this parser would drop those columns.
// The name column of Junos is accepted, because it holds only DNS names.
bool is_neighbor_column_row(std::string_view line) {
  if (line.find_first_of(",;=\t") != std::string_view::npos) return false;
  const std::string lower = base::lower_case(line);
  const std::vector<std::string_view> words = base::split_list(lower, " ()/-_");
  const auto has = [&words](std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(words, [names](auto word) { return is_one_of(word, names); });
  };
  const bool has_names = has({"name"}) && !has({"flags"});
  return has({"mac", "macaddress", "hardware", "hw", "hwaddress", "physical", "linklayer"}) &&
         has({"age", "aging", "expire", "expiry", "ttl", "interface", "iface", "port", "flags",
              "type", "state"}) &&
         !has_names && !has({"hostname", "description", "comment", "owner", "lease"});
}

// Recognizes the entries of `ip neigh`, and of `arp -a` on Unix.
bool is_unix_neighbor_entry(std::string_view line) {
  const std::vector<std::string_view> words = base::split_list(line, base::blanks);
  if (words.size() < 3) return false;
  if (ipam::parse_address(words[0]))
    return words[1] == "lladdr" ||
           (words[1] == "dev" && words.size() > 3 &&
            is_one_of(words[3], {"lladdr", "FAILED", "INCOMPLETE", "router", "proxy"}));
  return words[1].starts_with('(') && words[1].ends_with(')') && words[2] == "at";
}

bool is_neighbor_entry(std::string_view line) {
  const std::vector<std::string_view> words = base::split_list(line, base::blanks);
  return is_unix_neighbor_entry(line) ||
         (words.size() > 2 && words[0] == "Internet" && has_text(line, " ARPA"));
}

// People filter these tables with grep, so entries must be recognized without their heading.
bool is_from_operating_system(std::string_view line) {
  const std::vector<std::string_view> words = base::split_list(line, base::blanks);
  // Only Windows writes a MAC address as six groups with hyphens.
  const auto is_windows_mac = [](std::string_view word) {
    return std::ranges::count(word, '-') == 5 && ipam::parse_mac(word);
  };
  return is_unix_neighbor_entry(line) || is_interface_heading(line) ||
         has_text(line, " Netif ") ||  // `ndp -a`, and `arp -l` on macOS
         (words.size() > 2 && is_one_of(words[1], {"ether", "0x1"})) ||  // `arp -n`, /proc/net/arp
         std::ranges::any_of(words, is_windows_mac);
}

struct NeighborLine {
  std::optional<ipam::Address> address = {};
  std::optional<std::string> mac = {};
  std::string_view name = {};
  bool has_failed = false;
  bool has_other_address = false;
  bool is_static = false;
  std::optional<std::uint32_t> age_seconds = {};
};

// Returns the seconds since the host was last seen. `ip -s neigh` prints "used A/B/C", which are
// the seconds since the entry was used, confirmed and updated. The confirmation time is normally
// used. For a STALE entry, the update time also counts, because the host itself caused that update.
// Some versions of `ip` print no space after C.
std::optional<std::uint32_t> neighbor_age(const std::vector<std::string_view>& words) {
  const auto label = std::ranges::find(words, "used");
  if (words.end() - label < 2) return std::nullopt;
  const auto ages = base::split(label[1].substr(0, label[1].find_first_not_of("0123456789/")), "/");
  if (ages.size() != 3) return std::nullopt;
  const auto confirmed = base::parse_integer<std::uint32_t>(ages[1]);
  const auto updated = base::parse_integer<std::uint32_t>(ages[2]);
  if (!confirmed || !updated) return std::nullopt;
  return std::ranges::contains(words, "STALE") ? std::min(*confirmed, *updated) : *confirmed;
}

NeighborLine split_neighbor(std::string_view line) {
  const std::vector<std::string_view> words = base::split_list(line, " \t()");
  NeighborLine entry;
  for (const std::string_view word : words) {
    // The IP address is tried first, because 192.168.100.200 also has the digits of a MAC address.
    if (const auto address = ipam::parse_address(word.substr(0, word.find('%')))) {
      if (!entry.address) entry.address = address;
      entry.has_other_address = entry.has_other_address || entry.address != address;
    } else if (!entry.mac && word.find_first_of(":-.") != word.npos) {
      entry.mac = ipam::parse_mac(word);
    }
    entry.has_failed = entry.has_failed || is_one_of(word, {"FAILED", "INCOMPLETE", "INCMP"});
    entry.is_static = entry.is_static || (entry.mac && is_one_of(word, {"PERMANENT", "PERM"}));
  }
  entry.age_seconds = neighbor_age(words);
  // `arp -a` on Unix prints "name (address) at", and "?" for an unknown name.
  if (words.size() > 2 && words[2] == "at" && words[0] != "?") entry.name = words[0];
  return entry;
}

void read_neighbor(std::string_view line, std::uint64_t number, Findings& findings,
                   const TakeHost& take) {
  const NeighborLine entry = split_neighbor(line);
  if (!entry.address && entry.mac)
    findings.warn(number, "entries without an IP address were not imported: use `arp -n` to list "
                          "addresses instead of names");
  if (!entry.address) return findings.ignore("line without an IP address");
  if (!entry.mac || entry.has_failed || entry.mac == "00:00:00:00:00:00")
    return findings.ignore("failed or incomplete neighbor entry");
  if (entry.has_other_address) {
    findings.warn(number, fmt::format("{} was not imported, because its line has several IP "
                                      "addresses", to_string(*entry.address)));
    return findings.ignore("line with several IP addresses");
  }
  if (!ipam::is_interface_mac(*entry.mac)) return findings.ignore("broadcast or multicast entry");
  if (is_link_local(*entry.address)) return findings.ignore("loopback or link-local address");
  SeenHost host{*entry.address, *entry.mac, std::string(entry.name)};
  host.is_static = entry.is_static;
  if (const auto now = findings.options().now; now && entry.age_seconds)
    host.seen_at = std::max<ipam::TimeMs>(*now - ipam::TimeMs{*entry.age_seconds} * 1000, 0);
  take(number, std::move(host));
}

// Detects a neighbor table that covers several VRFs. Such a table names the VRFs in headings or in
// its last column.
class NeighborVrfs {
 public:
  void note(std::string_view line, std::uint64_t number, Findings& findings) {
    const std::vector<std::string_view> words = base::split_list(line, " \t:\"");
    if (words.size() < 2) return;
    const bool is_heading = words.front() == "VRF" || has_text(line, "Table for context ");
    if (words.back() == "VRF") {
      has_column_ = true;
    } else if (is_heading || (has_column_ && split_neighbor(line).mac)) {
      if (first_.empty()) first_ = words.back();
      if (first_ != words.back()) warn(number, findings);
    } else if (has_text(line, "Table for all contexts")) {
      warn(number, findings);
    }
  }

 private:
  static void warn(std::uint64_t number, Findings& findings) {
    findings.warn(number, "the table covers several VRFs, but all its entries are imported into "
                          "one: list each VRF separately, and select its VRF for the import");
  }

  std::string_view first_;  // Points into the text of the file.
  bool has_column_ = false;
};

}  // namespace

bool has_neighbor_columns(std::string_view text) {
  // Reject text that contains "|", so that the CSV or Markdown reader handles it.
  if (has_text(text, "|")) return false;
  bool has_columns = false;
  for (Lines lines(text); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (line.starts_with('#')) continue;
    const NeighborLine entry = split_neighbor(line);
    if (entry.address && entry.mac) return has_columns;
    has_columns = has_columns || (!entry.address && is_neighbor_column_row(line));
  }
  return false;
}

bool has_neighbor_signature(std::string_view text) {
  for (Lines lines(text); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (!line.starts_with('#') && (is_neighbor_heading(line) || is_neighbor_entry(line)))
      return true;
  }
  return false;
}

bool is_neighbor_table(std::string_view text) {
  for (Lines lines(text); lines.next();) {
    if (base::trim(lines.text()).starts_with('#')) continue;
    if (const NeighborLine entry = split_neighbor(lines.text()); entry.address && entry.mac)
      return true;
  }
  return has_neighbor_signature(text);
}

bool is_table_of_one_machine(std::string_view text) {
  for (Lines lines(text); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (!line.starts_with('#') && is_from_operating_system(line)) return true;
  }
  return false;
}

void parse_neighbors(std::string_view text, Findings& findings, const TakeHost& take) {
  NeighborVrfs vrfs;
  for (Lines lines(text); lines.next(findings);) {
    const std::string_view line = base::trim(lines.text());
    vrfs.note(line, lines.number(), findings);
    if (is_interface_heading(line)) {
      for (const std::string_view word : base::split_list(line, base::blanks))
        if (const auto own = ipam::parse_address(word)) take(lines.number(), {*own});
    } else if (!line.empty() && !line.starts_with('#') && !is_neighbor_heading(line)) {
      read_neighbor(line, lines.number(), findings, take);
    }
  }
}

}  // namespace transfer::sightings
