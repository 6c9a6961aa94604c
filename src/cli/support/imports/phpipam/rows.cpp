#include "cli/support/imports/phpipam/rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "cli/support/imports/phpipam/nat_rules.hpp"
#include "cli/support/imports/phpipam/record.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/source_texts.hpp"
#include "transfer/rows/used_blocks.hpp"
#include "transfer/rows/values.hpp"

namespace cli::phpipam {
namespace {

using transfer::AllocationRow;
using transfer::NetworkRow;
using transfer::Row;

constexpr std::uint64_t default_domain_id = 1;
constexpr std::uint64_t reserved_tag_id = 3;
// Ends the search for the top of a hierarchy if damaged data has a cycle.
constexpr int nesting_max = 200;

using ById = std::map<std::uint64_t, const boost::json::value*>;

ById by_id(const boost::json::array& list, std::string_view id_field = "id") {
  ById objects;
  for (const boost::json::value& object : list)
    objects[std::max(number_in(object, id_field), number_in(object, "id"))] = &object;
  return objects;
}

// The names of the objects in one list, to which other objects refer by ID.
class Directory {
 public:
  void add(std::uint64_t id, std::string name, std::uint64_t parent = 0) {
    entries_[id] = {std::move(name), parent};
  }
  transfer::UniqueNames& names() { return names_; }

  // Adds an object that ipam identifies by its name, which phpIPAM does not keep unique.
  std::string add_unique(Record& record, std::string_view field) {
    const std::string given(base::trim(record.take(field)));
    std::string name = names_.add(given, record.id());
    if (name != given) record.warn(transfer::changed_name_warning(given, name));
    add(record.id(), name);
    return name;
  }

  // Returns the name after those of its parents, such as "Europe / North", or "" for an unknown ID.
  std::string path_of(std::uint64_t id) {
    std::string path;
    for (int depth = 0; depth < nesting_max && id != 0 && entries_.contains(id); ++depth) {
      used_.insert(id);
      path.insert(0, entries_[id].first + (path.empty() ? "" : " / "));
      id = entries_[id].second;
    }
    return path;
  }
  std::string take(Record& record, std::string_view field) {
    const std::uint64_t id = record.take_number(field);
    if (id != 0 && !entries_.contains(id)) record.ignore(fmt::format("unknown {}", field));
    return path_of(id);
  }
  SourceList count_used(std::string kind) const {
    return {std::move(kind), entries_.size(), entries_.size() - used_.size()};
  }

 private:
  std::map<std::uint64_t, std::pair<std::string, std::uint64_t>> entries_;  // name and parent
  transfer::UniqueNames names_;
  std::set<std::uint64_t> used_;
};

// The networks and addresses that have been placed in one VRF.
struct AddressSpace {
  std::set<ipam::Prefix> networks;
  std::set<ipam::Address> addresses;

  bool has(const Row& row) const {
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      return networks.contains(network->prefix);
    return addresses.contains(std::get<AllocationRow>(row.object).first);
  }
  // Returns the prefix length of the smallest network around the address, or -1 if there is none.
  int length_around(const ipam::Address& address) const {
    ipam::Prefix prefix{address, ipam::bits_of(address.family)};
    for (; prefix.length >= 0; --prefix.length) {
      prefix.base.value &= prefix.mask();
      if (networks.contains(prefix)) break;
    }
    return prefix.length;
  }
  // Returns whether a row of `tree` would put a host of either side into a subnet of the other.
  bool mixes_hosts(const Row& row, const AddressSpace& tree) const {
    if (const auto* host = std::get_if<AllocationRow>(&row.object)) {
      const int own = tree.length_around(host->first);
      return own >= 0 && length_around(host->first) > own;
    }
    const ipam::Prefix& prefix = std::get<NetworkRow>(row.object).prefix;
    return std::any_of(addresses.lower_bound(prefix.base), addresses.upper_bound(prefix.last()),
                       [&](const ipam::Address& ip) { return length_around(ip) < prefix.length; });
  }
};

std::string place_of_row(const Row& row) {
  const auto* const network = std::get_if<NetworkRow>(&row.object);
  return network != nullptr ? ipam::to_string(network->prefix)
                            : ipam::to_string(std::get<AllocationRow>(row.object).first);
}

class Conversion {
 public:
  Conversion(const Lists& lists, transfer::Findings& findings)
      : lists_(lists), findings_(findings), subnets_(by_id(lists.subnets)) {}

  Downloaded run(const AddressesOf& addresses_of) {
    read_names();
    add_vrfs();
    add_labels("locations", lists_.locations, ipam::LabelKind::site, locations_);
    add_labels("customers", lists_.customers, ipam::LabelKind::tenant, customers_);
    add_labels("L2 domains", lists_.domains, ipam::LabelKind::vlan_group, domains_);
    add_vlans();
    // The oldest tree is placed first, so a new subnet does not displace it in a later run.
    std::map<std::uint64_t, std::vector<std::uint64_t>> trees;
    for (const auto& [id, subnet] : subnets_) {
      trees[top_of(id, true)].push_back(id);
      parents_.insert(number_in(*subnet, "masterSubnetId"));
    }
    for (const auto& [top, ids] : trees) {
      std::vector<Row> rows;
      for (const std::uint64_t id : ids) {
        const List addresses = addresses_of(id);
        if (!addresses) return std::unexpected(addresses.error());
        read_subnet(*subnets_.at(id), *addresses, rows);
      }
      const std::string vrf = vrf_for_tree(top, rows);
      for (Row& row : rows) place(std::move(row), vrf);
    }
    for (const auto& [id, folder] : by_id(lists_.folders)) {
      const List addresses = addresses_of(id);
      if (!addresses) return std::unexpected(addresses.error());
      for (const boost::json::value& address : *addresses)
        if (auto row = read_address(address, folder))
          place(*std::move(row), vrfs_.path_of(number_in(*folder, "vrfId")));
    }
    convert_nat_rules(lists_.nat_rules, nat_hosts_, findings_);
    for (auto& [id, row] : nat_hosts_) add(std::move(row));
    reserve_used_space();
    return Download{{sections_.count_used("sections"),
                     folders_.count_used("folders"),
                     {"VRFs", lists_.vrfs.size()},
                     {"L2 domains", lists_.domains.size()},
                     {"VLANs", lists_.vlans.size(), left_out_["VLANs"]},
                     {"subnets", lists_.subnets.size(), left_out_["subnets"]},
                     {"addresses", address_count_, left_out_["addresses"]},
                     {"locations", lists_.locations.size()},
                     {"customers", lists_.customers.size()},
                     nameservers_.count_used("name servers"),
                     devices_.count_used("devices"),
                     tags_.count_used("tags")}};
  }

 private:
  void add(Row row) {
    findings_.set_source(row.source);
    findings_.add(row.position, std::move(row.object), {}, std::move(row.hints));
  }

  // Reads the objects that arrive only as a name in the metadata of others.
  void read_names() {
    const auto read = [this](std::string_view kind, const boost::json::array& list,
                             Directory& directory, std::string_view name,
                             std::string_view parent = {}, Record::Names used_elsewhere = {}) {
      for (const boost::json::value& object : list) {
        Record record(kind, object, findings_);
        directory.add(record.id(), record.take(name), record.take_number(parent));
        for (const std::string_view field : used_elsewhere) record.take(field);
        record.drop_rest();
      }
    };
    read("sections", lists_.sections, sections_, "name", "masterSection");
    read("folders", lists_.folders, folders_, "description", "masterSubnetId",
         {"subnet", "isFolder", "sectionId", "vrfId"});
    read("name servers", lists_.nameservers, nameservers_, "namesrv1");
    read("devices", lists_.devices, devices_, "hostname");
    read("tags", lists_.tags, tags_, "type");
  }

  void add_vrfs() {
    vrfs_.names().add(std::string(ipam::vrf_default_name), 0);
    for (const auto& [id, object] : by_id(lists_.vrfs, "vrfId")) {
      Record record("VRFs", *object, findings_, "vrfId");
      transfer::VrfRow row{vrfs_.add_unique(record, "name"), record.take("description")};
      if (const std::string rd = record.take("rd"); !rd.empty())
        transfer::extend_list(row.description, "; ", "rd " + rd);
      record.drop_rest();
      add(record.row_of(std::move(row)));
    }
  }

  void add_labels(std::string_view list, const boost::json::array& objects, ipam::LabelKind kind,
                  Directory& directory) {
    for (const auto& [id, object] : by_id(objects)) {
      Record record(list, *object, findings_);
      if (kind == ipam::LabelKind::vlan_group && id == default_domain_id) {
        directory.add(id, "");
        continue;
      }
      const bool is_customer = kind == ipam::LabelKind::tenant;
      transfer::LabelRow row{.kind = kind, .is_implied = true};
      row.name = directory.add_unique(record, is_customer ? "title" : "name");
      row.description = record.take_description();
      // The API renames every column `state` to `tag`, even the one in a postal address.
      if (is_customer) record.keep("state", record.take("tag"));
      row.metadata = record.take_metadata();
      add(record.row_of(std::move(row)));
    }
  }

  void add_vlans() {
    std::set<std::pair<std::string, std::uint32_t>> places;
    for (const auto& [id, object] : by_id(lists_.vlans, "vlanId")) {
      Record record("VLANs", *object, findings_, "vlanId");
      const std::string number = record.take("number");
      transfer::VlanRow row{.group = domains_.take(record, "domainId"),
                            .vid = ipam::parse_vid(number).value_or(0),
                            .name = record.take("name")};
      if (row.vid != 0) vlans_[id] = {row.group, row.vid};
      if (row.vid == 0 || !places.emplace(row.group, row.vid).second) {
        record.warn(fmt::format("the VLAN {:?} is left out, because its number {:?} is {}",
                                row.name, number,
                                row.vid == 0 ? "not a valid VID" : "in its L2 domain twice"));
        ++left_out_["VLANs"];
        continue;
      }
      row.description = record.take_description();
      record.keep(ipam::tenant_key, customers_.take(record, "customer_id"));
      row.metadata = record.take_metadata();
      add(record.row_of(std::move(row)));
    }
  }

  // Returns the outermost subnet around this one.
  std::uint64_t top_of(std::uint64_t id, bool stays_in_vrf) const {
    for (int depth = 0; depth < nesting_max; ++depth) {
      const boost::json::value& subnet = *subnets_.at(id);
      const auto parent = subnets_.find(number_in(subnet, "masterSubnetId"));
      if (parent == subnets_.end()) break;
      if (stays_in_vrf && number_in(*parent->second, "vrfId") != number_in(subnet, "vrfId")) break;
      id = parent->first;
    }
    return id;
  }

  void keep_references(Record& record, std::string_view device_field) {
    record.keep(ipam::site_key, locations_.take(record, "location"));
    record.keep(ipam::tenant_key, customers_.take(record, "customer_id"));
    record.keep("device", devices_.take(record, device_field));
    record.keep("tag", tags_.take(record, "tag"));
  }

  void link_vlan(Record& record) {
    const std::uint64_t id = record.take_number("vlanId");
    const auto vlan = vlans_.find(id);
    if (vlan == vlans_.end()) {
      if (id != 0) record.ignore("unknown vlanId");
      return;
    }
    const auto& [group, vid] = vlan->second;
    record.keep(ipam::vlan_key, std::to_string(vid));
    // An empty group stops the site from acting as the group.
    record.set(ipam::vlan_group_key, group);
  }

  void read_subnet(const boost::json::value& object, const boost::json::array& addresses,
                   std::vector<Row>& rows) {
    Record record("subnets", object, findings_);
    const auto prefix = transfer::read_network(record.take("subnet"), record.take("mask"));
    if (!prefix) return record.refuse(prefix.error());
    NetworkRow row{.vrf = vrfs_.take(record, "vrfId"), .prefix = *prefix};
    row.description = record.take_description();
    // No row states the status `active`, which would reopen a network that was closed in ipam.
    if (parents_.contains(record.id())) row.status = "container";
    if (number_in(object, "tag") == reserved_tag_id) row.status = "reserved";
    row.is_pool = record.take_number("isPool") != 0;
    row.threshold_percent = static_cast<std::uint32_t>(record.take_number("threshold"));
    record.keep("section", sections_.take(record, "sectionId"));
    const boost::json::value& top = *subnets_.at(top_of(record.id(), false));
    record.keep("folder", folders_.path_of(number_in(top, "masterSubnetId")));
    std::string servers = nameservers_.take(record, "nameserverId");
    std::ranges::replace(servers, ';', ' ');
    record.keep("nameservers", servers);
    keep_references(record, "device");
    link_vlan(record);
    // In the list of subnets, phpIPAM 1.8.2 attaches each `gateway` to the wrong subnet.
    for (const std::string_view field : {"gateway", "gatewayId", "nameservers", "calculation",
                                         "masterSubnetId", "isFolder", "isFull"})
      record.take(field);
    record.drop({"linked_subnet", "firewallAddressObject", "allowRequests", "showName",
                 "pingSubnet", "discoverSubnet", "resolveDNS", "DNSrecursive", "DNSrecords",
                 "scanAgent", "lastScan", "lastDiscovery"});
    row.metadata = record.take_metadata(&row.comments);

    std::vector<Row> hosts;
    for (const auto& [id, address] : by_id(addresses)) {
      auto host = read_address(*address, nullptr);
      if (!host) continue;
      const ipam::Address& ip = std::get<AllocationRow>(host->object).first;
      if (number_in(*address, "is_gateway") != 0 && !row.gateway && prefix->contains(ip))
        row.gateway = ip;
      hosts.push_back(*std::move(host));
    }
    rows.push_back(record.row_of(row));
    for (Row& host : hosts) rows.push_back(std::move(host));
  }

  // `folder` is null if the address is in a subnet.
  std::optional<Row> read_address(const boost::json::value& object,
                                  const boost::json::value* folder) {
    ++address_count_;
    Record record("addresses", object, findings_);
    const auto ip = transfer::read_address(record.take("ip"));
    if (!ip) {
      record.refuse(ip.error());
      return std::nullopt;
    }
    AllocationRow row;
    row.first = row.last = *ip;
    const std::string hostname(base::trim(record.take("hostname")));
    row.hostname = transfer::read_hostname(hostname).value_or("");
    if (row.hostname.empty()) row.name = hostname;
    row.description = record.take_description();
    row.owner = record.take("owner");
    row.comments = record.take("note");
    const std::string mac = record.take("mac");
    record.keep(ipam::mac_key, transfer::read_mac(mac).value_or(mac));
    record.keep("gateway", record.take_number("is_gateway") != 0 ? "Yes" : "");
    keep_references(record, "deviceId");
    if (folder != nullptr) {
      record.keep("section", sections_.path_of(number_in(*folder, "sectionId")));
      record.keep("folder", folders_.path_of(number_in(*folder, "id")));
    }
    record.take("subnetId");
    // A date in 1970 means "never". Other dates would make every run update every scanned host.
    if (record.take("lastSeen") >= "1971") record.ignore("lastSeen");
    record.drop({"excludePing", "PTRignore", "PTR", "firewallAddressObject"});
    row.metadata = record.take_metadata(&row.comments);
    return record.row_of(std::move(row));
  }

  // phpIPAM's sections are independent, so a tree of subnets can repeat or overlap those of
  // another tree. It then moves to a VRF that is named after its section.
  std::string vrf_for_tree(std::uint64_t top, const std::vector<Row>& rows) {
    AddressSpace tree;
    for (const Row& row : rows)
      if (const auto* network = std::get_if<NetworkRow>(&row.object))
        tree.networks.insert(network->prefix);
    const auto repeated_in = [&](const std::string& vrf) {
      const AddressSpace& space = spaces_[vrf];
      return std::ranges::find_if(
          rows, [&](const Row& row) { return space.has(row) || space.mixes_hosts(row, tree); });
    };
    std::string own = vrfs_.path_of(number_in(*subnets_.at(top), "vrfId"));
    const auto repeated = repeated_in(own);
    if (repeated == rows.end()) return own;
    const std::string section = sections_.path_of(number_in(*subnets_.at(top), "sectionId"));
    std::string name = own.empty() ? section : fmt::format("{} ({})", own, section);
    while (vrfs_.names().contains(name) || repeated_in(name) != rows.end())
      name += fmt::format(" ({})", top);
    findings_.set_source("subnets");
    const char* const fault =
        spaces_[own].has(*repeated) ? "exists twice" : "overlaps another subnet";
    findings_.warn(top, fmt::format("{} {} in one VRF, so this subnet and its contents go into the "
                                    "VRF {:?}", place_of_row(*repeated), fault, name));
    return name;
  }

  void place(Row row, const std::string& vrf) {
    AddressSpace& space = spaces_[vrf];
    findings_.set_source(row.source);
    if (space.has(row)) {
      findings_.warn(row.position, fmt::format("{} exists twice, so this record is left out",
                                               place_of_row(row)));
      ++left_out_[row.source];
      return;
    }
    if (auto* const network = std::get_if<NetworkRow>(&row.object)) {
      network->vrf = vrf;
      space.networks.insert(network->prefix);
      places_[row.position] = {vrf, network->prefix};
      return add(std::move(row));
    }
    auto& host = std::get<AllocationRow>(row.object);
    host.vrf = vrf;
    space.addresses.insert(host.first);
    if (space.length_around(host.first) < 0) {
      const ipam::Prefix prefix{host.first, ipam::bits_of(host.first.family)};
      findings_.warn(row.position, fmt::format("the address is in no subnet, so it gets the "
                                               "network {}", ipam::to_string(prefix)));
      findings_.add(row.position, NetworkRow{.vrf = vrf, .prefix = prefix, .is_implied = true});
    }
    // Such a row waits until the VRFs of all addresses are known.
    if (const std::uint64_t id = row.position; nat_addresses_.contains(id))
      nat_hosts_.emplace(id, std::move(row));
    else
      add(std::move(row));
  }

  // phpIPAM counts a subnet as used in its parent, whatever their VRFs are.
  void reserve_used_space() {
    std::vector<transfer::UsedBlock> blocks;
    for (const auto& [id, own] : places_) {
      const boost::json::value& subnet = *subnets_.at(id);
      if (number_in(subnet, "isFull") != 0) blocks.push_back({id, own.vrf, own.prefix, own.prefix});
      const auto parent = places_.find(number_in(subnet, "masterSubnetId"));
      if (parent == places_.end()) continue;
      const Place& around = parent->second;
      if (around.vrf != own.vrf && around.prefix.contains(own.prefix))
        blocks.push_back({parent->first, around.vrf, around.prefix, own.prefix, own.vrf});
    }
    findings_.set_source("subnets");
    transfer::reserve_used_blocks(std::move(blocks), findings_);
  }

  struct Place {
    std::string vrf;
    ipam::Prefix prefix;
  };

  const Lists& lists_;
  std::set<std::uint64_t> nat_addresses_ = addresses_in_rules(lists_.nat_rules);
  std::map<std::uint64_t, Row> nat_hosts_;
  transfer::Findings& findings_;
  const ById subnets_;
  std::set<std::uint64_t> parents_;  // the subnets and folders that contain subnets
  Directory sections_, folders_, vrfs_, domains_, locations_, customers_;
  Directory nameservers_, devices_, tags_;
  std::map<std::uint64_t, std::pair<std::string, std::uint32_t>> vlans_;  // group and VID
  std::map<std::string, AddressSpace> spaces_;                            // by VRF
  std::map<std::uint64_t, Place> places_;                                 // by subnet
  std::map<std::string, std::uint64_t> left_out_;                         // by list
  std::uint64_t address_count_ = 0;
};

}  // namespace

Downloaded add_rows(const Lists& lists, const AddressesOf& addresses_of,
                    transfer::Findings& findings) {
  return Conversion(lists, findings).run(addresses_of);
}

}  // namespace cli::phpipam
