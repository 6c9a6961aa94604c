// Tags are strings here and objects in NetBox. The id and the slug are derived from the string, so
// all nodes agree on them. Finding a tag by id or slug scans the tagged objects. A stored tag list
// was rejected, because it would slow every allocation and reveal the tags of other VRFs to a
// VRF-limited token. Pure.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "api/core/handlers.hpp"

namespace netbox {

// That one walk gathers: it bounds the memory of a request.
inline constexpr std::size_t tags_found_max = 10'000;

std::uint64_t tag_id(std::string_view name);  // from 1 to 2^52: exact in JavaScript too
std::string slug_of(std::string_view name);   // "web-tier" of "Web Tier"

// The names of the tags that a request names otherwise; empty ones are not found, or not yet.
struct TagNames {
  std::map<std::uint64_t, std::string> by_id;
  std::map<std::string, std::string> by_slug;
};
// Fills them in, from what the caller may see: an api::Write::survey.
std::shared_ptr<api::ListReader> find_tags(const api::Caller& caller,
                                           const std::shared_ptr<TagNames>& names);

}  // namespace netbox
