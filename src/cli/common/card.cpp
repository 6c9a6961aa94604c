#include "cli/common/card.hpp"
#include "cli/common/wrapping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace cli {
namespace {

// A longer title, such as a metadata key, does not push the other values to the right.
constexpr std::size_t card_title_width_max = 24;
constexpr std::size_t card_gap = 2;

}  // namespace

void Card::alert(std::string text, Tone tone) {
  if (!text.empty()) alerts_.push_back({"", std::move(text), tone});
}

void Card::fact(std::string title, std::string value, Tone tone) {
  if (value.empty()) return;
  if (parts_.empty() || !std::holds_alternative<Facts>(parts_.back())) gap();
  std::get<Facts>(parts_.back()).push_back({std::move(title), std::move(value), tone});
}

void Card::gap() { parts_.emplace_back(Facts()); }

void Card::table(std::string title, std::vector<Column> columns, boost::json::array rows) {
  if (rows.empty()) return;
  parts_.emplace_back(
      Table{std::move(title), without_empty_columns(std::move(columns)), std::move(rows)});
}

void Card::note(std::string text, std::string command) {
  if (!text.empty()) parts_.emplace_back(Note{std::move(text), std::move(command)});
}

std::string Card::render(const Canvas& canvas) const {
  std::string out = render_heading(canvas);
  for (const Fact& one : alerts_) out += wrapped("", one.value, card_gap, canvas, one.tone);
  for (const auto& part : parts_) {
    const std::string text =
        std::visit([&canvas](const auto& one) { return render_part(one, canvas); }, part);
    if (!text.empty()) out += '\n' + text;
  }
  return out;
}

std::string Card::render_heading(const Canvas& canvas) const {
  const std::string subject = paint(printable(heading_.subject, canvas), Tone::strong, canvas);
  const std::string id = heading_.id.empty() ? "" : "(" + printable(heading_.id, canvas) + ")";
  const std::string state = printable(heading_.state, canvas);
  const std::string end =
      joined({paint(state, tone_of_state(state), canvas), paint(id, Tone::quiet, canvas)}, " ");
  const std::string line = joined({subject, printable(heading_.name, canvas), end}, "  ");
  const bool fits = canvas.width == 0 || width_of(line, canvas) <= canvas.width;
  if (fits && !heading_.name.contains('\n')) return line + '\n';
  // The state stays in the first line, so a long name moves to the second.
  std::string first = joined({subject, end}, "  ");
  if (canvas.width > 0 && width_of(first, canvas) > canvas.width)
    first = wrapped_value("", heading_.subject, card_gap, canvas, Tone::strong) + end;
  if (!first.ends_with('\n')) first += '\n';
  if (heading_.name.empty()) return first;
  return first + wrapped_value("", heading_.name, canvas.width == 0 ? 0 : card_gap, canvas);
}

std::string Card::render_part(const Facts& facts, const Canvas& canvas) {
  std::size_t column = 0;
  for (const Fact& one : facts) {
    const std::size_t width = width_of(printable(one.title, canvas), canvas);
    if (width <= card_title_width_max) column = std::max(column, width);
  }
  column += card_gap;
  std::string out;
  for (const Fact& one : facts) {
    std::string title = paint(printable(one.title, canvas), Tone::quiet, canvas);
    const std::size_t used = width_of(title, canvas);
    const std::size_t start = std::max(column, used + card_gap);
    title.append(start - used, ' ');
    // A long word, such as a URL or a secret, gets a line of its own if it fits only there.
    const std::string word = one.value.substr(0, one.value.find_first_of(" \n"));
    if (canvas.width == 0 || start + width_of(printable(word, canvas), canvas) <= canvas.width) {
      out += wrapped_value(std::move(title), one.value, column, canvas, one.tone);
    } else {
      out += wrapped_value("", one.title, 0, canvas, Tone::quiet);
      out += wrapped_value(std::string(card_gap, ' '), one.value, card_gap, canvas, one.tone);
    }
  }
  return out;
}

std::string Card::render_part(const Table& table, const Canvas& canvas) {
  const std::string rows = render_table(table.columns, table.rows, canvas);
  return table.title.empty() ? rows : wrapped("", table.title, 0, canvas) + rows;
}

std::string Card::render_part(const Note& note, const Canvas& canvas) {
  const std::string text = wrapped("", note.text, 0, canvas);
  if (note.command.empty()) return text;
  return fmt::format("{}  {}\n", text, printable(note.command, canvas));
}

std::string joined(const std::vector<std::string>& texts, std::string_view separator) {
  std::string out;
  for (const std::string& text : texts) {
    if (!out.empty() && !text.empty()) out += separator;
    out += text;
  }
  return out;
}

std::string prefixed(std::string_view word, std::string_view value) {
  return value.empty() ? "" : fmt::format("{} {}", word, value);
}

}  // namespace cli
