// Parses Kea's dialect of JSON. The dialect allows comments, extra commas, numbers such as .5, and
// the directive <?include "file"?>. Boost.JSON is not used, because it keeps no line numbers and
// drops repeated keys. Error messages never quote the text, because it contains passwords. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/dhcp/includes.hpp"

namespace transfer::dhcp {

struct KeaNode {
  // `literal` is a number or a boolean. `null` also stands for an include that was not read.
  enum class Kind : std::uint8_t { null, literal, string, list, map };
  Kind kind = Kind::null;
  std::uint32_t line = 0;
  const std::string* source = nullptr;
  std::string key = {};  // The node's key, if its parent is a map.
  std::string text = {};
  std::vector<const KeaNode*> children = {};

  // Returns the text of the last member with this key, or "".
  std::string text_of(std::string_view member) const;
};

class KeaParser {
 public:
  KeaParser(Findings& findings, Includes& includes) : findings_(findings), includes_(includes) {}

  // Returns a list node with the values in the text. The node lives as long as the parser. A syntax
  // error is reported to the findings and stops the import.
  const KeaNode& parse(std::string_view text);

 private:
  void read_file(std::string_view text);
  // Each of these returns the number of bytes that it has read from the beginning of the text.
  std::size_t read_token(std::string_view text, std::uint32_t line);
  std::size_t read_include(std::string_view text, std::uint32_t line);
  std::size_t read_string(std::string_view text, std::uint32_t line);
  std::size_t fail(std::uint32_t line, std::string_view problem);
  void add_value(KeaNode::Kind kind, std::string text, std::uint32_t line);

  enum class Expected : std::uint8_t { key, colon, value };

  Findings& findings_;
  Includes& includes_;
  std::deque<KeaNode> nodes_;
  std::vector<KeaNode*> open_;  // The lists and maps that are still open, outermost first.
  std::set<std::string> sources_;
  const std::string* source_ = nullptr;
  std::string key_;
  Expected expected_ = Expected::value;
};

// Returns the length of the white space or comment at the beginning of the text, or 0.
std::size_t kea_blank_bytes(std::string_view text);

// Kea's strings are bytes, and Kea prints each byte above 127 as \u00XX. This function replaces
// those escapes in JSON text with their bytes, so the result may not be valid UTF-8.
std::string with_kea_bytes(std::string_view json);

}  // namespace transfer::dhcp
