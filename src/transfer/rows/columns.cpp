#include "transfer/rows/columns.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <memory>
#include <unordered_map>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "ipam/model/attributes.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

namespace {

// Lists each field with the column names that map to it. The names are in lower case, without
// spaces or punctuation. They include the names that NetBox, phpIPAM and Infoblox use. The other
// columns of these tools are kept as metadata.
constexpr std::pair<std::string_view, std::string_view> column_names[] = {
    {"type", "type objecttype rowtype"},
    {"vrf", "vrf vrfname networkview"},
    {"cidr", "cidr network subnet prefix networkcidr subnetcidr networkaddress subnetaddress "
             "networkprefix ipnetwork ipsubnet ipprefix netblock aggregate prefixflat"},
    {"mask", "mask netmask subnetmask networkmask masklength prefixlength prefixlen cidrmask"},
    {"ip",
     "ip ipaddress ipaddr address ipv4 ipv6 ipv4address ipv6address hostip hostaddress "
     "ipv4addr ipv6addr"},
    // These are the names in German, French, Spanish, Italian, Portuguese and Dutch. Ambiguous ones
    // are left out, such as "Adresse", which is often a street address.
    {"cidr", "subnetz präfix sousréseau préfixe subred prefijo sottorete prefisso subrede prefixo"},
    {"mask", "netzmaske subnetzmaske masquederéseau máscaradered máscaraderede netmasker"},
    {"ip", "ipadresse adresseip direcciónip indirizzoip endereçoip ipadres"},
    {"description", "beschreibung descripción descrizione descrição omschrijving"},
    {"end_ip", "endip"},
    {"range", "range iprange addressrange dhcprange dhcppool dhcpscope"},
    {"start", "start startip startaddress startipaddress firstip rangestart fromip"},
    {"end", "end endaddress endipaddress lastip rangeend toip"},
    {"hostname", "hostname host dnsname fqdn computername servername hostnamefqdn rechnername "
                 "nomdns nombredns nomedns"},
    {"description", "description desc comment remark remarks"},
    {"tags", "tags tag taglist labels"},
    {"status", "status state ipstate"},
    {"reason", "reason"},
    {"strategy", "strategy"},
    {"gateway", "gateway defaultgateway gw defaultgw router defaultrouter gatewayip"},
    {"quarantine_seconds", "quarantineseconds"},
    {"threshold_percent", "thresholdpercent"},
    {"implied", "implied"},
    {"metadata", "metadata"},
    {"mac", "mac macaddress macaddr hwaddress hwaddr hardwareaddress ethernetaddress"},
    {"vlan", "vlan vlanid vlannumber"},
    {"vid", "vid"},
    {"rd", "rd routedistinguisher"},
    {"pool", "pool ispool"},
    {"setting", "requests hostcheck discover vlandomain markutilized"},
    {"expires_at", "expiresat expires"},
    {shown_field, "id networkid vrfid parentid createdat updatedat allocatedat releasedat created "
                  "updated allocated released lastupdated fence revision childrencount networks "
                  "children utilization url display displayurl mastersubnet available total"},
    {"setting", "markedutilized markedpopulated"},
    {shown_field, "depth"},
};

std::unordered_map<std::string, std::string_view> by_name() {
  std::unordered_map<std::string, std::string_view> fields;
  for (const ipam::Attribute& one : ipam::attributes) fields.emplace(squeezed(one.name), one.name);
  for (const auto& [field, all] : column_names) {
    std::string_view rest = all;
    while (!rest.empty()) {
      const std::size_t end = rest.find(' ');
      fields.emplace(rest.substr(0, end), field);
      rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
    }
  }
  return fields;
}

bool is_printable_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

bool is_combining_mark(char32_t c) {
  const utf8proc_property_t& property = *utf8proc_get_property(static_cast<utf8proc_int32_t>(c));
  return property.category == UTF8PROC_CATEGORY_MN || property.category == UTF8PROC_CATEGORY_MC ||
         property.category == UTF8PROC_CATEGORY_LM;
}

// Returns the heading on one line, in the normalization form that `normalize` produces.
std::string normalized_heading(std::string_view heading, decltype(utf8proc_NFC) normalize) {
  // utf8proc sorts the marks of a letter in quadratic time, and no language has this many.
  constexpr std::size_t marks_max = 8;
  const std::string line = on_one_line(cleaned(heading));
  std::string text;
  std::size_t marks = 0;
  for (std::string_view rest = line; !rest.empty();) {
    const char32_t c = base::take_code_point(rest);
    marks = is_combining_mark(c) ? marks + 1 : 0;
    if (c != 0 && marks <= marks_max) base::append_utf8(text, c);
  }
  const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> normal(
      normalize(reinterpret_cast<const utf8proc_uint8_t*>(text.c_str())), std::free);
  return normal ? reinterpret_cast<const char*>(normal.get()) : text;
}

std::string with_small_letters(std::string_view text) {
  std::string small;
  while (!text.empty()) {
    const char32_t c = base::take_code_point(text);
    // Greek has another sigma at the end of a word.
    const bool is_last = text.empty() || (text.front() & 0x80) == 0;
    if (c == U'Σ' && is_last && !small.empty() && small.back() != ' ')
      small += "ς";
    else
      base::append_utf8(small,
                        static_cast<char32_t>(utf8proc_tolower(static_cast<utf8proc_int32_t>(c))));
  }
  return small;
}

}  // namespace

std::string folded_heading(std::string_view heading) {
  std::string folded = is_printable_ascii(heading)
                           ? base::lower_case(heading)
                           : base::fold_case(normalized_heading(heading, utf8proc_NFKC));
  if (folded.starts_with(' ') || folded.ends_with(' ')) folded = std::string(base::trim(folded));
  if (folded.ends_with('.')) folded.pop_back();
  return folded;
}

std::string squeezed(std::string_view column) {
  std::string name;
  for (const char c : folded_heading(column)) {
    const bool is_sign = c == ' ' || c == '_' || c == '-' || c == '*' || c == '.' || c == '(' ||
                         c == ')' || c == '/' || c == ':';
    if (!is_sign) name += c;
  }
  return name;
}

std::string_view field_of(std::string_view column) {
  static const auto fields = by_name();
  // Try the unchanged name first, because `ipam export` writes the exact field names.
  auto it = fields.find(std::string(column));
  if (it == fields.end()) it = fields.find(squeezed(column));
  return it == fields.end() ? std::string_view() : it->second;
}

std::vector<std::string> fields_of(const std::vector<std::string>& columns) {
  std::vector<std::string> fields;
  fields.reserve(columns.size());
  for (const std::string& column : columns) {
    // A "metadata." column keeps its letter case, because the user has chosen the key.
    const bool is_metadata = column.starts_with("metadata.");
    fields.emplace_back(is_metadata ? std::string_view(column) : field_of(column));
  }
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const bool may_repeat = is_one_of(fields[i], {"", shown_field, "setting"}) ||
                            (is_place(fields[i]) && fields[i] != "name");
    if (may_repeat) continue;
    for (std::size_t other = 0; other < fields.size(); ++other) {
      // If several columns mean the same field, the column with exactly the field's name is used,
      // or else the first column.
      const bool is_better = columns[i] == fields[i] || (columns[other] != fields[i] && i < other);
      if (other != i && fields[other] == fields[i] && is_better) fields[other].clear();
    }
  }
  return fields;
}

bool is_place(std::string_view field) {
  constexpr std::array<std::string_view, 5> places = {"cidr", "ip", "start", "range", "name"};
  return std::ranges::contains(places, field);
}

bool is_export_header(const std::vector<std::string>& header) {
  if (header.size() > 3 && header[0] == "type" && header[1] == "name" && header[2] == "vrf")
    return std::ranges::contains(header, "end_ip");
  return std::ranges::contains(header, web_type_column);
}

std::string on_one_line(std::string_view column) {
  std::string line;
  while (!column.empty()) {
    const std::size_t end = std::min(column.find_first_of("\t\n\v\f\r"), column.size());
    const std::string_view part = base::trim(column.substr(0, end));
    if (!line.empty() && !part.empty()) line += ' ';
    line += part;
    column.remove_prefix(std::min(end + 1, column.size()));
  }
  return line;
}

bool is_same_heading(std::string_view a, std::string_view b) {
  return folded_heading(a) == folded_heading(b);
}

std::string metadata_key(std::string_view column) {
  constexpr std::string_view prefix = "metadata.";
  if (column.starts_with(prefix)) return std::string(column.substr(prefix.size()));
  if (is_printable_ascii(column)) return base::lower_case(base::trim(column));
  return with_small_letters(normalized_heading(column, utf8proc_NFC));
}

}  // namespace transfer
