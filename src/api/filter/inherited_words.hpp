// A word of a filter or of a broad search also matches the site and the tenant that an object
// inherits from its network. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "api/filter/clue.hpp"
#include "api/filter/matching.hpp"
#include "api/filter/object_fields.hpp"

namespace api {

inline bool inherits_word(const Subject& subject, const TextMatch& word) {
  const auto is_in = [&](std::string_view key) {
    const FieldValue value = object_fields::inherited(subject, std::string(key));
    const auto* const text = std::get_if<std::string_view>(&value);
    return text != nullptr && word.in(*text);
  };
  return is_in(ipam::site_key) || is_in(ipam::tenant_key);
}

// Returns a clue to the allocations that have the word or inherit it.
inline Clue clue_with_inherited(const TextMatch& word) {
  const auto passes_on = [word](const ipam::Network& network) {
    return inherits_word(Subject{&network, &network}, word);
  };
  return Clue::any_of({word.clue(), Clue::of_network(passes_on)});
}

}  // namespace api
