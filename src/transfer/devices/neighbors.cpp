// Reads ARP and IPv6 neighbor tables: `ip neigh`, `arp -a` and `arp -n` on Unix and Windows, and
// `show ip arp` on routers. In all of them, an entry is a line with an IP and a MAC address.
#include "ipam/model/mac.hpp"
#include "transfer/devices/inventory.hpp"
#include "transfer/devices/lines.hpp"
#include "transfer/devices/readers.hpp"

namespace transfer::devices {
namespace {

// Windows prints "Interface: 192.0.2.5 --- 0x4" above each table, with its own address.
bool is_interface_heading(std::string_view line) { return has_text(line, " --- 0x"); }

bool is_neighbor_heading(std::string_view line) {
  return is_interface_heading(line) || line.starts_with("IP ARP Table") ||
         (line.starts_with("Address ") && has_text(line, " HWtype ")) ||
         (line.starts_with("IP address ") && has_text(line, " HW type ")) ||
         (line.starts_with("Protocol ") && has_text(line, " Hardware Addr ")) ||
         (line.starts_with("IPv6 Address ") && has_text(line, " Link-layer Addr "));
}

bool is_neighbor_entry(std::string_view line) {
  const std::vector<std::string_view> words = words_in(line);
  if (words.size() < 3) return false;
  if (ipam::parse_address(words[0]))
    return words[1] == "lladdr" ||
           (words[1] == "dev" && words.size() > 3 &&
            is_one_of(words[3], {"lladdr", "FAILED", "INCOMPLETE", "router", "proxy"}));
  if (words[0] == "Internet") return has_text(line, " ARPA");
  return words[1].starts_with('(') && words[1].ends_with(')') && words[2] == "at";
}

void read_neighbor(std::string_view line, std::uint64_t number, Inventory& inventory) {
  Findings& findings = inventory.findings();
  const std::vector<std::string_view> words = words_in(line, " \t()");
  std::optional<ipam::Address> address;
  std::optional<std::string> mac;
  bool has_failed = false;
  for (const std::string_view word : words) {
    const auto parsed = ipam::parse_address(word.substr(0, word.find('%')));
    if (!address) address = parsed;
    if (!mac && !parsed && word.find_first_of(":-.") != word.npos) mac = ipam::parse_mac(word);
    has_failed = has_failed || is_one_of(word, {"FAILED", "INCOMPLETE", "INCMP"});
  }
  if (!address && mac)
    findings.warn(number, "entries without an IP address were not imported: use `arp -n` to list "
                          "addresses instead of names");
  if (!address) return findings.ignore("line without an IP address");
  if (!mac || has_failed || mac == "00:00:00:00:00:00")
    return findings.ignore("failed or incomplete neighbor entry");
  if (mac == "ff:ff:ff:ff:ff:ff" || mac->starts_with("01:00:5e") || mac->starts_with("33:33"))
    return findings.ignore("broadcast or multicast entry");
  // `arp -a` on Unix prints "name (address) at", and "?" for an unknown name.
  const bool has_name = words.size() > 2 && words[2] == "at" && words[0] != "?";
  inventory.add_host(number, *address, {has_name ? words[0] : "", *mac});
}

}  // namespace

Match match_neighbors(std::string_view head) {
  for (Lines lines(head); lines.next();) {
    const std::string_view line = trimmed(lines.text());
    if (!line.starts_with('#') && (is_neighbor_heading(line) || is_neighbor_entry(line)))
      return Match::certain;
  }
  return Match::none;
}

void read_neighbors(std::string_view text, Inventory& inventory) {
  for (Lines lines(text); lines.next(inventory.findings());) {
    const std::string_view line = trimmed(lines.text());
    if (is_interface_heading(line)) {
      for (const std::string_view word : words_in(line))
        if (const auto own = ipam::parse_address(word))
          inventory.add_host(lines.number(), *own, {});
    } else if (!line.empty() && !line.starts_with('#') && !is_neighbor_heading(line)) {
      read_neighbor(line, lines.number(), inventory);
    }
  }
}

}  // namespace transfer::devices
