#include "api/query/pages.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"
#include "api/query/first_hosts.hpp"
#include "base/try.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {

http::Header next_page_link(const http::Request& request, std::string_view cursor) {
  const std::string query = query_without(request.query, "cursor");
  return {"Link", fmt::format("<{}?{}cursor={}>; rel=\"next\"", request.path, query, cursor)};
}

http::Response invalid_cursor(std::string_view cursor) {
  return problem({.problem = Problem::invalid_parameter,
                  .detail = fmt::format("cursor must come from a Link header of this list, not {}",
                                        quoted(cursor)),
                  .field = "cursor"});
}

Refusable<PageRequest> PageRequest::read(const Call& call,
                                         std::span<const std::string_view> sorts) {
  PageRequest page;
  TRY(page.is_counted, call.query.boolean("count"));
  page.request.path = call.request.path;
  page.request.query = call.request.query;
  const std::string* const cursor = call.query.find("cursor");
  if (call.query.find("limit") || cursor) {
    TRY(page.limit, call.query.whole_number("limit", page_limit_max, page_limit_default));
  }
  if (cursor) {
    const std::size_t dot = cursor->find('.');
    const auto revision = parse_whole_number(cursor->substr(0, dot));
    if (!revision || *revision > ipam::number_max || dot == std::string::npos)
      return std::unexpected(invalid_cursor(*cursor));
    page.cursor = {ipam::Revision(*revision), cursor->substr(dot + 1)};
  }
  if (const std::string* sort = call.query.find("sort")) {
    page.descending = sort->starts_with('-');
    const std::string_view wanted = std::string_view(*sort).substr(page.descending ? 1 : 0);
    const auto known = std::find(sorts.begin(), sorts.end(), wanted);
    if (known == sorts.end())
      return std::unexpected(problem(
          Problem::invalid_parameter,
          fmt::format("sort must be one of {}, with a leading '-' for descending order, not {}",
                      fmt::join(sorts, ", "), quoted(*sort))));
    page.sort = *known;
  }
  return page;
}

Refusable<PageRequest> PageRequest::read_for_hosts(const Call& call,
                                                   std::span<const std::string_view> sorts) {
  std::vector<std::string_view> all(sorts.begin(), sorts.end());
  all.append_range(host_columns);
  TRY(auto page, read(call, all));
  if (!page.is_sorted_by_column()) return page;
  if (!page.limit || page.cursor)
    return std::unexpected(invalid_parameter(
        "sort", fmt::format("sort={} returns only one page, so it requires limit and takes no "
                            "cursor",
                            page.sort)));
  const ipam::CustomField* const field =
      call.catalog != nullptr ? call.catalog->custom_field(ipam::ObjectKind::allocation, page.sort)
                              : nullptr;
  if (field != nullptr && !field->choices.empty())
    return std::unexpected(invalid_parameter(
        "sort", fmt::format("sort={} is not available, because a custom field orders its choices",
                            page.sort)));
  return page;
}

bool PageRequest::is_sorted_by_column() const { return std::ranges::contains(host_columns, sort); }

http::Response PageRequest::refuse_cursor() const {
  return invalid_cursor(fmt::format("{}.{}", cursor->revision.value(), cursor->key));
}

std::optional<std::uint64_t> PageRequest::start_id(std::uint64_t next_id) const {
  if (!cursor) return descending ? next_id : 1;
  const auto id = parse_whole_number(cursor->key);
  if (!id || *id >= ipam::number_max) return std::nullopt;
  return descending ? std::min(*id, next_id) : *id + 1;
}

// The first window assumes that every id matches. It is small, because the objects may be large.
std::uint64_t DescendingWindow::before(std::uint64_t position, std::size_t room,
                                       std::size_t last_bytes) {
  constexpr std::size_t first_max = 32;
  if (size_ == 0) size_ = std::min(room, first_max);
  else if (last_bytes > list_step_bytes) size_ = 1 + size_ * list_step_bytes / last_bytes;
  else size_ = std::min<std::uint64_t>(2 * size_, list_visits_max);
  return position > size_ ? position - size_ : 1;
}

Task<ipam::Revision> revision_of_page(Steps& steps, const PageRequest& page,
                                      std::optional<Moment> moment) {
  if (page.cursor) moment = page.cursor->revision;
  if (page.cursor && page.cursor->revision > steps.view().applied) {
    const http::Response refusal = page.refuse_cursor();
    co_await steps.refuse(refusal);
  }
  if (!moment) co_return steps.view().applied;
  const PointInTime when = co_await revision_at(steps, moment);
  co_return when.revision;
}

Task<http::Response> read_page(Steps& steps, ipam::Revision at, const PageRequest& page,
                               const ListWalk& walk, std::optional<std::uint64_t> count) {
  if (page.is_counted && !count) {
    ListBody all(at, page);
    all.page_.limit.reset();
    all.page_.cursor.reset();
    all.mode_ = ListBody::Mode::discarded;
    co_await walk(all);
    count = all.count_;
    co_await steps.yield();
  }
  ListBody body(at, page);
  if (page.is_counted) body.total_count_ = count;
  if (!page.is_sorted_by_column()) {
    body.walk_ = &walk;
    co_await walk(body);
    co_return body.finish();
  }
  FirstHosts first(page.sort, page.descending, page.limit.value_or(page_limit_default));
  ListBody all(at);
  all.mode_ = ListBody::Mode::discarded;
  all.first_hosts_ = &first;
  co_await walk(all);
  body.mode_ = ListBody::Mode::streamed;
  while (!first.is_empty()) {
    body.add({}, first.take());
    if (body.bytes_.size() >= list_piece_bytes) co_await body.end_step(steps);
  }
  co_return body.finish();
}

bool ListBody::add(std::string_view key, std::string_view object) {
  is_full_ = count_ == page_.limit;
  if (is_full_) return false;
  if (wants_texts()) {
    if (count_ > 0) bytes_ += ',';
    bytes_ += object;
  }
  ++count_;
  last_key_ = key;
  return true;
}

std::size_t ListBody::room() const {
  const std::uint64_t left = page_.limit ? *page_.limit - count_ + 1 : list_objects_max;
  return std::min<std::uint64_t>(left, list_objects_max);
}

Task<> ListBody::end_step(Steps& steps) {
  ASSERT(!is_full_);
  if (mode_ == Mode::streamed && bytes_.size() >= list_piece_bytes) {
    http::Response piece = take_piece();
    co_await steps.send(piece);
    co_return;
  }
  co_await steps.yield();
  if (mode_ == Mode::buffered && walk_ != nullptr && bytes_.size() > page_bytes_kept)
    co_await start_streaming(steps);
}

// The Link header precedes the body but names its last object, so a second walk looks ahead for it.
Task<> ListBody::start_streaming(Steps& steps) {
  ListBody ahead(revision_, page_);
  ahead.page_.cursor = PageRequest::Cursor{revision_, last_key_};
  ahead.mode_ = Mode::discarded;
  ahead.count_ = count_;
  ahead.last_key_ = last_key_;
  co_await (*walk_)(ahead);
  if (ahead.is_full_) link_key_ = ahead.last_key_;
  mode_ = Mode::streamed;
  co_await steps.yield();
}

http::Response ListBody::finish() {
  bytes_ += ']';
  link_key_.reset();
  if (is_full_) link_key_ = last_key_;
  return take_piece();
}

http::Response ListBody::take_piece() {
  http::Response response = list_head(revision_);
  response.body = std::exchange(bytes_, {});
  if (link_key_)
    response.headers.push_back(
        next_page_link(page_.request, fmt::format("{}.{}", revision_.value(), *link_key_)));
  if (total_count_) response.headers.push_back({"X-Total-Count", std::to_string(*total_count_)});
  return response;
}

}  // namespace api
