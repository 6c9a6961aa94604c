#include "transfer/tables/secret_columns.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transfer/rows/columns.hpp"

namespace transfer {
namespace {

constexpr std::string_view secret_key_prefix = "metadata.";

bool has_whole_word(std::string_view text, std::string_view word) {
  const auto is_letter = [text](std::size_t at) {
    return at < text.size() && text[at] >= 'a' && text[at] <= 'z';
  };
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1))
    if ((at == 0 || !is_letter(at - 1)) && !is_letter(at + word.size())) return true;
  return false;
}

// Returns the index after the closing quote. Some messages do not escape the quotes in a value.
std::size_t end_of_quotation(std::string_view text, std::size_t begin) {
  for (std::size_t at = begin + 1; at + 1 < text.size(); ++at) {
    if (text[at] == '\\')
      ++at;
    else if (text[at] == '"' && std::string_view(" ,.:;)").contains(text[at + 1]))
      return at + 1;
  }
  return text.size();
}

}  // namespace

std::vector<std::string> secret_keys_of(const ColumnUse& column) {
  if (!column.is_secret || column.field.empty() || column.field == "ignore") return {};
  if (column.field.starts_with(secret_key_prefix)) return {column.field};
  // A value becomes metadata if its row lacks the field, and `mac` and `vlan` always do.
  const std::string prefix(secret_key_prefix);
  std::vector<std::string> keys = {column.field, prefix + column.field,
                                   prefix + metadata_key(column.header)};
  if (column.field == "hostname") keys.emplace_back("name");  // It takes an invalid hostname.
  return keys;
}

SecretMask::SecretMask(const Findings& findings) {
  const auto add_name = [this](const std::string& name) {
    quoted_names_.insert(fmt::format("{:?}", name));
  };
  const auto add_keys = [this](const ColumnUse& column) {
    for (const std::string& key : secret_keys_of(column)) {
      keys_.insert(key);
      words_.insert({column.header, metadata_key(key)});
    }
  };
  for (const ColumnUse& column : findings.columns()) {
    add_name(column.header);
    add_keys(column);
    // The column is reported as metadata if its rows lack the field that the user has chosen.
    for (const ColumnUse& chosen : findings.options().columns) {
      if (!is_same_heading(chosen.header, column.header)) continue;
      ColumnUse mapped = column;
      mapped.field = chosen.field;
      add_keys(mapped);
    }
  }
  if (hides("vrf")) words_.insert("VRF");
  if (hides("metadata.vlan") || hides("metadata.site") || hides("metadata.vlan_group"))
    words_.insert("VLAN");
  for (const std::string& word : words_) add_name(word);
  for (const RowLedger::Sheet& sheet : findings.ledger().sheets()) add_name(sheet.name);
}

std::string SecretMask::masked(std::string_view message) const {
  // The warnings in the headers of a response name a value without quotes.
  for (const std::string& key : keys_) {
    const std::string opening = fmt::format("The metadata {}=", metadata_key(key));
    const std::size_t end = message.rfind(" cannot be used: ");
    if (message.starts_with(opening) && end != message.npos)
      return fmt::format("{}{}{}", opening, masked_value, message.substr(end));
  }
  const auto is_named = [message](const std::string& word) {
    return has_whole_word(message, word);
  };
  if (!message.contains('"') || std::ranges::none_of(words_, is_named)) return std::string(message);
  std::string text;
  for (std::size_t begin = 0; (begin = message.find('"')) != message.npos;) {
    const std::size_t end = end_of_quotation(message, begin);
    const std::string_view quotation = message.substr(begin, end - begin);
    text.append(message.substr(0, begin))
        .append(quoted_names_.contains(quotation) ? quotation : masked_value);
    message.remove_prefix(end);
  }
  return text.append(message);
}

}  // namespace transfer
