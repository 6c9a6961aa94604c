#include "api/filter/filter_syntax.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "api/core/problems.hpp"
#include "api/core/query.hpp"
#include "api/core/text.hpp"
#include "api/filter/filter_keys.hpp"
#include "base/unicode.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace api {
namespace {

constexpr std::array<std::string_view, 8> filter_operators = {"=", "!=", "~", "!~",
                                                              "<", "<=", ">", ">="};

// Returns true if the parts end with the name of a field. If a space follows that name, one must
// also begin `rest`, the text after the tilde, so that `owner ~bob` remains two words.
bool expects_pattern(const FilterTerms& parts, std::string_view rest, const IsField& is_field) {
  auto name = parts.rbegin();
  if (rest.starts_with(' '))
    while (name + 1 != parts.rend() && name->is_word() && name->value.empty()) ++name;
  return name->is_word() &&
         (find_filter_key(name->value) != nullptr || metadata_key_of(name->value) ||
          (is_field && is_field(name->value)));
}

// Returns the operator with which the text begins, if any. It includes misspellings such as `=>`,
// so that they can be refused.
std::string_view leading_operator(std::string_view text, const FilterTerms& before,
                                  bool only_equals, const IsField& is_field) {
  if (only_equals) return text.substr(0, text.starts_with('=') ? 1 : 0);
  const std::string_view signs = text.substr(0, text.find_first_not_of("=!<>~"));
  if ((signs == "~" || signs == "!~") &&
      expects_pattern(before, text.substr(signs.size()), is_field))
    return signs;
  return signs.find_first_of("=<>") != std::string_view::npos ? signs : std::string_view();
}

// Splits the text at spaces outside quotes, and each part at its first operator outside quotes.
FilterTerms split_filter_parts(std::string_view text, bool only_equals, const IsField& is_field) {
  FilterTerms parts(1);
  bool is_in_quotes = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    FilterTerm& part = parts.back();
    const std::string_view operation =
        is_in_quotes || !part.is_word()
            ? ""
            : leading_operator(text.substr(at), parts, only_equals, is_field);
    if (text[at] == '"') {
      is_in_quotes = !is_in_quotes;
      part.is_quoted = true;
    } else if (!is_in_quotes && (text[at] == ' ' || text[at] == '\t')) {
      parts.emplace_back();
    } else if (!operation.empty()) {
      part = {.key = part.value, .operation = std::string(operation)};
      at += operation.size() - 1;
    } else {
      part.value += text[at];
    }
  }
  std::erase_if(parts, [only_equals](const FilterTerm& part) {
    return part.is_word() && part.value.empty() && (only_equals || !part.is_quoted);
  });
  return parts;
}

}  // namespace

std::expected<FilterTerms, std::string> split_filter(std::string_view text,
                                                     const IsField& is_field) {
  if (std::ranges::count(text, '"') % 2 != 0)
    return std::unexpected(std::string("the filter lacks a closing quote"));
  FilterTerms terms;
  bool awaits_value = false;
  for (FilterTerm& part : split_filter_parts(text, false, is_field)) {
    if (part.is_word() && std::exchange(awaits_value, false)) {
      terms.back().value = part.value;
      terms.back().is_quoted = part.is_quoted;
      continue;
    }
    if (!part.is_word()) {
      if (!std::ranges::contains(filter_operators, part.operation))
        return std::unexpected(
            fmt::format("{} is not an operator. Use =, !=, ~, !~, <, <=, > or >=",
                        api::quoted(part.operation)));
      // In `site= printer`, the value is empty. Elsewhere, spaces may surround an operator.
      awaits_value =
          part.value.empty() && !part.is_quoted && (part.key.empty() || part.operation != "=");
      if (part.key.empty() && !terms.empty() && terms.back().is_word()) {
        part.key = terms.back().value;
        terms.pop_back();
      }
      if (part.key.empty())
        return std::unexpected(
            fmt::format("{} needs the name of a field before it", part.operation));
    }
    terms.push_back(std::move(part));
  }
  return terms;
}

std::string filter_text_of(const FilterTerms& terms) {
  const auto written = [](const std::string& part, bool is_quoted) {
    const bool is_plain = !is_quoted && part.find_first_of(" \t=!<>~") == std::string::npos;
    return is_plain ? part : fmt::format("\"{}\"", part);
  };
  std::string text;
  for (const FilterTerm& term : terms)
    text += fmt::format("{}{}{}{}", text.empty() ? "" : " ", written(term.key, false),
                        term.operation, written(term.value, term.is_quoted || term.value.empty()));
  return text;
}

FilterTerms split_exact_search(std::string_view text) {
  FilterTerms terms = split_filter_parts(text, true, {});
  for (FilterTerm& term : terms)
    if (!term.is_word() && (term.key.empty() || term.value.empty()))
      term = {.value = term.key + term.operation + term.value};
  return terms;
}

FilterTerms with_spoken_terms(const FilterTerms& terms) {
  constexpr std::array<std::string_view, 4> keys = {"site", "tenant", "role", "tag"};
  FilterTerms joined;
  for (std::size_t i = 0; i < terms.size(); ++i) {
    const std::string key = base::fold_case(terms[i].value);
    const bool is_pair = terms[i].is_word() && i + 1 < terms.size() && terms[i + 1].is_word();
    if (is_pair && (key == ipam::vlan_key ? ipam::parse_vid(terms[i + 1].value).has_value()
                                          : std::ranges::contains(keys, key)))
      joined.push_back({key, "=", terms[++i].value, true});
    else
      joined.push_back(terms[i]);
  }
  return joined;
}

}  // namespace api
