// The attributes of an allocation, which are its optional free-text fields. Each attribute is one
// row of the `attributes` table below. The code for encoding, validation, state.db, JSON, search,
// the audit log, OpenAPI, import, export and the CLI loops over that table. A field that has a
// syntax or a behavior, such as `hostname` or `expires_at`, is not an attribute and has its own
// code. To add a field, follow "A new field" in src/ipam/README.md. This code does no I/O.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/fields.hpp"

namespace ipam {

// A client's own key-value pairs, sorted by key.
using Metadata = std::map<std::string, std::string>;

// A merge patch for metadata (RFC 7396). If the metadata is cleared, that happens first. Each entry
// is then set, or removed if it has no value.
struct MetadataPatch {
  bool clears = false;
  std::map<std::string, std::optional<std::string>> entries;

  static void fields(auto& it, auto visit) { visit(it.clears, it.entries); }
  friend bool operator==(const MetadataPatch&, const MetadataPatch&) = default;
};
Metadata patched(Metadata metadata, const MetadataPatch& patch);

// The fields that few allocations have. They are stored separately, so that they take no memory in
// other allocations.
struct AllocationExtras {
  std::string owner = {};
  Metadata metadata = {};
  // The host's display name. Its DNS name is in `Allocation::hostname`.
  std::string name = {};
  std::string comments = {};

  static void fields(auto& it, auto visit);
  friend bool operator==(const AllocationExtras&, const AllocationExtras&) = default;
};

struct Attribute {
  // The name of the JSON field and the CSV column. The CLI option has the same name, with hyphens
  // in place of underscores.
  std::string_view name;
  std::string AllocationExtras::*member;
  std::size_t bytes_max;
  unsigned since;  // the command version that introduced it
  std::string_view label;
  // The help text, written as a noun phrase in lower case.
  std::string_view help;
};

inline constexpr std::size_t owner_bytes_max = 253;
inline constexpr std::size_t name_bytes_max = 255;
inline constexpr std::size_t comments_bytes_max = 16 * 1024;

// Add new rows at the end. The order determines stored bytes, digests and audit details.
inline constexpr std::array attributes = {
    Attribute{"owner", &AllocationExtras::owner, owner_bytes_max, 1, "Owner",
              "owner of the allocation, such as a person, team or service"},
    Attribute{"name", &AllocationExtras::name, name_bytes_max, 2, "Name",
              "display name, such as 'Printer 2nd floor'"},
    Attribute{"comments", &AllocationExtras::comments, comments_bytes_max, 2, "Comments",
              "free-form notes that can be longer than the description"},
};
// All attributes except `owner`. The stored formats put `owner` before the metadata and these
// attributes after the metadata.
inline constexpr std::span<const Attribute> attributes_after_owner{attributes.begin() + 1,
                                                                   attributes.end()};

void AllocationExtras::fields(auto& it, auto visit) {
  visit(it.owner, it.metadata);
  for (const Attribute& one : attributes_after_owner) visit(base::since(one.since, it.*one.member));
}

// The new values in an update. An attribute without a value stays unchanged.
class AttributePatch {
 public:
  using Member = std::string AllocationExtras::*;

  std::optional<std::string>& operator[](Member member) { return values_.at(row_of(member)); }
  const auto& operator[](Member member) const { return values_.at(row_of(member)); }
  friend bool operator==(const AttributePatch&, const AttributePatch&) = default;

 private:
  static std::size_t row_of(Member member) {
    std::size_t row = 0;
    while (attributes.at(row).member != member) ++row;
    return row;
  }

  std::array<std::optional<std::string>, attributes.size()> values_;
};

}  // namespace ipam
