#include "netbox/core/counted_walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/assert.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "netbox/core/filter_names.hpp"
#include "netbox/core/filter_parameters.hpp"

namespace netbox {
namespace {

// The maximum number of visited objects in one section, including those that do not match. The
// limit keeps a section quick to count again.
constexpr std::size_t visits_per_bookmark = 512;

void append_to_key(std::string& key, std::string_view text) {
  key += fmt::format("&{}:{}", text.size(), text);
}

// Appends the filter's resolved values to the cache key. The query text alone is not enough,
// because a slug, an id or a VRF name can refer to a different record in the next request.
void append_resolved_values(std::string& key, const api::Filter& filter) {
  for (const api::Condition& condition : filter.conditions())
    for (const api::FilterValue& value : condition.any_of) {
      key += fmt::format("/{}", value.index());
      if (const auto* const text = std::get_if<std::string>(&value)) append_to_key(key, *text);
      if (const auto* const number = std::get_if<std::uint64_t>(&value))
        append_to_key(key, std::to_string(*number));
      if (const auto* const block = std::get_if<api::WantedAddresses>(&value))
        append_to_key(key, ipam::to_string(block->prefix));
      if (const auto* const place = std::get_if<ipam::VlanPlace>(&value))
        append_to_key(key, fmt::format("{} {}", place->vid, place->group));
    }
}

}  // namespace

bool has_filter(const api::Query& query, std::string_view name) {
  return std::ranges::any_of(
      query.pairs(), [name](const auto& pair) { return without_lookup(pair.first) == name; });
}

CountedWalk::CountedWalk(std::string_view name, const api::Call& call, api::Filter filter,
                         Page page)
    : filter_(std::move(filter)),
      page_(std::move(page)),
      caller_(call.caller),
      is_strict_(call.is_netbox_strict) {
  const ListPosition first{page_.start().value_or(0)};
  list_.bookmarks = std::make_shared<const std::vector<Bookmark>>(1, Bookmark{first, 1});
  list_.key = name;
  for (const ipam::VrfId vrf : call.caller.vrfs) list_.key += fmt::format(",{}", vrf.value());
  std::multiset<std::pair<std::string, std::string>> parameters;
  for (const auto& pair : call.query.pairs())
    if (!is_page_parameter(pair.first)) parameters.insert(pair);
  for (const auto& [parameter, value] : parameters) {
    append_to_key(list_.key, parameter);
    append_to_key(list_.key, value);
    // Note whether the filter may have a lookup suffix on a label. Only such a lookup or a text
    // search produces a condition without a field.
    if (without_lookup(parameter) != parameter && filter_.has(nullptr)) reads_labels_ = true;
  }
}

void CountedWalk::defer_filter(const api::Query& query, FilterTable table, ipam::ObjectKind kind) {
  const auto is_deferred = [kind](const auto& pair) { return depends_on_fields(pair.first, kind); };
  if (std::ranges::any_of(query.pairs(), is_deferred)) deferred_ = {query, table, kind};
}

api::Task<http::Response> CountedWalk::read(api::Steps& steps, Bookmarks* cache) {
  if (deferred_) {
    auto filter = read_filter(deferred_->query, deferred_->table, deferred_->kind, &steps.state());
    if (!filter) co_return filter.error();
    filter_ = *std::move(filter);
    for (const ipam::CustomField* field : steps.state().catalog().custom_fields(deferred_->kind))
      list_.key += fmt::format("/{}@{}", field->id.value(), field->revision.value());
  }
  resolve_distinguishers(filter_, steps.state(), caller_);
  if (is_strict_) {
    auto checked = check_filter_names(filter_, steps.state(), caller_);
    if (!checked) co_return checked.error();
  }
  resolve_prefix_ids(filter_, steps.state(), caller_);
  filter_.resolve(steps.state());
  std::optional<api::PinnedPlan> pinned;
  plan_ = &pinned.emplace(steps);
  begin();

  std::size_t section = 0;
  if (!page_.start()) {  // Paging by `start` needs no total count.
    const std::vector<bool> is_outdated = load_bookmarks(cache);
    if (std::ranges::contains(is_outdated, true)) co_await count_sections(steps, is_outdated);
    // A list with only one section is not cached, so that it does not evict a longer list.
    if (cache != nullptr && list_.bookmarks->size() > 1) cache->keep(list_);
    section = skip_to_page();
  }
  for (; section < list_.bookmarks->size() && !page_.is_whole(); ++section)
    if ((*list_.bookmarks)[section].count > 0) co_await walk_section(steps, section);
  if (!is_streamed()) co_return page_.response();

  http::Response last = api::list_head(pinned->revision());
  last.body = page_.take_piece(true);
  pinned.reset();  // A slow client must not keep old versions in memory.
  if (!steps.has_sent()) co_await steps.send(last);
  co_return last;
}

// Takes the list's bookmarks from the cache, and returns for each section whether it must be
// counted again. A list that is not cached has one section.
std::vector<bool> CountedWalk::load_bookmarks(const Bookmarks* cache) {
  if (cache == nullptr) return {true};
  append_resolved_values(list_.key, filter_);
  const std::shared_ptr<ipam::RecentChanges>& changes = plan_->current().recent_changes();
  list_.changes = changes;
  list_.mark = changes->mark();
  const BookmarkedList* const known = cache->find(list_.key);
  if (known == nullptr || known->changes.lock() != changes) return {true};

  const std::vector<Bookmark>& bookmarks = *known->bookmarks;
  const auto index_of = [&bookmarks](const ListPosition& position) {
    return std::ranges::upper_bound(bookmarks, position, {}, &Bookmark::first) - bookmarks.begin();
  };
  std::vector<bool> is_outdated(bookmarks.size());
  const Outdate outdate = [&](const ListPosition& from, const ListPosition& last) {
    std::fill(is_outdated.begin() + index_of(from) - 1, is_outdated.begin() + index_of(last), true);
  };
  const auto note = [&](const ipam::ChangedPlace& change) {
    if (reads_labels_ && change.kind == ipam::ObjectKind::label) outdate({}, list_end);
    find_affected(change, outdate);
  };
  if (!changes->visit_since(known->mark, note)) return {true};
  list_.bookmarks = known->bookmarks;
  return is_outdated;
}

// Replaces the bookmarks of the outdated sections. reaches() splits a section that has grown.
api::Task<> CountedWalk::count_sections(api::Steps& steps, const std::vector<bool>& is_outdated) {
  ASSERT(is_outdated.size() == list_.bookmarks->size());
  for (std::size_t section = 0; section < is_outdated.size(); ++section) {
    counted_.push_back((*list_.bookmarks)[section]);
    if (!is_outdated[section]) continue;
    counted_.back().count = 0;
    section_visits_ = 0;
    co_await walk_section(steps, section);
    // An empty section is merged into the previous section.
    if (section_visits_ == 0 && counted_.back().count == 0 && counted_.size() > 1)
      counted_.pop_back();
  }
  list_.bookmarks = std::make_shared<const std::vector<Bookmark>>(std::exchange(counted_, {}));
}

// Gives the page the length of the list, and returns the section in which the page begins.
std::size_t CountedWalk::skip_to_page() {
  std::uint64_t length = 0;
  std::uint64_t skipped = 0;
  std::size_t section = 0;
  for (const Bookmark& bookmark : *list_.bookmarks) {
    length += bookmark.count;
    if (length > page_.offset()) continue;
    skipped = length;
    ++section;
  }
  page_.resume(skipped, length);
  return section;
}

// Walks one section, and ends the step whenever its budget is spent.
api::Task<> CountedWalk::walk_section(api::Steps& steps, std::size_t section) {
  const std::vector<Bookmark>& bookmarks = *list_.bookmarks;
  position_ = bookmarks[section].first;
  end_ = section + 1 < bookmarks.size() ? bookmarks[section + 1].first : list_end;
  while (true) {
    if (budget_.may_visit()) {
      const ListPosition from = position_;  // The walk advances position_.
      stop_ = Stop::none;
      walk_from(from);
      if (stop_ != Stop::paused) co_return;
    }
    http::Response piece = api::list_head(plan_->revision());
    if (is_streamed()) piece.body = page_.take_piece(false);
    if (piece.body.empty())
      co_await steps.yield();
    else
      co_await steps.send(piece);
    budget_.renew();
  }
}

bool CountedWalk::reaches(const ListPosition& position) {
  if (has_stopped()) return false;
  // Do not pause in the middle of a position. A paused walk resumes at the start of its position,
  // so it may pause only when it first arrives there.
  if (position <= position_) return true;
  if (position >= end_ || (!is_counting() && page_.is_whole())) {
    stop_ = Stop::at_end;
    return false;
  }
  position_ = position;
  if (is_counting() &&
      (counted_.back().count >= objects_per_bookmark || section_visits_ >= visits_per_bookmark)) {
    counted_.push_back({position});
    section_visits_ = 0;
  }
  ++section_visits_;
  if (!budget_.may_visit()) stop_ = Stop::paused;
  return !has_stopped();
}

bool CountedWalk::counts(std::uint64_t id) {
  if (!is_counting()) return page_.counts(id);
  ++counted_.back().count;
  return false;
}

}  // namespace netbox
