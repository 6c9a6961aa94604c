// Converts between a list of tags and the single string that a table cell or a metadata value can
// hold. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// Joins the tags with semicolons. Returns a JSON array instead if split_tags() could not restore
// the tags from the joined string.
std::string join_tags(const std::vector<std::string>& tags);

// Parses a JSON array, or a list that is separated by semicolons or commas.
std::vector<std::string> split_tags(std::string_view text);

// Appends the tag unless it is empty or already in the list. Returns false once the list has more
// tags than an object may have. The row will be refused then, so the caller can stop.
bool add_tag(std::vector<std::string>& tags, std::string_view tag);

}  // namespace transfer
