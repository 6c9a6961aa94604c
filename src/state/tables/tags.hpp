// Tags as one column of text, a JSON array of strings, and metadata as another, a JSON object of
// strings: so a user who opens the file with sqlite3 can read them and json_each() works on them.
// Only what to_json() writes is read back.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace state {

std::string to_json(const std::vector<std::string>& tags);
std::optional<std::vector<std::string>> tags_from_json(std::string_view text);
std::string map_to_json(const std::map<std::string, std::string>& texts);
std::optional<std::map<std::string, std::string>> map_from_json(std::string_view text);

// Metadata, and beside it the fields for which format 8 has no column: [{"rack":"7"},{"name":"…"}].
// Without such fields it is the metadata alone.
struct Extended {
  std::map<std::string, std::string> metadata;
  std::map<std::string, std::string> fields;

  bool empty() const { return metadata.empty() && fields.empty(); }
  // A time is stored as its milliseconds, and 0 is left out. Reading an invalid one gives nullopt.
  void set_time(const std::string& name, std::int64_t time);
  std::optional<std::int64_t> time(const std::string& name) const;
};
std::string extended_to_json(const Extended& value);
std::optional<Extended> extended_from_json(std::string_view text);

}  // namespace state
