// Reads the A, AAAA and PTR records of a DNS zone file (RFC 1035 §5). This code splits the text
// into entries and executes the directives. ldns parses only the individual records. Its own zone
// parser is not used, because it needs a FILE, stops at the first error, and supports neither
// $INCLUDE nor $GENERATE.
#include <fmt/format.h>
// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <ldns/ldns.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "transfer/devices/readers.hpp"
#include "transfer/devices/zone_transfer.hpp"
#include "transfer/export/zone_record.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::devices {
namespace {

constexpr std::size_t include_depth_max = 8;
constexpr std::size_t includes_max = 1000;
// The maximum length of one word. It is enough for a domain name in which every byte is escaped.
constexpr std::size_t zone_word_bytes_max = 1024;

struct ZoneEntry {
  std::uint64_t line = 0;
  // False if the entry begins with a space, which means that it has the previous entry's owner
  // name.
  bool has_owner = false;
  std::vector<std::string_view> words = {};
};

// Splits a zone file into entries. An entry is one line, or several lines joined by parentheses.
class ZoneEntries {
 public:
  explicit ZoneEntries(std::string_view text) : lines_(text) {}

  std::optional<ZoneEntry> next(Findings& findings) {
    ZoneEntry entry;
    std::size_t bytes = 0;
    while (lines_.next(findings)) {
      const std::string_view line = lines_.text();
      if (depth_ == 0) {
        entry = {lines_.number(), line.find_first_not_of(" \t") == 0};
        bytes = 0;
      }
      bytes += line.size();
      if (!check_statement_size(bytes, entry.line, findings)) break;
      add_words(line, entry.words);
      if (depth_ == 0 && !entry.words.empty()) return entry;
    }
    if (depth_ > 0)
      findings.refuse(entry.line, "a parenthesis in this record is not closed: check whether the "
                                  "file is complete");
    return std::nullopt;
  }

 private:
  void add_words(std::string_view line, std::vector<std::string_view>& words) {
    constexpr std::string_view delimiters = " \t;()";
    for (std::size_t at = 0; at < line.size() && line[at] != ';';) {
      if (line[at] == '(') ++depth_;
      if (line[at] == ')' && depth_ > 0) --depth_;
      const std::size_t start = at;
      bool is_quoted = false;
      while (at < line.size() && (is_quoted || !delimiters.contains(line[at]))) {
        if (line[at] == '"') is_quoted = !is_quoted;
        at += line[at] == '\\' ? 2 : 1;
      }
      if (at == start)
        ++at;
      else
        words.push_back(line.substr(start, at - start));
    }
  }

  Lines lines_;
  std::size_t depth_ = 0;
};

// Returns the index of the record type in `words`, skipping the TTL, the class and the timestamp
// that Windows DNS adds.
std::size_t type_index(const std::vector<std::string_view>& words, std::size_t at) {
  while (at < words.size() && (base::parse_integer<std::uint32_t>(words[at].substr(0, 1)) ||
                               words[at].starts_with("[AGE:") ||
                               is_one_of(base::lower_case(words[at]), {"in", "ch", "hs"})))
    ++at;
  return at;
}

ldns_rr_type record_type(std::string_view word) {
  return ldns_get_rr_type_by_name(std::string(word).c_str());
}

// Converts an ldns name or address to a string. The final dot of a name is removed.
std::string field_text(const ldns_rdf* field) {
  const std::unique_ptr<char, void (*)(void*)> text(ldns_rdf2str(field), std::free);
  std::string result = text ? text.get() : "";
  if (result.ends_with('.')) result.pop_back();
  return result;
}

// Formats `value` for a $GENERATE substitution. `modifiers` has the form "offset,width,base".
std::optional<std::string> generated_number(std::string_view modifiers, std::int64_t value) {
  const std::vector<std::string_view> parts = base::split_list(modifiers, ",");
  std::string_view offset_text = parts.empty() ? "0" : parts[0];
  const bool is_negative = offset_text.starts_with('-');
  if (is_negative || offset_text.starts_with('+')) offset_text.remove_prefix(1);
  const auto offset = base::parse_integer<std::uint32_t>(offset_text);
  const auto width = base::parse_integer<std::uint32_t>(parts.size() > 1 ? parts[1] : "0");
  constexpr std::uint32_t width_max = 63;
  if (!offset || !width || *width > width_max) return std::nullopt;
  value += is_negative ? -std::int64_t{*offset} : std::int64_t{*offset};
  const std::string_view radix = parts.size() > 2 ? parts[2] : "d";
  if (value < 0) return std::nullopt;
  std::string digits;
  if (radix == "d") digits = fmt::format("{}", value);
  if (radix == "o") digits = fmt::format("{:o}", value);
  if (radix == "x" || radix == "n" || radix == "N") digits = fmt::format("{:x}", value);
  if (radix == "X") digits = fmt::format("{:X}", value);
  if (digits.empty()) return std::nullopt;
  if (radix != "n" && radix != "N")
    return std::string(*width - std::min<std::size_t>(*width, digits.size()), '0') + digits;
  // Write the number in nibble format, which has the hexadecimal digits in reverse order, separated
  // by dots. The width includes the dots.
  std::string nibbles;
  for (std::size_t i = 0; i < digits.size() || nibbles.size() < *width; ++i) {
    if (i > 0) nibbles += '.';
    if (i < digits.size() || nibbles.size() < *width)
      nibbles += i < digits.size() ? digits[digits.size() - 1 - i] : '0';
  }
  return nibbles;
}

std::optional<std::string> generated(std::string_view pattern, std::uint32_t value) {
  constexpr std::size_t pattern_bytes_max = 255;
  if (pattern.size() > pattern_bytes_max) return std::nullopt;
  std::string result;
  while (!pattern.empty()) {
    std::size_t size = 1;
    if (pattern.starts_with("$$") || pattern.starts_with("\\$")) {
      result += '$';
      size = 2;
    } else if (pattern.starts_with("${")) {
      const std::size_t end = pattern.find('}');
      const auto number = generated_number(pattern.substr(2, end - 2), value);
      if (end == pattern.npos || !number) return std::nullopt;
      result += *number;
      size = end + 1;
    } else if (pattern.starts_with('$')) {
      result += std::to_string(value);
    } else {
      result += pattern.front();
    }
    pattern.remove_prefix(size);
  }
  return result;
}

// Returns the zone name from a comment such as "Database file a.example.dns for a.example zone."
// Windows DNS names the zone only there.
std::string origin_in_comment(std::string_view text) {
  constexpr std::size_t comment_bytes_max = 1024;
  for (Lines lines(text.substr(0, comment_bytes_max)); lines.next();) {
    const std::vector<std::string_view> words = base::split_list(lines.text(), base::blanks);
    if (words.size() > 3 && words[0] == ";" && words[1] == "Database" && words[2] == "file" &&
        words[3].ends_with(".dns"))
      return std::string(words.size() == 7 ? words[5] : words[3].substr(0, words[3].size() - 4)) +
             ".";
  }
  return {};
}

class ZoneFile {
 public:
  explicit ZoneFile(Inventory& inventory)
      : inventory_(inventory), findings_(inventory.findings()) {}

  // Reads the entries of one zone file. Absolute names end with a dot. If the origin is unknown,
  // names stay relative.
  void read(std::string_view text, std::string origin, std::size_t depth) {
    survey(text, origin);
    std::string owner = origin;
    ZoneEntries entries(text);
    while (const auto entry = entries.next(findings_)) {
      const std::vector<std::string_view>& words = entry->words;
      const std::string first = base::lower_case(words[0]);
      if (first == "$origin" && words.size() == 2) {
        origin = next_origin(words[1], origin);
      } else if (first == "$include" && words.size() > 1) {
        include(*entry, words.size() > 2 ? qualified(words[2], origin) : origin, depth);
      } else if (first == "$generate") {
        generate(*entry, origin);
      } else if (first != "$ttl" && first != "$date") {
        if (entry->has_owner) owner = qualified(words[0], origin);
        read_record(*entry, owner, origin);
      }
      if (std::max(origin.size(), owner.size()) > zone_word_bytes_max)
        findings_.stop(entry->line, "the name is too long for DNS");
    }
  }

 private:
  static std::string qualified(std::string_view name, const std::string& origin) {
    if (name == "@") return origin;
    if (name.ends_with('.') || origin.empty()) return std::string(name);
    return fmt::format("{}.{}", name, origin == "." ? "" : origin);
  }

  // The first $ORIGIN is absolute even if it lacks the final dot, because there is no earlier
  // origin to append.
  static std::string next_origin(std::string_view name, const std::string& origin) {
    const bool lacks_dot = origin.empty() && !name.ends_with('.') && name != "@";
    return qualified(name, origin) + (lacks_dot ? "." : "");
  }

  // Finds the apex and the names with DHCID records, which may follow their address records.
  void survey(std::string_view text, std::string origin) {
    constexpr std::size_t name_bytes_max = 255;  // RFC 1035 §2.3.4
    Findings unused(0);
    std::string owner = origin;
    const auto note = [this](const std::string& name, NameRank rank) {
      if (ranks_.size() < entries_max && name.size() <= name_bytes_max)
        ranks_.emplace(base::lower_case(name), rank);
    };
    ZoneEntries entries(text);
    while (const auto entry = entries.next(unused)) {
      const std::vector<std::string_view>& words = entry->words;
      if (std::max(origin.size(), owner.size()) > zone_word_bytes_max) return;
      if (base::equal_ignoring_case(words[0], "$origin") && words.size() == 2) {
        if (origin.empty()) note(next_origin(words[1], origin), NameRank::apex);
        origin = next_origin(words[1], origin);
      }
      if (words[0].starts_with('$')) continue;
      if (entry->has_owner) owner = qualified(words[0], origin);
      const std::size_t at = type_index(words, entry->has_owner ? 1 : 0);
      const ldns_rr_type type = record_type(at < words.size() ? words[at] : "");
      if (type == LDNS_RR_TYPE_DHCID) note(owner, NameRank::dynamic);
      if (type != LDNS_RR_TYPE_SOA) continue;
      note(owner, NameRank::apex);
      if (origin.empty() && owner.ends_with('.')) origin = owner;
    }
  }

  NameRank rank_of_name(const std::string& name) const {
    const auto found = ranks_.find(base::lower_case(name));
    return found != ranks_.end() ? found->second : NameRank::own;
  }

  void read_record(const ZoneEntry& entry, const std::string& owner, std::string& origin) {
    const std::size_t at = type_index(entry.words, entry.has_owner ? 1 : 0);
    const std::string_view word = at < entry.words.size() ? entry.words[at] : "";
    const ldns_rr_type type = record_type(word);
    if (type == LDNS_RR_TYPE_SOA && origin.empty() && owner.ends_with('.')) origin = owner;
    if (type == LDNS_RR_TYPE_A || type == LDNS_RR_TYPE_AAAA || type == LDNS_RR_TYPE_PTR) {
      if (at + 2 == entry.words.size())
        return add_record(entry.line, owner, type, entry.words.back(), origin, rank_of_name(owner));
      return findings_.refuse(entry.line, "an A, AAAA or PTR record needs exactly one value");
    }
    // Refuse unknown record types, except for the nonstandard types that some DNS servers and
    // providers export.
    if (type == 0 && !is_one_of(word, {"ALIAS", "ANAME", "WINS", "WINSR", "LUA"}))
      return findings_.refuse(entry.line, "the line is not a DNS record of a known type, such as "
                                          "\"www IN A 192.0.2.1\"");
    findings_.ignore(type == LDNS_RR_TYPE_CNAME ? "CNAME record" : "DNS record without an address");
  }

  void add_record(std::uint64_t line, const std::string& owner, ldns_rr_type type,
                  std::string_view value, const std::string& origin, NameRank rank) {
    const bool is_pointer = type == LDNS_RR_TYPE_PTR;
    const std::string_view type_name = is_pointer ? "PTR" : type == LDNS_RR_TYPE_A ? "A" : "AAAA";
    const std::string text = fmt::format("{} 0 IN {} {}", owner.empty() ? "." : owner, type_name,
                                         is_pointer ? qualified(value, origin) : value);
    ldns_rr* parsed = nullptr;
    const ldns_status status = ldns_rr_new_frm_str(&parsed, text.c_str(), 0, nullptr, nullptr);
    const std::unique_ptr<ldns_rr, void (*)(ldns_rr*)> record(parsed, ldns_rr_free);
    if (status != LDNS_STATUS_OK || ldns_rr_rd_count(parsed) != 1)
      return findings_.refuse(line, fmt::format("the {} record has an invalid name or value",
                                                type_name));
    const std::string name = field_text(ldns_rr_owner(parsed));
    const std::string data = field_text(ldns_rr_rdf(parsed, 0));
    // Every export would take a name with a dot for a complete one.
    const std::string host = is_pointer ? qualified(value, origin) : owner;
    const bool is_host = !is_pointer || (owner.ends_with('.') && pointer_address(name));
    if (is_host && !host.ends_with('.') && has_text(host, "."))
      return findings_.stop(line, "the file does not name its zone, so this relative name with a "
                                  "dot would lose its domain: begin the file with a line such as "
                                  "$ORIGIN example.com. or, if its names are complete, $ORIGIN .");
    if (is_pointer) {
      if (rank != NameRank::dynamic) rank = rank_of_name(host);
      return add_pointer(line, name, owner.ends_with('.'), {.name = data, .name_rank = rank});
    }
    if (!owner.ends_with('.'))
      findings_.warn(line, "the file does not name its zone, so hostnames have no domain. To add "
                           "the domain, begin the file with a line such as $ORIGIN example.com.");
    if (const auto address = inventory_.address(line, "the value", data))
      inventory_.add_host(line, *address, {.name = name, .name_rank = rank});
  }

  void add_pointer(std::uint64_t line, const std::string& owner, bool is_absolute,
                   const Host& target) {
    if (const auto address = pointer_address(owner))
      return inventory_.add_host(line, *address, target);
    // A name with an underscore belongs to DNS service discovery (RFC 6763) and has no address.
    const bool is_service = has_text(owner, "_");
    if (!is_absolute && !is_service)
      return findings_.stop(line, "the file does not name its zone, so the addresses of its PTR "
                                  "records are unknown: begin the file with a line such as "
                                  "$ORIGIN 2.0.192.in-addr.arpa.");
    if (!is_service)
      findings_.warn(line, "PTR records whose names are not addresses are not imported: check "
                           "$ORIGIN and the final dots of the names");
    findings_.ignore("DNS record without an address");
  }

  // Expands this directive: $GENERATE START-STOP[/STEP] OWNER [TTL] [CLASS] TYPE VALUE
  void generate(const ZoneEntry& entry, const std::string& origin) {
    const std::vector<std::string_view>& words = entry.words;
    const auto refuse = [&] {
      findings_.refuse(entry.line, "$GENERATE must have a form such as "
                                   "\"$GENERATE 10-20 host-$ A 192.0.2.$\"");
    };
    const std::size_t at = type_index(words, 3);
    if (at + 1 >= words.size()) return refuse();
    const ldns_rr_type type = record_type(words[at]);
    if (type != LDNS_RR_TYPE_A && type != LDNS_RR_TYPE_AAAA && type != LDNS_RR_TYPE_PTR)
      return findings_.ignore("$GENERATE without addresses");
    const std::vector<std::string_view> range = base::split_list(words[1], "-/");
    if (range.size() != 2 && range.size() != 3) return refuse();
    const auto start = base::parse_integer<std::uint32_t>(range[0]);
    const auto stop = base::parse_integer<std::uint32_t>(range[1]);
    const auto step = base::parse_integer<std::uint32_t>(range.size() == 3 ? range[2] : "1");
    if (!start || !stop || !step || *step == 0 || *stop < *start) return refuse();
    generated_count_ += std::uint64_t{*stop - *start} / *step + 1;
    if (generated_count_ > entries_max)
      return findings_.stop(entry.line, fmt::format("$GENERATE creates more than {} records: "
                                                    "remove it or split the file", entries_max));
    const std::uint64_t errors = findings_.error_count();
    for (std::uint64_t i = *start; i <= *stop && findings_.error_count() == errors; i += *step) {
      const auto owner = generated(words[2], static_cast<std::uint32_t>(i));
      const auto value = generated(unquoted(words[at + 1]), static_cast<std::uint32_t>(i));
      if (!owner || !value) return refuse();
      add_record(entry.line, qualified(*owner, origin), type, *value, origin, NameRank::dynamic);
    }
  }

  static std::string_view unquoted(std::string_view word) {
    const bool is_quoted = word.size() > 1 && word.starts_with('"') && word.ends_with('"');
    return is_quoted ? word.substr(1, word.size() - 2) : word;
  }

  void include(const ZoneEntry& entry, const std::string& origin, std::size_t depth) {
    const std::string path = description_from(unquoted(entry.words[1]));
    const auto& read_include = findings_.options().read_include;
    if (depth >= include_depth_max || ++include_count_ > includes_max)
      return findings_.stop(entry.line, "there are too many $INCLUDE directives: check whether a "
                                        "file includes itself");
    const auto leave_out = [&](std::string_view reason) {
      findings_.ignore("$INCLUDE");
      findings_.warn_about_include(
          entry.line, fmt::format("the records in {:?} are not imported: {}", path, reason));
    };
    if (!read_include) return leave_out("only `ipam import` reads included files");
    const auto text = read_include(path);
    if (!text) return leave_out(text.error());
    included_bytes_ += text->size();
    if (included_bytes_ > file_bytes_max)
      return findings_.stop(entry.line, fmt::format("the included files are larger than {} MiB",
                                                    file_bytes_max >> 20));
    const std::string source = findings_.source();
    findings_.set_source(path);
    read(*text, origin, depth + 1);
    findings_.set_source(source);
  }

  Inventory& inventory_;
  Findings& findings_;
  std::map<std::string, NameRank> ranks_;  // by name in lower case
  std::uint64_t generated_count_ = 0;
  std::size_t include_count_ = 0;
  std::size_t included_bytes_ = 0;
};

}  // namespace

Match match_zone(std::string_view head) {
  if (is_transfer_output(head)) return Match::certain;
  Findings unused(0);
  ZoneEntries entries(head);
  std::size_t records = 0, others = 0;
  while (const auto entry = entries.next(unused)) {
    const std::vector<std::string_view>& words = entry->words;
    if (words[0].starts_with('#')) continue;
    if (words.size() > 1 && is_one_of(base::lower_case(words[0]), {"$origin", "$ttl", "$generate"}))
      return Match::certain;
    const std::size_t at = type_index(words, entry->has_owner ? 1 : 0);
    const std::string type = at + 1 < words.size() ? base::lower_case(words[at]) : "";
    constexpr std::size_t soa_fields = 7;
    if (type == "soa" && words.size() == at + 1 + soa_fields &&
        base::parse_integer<std::uint32_t>(words[at + 3]))
      return Match::certain;
    const bool is_host = at + 2 == words.size() &&
                         (type == "ptr" || (is_one_of(type, {"a", "aaaa"}) &&
                                            ipam::parse_address(words.back())));
    if (is_host && at > 0 && base::equal_ignoring_case(words[at - 1], "in")) return Match::certain;
    if (is_host) ++records;
    if (!is_host && !is_one_of(type, {"ns", "mx", "cname", "txt", "srv"})) ++others;
  }
  return records > others ? Match::likely : Match::none;
}

void read_zone(std::string_view text, Inventory& inventory) {
  check_transfers(text, inventory.findings());
  inventory.mark_as_zone();
  ZoneFile(inventory).read(text, origin_in_comment(text), 0);
}

}  // namespace transfer::devices
