// Stores the labels in memory. Each label is encoded as one compact block of bytes, because there
// may be as many tags as allocations. This code does no I/O. The object is part of Catalog.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/index/btree.hpp"
#include "ipam/index/lookups/term_index.hpp"
#include "ipam/model/catalog/label.hpp"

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
  // Finds a label by its id_in_netbox_api().
  std::optional<Label> find_in_netbox_api(LabelKind kind, std::uint64_t id) const;
  // Returns the labels of a kind that have a `netbox_id`, in the order of that ID.
  using NetboxIds = std::vector<std::pair<std::uint64_t, LabelId>>;
  NetboxIds netbox_ids(LabelKind kind) const;
  // This includes the labels that were removed since the load, so no decision may depend on it.
  std::uint64_t highest_netbox_id() const { return highest_netbox_id_; }
  // Visits the labels in id order, starting at `from`, until the callback returns false.
  void visit(LabelId from, const std::function<bool(const Label&)>& visit) const;
  // Like the function above, but visits only the labels of one kind.
  void visit(LabelKind kind, LabelId from, const std::function<bool(const Label&)>& visit) const;
  std::size_t size() const { return by_id_.size(); }
  LabelId last_id() const;  // 0 if the table is empty

  // REQUIRES: the id is new.
  void add(const Label& label);
  // REQUIRES: the label exists.
  Label remove(LabelId id);

 private:
  struct IdOf {
    LabelId operator()(const char* block) const;
  };
  std::optional<Label> find(LabelKind kind, std::string_view text,
                            std::string Label::* member) const;

  BTree<const char*, IdOf> by_id_;
  // Indexes the labels by name, by slug and by kind.
  TermIndex by_text_;
  std::map<std::pair<LabelKind, std::uint64_t>, LabelId> by_netbox_id_;
  std::uint64_t highest_netbox_id_ = 0;
};

}  // namespace ipam
