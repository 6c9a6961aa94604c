// The view of one object for people. A command says what to show, and render() lays it out:
//
//   10.10.20.11  printer-01  allocated (alloc-51)       the heading
//   Conflict: 02:00:00:00:00:01 also responded today.   what needs attention
//
//   Network  10.10.20.0/24 Office                       groups of facts, and tables
//
// Every text may come from a user. Whatever is empty is left out. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/common/output.hpp"

namespace cli {

class Card {
 public:
  struct Heading {
    std::string subject;  // What the object is, such as an address or "VLAN 20".
    std::string name = {};
    std::string state = {};
    std::string id = {};
  };
  explicit Card(Heading heading) : heading_(std::move(heading)) {}

  // Adds a sentence directly below the heading, whenever it is called.
  void alert(std::string text, Tone tone = Tone::warning);
  // Adds a fact to the current group. A long value is wrapped between its words.
  void fact(std::string title, std::string value, Tone tone = Tone::plain);
  // Begins a new group of facts.
  void gap();
  // Adds a table without its empty columns. The title may be empty.
  void table(std::string title, std::vector<Column> columns, boost::json::array rows);
  // Adds a paragraph. A `command` follows on an indented line, which is never wrapped.
  void note(std::string text, std::string command = "");

  std::string render(const Canvas& canvas) const;

 private:
  struct Fact {
    std::string title;
    std::string value;
    Tone tone;
  };
  struct Table {
    std::string title;
    std::vector<Column> columns;
    boost::json::array rows;
  };
  struct Note {
    std::string text;
    std::string command;
  };
  using Facts = std::vector<Fact>;

  std::string render_heading(const Canvas& canvas) const;
  static std::string render_part(const Facts& facts, const Canvas& canvas);
  static std::string render_part(const Table& table, const Canvas& canvas);
  static std::string render_part(const Note& note, const Canvas& canvas);

  Heading heading_;
  Facts alerts_;  // They have no titles.
  std::vector<std::variant<Facts, Table, Note>> parts_;
};

// Joins the texts that are not empty.
std::string joined(const std::vector<std::string>& texts, std::string_view separator = ", ");
// Returns "gateway 10.0.0.1" for "gateway" and that value, and nothing if the value is empty.
std::string prefixed(std::string_view word, std::string_view value);

}  // namespace cli
