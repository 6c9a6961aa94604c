#include "syncer/notify/batch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json.hpp>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "client/json.hpp"

namespace syncer::notify {
namespace {

constexpr std::string_view zero_width_space = "\xe2\x80\x8b";

std::string_view item_text(const Event& event, std::string_view key) {
  return client::view_of(client::member(event.item, key));
}

// Returns the event's "details" field, or the name of the affected object if there are no details.
// The server omits the details if the API token is limited to certain VRFs.
std::string description_of(const Event& event) {
  std::string text;
  for (const std::string_view key : {"details", "name", "resource"})
    if (text.empty()) text = item_text(event, key);
  if (item_text(event, "action") == "gap_end")
    text += ". The database was restored or recovered, so some earlier changes may no longer exist";
  if (const std::string_view message = item_text(event, "message"); !message.empty())
    text += fmt::format(" (message: {})", message);
  return as_one_line(
      fmt::format("{} by {}: {}", item_text(event, "action"), item_text(event, "user"), text));
}

// Returns whether a zero-width space must follow `c` to keep a chat program from creating a mention
// or a link. Chat programs do that for "@name", "#name", "<...>", "[...](...)", URLs and domain
// names. The dots and colons in IP addresses get no space, so that addresses can be copied.
bool begins_markup(char32_t c, std::string_view rest) {
  if (rest.empty() || rest.front() == ' ') return false;
  if (c == '.') return !base::is_digit(rest.front()) && rest.front() != '.';
  if (c == ':') return rest.starts_with("//");
  return c == '@' || c == '#' || c == '<' || c == ']';
}

std::string escape_for_chat(std::string_view text, Format format) {
  std::string escaped;
  std::size_t backslash_count = 0;  // Counts the escape characters that JSON encoding adds later.
  while (!text.empty() && escaped.size() + backslash_count < chat_line_bytes_max) {
    const char32_t c = base::take_code_point(text);
    if (format == Format::slack && (c == '&' || c == '<' || c == '>'))
      escaped += c == '&' ? "&amp;" : (c == '<' ? "&lt;" : "&gt;");
    else
      base::append_utf8(escaped, c);
    if (begins_markup(c, text)) escaped += zero_width_space;
    if (c == '"' || c == '\\') ++backslash_count;
  }
  return text.empty() ? escaped : escaped + "...";
}

std::string line_of(const Event& event, Format format) {
  const std::string_view timestamp = item_text(event, "timestamp");
  if (format == Format::text)
    return fmt::format("{} {} {}", timestamp, event.id, description_of(event));
  if (is_chat(format))
    return fmt::format("{} {}", timestamp, escape_for_chat(description_of(event), format));
  return fmt::format(R"({{"type":{},"timestamp":"{}","data":{}}})",
                     boost::json::serialize(client::member(event.item, "action")), timestamp,
                     boost::json::serialize(event.item));
}

// Builds a message for Microsoft Teams. A TextRun is used because, unlike a TextBlock, it does not
// interpret Markdown.
boost::json::object adaptive_card_message(const std::vector<std::string>& lines) {
  const auto list_of = [](boost::json::object element) {
    boost::json::array list;
    list.emplace_back(std::move(element));
    return list;
  };
  boost::json::array blocks;
  for (const std::string& line : lines)
    blocks.emplace_back(boost::json::object{
        {"type", "RichTextBlock"}, {"inlines", list_of({{"type", "TextRun"}, {"text", line}})}});
  const boost::json::object card{{"$schema", "http://adaptivecards.io/schemas/adaptive-card.json"},
                                 {"type", "AdaptiveCard"},
                                 {"version", "1.2"},
                                 {"body", blocks}};
  return {{"type", "message"},
          {"attachments", list_of({{"contentType", "application/vnd.microsoft.card.adaptive"},
                                   {"content", card}})}};
}

}  // namespace

std::string as_one_line(std::string_view text) {
  std::string line;
  while (!text.empty()) {
    const char32_t c = base::take_code_point(text);
    const bool is_control = c < 0x20 || (c >= 0x7f && c < 0xa0);
    const bool changes_layout = (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
    base::append_utf8(line, is_control || changes_layout ? U' ' : c);
  }
  return line;
}

void Batch::add(const Event& event) {
  if (count_++ == 0) {
    first_id_ = event.id;
    first_time_ = event.time;
  }
  last_id_ = event.id;
  last_cursor_ = event.cursor;
  if (is_chat(format_) && lines_.size() == chat_lines_max)
    ++hidden_counts_[as_one_line(item_text(event, "action"))];
  else
    lines_.push_back(line_of(event, format_));
}

std::vector<std::string> Batch::chat_lines() const {
  std::vector<std::string> lines = lines_;
  if (hidden_counts_.empty()) return lines;
  std::vector<std::string> counts;
  counts.reserve(hidden_counts_.size());
  for (const auto& [action, count] : hidden_counts_)
    counts.push_back(fmt::format("{} {}", count, escape_for_chat(action, format_)));
  lines.push_back(fmt::format("and {} more: {}", count_ - lines_.size(), fmt::join(counts, ", ")));
  return lines;
}

std::string Batch::body() const {
  ASSERT(count_ > 0);
  if (!is_chat(format_)) return fmt::to_string(fmt::join(lines_, "\n"));
  const std::vector<std::string> lines = chat_lines();
  if (format_ == Format::teams) return boost::json::serialize(adaptive_card_message(lines));
  boost::json::object message;
  message["text"] = fmt::to_string(fmt::join(lines, "\n"));
  return boost::json::serialize(message);
}

std::string_view Batch::content_type() const {
  return format_ == Format::text ? "text/plain; charset=utf-8" : "application/json";
}

}  // namespace syncer::notify
