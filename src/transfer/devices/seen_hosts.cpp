// Imports the hosts of a neighbor table or of an nmap scan as allocations.
#include "transfer/devices/readers.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/sightings/parsers.hpp"

namespace transfer::devices {
namespace {

sightings::TakeHost seen_hosts_into(Inventory& inventory) {
  return [&inventory](std::uint64_t line, const SeenHost& host) {
    inventory.add_host(line, host.ip, {host.hostname, host.mac, {}, {}, Origin::observed});
  };
}

}  // namespace

Match match_neighbors(std::string_view head) {
  if (sightings::is_nmap_xml(head)) return Match::none;
  if (sightings::has_neighbor_signature(head)) return Match::certain;
  return sightings::has_neighbor_columns(head) ? Match::likely : Match::none;
}

void read_neighbors(std::string_view text, Inventory& inventory) {
  sightings::parse_neighbors(text, inventory.findings(), seen_hosts_into(inventory));
}

Match match_nmap(std::string_view head) {
  return sightings::is_nmap_xml(head) ? Match::certain : Match::none;
}

void read_nmap(std::string_view text, Inventory& inventory) {
  sightings::parse_nmap(text, inventory.findings(), seen_hosts_into(inventory));
}

}  // namespace transfer::devices
