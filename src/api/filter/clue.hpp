// A clue is something that is true of every allocation that matches a filter, and that the text
// index can test cheaply. It may be true of other allocations too, so the filter still decides.
// This code does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/filter/condition.hpp"
#include "ipam/index/texts/text_block.hpp"

namespace api {

// One of the allocation's strings passes a test.
struct TextClue {
  std::function<bool(std::string_view)> test;
  // Without a place, all strings and the addresses are tested.
  std::optional<ipam::TextPlace> place = {};
  std::string key = {};
  bool holds_if_missing = false;  // The clue also holds if the place has no string.
  ipam::TextSource source = ipam::TextSource::own;
  // Every string that passes the test must satisfy these two.
  ipam::Needle needle = {};
  std::optional<ipam::NumberSearch> numbers = {};
  std::optional<ipam::HostTest> hosts = {};  // Every matching allocation passes this test.
};

// The default clue is true of everything.
struct Clue {
  enum class Kind : std::uint8_t { all, any, text, network };

  static Clue all_of(std::vector<Clue> parts);
  static Clue any_of(std::vector<Clue> parts);
  static Clue of_text(TextClue text);
  static Clue of_network(std::function<bool(const ipam::Network&)> test);
  // One of the allocation's strings or addresses contains this case-folded part.
  static Clue of_part(std::string_view part);
  // REQUIRES: the condition is resolved.
  static Clue of_condition(const Condition& condition);
  // Covers the conditions that the network of a host decides or narrows, such as `vrf` and
  // `within`. Other indexes serve them better, so of_condition() leaves them out.
  static Clue of_places(std::span<const Condition> conditions);

  bool is_empty() const { return kind == Kind::all && parts.empty(); }

  Kind kind = Kind::all;
  std::vector<Clue> parts = {};
  TextClue text = {};
  std::function<bool(const ipam::Network&)> network_test = {};
};

// Returns a predicate from which Clue::of_condition() can take the clue.
Predicate with_clue(Predicate predicate, Clue clue);

}  // namespace api
