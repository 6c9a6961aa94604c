// The attributes of an allocation, which are its optional free-text fields. Each is one row of the
// table below. Encoding, validation, state.db, JSON, search, the audit log, OpenAPI, import, export
// and the CLI loop over the table. A field with a syntax or with behavior, such as `hostname` or
// `expires_at`, has its own code instead. "A new field" in src/ipam/README.md has the steps. This
// code does no I/O.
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
  std::string name = {};  // what people call the host; `hostname` is its DNS name
  std::string comments = {};

  static void fields(auto& it, auto visit);
  friend bool operator==(const AllocationExtras&, const AllocationExtras&) = default;
};

struct Attribute {
  // The name of the JSON field and the CSV column. With hyphens, it is also the CLI option.
  std::string_view name;
  std::string AllocationExtras::*member;
  std::size_t bytes_max;
  unsigned since;  // the command version that introduced it
  std::string_view label;
  std::string_view help;  // a noun phrase in lower case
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
// The stored formats have `owner` before the metadata, and these attributes after it.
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
