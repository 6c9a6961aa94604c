// The rules for untidy text and duplicate names that the imports from NetBox and phpIPAM share.
// They refuse no object, because its addresses would then stay free. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/row.hpp"

namespace transfer {

// Replaces the control characters that ipam refuses with spaces, and returns whether it found any.
bool blank_control_characters(std::string& text);

// Collects the values of one object that do not fit their fields.
class Overflow {
 public:
  void add(std::string_view field, const std::string& value);
  // Adds a metadata entry. The value overflows if it is too long, or if its key has another value.
  void keep(ipam::Metadata& metadata, std::string_view key, const std::string& value);
  // Returns as much of a description as fits.
  std::string fit_description(std::string text);
  // Appends the values to `comments`, which is null if the object has none. Returns the fields
  // whose text is still incomplete.
  std::vector<std::string> move_into(std::string* comments);

 private:
  std::map<std::string, std::string> values_;
};

std::string incomplete_text_warning(std::string_view object,
                                    const std::vector<std::string>& fields);

// The names of one kind of object that ipam identifies by name, although the source does not.
class UniqueNames {
 public:
  bool contains(std::string_view name) const;
  // Returns the name, with the ID appended if it is empty or taken. Add the oldest object first, so
  // that a later import gives the same names.
  std::string add(std::string name, std::uint64_t id);

 private:
  std::set<std::string> names_;  // in lower case
};

std::string changed_name_warning(std::string_view given, std::string_view name);
std::string unknown_status_warning(std::string_view status);

// Makes a range a DHCP pool if it has the tag of one in another letter case, such as "DHCP".
void recognize_dhcp_tag(ReservationRow& range);

}  // namespace transfer
