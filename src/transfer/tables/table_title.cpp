#include "transfer/tables/table_title.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "transfer/rows/fields.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/rows/written_passwords.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/mentioned_addresses.hpp"
#include "transfer/tables/table_words.hpp"
#include "transfer/text/html_entities.hpp"

namespace transfer {
namespace {

// The maximum length of a title line. A longer line is treated as ordinary prose.
constexpr std::size_t title_bytes_max = 1024;

std::optional<ipam::Prefix> subnet_of_title(std::string_view address, std::string_view mask) {
  const auto network = read_network(address, mask);
  if (!network || network->length == 0 ||
      network->length >= ipam::bits_of(network->base.family) - 1)
    return std::nullopt;
  return *network;
}

// Parses a heading of phpIPAM, such as "10.0.0.0/24 - Office (vlan: 120 - office)".
std::optional<NetworkRow> phpipam_heading_of(std::string_view text) {
  const std::size_t end = text.find(" -");
  const auto prefix = read_network(text.substr(0, end));
  if (!prefix || !text.contains('/')) return std::nullopt;
  NetworkRow row{.prefix = *prefix, .is_implied = true};
  if (end == text.npos) return row;
  text = base::trim(text.substr(end + 2));
  constexpr std::string_view vlan_mark = " (vlan: ";
  if (const std::size_t vlan = text.rfind(vlan_mark); vlan != text.npos && text.ends_with(')')) {
    std::string_view number = text.substr(vlan + vlan_mark.size());
    number.remove_suffix(1);
    if (const std::size_t name = number.find(" - "); name != number.npos) {
      row.metadata.emplace("vlan_name", number.substr(name + 3));
      number = number.substr(0, name);
    }
    row.metadata.emplace("vlan", number);
    text = text.substr(0, vlan);
  }
  row.description = base::trim(text);
  return row;
}

std::optional<std::uint32_t> vid_of_title(std::string_view text) {
  const std::string lower = base::lower_case(text);
  const std::size_t word = lower.find("vlan");
  if (word == std::string::npos) return std::nullopt;
  const std::size_t begin = lower.find_first_not_of(" :=#_-id", word + 4);
  if (begin == std::string::npos) return std::nullopt;
  const std::size_t end = lower.find_first_not_of("0123456789.", begin);
  return read_vid(std::string_view(lower).substr(begin, end - begin));
}

// Trims spaces and separator characters, such as "-" and ":", from both ends of the text.
std::string_view without_separators(std::string_view text) {
  for (std::size_t size = 0; size != text.size();) {
    size = text.size();
    for (const std::string_view sign : {" ", "-", ":", ",", ";", "|", "=", "–", "—", "："}) {
      if (text.starts_with(sign)) text.remove_prefix(sign.size());
      if (text.ends_with(sign)) text.remove_suffix(sign.size());
    }
    if (text.starts_with(')')) text.remove_prefix(1);
    if (text.ends_with('(')) text.remove_suffix(1);
  }
  return text;
}

// Returns the field that the last words of `text` name. `text` is the label before a value.
std::string_view field_of_label(std::string_view text) {
  constexpr int label_words_max = 3;
  text = without_separators(text);
  std::string_view field;
  std::size_t begin = text.size();
  for (int words = 0; words < label_words_max && begin > 0 && begin != text.npos; ++words) {
    begin = text.find_last_of(" (", begin - 1);
    const std::string_view longer = table_field_of(text.substr(begin + 1));
    if (!longer.empty()) field = longer;
  }
  return field;
}

class TitleParser {
 public:
  TitleParser(const TitleContext& context, Findings& findings)
      : context_(context), findings_(findings) {}

  // Reads one line of the title, and returns whether it contained anything usable. `next` is the
  // following line, which may have the mask for this line.
  bool read(const TitleLine& title, const TitleLine& next) {
    const std::string text =
        cleaned(context_.is_phpipam_dump ? without_html_entities(title.text) : title.text);
    if (text.size() > title_bytes_max) return false;
    const std::vector<Mention> mentions = mentions_in(text);
    const std::size_t known = networks_.size();
    auto heading =
        mentions.size() == 1 || context_.is_phpipam_dump ? phpipam_heading_of(text) : std::nullopt;
    if (heading && context_.is_phpipam_dump && text.contains(" -")) {
      if (!context_.sheet_name.empty())
        heading->metadata.emplace("section", without_html_entities(context_.sheet_name));
      networks_.push_back({title.line, *std::move(heading)});
      // The description in a phpIPAM heading is not searched for a VLAN.
      innermost_ = networks_.size();
      return true;
    }
    if (heading && context_.creates_networks) {
      networks_.push_back({title.line, *std::move(heading)});
    } else {
      read_mentions(title.line, text, mentions, next);
    }
    const bool has_network = networks_.size() > known;
    if (has_network) innermost_ = known;
    const auto vid = has_network || context_.reads_vlan_lines ? vid_of_title(text) : std::nullopt;
    if (vid && !findings_.omits(title.line)) {
      vid_ = vid;
      vid_line_ = title.line;
    }
    return has_network || (!networks_.empty() && (vid || !mentions.empty()));
  }

  std::vector<ipam::Prefix> finish() {
    if (!vid_) vid_ = vid_of_title(context_.sheet_name);
    std::vector<Row> pools;
    for (const Detail& detail : details_) {
      const Mention& mention = detail.mention;
      if (findings_.omits(detail.line) || place(detail, pools) || is_host(mention)) continue;
      const std::string subject = mention.last.empty()
                                      ? fmt::format("address {}", mention.first)
                                      : fmt::format("range {}-{}", mention.first, mention.last);
      findings_.warn(detail.line, fmt::format("the {} is outside a table and is not imported: if "
                                              "it is in use, add a row for it", subject));
    }
    std::vector<ipam::Prefix> prefixes;
    for (std::size_t i = 0; i < networks_.size(); ++i) {
      NetworkRow& row = networks_[i].row;
      if (vid_ && i >= innermost_) {
        row.metadata.emplace("vlan", std::to_string(*vid_));
        note_use(vid_line_, networks_[i]);
      }
      note_use(networks_[i].mask_line, networks_[i]);
      if (!row.gateway && context_.gateway && row.prefix.contains(*context_.gateway))
        row.gateway = context_.gateway;
      prefixes.push_back(row.prefix);
      findings_.add(networks_[i].line, std::move(row));
    }
    for (Row& pool : pools)
      findings_.add(pool.position, std::move(pool.object), {}, {.derived = {"reason", "tags"}});
    return prefixes;
  }

 private:
  struct Named {
    std::uint64_t line;
    NetworkRow row;
    std::uint64_t mask_line = 0;
  };
  struct Detail {
    std::uint64_t line;
    std::string_view field;
    Mention mention;
    bool is_excluded = false;
  };

  // Records that the line has supplied a value of the network.
  void note_use(std::uint64_t line, const Named& network) {
    if (!findings_.omits(network.line)) findings_.ledger().mark(line, RowState::used);
  }

  void read_mentions(std::uint64_t line, std::string_view text,
                     const std::vector<Mention>& mentions, const TitleLine& next) {
    std::size_t end = 0;
    for (std::size_t i = 0; i < mentions.size(); ++i) {
      const Mention& mention = mentions[i];
      const std::string_view before = text.substr(end, mention.begin - end);
      end = mention.end;
      if (mention.is_mask()) continue;
      const std::string_view field = field_of_label(before);
      std::string mask = mention.mask;
      if (mask.empty() && i + 1 < mentions.size() && mentions[i + 1].is_mask())
        mask = mentions[i + 1].first;
      const bool takes_next = mask.empty() && field == "cidr";
      if (takes_next) mask = next.text.substr(next.text.rfind(' ') + 1);
      const auto network = subnet_of_title(mention.first, mask);
      if (!network || field == "dhcp_range" || !is_wanted(*network)) {
        details_.push_back({line, field, mention, says_excluded(before)});
        continue;
      }
      std::string_view name = without_separators(before);
      if (table_field_of(name) == "cidr") name = {};
      if (name.empty() && i + 1 == mentions.size()) name = without_separators(text.substr(end));
      if (name.starts_with('(') && name.ends_with(')')) name = name.substr(1, name.size() - 2);
      networks_.push_back(
          {line, {.prefix = *network, .description = std::string(name), .is_implied = true}});
      if (takes_next) networks_.back().mask_line = next.line;
    }
  }

  bool is_host(const Mention& mention) const {
    const auto address = ipam::parse_address(mention.first);
    return address && mention.last.empty() && std::ranges::contains(context_.hosts, *address);
  }

  bool is_wanted(const ipam::Prefix& network) const {
    const auto is_inside = [&network](const ipam::Address& host) { return network.contains(host); };
    return context_.creates_networks &&
           (context_.hosts.empty() || std::ranges::any_of(context_.hosts, is_inside));
  }

  // Assigns a gateway or a DHCP range to the most recently named network that contains it.
  bool place(const Detail& detail, std::vector<Row>& pools) {
    if (!is_one_of(detail.field, {"gateway", "dhcp_range"})) return false;
    for (auto named = networks_.rbegin(); named != networks_.rend(); ++named) {
      const auto span = span_in(named->row.prefix, detail.mention);
      if (!span) continue;
      const bool is_range = span->first != span->last;
      if (detail.field == "dhcp_range" && is_range) {
        ReservationRow pool{"", span->first, span->last, "DHCP range"};
        if (!detail.is_excluded) pool.tags = {std::string(ipam::dhcp_pool_tag)};
        if (context_.ranges == nullptr || context_.ranges->add(pool))
          pools.push_back({detail.line, pool});
        return true;
      }
      if (detail.field != "gateway" || is_range || named->row.gateway) return false;
      named->row.gateway = span->first;
      note_use(detail.line, *named);
      return true;
    }
    return false;
  }

  const TitleContext& context_;
  Findings& findings_;
  std::vector<Named> networks_;
  // The index in networks_ at which the most recent networks begin. These networks all come from
  // one title line.
  std::size_t innermost_ = 0;
  std::vector<Detail> details_;
  std::optional<std::uint32_t> vid_;
  std::uint64_t vid_line_ = 0;
};

}  // namespace

TitleLine title_line_of(const CsvRecord& record) {
  TitleLine title{record.line, {}};
  for (const std::string& cell : record.cells)
    if (!cell.empty()) title.text += (title.text.empty() ? "" : " ") + cell;
  std::ranges::replace(title.text, '\n', ' ');
  return title;
}

std::string title_of_sheet_name(std::string name) {
  for (const Mention& mention : mentions_in(name)) {
    const std::size_t sign = mention.begin + mention.first.size();
    if (sign + 1 >= name.size() || !std::string_view("_- |").contains(name[sign])) continue;
    const std::size_t end = name.find_first_not_of("0123456789", sign + 1);
    if (subnet_of_title(mention.first, name.substr(sign + 1, end - sign - 1))) name[sign] = '/';
  }
  return name;
}

bool has_labelled_values(const CsvRecord& record) {
  std::size_t filled = 0;
  for (const std::string& cell : record.cells) {
    if (cell.empty()) continue;
    const bool is_label = filled++ % 2 == 0;
    if (filled == 1 && !cell.ends_with(':') &&
        !is_one_of(table_field_of(cell), {"cidr", "mask", "gateway", "vlan", "dhcp_range"}))
      return false;
    if (filled == 2 && kind_of_cell(cell) == CellKind::text) return false;
    if (is_label && kind_of_cell(cell) != CellKind::text) return false;
  }
  return filled > 0 && filled % 2 == 0;
}

bool names_network(std::string_view text) {
  return std::ranges::any_of(mentions_in(text), [](const Mention& mention) {
    return subnet_of_title(mention.first, mention.mask).has_value();
  });
}

std::vector<ipam::Prefix> add_title(std::vector<TitleLine> lines, const TitleContext& context,
                                    Findings& findings) {
  for (TitleLine& title : lines)
    if (cut_passwords(title.text) && context.creates_networks)
      warn_of_cut_password(title.line, "a title", findings);
  TitleParser parser(context, findings);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view next = i + 1 < lines.size() ? lines[i + 1].text : std::string_view();
    const bool has_mask = field_of_label(next.substr(0, next.rfind(' '))) == "mask";
    if (!parser.read(lines[i], has_mask ? lines[i + 1] : TitleLine()) &&
        !findings.omits(lines[i].line))
      findings.ignore("line above the header");
  }
  std::vector<ipam::Prefix> networks = parser.finish();
  for (const TitleLine& line : lines) note_mentions(line.line, line.text, findings);
  return networks;
}

}  // namespace transfer
