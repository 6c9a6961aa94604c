#include "ipam/model/catalog/label_references.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {
namespace {

// The metadata key that holds a label's tags. The value has the form "a;b", or is a JSON array of
// strings if that form would be ambiguous. Imports and the NetBox API write the value with
// transfer::join_tags(). This file has its own parser, because the state machine's decisions must
// not change when the lenient import parser is extended.
constexpr std::string_view label_tags_key = "tags";

// Parses tags that are stored as a JSON array of strings. Only quotes and backslashes can be
// escaped, because a tag has no control characters.
std::vector<std::string> quoted_tags_in(std::string_view text) {
  std::vector<std::string> tags;
  bool is_inside = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') {
      is_inside = !is_inside;
      if (is_inside) tags.emplace_back();
    } else if (is_inside) {
      if (text[i] == '\\' && i + 1 < text.size()) ++i;
      tags.back() += text[i];
    }
  }
  return tags;
}

std::vector<std::string> stored_tags_in(std::string_view text) {
  if (text.starts_with("[\"") && text.ends_with("\"]")) return quoted_tags_in(text);
  std::vector<std::string> tags;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(",;"), text.size());
    tags.emplace_back(base::trim(text.substr(0, end), " "));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return tags;
}

std::string stored_text_of(const std::vector<std::string>& tags) {
  const auto is_plain = [](std::string_view tag) {
    return tag.find_first_of(",;") == std::string_view::npos && !tag.starts_with('[') &&
           base::trim(tag, " ") == tag;
  };
  if (std::ranges::all_of(tags, is_plain)) return fmt::format("{}", fmt::join(tags, ";"));
  std::string text;
  for (const std::string& tag : tags) {
    text += text.empty() ? "[\"" : ",\"";
    for (const char c : tag) {
      if (c == '"' || c == '\\') text += '\\';
      text += c;
    }
    text += '"';
  }
  return text + "]";
}

bool may_refer(LabelKind from, LabelKind to) {
  if (to == LabelKind::tag) return from != LabelKind::tag;
  if (to == LabelKind::tenant) return from == LabelKind::site || from == LabelKind::vlan_group;
  return to == LabelKind::site && from == LabelKind::vlan_group;
}

std::string_view reference_key(LabelKind to) {
  return to == LabelKind::tag ? label_tags_key : to_string(to);
}

std::vector<std::string> referenced_names(const Label& label, LabelKind to) {
  const std::string* const text =
      may_refer(label.kind, to) ? find_value(label.metadata, reference_key(to)) : nullptr;
  if (text == nullptr) return {};
  return to == LabelKind::tag ? stored_tags_in(*text) : std::vector{*text};
}

}  // namespace

std::vector<LabelName> references_of(const Label& label) {
  std::vector<LabelName> references;
  for (const LabelKind kind : label_kinds)
    for (std::string& name : referenced_names(label, kind))
      if (!name.empty()) references.push_back({kind, std::move(name)});
  std::ranges::sort(references);
  references.erase(std::unique(references.begin(), references.end()), references.end());
  return references;
}

Metadata with_renamed_reference(const Label& label, const LabelName& from, const std::string& to) {
  Metadata metadata = label.metadata;
  std::vector<std::string> names = referenced_names(label, from.kind);
  if (!std::ranges::contains(names, from.name)) return metadata;
  if (std::ranges::contains(names, to)) std::erase(names, from.name);
  std::ranges::replace(names, from.name, to);
  metadata[std::string(reference_key(from.kind))] =
      from.kind == LabelKind::tag ? stored_text_of(names) : to;
  return metadata;
}

}  // namespace ipam
