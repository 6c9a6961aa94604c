#include "api/core/conditions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"
#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "ipam/model/digest.hpp"
#include "ipam/rules/precondition.hpp"

namespace api {

namespace {

void skip_blanks(std::string_view& text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
}

// etagc of RFC 9110 §8.8.3: visible characters but '"', and all beyond ASCII.
bool is_tag_character(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte > ' ' && byte != '"' && byte != 0x7f;
}

std::optional<EntityTag> take_entity_tag(std::string_view& text) {
  EntityTag tag;
  if (text.starts_with("W/")) {
    tag.weak = true;
    text.remove_prefix(2);
  }
  if (!text.starts_with('"')) return std::nullopt;
  const std::size_t end = text.find('"', 1);
  if (end == std::string_view::npos) return std::nullopt;
  tag.opaque = text.substr(1, end - 1);
  text.remove_prefix(end + 1);
  if (!std::all_of(tag.opaque.begin(), tag.opaque.end(), is_tag_character)) return std::nullopt;
  return tag;
}

// The revision whose tag this is; a number that is written in another way is another tag.
std::optional<ipam::Revision> revision_of(std::string_view opaque) {
  if (const std::size_t dot = opaque.find('.'); dot != std::string_view::npos)
    if (opaque.size() - dot - 1 == digest_text(0).size()) opaque = opaque.substr(0, dot);
  const auto number = parse_whole_number(opaque);
  if (!number || (opaque.size() > 1 && opaque.front() == '0')) return std::nullopt;
  return ipam::Revision(*number);
}

std::optional<Conditions::Condition> parse_condition(std::string_view text) {
  Conditions::Condition condition;
  condition.any = text == "*";
  if (condition.any) return condition;
  const auto tags = parse_entity_tags(text);
  if (!tags || tags->size() > ipam::precondition_revisions_max) return std::nullopt;
  for (const EntityTag& tag : *tags) {
    std::string_view opaque = tag.opaque;
    for (const std::string_view coding : {"-gzip", "-br", "-zstd"})
      if (opaque.ends_with(coding)) opaque.remove_suffix(coding.size());
    const auto revision = revision_of(opaque);
    if (!revision) continue;
    condition.revisions.push_back(*revision);
    condition.tags.push_back(fmt::format("\"{}\"", opaque));
  }
  return condition;
}

std::expected<std::optional<Conditions::Condition>, http::Response> read_condition(
    const http::Request& request, std::string_view name) {
  const auto text = combined_header(request, name);
  if (!text) return std::optional<Conditions::Condition>();
  auto condition = parse_condition(*text);
  if (condition) return condition;
  return std::unexpected(problem(
      Problem::invalid_header, fmt::format("{} must be * or at most {} entity tags such as \"17\", "
                                           "with the quotes, not {}",
                                           name, ipam::precondition_revisions_max, quoted(*text))));
}

http::Response conditional(const Conditions& conditions, http::Response response) {
  const std::string* const tag = response.header("ETag");
  if (response.status != 200 || !tag) return response;
  const auto current = revision_of(std::string_view(*tag).substr(1, tag->size() - 2));
  ASSERT(current);
  if (conditions.if_match && !conditions.if_match->matches(*current))
    return problem_precondition_failed("the object's ETag does not match If-Match; read the object "
                                       "again to get its current ETag",
                                       *current);
  if (!conditions.if_none_match || !conditions.if_none_match->has(*tag)) return response;
  response.status = 304;
  response.content_type.clear();
  response.body.clear();
  return response;
}

Task<http::Response> run_conditionally(Steps& steps, const Conditions& conditions,
                                       const Start& start) {
  http::Response response = co_await start(steps);
  co_return conditional(conditions, std::move(response));
}

}  // namespace

std::optional<std::vector<EntityTag>> parse_entity_tags(std::string_view text) {
  std::vector<EntityTag> tags;
  for (skip_blanks(text); !text.empty(); skip_blanks(text)) {
    if (text.front() != ',') {
      const auto tag = take_entity_tag(text);
      if (!tag) return std::nullopt;
      tags.push_back(*tag);
      skip_blanks(text);
      if (!text.empty() && text.front() != ',') return std::nullopt;
    }
    if (!text.empty()) text.remove_prefix(1);
  }
  return tags.empty() ? std::nullopt : std::optional(std::move(tags));
}

std::optional<std::string> combined_header(const http::Request& request, std::string_view name) {
  std::optional<std::string> combined;
  for (const http::Header& header : request.headers) {
    if (!base::equal_ignoring_case(header.name, name)) continue;
    combined = combined ? *combined + ", " + header.value : header.value;
  }
  return combined;
}

bool Conditions::Condition::matches(ipam::Revision revision) const {
  return any || std::find(revisions.begin(), revisions.end(), revision) != revisions.end();
}

bool Conditions::Condition::has(const std::string& tag) const {
  return any || std::find(tags.begin(), tags.end(), tag) != tags.end();
}

std::string entity_tag_for(const Conditions::Condition& if_none_match,
                           const ipam::StateMachine& state, const ipam::Network& network) {
  const ipam::NetworkContext context = state.context(network);
  ipam::Digest place;
  place.add(std::string_view(context.vrf));
  place.add(context.parent_id.value_or(ipam::NetworkId()).value());
  place.add(context.children_count);
  const std::string placed =
      fmt::format("\"{}.{}\"", network.revision.value(), digest_text(place.value()));
  const bool is_plain =
      if_none_match.any || (state.has_kept_context(network) && !if_none_match.has(placed));
  return is_plain ? entity_tag(network.revision) : placed;
}

std::expected<Conditions, http::Response> Conditions::read(const http::Request& request) {
  if (!request.header("If-Match") && !request.header("If-None-Match")) return Conditions();
  auto if_match = read_condition(request, "If-Match");
  if (!if_match) return std::unexpected(std::move(if_match.error()));
  auto if_none_match = read_condition(request, "If-None-Match");
  if (!if_none_match) return std::unexpected(std::move(if_none_match.error()));
  Conditions conditions;
  conditions.if_match = std::move(*if_match);
  conditions.if_none_match = std::move(*if_none_match);
  return conditions;
}

Body with_conditions(const Route& route, Conditions conditions, Body body) {
  if (!route.has(Trait::if_none_match)) conditions.if_none_match.reset();
  if (!conditions.are_given()) return body;
  if (auto* const read = std::get_if<Read>(&body))
    read->render = [conditions, render = std::move(read->render)](const ipam::StateMachine& state) {
      return conditional(conditions, render(state));
    };
  if (auto* const run = std::get_if<Run>(&body); run != nullptr && run->kind == Run::Kind::query)
    run->start = [conditions, start = std::move(run->start)](Steps& steps) {
      return run_conditionally(steps, conditions, start);
    };
  return body;
}

// Ignoring a condition would do what the client wanted not to be done.
Body with_precondition(const Conditions& conditions, Body body) {
  if (std::holds_alternative<Answer>(body)) return body;
  if (conditions.if_none_match)
    return Answer{problem(Problem::invalid_header, "If-None-Match can be used only with GET and "
                                                   "HEAD")};
  auto* const write = std::get_if<Write>(&body);
  if (!write || !ipam::takes_precondition(write->command.body))
    return Answer{problem(Problem::invalid_header,
                          "If-Match can be used only to read, change, renew, release or delete a "
                          "single object")};
  // `*`: it is there, without which there is nothing to change anyway.
  if (!conditions.if_match->any)
    write->command.precondition = ipam::Precondition{conditions.if_match->revisions};
  return body;
}

}  // namespace api
