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

// Metadata, and beside it the fields for which format 8 has no column: [{"rack":"7"},{"name":"…"}].
// Without such fields it is the metadata alone.
struct Extended {
  std::map<std::string, std::string> metadata;
  std::map<std::string, std::string> fields;

  // Returns 0 if the time is missing, and nullopt if it is invalid.
  std::optional<std::int64_t> time(const std::string& name) const;
};
// Collects the fields of an Extended and writes its JSON. Empty strings and the time 0 are omitted.
class ExtendedWriter {
 public:
  void add(std::string_view name, std::string_view text) {
    if (!text.empty()) fields_.emplace(name, text);
  }
  void add_time(std::string_view name, std::int64_t time_ms) {
    if (time_ms != 0) add(name, std::to_string(time_ms));
  }
  // Returns nullopt if there are neither fields nor metadata.
  std::optional<std::string> json(const std::map<std::string, std::string>& metadata) const;

 private:
  std::map<std::string, std::string> fields_;
};
std::optional<Extended> extended_from_json(std::string_view text);

}  // namespace state
