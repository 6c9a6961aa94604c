#include "transfer/rows/written_passwords.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "base/url_password.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {
namespace {

constexpr std::string_view cell_spaces = " \t\r\n";
// This bounds the work for each colon. No label is longer.
constexpr std::size_t password_label_bytes_max = 40;

bool is_label_letter(char c) {
  return static_cast<unsigned char>(c) >= 0x80 ||
         (base::lower_case(c) >= 'a' && base::lower_case(c) <= 'z');
}

// Returns "Password" for a text that ends with "Password" or "Password (root)".
std::string_view label_at_end_of(std::string_view text) {
  text.remove_prefix(text.size() - std::min(text.size(), password_label_bytes_max));
  if (text.ends_with(')')) text = text.substr(0, text.rfind('('));
  while (text.ends_with(' ')) text.remove_suffix(1);
  const auto before = std::find_if_not(text.rbegin(), text.rend(), is_label_letter);
  return text.substr(static_cast<std::size_t>(text.rend() - before));
}

// These words say where the password is, or what has happened to it.
bool points_to_password(std::string_view word) {
  word = base::trim(word, ".()[]");
  return kind_of_value(word) <= ValueKind::setting || word.starts_with("https://") ||
         word.starts_with("http://") ||
         is_one_of(base::lower_case(word),
                   {"see",    "in",      "ask",       "at",       "from",      "via",
                    "stored", "same",    "changed",   "expired",  "unknown",   "required",
                    "vault",  "keepass", "bitwarden", "lastpass", "1password", "siehe",
                    "im",     "bei",     "voir",      "dans",     "ver",       "en"});
}

// Returns what follows the user's name in "admin / hunter2", or else all of `text`.
std::string_view after_user_name(std::string_view text) {
  const std::size_t sign = text.find_first_not_of(' ', text.find_first_of(" /\r\n"));
  return sign != text.npos && text[sign] == '/' ? text.substr(sign + 1) : text;
}

std::string_view from_first_word(std::string_view text) {
  for (const std::string_view arrow : {"", "->", "=>", "→"}) {
    if (text.starts_with(arrow)) text.remove_prefix(arrow.size());
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(cell_spaces)));
  }
  return text;
}

// Returns the password at the start of `rest`, which follows a label and its sign. `before` is the
// character in front of the label.
std::string_view password_after_label(std::string_view rest, char before, bool is_in_brackets) {
  const std::size_t first = rest.find_first_not_of(" \t");
  const bool is_on_next_line = first != rest.npos && cell_spaces.contains(rest[first]);
  rest = from_first_word(rest);
  if (before == '/') rest = from_first_word(after_user_name(rest));
  if (rest.starts_with('"') || rest.starts_with('\''))
    if (const std::size_t end = rest.find(rest.front(), 1); end != std::string_view::npos)
      return rest.substr(1, end - 1);
  std::string_view word = rest.substr(0, rest.find_first_of(cell_spaces));
  if (is_on_next_line && word.contains(':')) return {};  // This is the next label.
  if (before == '?' || before == '&') word = word.substr(0, word.find('&'));
  if (word.ends_with(',') || word.ends_with(';')) word.remove_suffix(1);
  if (is_in_brackets && word.ends_with(')')) word.remove_suffix(1);
  return points_to_password(word) ? std::string_view() : word;
}

}  // namespace

bool cut_passwords(std::string& text) {
  std::string kept;
  std::size_t kept_until = 0;
  bool is_in_brackets = false;
  const std::string_view all = text;
  for (std::size_t at = 0; at < all.size(); ++at) {
    if (all[at] == '(' || all[at] == ')') is_in_brackets = all[at] == '(';
    if (all[at] != ':' && all[at] != '=') continue;
    std::string_view password;
    if (all.substr(at).starts_with("://")) {
      const std::string_view rest = all.substr(at + 3);
      const std::string_view url = rest.substr(0, rest.find("://"));
      password = base::password_in_url(url.substr(0, url.find_first_of(cell_spaces)));
    } else if (const std::string_view label = label_at_end_of(all.substr(0, at));
               is_password_label(label)) {
      const std::string_view before = base::trim(std::string_view(all.data(), label.data()));
      password = password_after_label(all.substr(at + 1), before.empty() ? ' ' : before.back(),
                                      is_in_brackets);
    }
    if (password.find_first_not_of('*') == std::string_view::npos) continue;
    const auto begin = static_cast<std::size_t>(password.data() - all.data());
    kept.append(all.substr(kept_until, begin - kept_until)).append(cut_password);
    kept_until = begin + password.size();
    at = kept_until - 1;
  }
  if (kept_until == 0) return false;
  text = kept.append(all.substr(kept_until));
  return true;
}

void warn_of_cut_password(std::uint64_t line, std::string_view place, Findings& findings) {
  findings.warn(line, fmt::format("{} has a password, which is imported only as {}, because "
                                  "everybody who can read the address plan would see it",
                                  place, cut_password));
}

}  // namespace transfer
