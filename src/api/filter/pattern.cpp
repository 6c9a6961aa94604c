#include "api/filter/pattern.hpp"

#include <algorithm>
#include <string>

#include "api/core/steps/step_work.hpp"
#include "api/filter/folded_search.hpp"
#include "base/ascii.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace api {

std::optional<TextPattern> TextPattern::parse(std::string_view text) {
  TextPattern pattern;
  const std::string folded = base::fold_case(text);
  for (std::string_view rest = folded; !rest.empty();) {
    const char32_t c = base::take_code_point(rest);
    if (c == '*') pattern.stars_.set(pattern.end_);
    else if (c == '?') pattern.question_marks_.set(pattern.end_++);
    else pattern.literals_[c].set(pattern.end_++);
    if (pattern.end_ > pattern_characters_max) return std::nullopt;
  }
  for (const std::string_view part : base::split(folded, "*?"))
    if (!part.empty()) pattern.parts_.emplace_back(part);
  pattern.is_one_part_ = pattern.parts_.size() == 1 && pattern.question_marks_.none() &&
                         folded.starts_with('*') && folded.ends_with('*');
  return pattern;
}

TextPattern::Positions TextPattern::after_literal(const Positions& reached, char32_t folded) const {
  const auto found = literals_.find(folded);
  return found != literals_.end() ? (reached & found->second) << 1 : Positions();
}

bool TextPattern::matches(std::string_view text) const {
  for (const std::string& part : parts_)
    if (!has_folded(text, part)) return false;
  // Outside ASCII, a part could end in the middle of a folded character.
  if (is_one_part_ && std::ranges::all_of(text, [](char c) { return (c & 0x80) == 0; }))
    return true;
  count_work(text.size() * decoded_byte_work);
  Positions reached(1);
  while (!text.empty() && reached.any()) {
    const std::string_view before = text;
    Positions next = reached;
    if (base::take_code_point(text) < 0x80) {
      next = after_literal(next, static_cast<unsigned char>(base::lower_case(before.front())));
    } else {
      // Each character is folded separately, so that both ? and ss match ß.
      const std::string folded = base::fold_case(before.substr(0, before.size() - text.size()));
      for (std::string_view rest = folded; !rest.empty();)
        next = after_literal(next, base::take_code_point(rest));
    }
    reached = next | ((reached & question_marks_) << 1) | (reached & stars_);
  }
  return reached.test(end_);
}

}  // namespace api
