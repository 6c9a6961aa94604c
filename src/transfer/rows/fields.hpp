// The fields of one record as texts by name, whatever the format, into a row. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

struct Field {
  std::string name;   // as field_of() gives it; "" for one that is only kept; metadata.KEY
  std::string value;
  std::string label;  // what the file calls it, for errors and for metadata; "": the name
  bool clears = false;  // empty, and empties what is there
  bool is_verbatim = false;  // The value is exact, even if it looks like a placeholder.
};

// Returns the field that gives these hints to the row of its record.
Field hints_field(const ipam::RowHints& hints);

// Returns the field that marks a record as written by a program at an unknown time.
Field unknown_revision_field();

// Returns the field that becomes an entry of Row::column_values.
Field column_value_field(std::string_view key, std::string value);

// What a record gives. Every value of it is in the object, in `errors` or in `ignored`.
struct Reading {
  std::optional<Object> object;      // none: see errors, or it is all ignored
  std::vector<std::string> resets;   // of Row
  ipam::RowHints hints;              // of Row
  std::vector<std::string> errors;   // all that is wrong with it, each with the name of its column
  std::vector<std::string> ignored;  // kinds of Ignored, one for each value
  std::optional<ipam::NetboxId> netbox_id = {};
  ipam::Metadata column_values = {};  // of Row
  std::map<std::string, std::size_t> error_of_field = {};  // the index of its last error
};

// `type` is vrf, network, allocation, reservation, vlan or label, and it is inferred if it is
// missing. `ip` and `start` may be ranges, and `mask` gives the length of `cidr` or `ip`. A value
// without a field becomes metadata. Empty values are ignored unless they are in metadata or clear.
Reading object_of(std::vector<Field> fields);

// Returns the metadata that object_of() makes of fields that have only a label. Labels such as
// "Location" also set the documented keys. `of_host` gets a host's hints, and is nullptr for a
// network.
ipam::Metadata metadata_of_fields(std::vector<Field> fields, ipam::RowHints* of_host,
                                  Findings& findings);

// Parses a VID, also in the form "120.0" that spreadsheets write.
std::optional<std::uint32_t> read_vid(std::string_view text);

// Marks the free texts of a record that ipam has exported as verbatim.
void mark_verbatim(std::vector<Field>& fields);

// Where Findings say so, each field that is empty empties what is there.
void clear_empty(std::vector<Field>& fields, const Findings& findings);

// The same as findings of a file.
void add_object(std::vector<Field> fields, std::uint64_t position, Findings& findings);
void add_reading(Reading reading, std::uint64_t position, Findings& findings);

// Returns vrf, network, allocation or reservation for a word in the field `type`, or "".
std::string_view row_type_named(std::string_view text);

// "10.0.0.1, 10.0.0.2": the first is the gateway of a network, where it is an address.
void add_routers(std::string_view routers, std::vector<Field>& fields);

}  // namespace transfer
