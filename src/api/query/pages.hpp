// Pages of lists: `limit`, `cursor`, `sort`, and the Link to the next one (RFC 8288). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "api/core/handlers.hpp"
#include "api/core/list_reader.hpp"
#include "http/message.hpp"

namespace api {

inline constexpr std::uint64_t page_limit_default = 100;
inline constexpr std::uint64_t page_limit_max = 10000;  // bounds the memory of one answer
// A larger page is not kept, but sent in pieces.
inline constexpr std::size_t page_bytes_kept = 256 << 10;

// The request's own path and query, with `cursor` in place of the one that it had.
http::Header next_page_link(const http::Request& request, std::string_view cursor);
http::Response invalid_cursor(std::string_view cursor);  // 400

// The order that every list knows.
inline constexpr std::string_view list_sorts[] = {"id"};

// Which page of a list is wanted, or all of it.
struct PageRequest {
  // "REVISION.KEY": the revision that all pages are of, and the last object that was shown.
  struct Cursor {
    ipam::Revision revision;
    std::string key;
  };

  http::Request request;  // path and query alone
  std::optional<std::uint64_t> limit;  // nullopt: everything
  std::optional<Cursor> cursor;
  std::string_view sort;  // one of the names; empty where none is given
  bool descending = false;
  bool is_counted = false;   // `count=true`
  bool only_counts = false;  // all of the list, of which the answer has X-Total-Count alone

  // `sorts` are the names that the list knows; those with '-' before them too. The error is the
  // answer.
  static base::Result<PageRequest, http::Response> read(const Call& call,
                                                        std::span<const std::string_view> sorts);
  // 400 for the cursor that was given. REQUIRES: there is one.
  http::Response refuse_cursor() const;
};

// The windows of ids that a list looks at from the end to the beginning, one a step.
class DescendingWindow {
 public:
  // Where the one before `position` begins. `last_bytes`: of the objects that the last one had.
  std::uint64_t before(std::uint64_t position, std::size_t room, std::size_t last_bytes);

 private:
  std::uint64_t size_ = 0;
};

// Moves `position` down over unused ids, of which a restore leaves millions (ipam/gap.hpp).
// `first_from(id)` returns the lowest id in use that is not below `id`, or ipam::number_max.
template <class FirstFrom>
std::uint64_t skip_unused_ids(std::uint64_t position, const FirstFrom& first_from) {
  if (position <= 1 || first_from(position - 1) < position) return position;
  std::uint64_t low = 1;
  while (low < position) {
    const std::uint64_t middle = low + (position - low) / 2;
    if (first_from(middle) < position) low = middle + 1;
    else position = middle;
  }
  return position;
}

// The body of a list in the making: a page with the Link to the next one, or everything in pieces.
class ListBody {
 public:
  explicit ListBody(PageRequest page) : page_(std::move(page)) {}

  const PageRequest& page() const { return page_; }
  void begin(ipam::Revision revision) { revision_ = revision; }
  // False: the page is full, and the object is not in it. `key` is what its cursor would name.
  bool add(std::string_view key, std::string_view object);
  // So many objects a step should find: no more than it may show, or a page has room for and tells
  // by that more follow.
  std::size_t room() const;
  // What to do after the objects of a step; `at_end` where no more follow.
  ListReader::Step step(bool at_end);

  // What becomes of the objects of a page: they are kept for one answer; dropped, so that the
  // answer is its head alone; or given in pieces.
  enum class Way : std::uint8_t { kept, dropped, in_pieces };
  void set_way(Way way) { way_ = way; }
  // Before its first step: it becomes one that only counts.
  void count_all();
  bool wants_texts() const { return way_ != Way::dropped; }
  bool is_too_large_to_keep() const { return way_ == Way::kept && bytes_.size() > page_bytes_kept; }

 private:
  http::Response response();

  PageRequest page_;
  Way way_ = page_.limit ? Way::kept : Way::in_pieces;
  ipam::Revision revision_;
  std::string bytes_ = "[";
  std::uint64_t count_ = 0;
  bool is_full_ = false;
  bool has_sent_ = false;
  std::string last_key_;
};

// A list that has pages. The Link stands before the body and names its last object: where a page
// turns out large, a copy of the list goes ahead to find that, and the list follows in pieces.
template <class List>
class Paged final : public ListReader {
 public:
  explicit Paged(List list) : list_(std::move(list)) {
    if (!list_.body().page().is_counted) return;
    auto counter = std::make_shared<List>(list_);
    counter->body().count_all();
    list_.count_by(std::move(counter));
  }

  Step next(const View& view) override {
    Step step = (scout_ ? *scout_ : list_).next(view);
    if (auto* end = std::get_if<http::Response>(&step); scout_ && end && end->status == 200) {
      head_ = std::move(*end);
      scout_.reset();
      return Yield{};
    }
    if (std::holds_alternative<Yield>(step) && list_.body().is_too_large_to_keep()) {
      scout_.emplace(list_).body().set_way(ListBody::Way::dropped);
      list_.body().set_way(ListBody::Way::in_pieces);
    }
    return step;
  }
  void take(const ipam::HistoryAnswer& answer) override { (scout_ ? *scout_ : list_).take(answer); }
  ipam::Revision revision() const override { return list_.revision(); }
  http::Response head() const override { return head_ ? *head_ : list_.head(); }

 private:
  List list_;
  std::optional<List> scout_;
  std::optional<http::Response> head_;
};

template <class List, class... Arguments>
std::shared_ptr<ListReader> make_paged(Arguments&&... arguments) {
  return std::make_shared<Paged<List>>(List(std::forward<Arguments>(arguments)...));
}

}  // namespace api
