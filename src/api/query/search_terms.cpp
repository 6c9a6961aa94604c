#include "api/query/search_terms.hpp"

#include <array>
#include <optional>
#include <string>

#include "api/filter/filter_parameters.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

struct SearchWord {
  std::string text;                        // without its quotes
  std::size_t equals = std::string::npos;  // the position of the first equals sign outside quotes
};

std::vector<SearchWord> split_search(std::string_view text) {
  std::vector<SearchWord> words(1);
  bool is_quoted = false;
  for (const char c : text) {
    SearchWord& word = words.back();
    if (c == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && (c == ' ' || c == '\t')) {
      if (!word.text.empty()) words.emplace_back();
    } else {
      if (c == '=' && !is_quoted) word.equals = std::min(word.equals, word.text.size());
      word.text += c;
    }
  }
  if (words.back().text.empty()) words.pop_back();
  return words;
}

// Converts pairs of words such as `VLAN 120` or `site London` into `key=value` terms.
std::vector<SearchWord> with_spoken_terms(const std::vector<SearchWord>& words) {
  constexpr std::array<std::string_view, 4> keys = {"site", "tenant", "role", "tag"};
  std::vector<SearchWord> joined;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string key = base::fold_case(words[i].text);
    const bool has_value = i + 1 < words.size() && words[i + 1].equals == std::string::npos;
    if (has_value && (key == ipam::vlan_key ? ipam::parse_vid(words[i + 1].text).has_value()
                                            : std::ranges::count(keys, key) > 0))
      joined.push_back({key + "=" + words[++i].text, key.size()});
    else
      joined.push_back(words[i]);
  }
  return joined;
}

// Adds the conditions of the terms to the filter. Returns false if a value is invalid.
bool add_search_terms(Filter& filter, const Query::Pairs& terms, bool is_broad, bool is_negated) {
  const auto read = read_filter(terms);
  if (!read) return false;
  for (Condition condition : read->conditions()) {
    condition.is_negated = is_negated;
    const auto is_text = [](const auto& value) {
      return std::holds_alternative<std::string>(value);
    };
    if (is_broad && condition.comparison == Comparison::equal &&
        std::ranges::all_of(condition.any_of, is_text)) {
      condition.comparison = Comparison::equal_folded;
      for (FilterValue& value : condition.any_of)
        value = base::fold_case(std::get<std::string>(value));
    }
    filter.add(std::move(condition));
  }
  return true;
}

std::optional<SearchTerms::Meaning> meaning_of(const std::vector<SearchWord>& words,
                                               bool is_broad) {
  SearchTerms::Meaning meaning;
  Query::Pairs required;
  Query::Pairs excluded;
  for (const SearchWord& word : words) {
    const bool is_term = word.equals > 0 && word.equals < word.text.size() - 1;
    std::string key = is_term ? word.text.substr(0, word.equals) : "";
    const std::string value = is_term ? word.text.substr(word.equals + 1) : word.text;
    const bool is_negated = is_broad && key.size() > 1 && key.ends_with('!');
    if (is_negated) key.pop_back();
    if (is_broad && is_filter_name(base::fold_case(key)) && !metadata_key_of(key))
      key = base::fold_case(key);
    if (key.empty() && words.size() > 1 && ipam::parse_prefix(value))
      required.emplace_back("within", value);
    else if (key.empty() || (key == "q" && !is_negated))
      meaning.words.emplace_back(value);
    else
      (is_negated ? excluded : required).emplace_back(filter_name_of_term(key, value), value);
  }
  if (!add_search_terms(meaning.filter, required, is_broad, false) ||
      !add_search_terms(meaning.filter, excluded, is_broad, true))
    return std::nullopt;
  return meaning;
}

}  // namespace

SearchTerms::SearchTerms(std::string_view text, bool is_broad) : whole_(text) {
  const std::vector<SearchWord> words = split_search(text);
  if (words.empty()) return;
  auto literal = meaning_of(words, is_broad);
  if (literal && (!literal->filter.is_empty() || words.front().text != text))
    meanings_.push_back(*std::move(literal));
  const std::vector<SearchWord> joined = with_spoken_terms(words);
  if (joined.size() == words.size()) return;
  if (auto spoken = meaning_of(joined, is_broad)) meanings_.push_back(*std::move(spoken));
}

}  // namespace api
