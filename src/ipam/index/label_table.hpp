// The labels in memory. Each is one block of encoded bytes, because every allocation may have a tag
// of its own. Pure; part of Catalog.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "ipam/index/btree.hpp"
#include "ipam/index/term_index.hpp"
#include "ipam/model/label.hpp"

namespace ipam {

class LabelTable {
 public:
  LabelTable() = default;
  LabelTable(const LabelTable&) = delete;
  LabelTable& operator=(const LabelTable&) = delete;
  ~LabelTable();

  std::optional<Label> find(LabelId id) const;
  std::optional<Label> find_name(LabelKind kind, std::string_view name) const;
  std::optional<Label> find_slug(LabelKind kind, std::string_view slug) const;
  // Visits the labels from this id on, until the callback returns false.
  void visit(LabelId from, const std::function<bool(const Label&)>& visit) const;
  // The same for one kind.
  void visit(LabelKind kind, LabelId from, const std::function<bool(const Label&)>& visit) const;
  std::size_t size() const { return by_id_.size(); }
  LabelId last_id() const;  // 0 if the table is empty

  // REQUIRES: the id is new.
  void add(const Label& label);
  // REQUIRES: it exists.
  Label remove(LabelId id);

 private:
  struct IdOf {
    LabelId operator()(const char* block) const;
  };
  std::optional<Label> find(LabelKind kind, std::string_view text,
                            std::string Label::* member) const;

  BTree<const char*, IdOf> by_id_;
  TermIndex by_text_;  // by name, by slug, and by kind
};

}  // namespace ipam
