// Describes each kind of record once. The limits, the decisions, undo, history, state.db, JSON, the
// change stream, OpenAPI and the CLI read these descriptions. "A new record" in src/ipam/README.md
// has the steps for adding one. This code does no I/O.
//
// Every RecordKind has these members:
//
//   name          the word in JSON, audit actions, watch events and CLI commands
//   noun          the word in messages
//   collection    the table in state.db, and with hyphens the part of the path in the API
//   not_found     the error for an unknown id
//   title()       what users call one record
//
// Most kinds also name their commands, and have for_each_field(), which lists the fields that a
// client sets. The order of the fields enters the audit log and the digest, so new ones go last.
// Networks and allocations have no such table, because many of their fields have rules of their own
// and are stored in optional extras. attributes.hpp lists the free-text fields of an allocation.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "ipam/model/command.hpp"
#include "ipam/model/errors.hpp"
#include "ipam/model/records/field.hpp"

namespace ipam {

template <class Record>
struct RecordKind;

// Returns "10.0.0.7" for one address, and "10.0.0.7-10.0.0.9" for several.
std::string range_title(const Address& first, const Address& last);

template <>
struct RecordKind<Vrf> {
  static constexpr std::string_view name = "vrf", noun = "VRF", collection = "vrfs";
  static constexpr ErrorCode not_found = ErrorCode::vrf_not_found;
  using Create = CreateVrf;
  using Update = UpdateVrf;
  using Delete = DeleteVrf;

  static std::string title(const Vrf& vrf) { return "VRF " + vrf.name; }
  static void for_each_field(auto visit) {
    visit(RecordField{"name", &Vrf::name, &Create::name, &Update::name, "name of the VRF",
                      vrf_name_bytes_max, Presence::required});
    visit(RecordField{"description", &Vrf::description, &Create::description, &Update::description,
                      "description of the VRF", description_bytes_max});
  }
};

template <>
struct RecordKind<Network> {
  static constexpr std::string_view name = "network", noun = "network", collection = "networks";
  static constexpr ErrorCode not_found = ErrorCode::network_not_found;

  static std::string title(const Network& network) { return to_string(network.prefix); }
};

template <>
struct RecordKind<Allocation> {
  static constexpr std::string_view name = "allocation", noun = "allocation",
                                    collection = "allocations";
  static constexpr ErrorCode not_found = ErrorCode::allocation_not_found;

  static std::string title(const Allocation& one) { return range_title(one.first, one.last); }
};

template <>
struct RecordKind<Reservation> {
  static constexpr std::string_view name = "reservation", noun = "reservation",
                                    collection = "reservations";
  static constexpr ErrorCode not_found = ErrorCode::reservation_not_found;
  using Create = CreateReservation;
  using Update = UpdateReservation;
  using Delete = DeleteReservation;

  static std::string title(const Reservation& one) { return range_title(one.first, one.last); }
  static void for_each_field(auto visit) {
    visit(RecordField{"start", &Reservation::first, &Create::first, &Update::first,
                      "first address of the reservation"});
    visit(RecordField{"end", &Reservation::last, &Create::last, &Update::last,
                      "last address of the reservation"});
    visit(RecordField{"reason", &Reservation::reason, &Create::reason, &Update::reason,
                      "reason for the reservation", description_bytes_max});
    visit(RecordField{"tags", &Reservation::tags, &Create::tags, &Update::tags,
                      "tags of the reservation"});
    visit(RecordField{"metadata", &Reservation::metadata, &Create::metadata, &Update::metadata,
                      "custom key-value pairs to store with the reservation"});
  }
};

template <>
struct RecordKind<Vlan> {
  static constexpr std::string_view name = "vlan", noun = "VLAN", collection = "vlans";
  static constexpr ErrorCode not_found = ErrorCode::vlan_not_found;
  using Create = CreateVlan;
  using Update = UpdateVlan;
  using Delete = DeleteVlan;

  static std::string title(const Vlan& vlan) { return to_string(vlan.place()); }
  static void for_each_field(auto visit) {
    visit(RecordField{"group", &Vlan::group, &Create::group, &Update::group,
                      "VLAN group or site in which the VID is unique", label_name_bytes_max});
    visit(RecordField{"vid", &Vlan::vid, &Create::vid, &Update::vid, "VLAN ID (IEEE 802.1Q)",
                      vid_max});
    visit(RecordField{"name", &Vlan::name, &Create::name, &Update::name, "name of the VLAN",
                      vlan_name_bytes_max});
    visit(RecordField{"status", &Vlan::status, &Create::status, &Update::status,
                      "status of the VLAN"});
    visit(RecordField{"description", &Vlan::description, &Create::description, &Update::description,
                      "description of the VLAN", description_bytes_max});
    visit(RecordField{"tags", &Vlan::tags, &Create::tags, &Update::tags, "tags of the VLAN"});
    visit(RecordField{"metadata", &Vlan::metadata, &Create::metadata, &Update::metadata,
                      "custom key-value pairs to store with the VLAN"});
  }
};

template <>
struct RecordKind<Label> {
  static constexpr std::string_view name = "label", noun = "label", collection = "labels";
  static constexpr ErrorCode not_found = ErrorCode::label_not_found;
  using Create = CreateLabel;
  using Update = UpdateLabel;
  using Delete = DeleteLabel;

  static std::string title(const Label& label) {
    return std::string(noun_of(label.kind)) + " " + label.name;
  }
  static void for_each_field(auto visit) {
    visit(RecordField{"kind", &Label::kind, &Create::kind, nullptr, "kind of the label", 0U,
                      Presence::required});
    visit(RecordField{"name", &Label::name, &Create::name, &Update::name, "name of the label",
                      label_name_bytes_max, Presence::required});
    visit(RecordField{"slug", &Label::slug, &Create::slug, &Update::slug,
                      "short name for URLs and scripts (default: derived from the name)",
                      slug_bytes_max});
    visit(RecordField{"description", &Label::description, &Create::description,
                      &Update::description, "description of the label", description_bytes_max});
    visit(RecordField{"metadata", &Label::metadata, &Create::metadata, &Update::metadata,
                      "custom key-value pairs to store with the label"});
  }
};

template <>
struct RecordKind<CustomField> {
  static constexpr std::string_view name = "custom_field", noun = "custom field",
                                    collection = "custom_fields";
  static constexpr ErrorCode not_found = ErrorCode::custom_field_not_found;
  using Create = CreateCustomField;
  using Update = UpdateCustomField;
  using Delete = DeleteCustomField;

  static std::string title(const CustomField& field) { return "field " + field.key; }
  static void for_each_field(auto visit) {
    using It = CustomField;
    visit(RecordField{"key", &It::key, &Create::key, nullptr, "metadata key that holds the values",
                      metadata_key_bytes_max, Presence::required});
    visit(RecordField{"kinds", &It::kinds, &Create::kinds, &Update::kinds,
                      "kinds of objects that have the field", 4U, Presence::required});
    visit(RecordField{"type", &It::type, &Create::type, &Update::type, "type of the values"});
    visit(RecordField{"choices", &It::choices, &Create::choices, &Update::choices,
                      "allowed values if the type is choice", field_choices_max});
    visit(RecordField{"required", &It::is_required, &Create::is_required, &Update::is_required,
                      "flag that makes new objects need a value"});
    visit(RecordField{"default", &It::default_value, &Create::default_value, &Update::default_value,
                      "value for new objects that omit the key", metadata_value_bytes_max});
    visit(RecordField{"label", &It::label, &Create::label, &Update::label,
                      "title that forms and tables show instead of the key",
                      field_label_bytes_max});
    visit(RecordField{"description", &It::description, &Create::description, &Update::description,
                      "description of the field", description_bytes_max});
    visit(RecordField{"column", &It::has_column, &Create::has_column, &Update::has_column,
                      "flag that gives the field a column in tables"});
    visit(RecordField{"inherited", &It::is_inherited, &Create::is_inherited, &Update::is_inherited,
                      "flag that passes a network's value on to its hosts and new subnets"});
    visit(RecordField{"loose", &It::is_loose, &Create::is_loose, &Update::is_loose,
                      "flag that makes the NetBox API match a part of a text field, in any case"});
    visit(RecordField{"multiple", &It::is_multiple, &Create::is_multiple, &Update::is_multiple,
                      "flag that makes the NetBox API treat a text field as a list"});
  }
};

// Returns the part of the path in the API, such as "custom-fields".
template <class Record>
std::string collection_in_path() {
  std::string segment(RecordKind<Record>::collection);
  std::ranges::replace(segment, '_', '-');
  return segment;
}

// Satisfied by the record types whose RecordKind has a table of fields.
template <class Record>
concept HasFieldTable = requires {
  typename RecordKind<Record>::Create;
};

}  // namespace ipam
