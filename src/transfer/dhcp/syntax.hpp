// Small pieces of syntax that the readers in this folder share. This code does no I/O.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/format_reader.hpp"

namespace transfer::dhcp {

// Returns true if `text` is not empty and has only characters from `characters`.
bool consists_of(std::string_view text, std::string_view characters);
bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes);
// Appends `more` to `text`. The separator is inserted only if neither string is empty.
void append(std::string& text, std::string_view separator, std::string_view more);

// Returns whether the word is written like the name of a setting.
bool is_keyword(std::string_view word);
// Returns the name of a setting for use in a report. If `word` does not look like a setting name, a
// placeholder is returned, because the word could be part of a secret.
std::string setting_name(std::string_view word);

// Returns the trimmed lines of a file's beginning that are neither empty nor comments.
std::vector<std::string_view> content_lines(std::string_view head);
// Scores a file whose beginning has only comments, as default configuration files do. The file
// matches if the comments contain one of the `examples`.
Match match_comments(std::string_view head, std::initializer_list<std::string_view> examples);

// Wraps a parser, whose constructor needs a reference to the findings, as a FormatReader.
template <class Parser>
class ParserReader final : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) override { parser(findings).feed(text); }
  void finish(Findings& findings) override { parser(findings).finish(); }

 private:
  Parser& parser(Findings& findings) { return parser_ ? *parser_ : parser_.emplace(findings); }

  std::optional<Parser> parser_;
};

}  // namespace transfer::dhcp
