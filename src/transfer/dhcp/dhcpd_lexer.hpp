// Splits the text of dhcpd.conf or dhcpd.leases into statements. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace transfer::dhcp {

struct Statement {
  struct Word {
    // The text of the word. A string with binary data is converted to hexadecimal, as in
    // "00:01:ff".
    std::string text;
    bool is_quoted = false;
    bool is_binary = false;  // True if the text was converted in that way.
  };
  std::vector<Word> words;
  char end = ';';  // The character that ended the statement: ';', '{' or '}'.
  std::uint64_t line = 1;

  // Returns the word at this index, or "" if there is none.
  std::string_view text(std::size_t index) const;
  // Returns the word in lower case, or "" if it is missing or quoted.
  std::string keyword(std::size_t index) const;
  // Joins the words from `index` on without spaces, because a prefix may have spaces around its
  // "/".
  std::string joined(std::size_t index) const;
};

class DhcpdLexer {
 public:
  // Consumes the text up to the end of the next statement. Returns nullopt if it needs more text,
  // or if the statement is too long.
  std::optional<Statement> next(std::string_view& text);

  bool is_too_long() const;
  bool is_inside_statement() const { return bytes_ > 0; }
  std::uint64_t statement_line() const { return statement_.line; }

 private:
  void end_word();

  Statement statement_;
  std::string word_;
  std::size_t bytes_ = 0;  // The total size of the words in the current statement.
  std::uint64_t line_ = 1;
  bool in_string_ = false;
  bool is_escaped_ = false;
  bool in_comment_ = false;
};

}  // namespace transfer::dhcp
