#include "netbox/core/page.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "api/core/forwarded.hpp"
#include "api/core/render.hpp"
#include "base/assert.hpp"
#include "base/try.hpp"

namespace netbox {
namespace {

std::expected<std::uint64_t, http::Response> read_number(const api::Query& query,
                                                         std::string_view name,
                                                         std::uint64_t otherwise) {
  const std::string* const text = query.find(name);
  if (text == nullptr) return otherwise;
  if (const auto number = api::parse_whole_number(*text))
    return std::min(*number, ipam::number_max);
  return std::unexpected(api::invalid_parameter(
      fmt::format("{} must be a whole number, not {}", name, api::quoted(*text))));
}

}  // namespace

bool is_page_parameter(std::string_view name) {
  return name == "limit" || name == "offset" || name == "start" || name == "brief" ||
         name == "fields" || name == "omit" || name == "consistency" || name == "format" ||
         name == "exclude";
}

std::expected<std::uint64_t, http::Response> read_limit(const api::Query& query,
                                                        std::uint64_t otherwise) {
  auto limit = read_number(query, "limit", otherwise);
  if (limit && (*limit == 0 || *limit > results_max)) return results_max;
  return limit;
}

std::expected<Page, http::Response> Page::read(const api::Call& call) {
  const bool is_by_id = call.query.find("start") != nullptr;
  if (is_by_id && call.query.find("offset"))
    return std::unexpected(api::invalid_parameter("give start or offset, not both"));
  const std::string_view name = is_by_id ? "start" : "offset";
  TRY(const auto limit, read_limit(call.query, results_default));
  TRY(const auto position, read_number(call.query, name, 0));
  Page page;
  page.limit_ = limit;
  if (is_by_id) page.start_ = position;
  else page.offset_ = position;
  page.link_ = fmt::format(
      "{}{}?{}limit={}&{}=", api::base_url(call.request), call.request.path,
      api::query_without(api::query_without(call.request.query, name), "limit"), limit, name);
  return page;
}

void Page::resume(std::uint64_t index, std::uint64_t length) {
  count_ = index;
  length_ = length;
}

bool Page::counts(std::uint64_t id) {
  if (start_ && id < *start_) return false;
  const std::uint64_t index = count_++;
  if (start_ && index == limit_) next_start_ = id;
  return index >= offset_ && index < offset_ + limit_;
}

std::size_t Page::add(const json::object& object) {
  if (std::exchange(has_results_, true)) results_ += ',';
  const std::string text = json::serialize(object);
  results_ += text;
  return text.size();
}

void Page::write_links(api::JsonWriter& out) const {
  const auto link = [&](std::string_view name, bool is_there, std::uint64_t position) {
    if (is_there) out.text(name, link_ + std::to_string(position));
    else out.null(name);
  };
  const std::uint64_t length = length_.value_or(count_);
  if (start_) out.null("count");
  else out.count("count", length);
  link("next", length > offset_ + limit_, next_start_.value_or(offset_ + limit_));
  link("previous", offset_ > 0, offset_ - std::min(offset_, limit_));
}

std::string Page::take_piece(bool is_last) {
  ASSERT(is_streamed());
  std::string bytes = std::exchange(has_sent_, true) ? "" : R"({"results":[)";
  bytes += std::exchange(results_, {});
  if (is_last) {
    std::string links;
    api::JsonWriter out(links);
    out.begin_object();
    write_links(out);
    out.end_object();
    // Skips the "{" of `links`, because the object is already open.
    bytes.append("],").append(links, 1);
  }
  return bytes;
}

http::Response Page::response() const {
  std::string body;
  api::JsonWriter out(body);
  out.begin_object();
  write_links(out);
  out.key("results");
  out.begin_array();
  out.raw(results_);
  out.end_array();
  out.end_object();
  return api::json_response(200, std::move(body));
}

}  // namespace netbox
