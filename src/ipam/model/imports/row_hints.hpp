// What is known about an imported row besides its object. This code does no I/O.
//
// A JSON row and the log store the hints as one list of strings, which JSON calls `derived`. Only
// encode_hints() and decode_hints() know these strings, and released versions depend on them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"

namespace ipam {

struct RowTerms;

// The gateway in a host's row. Only the server knows the subnet to which it belongs.
struct RowRouter {
  Address address;
  bool is_mapped = false;  // The user mapped its column to `gateway`.

  friend bool operator==(const RowRouter&, const RowRouter&) = default;
};

// A cell with one address, in a column of a spreadsheet that is only stored as text. Only the
// server knows whether the address is free.
struct ColumnAddress {
  Address address;
  std::string heading;

  friend bool operator==(const ColumnAddress&, const ColumnAddress&) = default;
};

// The blank cells of an exported row. Only the server knows whether somebody has emptied them.
struct BlankCells {
  // Most cells of an export are blank, so each standard column takes only one bit.
  std::uint32_t columns = 0;
  std::vector<std::string> entries = {};  // Each has the form "metadata.KEY".

  // Does nothing unless `name` is a standard column that an import can clear.
  void add_column(std::string_view name);
  std::vector<std::string> names() const;

  friend bool operator==(const BlankCells&, const BlankCells&) = default;
};

struct RowHints {
  // The fields, named as in RowTerms::resets, that the reader made up or took from a lease. They
  // never replace what a person has entered (rules/imports/derived_fields.hpp).
  std::vector<std::string> derived = {};

  // A reader gives these hints to the API.
  std::string stated_status = {};  // a word such as "active", which may only mean "in use"
  std::vector<RowRouter> routers = {};
  std::vector<ColumnAddress> column_addresses = {};
  BlankCells blanks = {};
  bool is_permanent = false;    // The row is a fixed DHCP host, whose update removes an expiry.
  bool is_dynamic = false;      // The host is left out if it lies in a DHCP pool.
  bool is_moved = false;        // The network is in a VRF that the user did not ask for.
  bool is_only_prefix = false;  // It sets NetworkExtras::is_only_prefix in a new network.
  // The reader has reserved what other VRFs use in the network, possibly in a later batch.
  bool has_compared_vrfs = false;
  // The reservation of this address is left out unless it is free in a subnet.
  std::optional<Address> optional_address = {};
  // The row comes from a spreadsheet, where its site, tenant and VLAN may describe its network.
  bool follows_network = false;
  bool is_further_address = false;  // The VLAN in the row belongs to another of its addresses.
  // The host or network comes from NetBox or phpIPAM, which are trusted with holders and nestings.
  // The API passes this hint on.
  bool is_from_other_ipam = false;
  bool is_from_zone = false;  // The host has records in DNS. The API passes this hint on.
  // The request has only a part of its file. One row says so, and the API passes this hint on.
  bool is_in_batch = false;

  // The API gives these hints to the state machine.
  bool states_no_quarantine = false;  // The row's quarantine period of 0 is no empty cell.
  bool is_revision_reused = false;    // Another write gave the object the row's revision here.
  bool is_holder_imported = false;    // An import wrote the object at the row's addresses.
  // The host's network gets this gateway, if it has none.
  std::optional<Address> network_gateway = {};

  bool derives(std::string_view field) const;
  bool is_lease() const { return derives("expires_at"); }
  bool adds_tags() const { return derives("tags"); }
  // The row's address becomes the gateway of its network, if that has none.
  bool marks_gateway() const { return derives("gateway"); }
  // Adds the hints of a later row for the same object.
  void merge(const RowHints& later);

  friend bool operator==(const RowHints&, const RowHints&) = default;
};

// Returns the hints of a DHCP lease.
RowHints lease_hints();
// Returns the hints of the reservation for a server that a file only mentions.
RowHints server_hints(const Address& address);

std::vector<std::string> encode_hints(const RowHints& hints);
// An unknown string counts as the name of a field and has no effect, because newer clients rely on
// older servers to ignore their hints.
RowHints decode_hints(const std::vector<std::string>& strings);

RowHints hints_of(const RowTerms& terms);
void add_hints(RowTerms& terms, const RowHints& hints);

}  // namespace ipam
