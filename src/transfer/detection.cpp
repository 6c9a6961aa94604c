#include "transfer/detection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/sightings/parsers.hpp"

namespace transfer {
namespace {

constexpr std::string_view zip_signature = "PK\x03\x04";
constexpr std::string_view compound_file_signature = "\xd0\xcf\x11\xe0";
constexpr std::string_view format_advice =
    "specify the format (--format in the CLI, format in the API)";

struct Signature {
  std::string_view bytes;
  std::string_view message;
};
constexpr std::string_view image_message =
    "this is an image, and ipam cannot read the text in images: import the original table";
constexpr auto unsupported_signatures = std::to_array<Signature>({
    {"%PDF-", "this is a PDF document, which cannot be imported: import the spreadsheet that it "
              "was made from, or copy its table into a spreadsheet"},
    {"\x1f\x8b\x08", "this file is compressed with gzip: unpack it first, for example with gunzip"},
    {"BZh91AY&SY", "this file is compressed with bzip2: unpack it first"},
    {"\xfd" "7zXZ", "this file is compressed with xz: unpack it first"},
    {"\x28\xb5\x2f\xfd", "this file is compressed with zstd: unpack it first"},
    {"7z\xbc\xaf", "this is a 7-Zip archive: unpack it first"},
    {"Rar!\x1a", "this is a RAR archive: unpack it first"},
    {"\x89PNG", image_message},
    {"\xff\xd8\xff", image_message},
    {"{\\rtf", "this is a rich text (RTF) document: save it as plain text"},
    {{"\0\0\0\2\0\0\0", 7},
     "this is a zone file in BIND's raw format: convert it with "
     "`named-compilezone -f raw -F text -o zone.txt ZONE FILE`"},
    {"SQLite format 3", "this is an SQLite database, which cannot be imported: if it is a backup "
                        "of ipam, use `ipam restore`"},
});

bool has_part(std::string_view text, std::string_view part) {
  return text.contains(part);
}

// Returns whether a Microsoft compound file has a stream with this name. The file's directory
// stores the names in UTF-16.
bool has_stream(std::string_view bytes, std::string_view name) {
  std::string wide;
  for (const char c : name) wide += {c, '\0'};
  return has_part(bytes, wide);
}

std::string one_of_names(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) {
    if (!text.empty()) text += &name == &names.back() ? " or " : ", ";
    text += name;
  }
  return text;
}

Candidates best_of(std::string_view head, FormatTable table, bool is_binary, Match best) {
  Candidates candidates;
  for (const FormatEntry& entry : table) {
    const Match match = entry.is_binary == is_binary ? entry.match(head) : Match::none;
    if (match < best) continue;
    if (match > best) candidates.clear();
    best = match;
    candidates.push_back(&entry);
  }
  return candidates;
}

// Returns the first 2 KiB of the text in lower case if the text begins with an XML or HTML tag.
// Otherwise returns an empty string.
std::string markup_start(std::string_view text) {
  constexpr std::size_t start_bytes = 2048;
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
  return text.starts_with('<') ? base::lower_case(text.substr(0, start_bytes)) : std::string();
}

}  // namespace

std::string_view to_string(Format format, FormatTable table) {
  if (format == Format::automatic) return "auto";
  const auto entry = std::ranges::find(table, format, &FormatEntry::format);
  ASSERT(entry != table.end());
  return entry->name;
}

std::optional<Format> parse_format(std::string_view text) {
  if (text == "auto") return Format::automatic;
  for (const FormatEntry& entry : formats())
    if (entry.name == text) return entry.format;
  return std::nullopt;
}

std::vector<std::string> format_choices() {
  std::vector<std::string> names = {"auto"};
  for (const FormatEntry& entry : formats()) names.emplace_back(entry.name);
  return names;
}

std::string format_names() { return one_of_names(format_choices()); }

Candidates binary_candidates(std::string_view bytes, FormatTable table) {
  return best_of(bytes, table, true, Match::possible);
}

Candidates text_candidates(std::string_view text, FormatTable table) {
  // XML and HTML documents need a stronger match, because single lines in them can resemble a table
  // or a configuration.
  const std::string start = markup_start(text);
  const bool is_document =
      start.starts_with("<?xml") || start.starts_with("<!doctype") || start.starts_with("<html");
  return best_of(text, table, false,
                 is_document ? Match::certain : start.empty() ? Match::possible : Match::likely);
}

Format recognise(std::string_view text) {
  const Candidates candidates = text_candidates(text, formats());
  return candidates.size() == 1 ? candidates.front()->format : Format::automatic;
}

std::expected<void, std::string> check_file_type(std::string_view bytes) {
  for (const Signature& signature : unsupported_signatures)
    if (bytes.starts_with(signature.bytes)) return std::unexpected(std::string(signature.message));
  const bool is_compound = bytes.starts_with(compound_file_signature);
  const bool is_zip = bytes.starts_with(zip_signature);
  if (is_compound && has_stream(bytes, "EncryptedPackage"))
    return std::unexpected(
        "this workbook is encrypted: open it, remove its password, and save it again");
  if ((is_compound && has_stream(bytes, "WordDocument") && !has_stream(bytes, "Workbook")) ||
      (is_zip && has_part(bytes, "word/document.xml") && !has_part(bytes, "xl/work")))
    return std::unexpected(
        "this is a Word document, which cannot be imported: copy its table into a spreadsheet");
  if (is_zip && has_part(bytes, "Index/Document.iwa"))
    return std::unexpected(
        "this is a Numbers document, which cannot be imported: export it as an Excel workbook");
  return {};
}

std::expected<void, std::string> check_container_type(std::string_view bytes) {
  if (bytes.starts_with(zip_signature))
    return std::unexpected(
        "this is a ZIP archive, but not an .xlsx or .ods workbook: unpack it, and import the "
        "files in it");
  if (bytes.starts_with(compound_file_signature))
    return std::unexpected("this is an Office document in an unsupported format: save it as .xlsx");
  return {};
}

std::string undecided_format(std::string_view text, const Candidates& candidates) {
  std::vector<std::string> names;
  for (const FormatEntry* entry : candidates) names.emplace_back(entry->name);
  if (!names.empty())
    return fmt::format("the format of the file could be {}: {}", one_of_names(names),
                       format_advice);
  const std::string start = markup_start(text);
  if (has_part(start, "<html") || has_part(start, "<!doctype html") || start.starts_with("<table"))
    return "this is an HTML page, which cannot be imported. If it contains a table, open it in a "
           "spreadsheet program and save it as .xlsx. If you downloaded it, check whether the "
           "server sent a login page instead of the file";
  if (has_part(start, "office:spreadsheet") || has_part(start, "<office:document"))
    return "this is a spreadsheet in an XML format that cannot be imported: save it as .xlsx or "
           ".ods";
  if (!start.empty())
    return "this is an XML document of a kind that cannot be imported: convert it to CSV with a "
           "header line";
  if (sightings::is_neighbor_table(text))
    return fmt::format("the format of the file was not recognized. If it is a table, add a header "
                       "line with column names such as ip and mac, and separate the columns with "
                       "commas. If it is an ARP table, {} as neighbors", format_advice);
  names = format_choices();
  names.erase(names.begin());
  return fmt::format("the format of the file was not recognized. If it is a table, add a header "
                     "line with column names such as cidr, ip and hostname, and separate the "
                     "columns with commas. If it is a list or prose, copy its addresses into such "
                     "a table. Otherwise, {}: {}",
                     format_advice, one_of_names(names));
}

bool looks_binary(std::string_view bytes) {
  const bool may_be_utf16 = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff") ||
                            has_part(bytes.substr(0, 2), std::string_view("\0", 1));
  // Data counts as binary if more than 1 in 32 bytes is a control character. For comparison, about
  // 1 in 13 random bytes is a control character. Backspace and escape are not counted, because
  // terminal output contains them.
  constexpr std::size_t bytes_per_control = 32;
  const auto controls = std::ranges::count_if(
      bytes, [](char c) { return (c >= 1 && c < '\a') || (c > '\r' && c < '\x1a'); });
  return !may_be_utf16 && static_cast<std::size_t>(controls) > bytes.size() / bytes_per_control;
}

bool has_content(std::string_view text) {
  const auto is_letter_or_digit = [](char c) {
    const char lower = base::lower_case(c);
    return (c & 0x80) != 0 || (c >= '0' && c <= '9') || (lower >= 'a' && lower <= 'z');
  };
  while (!text.empty()) {
    const std::string_view line = base::trim(base::take_until(text, '\n'));
    // A line that begins with a semicolon is a comment only if it has no further semicolons.
    // Otherwise it is a table row with an empty first cell.
    const bool is_comment = line.starts_with('#') || line.starts_with("//") ||
                            (line.starts_with(';') && line.rfind(';') == 0);
    if (!is_comment && std::ranges::any_of(line, is_letter_or_digit)) return true;
  }
  return false;
}

}  // namespace transfer
