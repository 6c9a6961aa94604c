#include "syncer/notify/batch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json.hpp>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "client/json.hpp"
#include "ipam/model/records/audit_actions.hpp"

namespace syncer::notify {
namespace {

constexpr std::string_view zero_width_space = "\xe2\x80\x8b";
// A description is truncated at this size, so that one event cannot fill a chat message.
constexpr std::size_t description_bytes_max = 500;
// The rest of a chat message is reserved for the code fence and the counts of the hidden events.
constexpr std::size_t summary_bytes_max = 250;
constexpr std::size_t shown_bytes_max = chat_bytes_max - summary_bytes_max - 20;

bool is_alert(std::string_view action) {
  return action.starts_with("threshold_") || ipam::is_discovery_action(action) ||
         action == "gap_end";
}

std::string_view item_text(const Event& event, std::string_view key) {
  return client::view_of(client::member(event.item, key));
}

// Returns the event's "details" field, or the name of the affected object if there are no details.
// The server omits most details if the API token is limited to certain VRFs.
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
// Backticks are separated, because three of them would end the code block.
bool begins_markup(char32_t c, std::string_view rest) {
  if (rest.empty() || rest.front() == ' ') return false;
  if (c == '.') return !base::is_digit(rest.front()) && rest.front() != '.';
  if (c == ':') return rest.starts_with("//");
  return c == '@' || c == '#' || c == '<' || c == ']' || c == '`';
}

std::string escape_for_chat(std::string_view text, Format format) {
  std::string escaped;
  while (!text.empty() && escaped.size() < description_bytes_max) {
    const char32_t c = base::take_code_point(text);
    if (format == Format::slack && (c == '&' || c == '<' || c == '>'))
      escaped += c == '&' ? "&amp;" : (c == '<' ? "&lt;" : "&gt;");
    else
      base::append_utf8(escaped, c);
    if (begins_markup(c, text)) escaped += zero_width_space;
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
boost::json::object adaptive_card_message(const std::vector<std::string_view>& lines) {
  const auto list_of = [](boost::json::object element) {
    boost::json::array list;
    list.emplace_back(std::move(element));
    return list;
  };
  boost::json::array blocks;
  for (const std::string_view line : lines)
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
  std::string action = as_one_line(item_text(event, "action"));
  if (!hidden_counts_.empty() && !is_alert(action)) {
    ++hidden_counts_[action];
    return;
  }
  lines_.push_back({line_of(event, format_), std::move(action)});
  if (is_chat(format_)) hide_excess_lines();
}

// Hides the latest routine events, and then the latest alerts, until the lines fit.
void Batch::hide_excess_lines() {
  std::size_t bytes = 0;
  for (const Line& line : lines_) bytes += line.text.size() + 1;
  while (bytes > shown_bytes_max) {
    auto hidden = std::find_if(lines_.rbegin(), lines_.rend(),
                               [](const Line& line) { return !is_alert(line.action); });
    if (hidden == lines_.rend()) hidden = lines_.rbegin();
    bytes -= hidden->text.size() + 1;
    ++hidden_counts_[hidden->action];
    lines_.erase(std::prev(hidden.base()));
  }
}

std::string Batch::hidden_summary() const {
  std::string text = fmt::format("and {} more:", count_ - lines_.size());
  for (const bool lists_alerts : {true, false})
    for (const auto& [action, count] : hidden_counts_) {
      if (is_alert(action) != lists_alerts) continue;
      const std::string part = fmt::format(" {} {},", count, escape_for_chat(action, format_));
      if (text.size() + part.size() > summary_bytes_max) return text + " ...";
      text += part;
    }
  text.pop_back();
  return text;
}

std::string Batch::body() const {
  ASSERT(count_ > 0);
  std::vector<std::string_view> lines;
  lines.reserve(lines_.size() + 1);
  for (const Line& line : lines_) lines.emplace_back(line.text);
  if (!is_chat(format_)) return fmt::to_string(fmt::join(lines, "\n"));
  const std::string summary = hidden_summary();
  if (!hidden_counts_.empty()) lines.emplace_back(summary);
  if (format_ == Format::teams) return boost::json::serialize(adaptive_card_message(lines));
  boost::json::object message;
  // In a code block, a part of an address such as ":100:" does not become an emoji.
  message["text"] = fmt::format("```\n{}\n```", fmt::join(lines, "\n"));
  return boost::json::serialize(message);
}

std::string_view Batch::content_type() const {
  return format_ == Format::text ? "text/plain; charset=utf-8" : "application/json";
}

}  // namespace syncer::notify
