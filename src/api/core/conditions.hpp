// Conditional requests (RFC 9110 §13): If-Match on changes of one object, which the state machine
// checks where it applies them; If-Match and If-None-Match on GET. Pure.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/action.hpp"
#include "api/core/route_table.hpp"
#include "http/message.hpp"

namespace api {

// `W/"17"` without what is around 17. A view into the header that it was read from.
struct EntityTag {
  bool weak = false;
  std::string_view opaque;

  friend bool operator==(const EntityTag&, const EntityTag&) = default;
};
// The list of RFC 9110 §8.8.3, one element at least; empty ones are skipped. nullopt: no such list.
std::optional<std::vector<EntityTag>> parse_entity_tags(std::string_view text);

// All fields of this name as one list (RFC 9110 §5.2); nullopt where there is none.
std::optional<std::string> combined_header(const http::Request& request, std::string_view name);

class Conditions {
 public:
  // 400 INVALID_HEADER for what is neither `*` nor a list of tags.
  static std::expected<Conditions, http::Response> read(const http::Request& request);

  struct Condition {
    bool any = false;  // `*`
    // Revisions of our own tags; others match nothing. A proxy that compresses makes W/"4" or
    // "4-gzip" of "4": the revision is the same, so they count, for If-Match too.
    std::vector<ipam::Revision> revisions;
    std::vector<std::string> tags;  // the same ones, as they were in ETag

    bool matches(ipam::Revision revision) const;
    bool has(const std::string& tag) const;
  };
  bool are_given() const { return if_match || if_none_match; }

  std::optional<Condition> if_match;
  std::optional<Condition> if_none_match;
};

// The ETag of a network for who asks with If-None-Match. "17" says nothing of its place in the
// tree, so where that may have changed since revision 17 it is "17.DIGEST", of that place. To
// If-Match both are 17: a new neighbour is no conflict.
std::string entity_tag_for(const Conditions::Condition& if_none_match,
                           const ipam::StateMachine& state, const ipam::Network& network);

// Makes the answer to a GET of one object 412, or 304 where that can be, where its ETag says so.
Body with_conditions(const Route& route, Conditions conditions, Body body);
// Gives a change what it was asked to look at first. 400 where that is not possible.
Body with_precondition(const Conditions& conditions, Body body);

}  // namespace api
