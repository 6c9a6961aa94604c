#include "api/query/search_terms.hpp"

#include <string>

#include "api/filter/filter_parameters.hpp"

namespace api {
namespace {

struct SearchWord {
  std::string text;                        // without its quotes
  std::size_t equals = std::string::npos;  // the first equals sign outside quotes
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

}  // namespace

SearchTerms::SearchTerms(std::string_view text) : whole_(text) {
  const std::vector<SearchWord> words = split_search(text);
  Query::Pairs pairs;
  for (const SearchWord& word : words) {
    const bool is_term = word.equals > 0 && word.equals < word.text.size() - 1;
    const std::string name = is_term ? word.text.substr(0, word.equals) : "";
    const std::string value = is_term ? word.text.substr(word.equals + 1) : word.text;
    if (name.empty() && words.size() > 1 && ipam::parse_prefix(value))
      pairs.emplace_back("within", value);
    else if (name.empty() || name == "q")
      words_.emplace_back(value);
    else
      pairs.emplace_back(is_filter_name(name) ? name : "metadata." + name, value);
  }
  if (words.empty() || (pairs.empty() && words.front().text == text)) return;
  if (auto filter = read_filter(pairs)) filter_ = *std::move(filter);
}

}  // namespace api
