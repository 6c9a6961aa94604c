#include "transfer/tables/cell_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "transfer/rows/values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

// The maximum length of an address in a text, which bounds the work at each position.
constexpr std::size_t mention_bytes_max = 46;
constexpr std::string_view decimal_bytes = "0123456789";
constexpr std::string_view dotted_bytes = "0123456789.";
constexpr std::string_view ipv6_bytes = "0123456789abcdefABCDEF:.";

bool is_alphanumeric_at(std::string_view text, std::size_t at) {
  if (at >= text.size()) return false;
  const char c = text[at];
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Returns the longest prefix of the text that consists of characters in `bytes`. Returns an empty
// string if a letter or a digit follows that prefix.
std::string_view run_of_bytes(std::string_view text, std::string_view bytes) {
  std::string_view run = text.substr(0, mention_bytes_max);
  run = run.substr(0, run.find_first_not_of(bytes));
  if (is_alphanumeric_at(text, run.size())) return {};
  run = run.substr(0, run.find(".."));
  if (run.ends_with('.')) run.remove_suffix(1);
  return run;
}

std::string_view leading_address(std::string_view text) {
  const std::string_view dotted = run_of_bytes(text, dotted_bytes);
  const auto dots = std::ranges::count(dotted, '.');
  if (dotted.starts_with('.') ? dots <= 2 : dots == 3) return dotted;
  const std::string_view run = run_of_bytes(text, ipv6_bytes);
  const bool may_be_ipv6 = std::ranges::count(run, ':') >= 2 &&
                           run.find_first_of(decimal_bytes) != std::string_view::npos;
  return may_be_ipv6 && ipam::parse_address(run) ? run : std::string_view();
}

std::size_t after_spaces(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(' ', at), text.size());
}

// Extends `mention` by the mask or the range end that follows its first address in the text.
void extend_mention(std::string_view text, Mention& mention) {
  const std::size_t at = after_spaces(text, mention.end);
  for (const std::string_view sign : {"/", "-", "–", "—", "−", "~", "…", "..", "to ", "bis "}) {
    if (!text.substr(at).starts_with(sign)) continue;
    const std::size_t next = after_spaces(text, at + sign.size());
    const bool is_dotted = sign == "/" || mention.family() == ipam::Family::ipv4;
    const std::string_view run =
        run_of_bytes(text.substr(next), is_dotted ? dotted_bytes : ipv6_bytes);
    // In "10.0.0.1 / 10.0.0.2" the slash separates two addresses.
    const bool is_list =
        sign == "/" && run.contains('.') && !run.starts_with("255.") && !run.starts_with("0.");
    if (run.empty() || is_list) return;
    (sign == "/" ? mention.mask : mention.last) = run;
    mention.end = next + run.size();
    return;
  }
}

std::vector<unsigned> numbers_of_date(std::string_view text) {
  std::vector<unsigned> numbers;
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at != end;) {
    unsigned number = 0;
    const char* const next = std::from_chars(at, end, number).ptr;
    if (next != at) numbers.push_back(number);
    at = next == at ? at + 1 : next;
  }
  return numbers;
}

}  // namespace

bool Mention::is_mask() const {
  return mask.empty() && (first.starts_with("255.") || first.starts_with("0.0."));
}

ipam::Family Mention::family() const {
  return !first.contains(':') ? ipam::Family::ipv4 : ipam::Family::ipv6;
}

std::vector<Mention> mentions_in(std::string_view text) {
  std::vector<Mention> mentions;
  if (text.find_first_of(".:") == std::string_view::npos) return mentions;
  for (std::size_t at = 0; at < text.size();) {
    const bool is_inside_word = at > 0 && (is_alphanumeric_at(text, at - 1) || text[at - 1] == '.');
    const std::string_view first = is_inside_word ? "" : leading_address(text.substr(at));
    if (first.empty()) {
      ++at;
      continue;
    }
    Mention mention{.begin = at, .end = at + first.size(), .first = std::string(first)};
    extend_mention(text, mention);
    at = mention.end;
    mentions.push_back(std::move(mention));
  }
  return mentions;
}

bool mentions_address(std::string_view text) {
  return !std::ranges::all_of(mentions_in(text), &Mention::is_mask);
}

CellKind kind_of_cell(std::string_view text) {
  if (text.empty()) return CellKind::empty;
  if (ipam::parse_address(text) && !text.starts_with("255.") && !text.starts_with("0.0."))
    return CellKind::address;
  const std::string word = word_of(text);
  if (is_placeholder(word)) return CellKind::empty;
  const std::size_t digits = std::min(word.find_first_not_of(decimal_bytes), word.size());
  if (digits > 0 && is_one_of(std::string_view(word).substr(digits), {"", ".0"}))
    return CellKind::number;
  if (word.starts_with('/') && word.find_first_of(decimal_bytes) <= 2) return CellKind::length;
  const std::vector<Mention> mentions = mentions_in(word);
  if (mentions.empty() || mentions.front().begin != 0) {
    if (read_mac(word)) return CellKind::mac;
    const bool is_dotted = digits > 0 && word[digits] == '.' && std::ranges::count(word, '.') >= 2;
    return is_dotted ? CellKind::malformed : CellKind::text;
  }
  const Mention& mention = mentions.front();
  if (mention.is_partial()) return CellKind::partial;
  if (mention.is_mask()) return CellKind::mask;
  if (!mention.last.empty()) return CellKind::range;
  if (!mention.mask.empty())
    return read_network(mention.first, mention.mask) ? CellKind::prefix : CellKind::interface;
  return read_network(word) ? CellKind::prefix : CellKind::address;
}

std::optional<ipam::Address> address_in(const ipam::Prefix& network, std::string_view text) {
  std::string whole(text);
  const bool is_ipv4 = network.base.family == ipam::Family::ipv4;
  const auto octets = static_cast<int>(std::ranges::count(text, '.'));
  if (is_ipv4 && text.starts_with('.')) {
    // Fail if the given octets do not cover all host bits of the network, because several addresses
    // would then match. The exception is ".1", which means the first host address.
    if (octets > 3 || (32 - network.length > 8 * octets && text != ".1")) return std::nullopt;
    whole = ipam::to_string(network.base);
    for (int i = 0; i < octets; ++i) whole.erase(whole.rfind('.'));
    whole += text;
  }
  const auto parsed = read_address(whole);
  if (!parsed || parsed->family != network.base.family) return std::nullopt;
  ipam::Address address = *parsed;
  if (text.starts_with("::") && (address.value & network.mask()) == 0)
    address.value |= network.base.value;
  return network.contains(address) ? std::optional(address) : std::nullopt;
}

std::optional<AddressSpan> span_in(const ipam::Prefix& network, const Mention& mention) {
  const auto first = address_in(network, mention.first);
  if (!first) return std::nullopt;
  if (mention.last.empty()) return AddressSpan{*first, *first};
  std::optional<ipam::Address> last;
  if (first->family == ipam::Family::ipv6 || (mention.is_partial() && mention.last[0] == '.')) {
    last = address_in(network, mention.last);
  } else if (!mention.is_partial() || address_in(network, "." + mention.last)) {
    const auto range =
        read_range(ipam::to_string(*first), mention.last.substr(mention.last[0] == '.' ? 1 : 0));
    if (range) last = range->last;
  }
  if (!last || *last < *first || !network.contains(*last)) return std::nullopt;
  return AddressSpan{*first, *last};
}

std::optional<ipam::TimeMs> latest_time_of(std::string_view text) {
  constexpr ipam::TimeMs westernmost_offset_ms = ipam::TimeMs{12} * 3600 * 1000;
  constexpr unsigned year_min = 1970;
  const std::string word = word_of(text);
  std::vector<unsigned> numbers = numbers_of_date(word);
  if (numbers.size() < 3) return std::nullopt;
  if (numbers.size() == 3) numbers.insert(numbers.end(), {23, 59, 59});
  numbers.resize(6);
  if (word.ends_with("pm") && numbers[3] < 12) numbers[3] += 12;
  const auto time_of = [&numbers](std::size_t year, std::size_t month, std::size_t day) {
    return ipam::parse_rfc3339(fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}Z", numbers[year],
                                           numbers[month], numbers[day], numbers[3], numbers[4],
                                           numbers[5]));
  };
  const auto latest = numbers[0] >= year_min ? time_of(0, 1, 2)
                                             : std::max(time_of(2, 0, 1), time_of(2, 1, 0));
  if (!latest) return std::nullopt;
  return std::min(*latest + westernmost_offset_ms, ipam::time_ms_max);
}

}  // namespace transfer
