// Reads and writes the definition of a custom field as JSON. Other formats have only the values.
// This code does no I/O.
#pragma once

#include <boost/json/object.hpp>
#include <expected>
#include <string>
#include <string_view>

#include "ipam/model/catalog/custom_field.hpp"

namespace transfer {

inline constexpr std::string_view field_row_start = R"({"type":"field")";

// The result has no line break.
std::string field_row_text(const ipam::CustomField& field);
bool is_field_row(const boost::json::object& row);
// Also reads an element of GET /custom-fields. This checks only the JSON types of the members.
std::expected<ipam::CustomField, std::string> read_definition(const boost::json::object& row);

}  // namespace transfer
