#include "ipam/index/catalog/label_table.hpp"

#include <algorithm>
#include <cstring>
#include <limits>
#include <utility>

#include "base/codec.hpp"

namespace ipam {
namespace {

// Each label is stored as one block of bytes, which holds the block's size, the encoded label and
// its two timestamps and NetBox ID. The slug is omitted if it equals the name. The timestamps are
// stored as varints, which take less than half the space of their usual encoding.
using LabelBlockSize = std::uint16_t;
constexpr unsigned label_encoding_without_times = 3;

base::BytesView bytes_of_label(const char* block) {
  LabelBlockSize size = 0;
  std::memcpy(&size, block, sizeof size);
  return {block + sizeof size, size};
}

const char* pack_label(Label label) {
  if (label.slug == label.name) label.slug.clear();
  base::Encoder out(label_encoding_without_times);
  const TimeMs created_at = std::exchange(label.created_at, 0);
  const TimeMs updated_at = std::exchange(label.updated_at, 0);
  const std::uint64_t netbox_id = std::exchange(label.netbox_id, 0);
  put(out, label);
  ASSERT(out.ok());
  out.varint(static_cast<std::uint64_t>(created_at));
  out.varint(static_cast<std::uint64_t>(updated_at));
  out.varint(netbox_id);
  const base::BytesView bytes = out.view();
  ASSERT(bytes.size() <= std::numeric_limits<LabelBlockSize>::max());
  const auto size = static_cast<LabelBlockSize>(bytes.size());
  char* const block = new char[sizeof size + size];
  std::memcpy(block, &size, sizeof size);
  bytes.copy(block + sizeof size, size);
  return block;
}

Label unpack_label(const char* block) {
  base::Decoder in(bytes_of_label(block), label_encoding_without_times);
  Label label;
  get(in, label);
  label.created_at = static_cast<TimeMs>(in.varint());
  label.updated_at = static_cast<TimeMs>(in.varint());
  label.netbox_id = in.varint();
  if (label.slug.empty()) label.slug = label.name;
  return label;
}

// Returns the term under which all labels of a kind are indexed. It uses the empty name, which no
// label can have.
Term term_of_kind(LabelKind kind) { return Term::label(kind, {}); }

}  // namespace

LabelId LabelTable::IdOf::operator()(const char* block) const {
  if (block == nullptr) return {};
  return LabelId(base::Decoder(bytes_of_label(block)).varint());
}

LabelTable::~LabelTable() {
  for (const char* const block : by_id_) delete[] block;
}

std::optional<Label> LabelTable::find(LabelId id) const {
  const char* const block = by_id_.find(id);
  return block != nullptr ? std::optional(unpack_label(block)) : std::nullopt;
}

std::optional<Label> LabelTable::find(LabelKind kind, std::string_view text,
                                      std::string Label::* member) const {
  std::optional<Label> found;
  if (text.empty()) return found;
  by_text_.visit(Term::label(kind, text), 0, [&](std::uint64_t id) {
    Label label = unpack_label(by_id_.find(LabelId(id)));
    if (label.kind == kind && label.*member == text) found = std::move(label);
    return !found;
  });
  return found;
}

std::optional<Label> LabelTable::find_name(LabelKind kind, std::string_view name) const {
  return find(kind, name, &Label::name);
}

std::optional<Label> LabelTable::find_slug(LabelKind kind, std::string_view slug) const {
  return find(kind, slug, &Label::slug);
}

std::optional<Label> LabelTable::find_in_netbox_api(LabelKind kind, std::uint64_t id) const {
  const auto imported = by_netbox_id_.find({kind, id});
  auto label = find(imported != by_netbox_id_.end() ? imported->second : LabelId(id));
  if (label && (label->kind != kind || label->id_in_netbox_api() != id)) label.reset();
  return label;
}

LabelTable::NetboxIds LabelTable::netbox_ids(LabelKind kind) const {
  NetboxIds ids;
  for (auto it = by_netbox_id_.lower_bound({kind, 0});
       it != by_netbox_id_.end() && it->first.first == kind; ++it)
    ids.emplace_back(it->first.second, it->second);
  return ids;
}

void LabelTable::visit(LabelId from, const std::function<bool(const Label&)>& visit) const {
  for (auto it = by_id_.lower_bound(from); it != by_id_.end(); ++it)
    if (!visit(unpack_label(*it))) return;
}

void LabelTable::visit(LabelKind kind, LabelId from,
                       const std::function<bool(const Label&)>& visit) const {
  by_text_.visit(term_of_kind(kind), from.value(), [&](std::uint64_t id) {
    const Label label = unpack_label(by_id_.find(LabelId(id)));
    return label.kind != kind || visit(label);
  });
}

LabelId LabelTable::last_id() const { return by_id_.empty() ? LabelId() : IdOf()(*--by_id_.end()); }

void LabelTable::add(const Label& label) {
  const bool is_new = by_id_.insert(pack_label(label));
  ASSERT(is_new);
  by_text_.add(Term::label(label.kind, label.name), label.id.value());
  by_text_.add(Term::label(label.kind, label.slug), label.id.value());
  by_text_.add(term_of_kind(label.kind), label.id.value());
  if (label.netbox_id != 0) by_netbox_id_[{label.kind, label.netbox_id}] = label.id;
  highest_netbox_id_ = std::max(highest_netbox_id_, label.netbox_id);
}

Label LabelTable::remove(LabelId id) {
  const char* const block = by_id_.find(id);
  ASSERT(block != nullptr);
  Label label = unpack_label(block);
  by_text_.remove(Term::label(label.kind, label.name), id.value());
  by_text_.remove(Term::label(label.kind, label.slug), id.value());
  by_text_.remove(term_of_kind(label.kind), id.value());
  by_netbox_id_.erase({label.kind, label.netbox_id});
  by_id_.erase(id);
  delete[] block;
  return label;
}

}  // namespace ipam
