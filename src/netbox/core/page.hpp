// One page of a NetBox list. A client pages either by `offset` or by `start`, which is an object
// id. The total number of matches is computed only for paging by `offset`. All objects of a page
// are read at the same revision. This code does no I/O.
#pragma once

#include "api/core/json_writer.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/core/steps/steps.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

// The default and the maximum number of objects on a page, which are the same as in NetBox.
inline constexpr std::uint64_t results_default = 50;
inline constexpr std::uint64_t results_max = 1000;
// The size above which a page is streamed. A streamed page has its count and links after the
// results.
inline constexpr std::size_t results_bytes_max = 2 << 20;

// Returns true if the parameter controls paging or the output format, and is therefore not a
// filter.
bool is_page_parameter(std::string_view name);

// Reads the `limit` parameter, whose default is `otherwise`. A value of 0 or above results_max
// means results_max. On failure, it returns the HTTP error response.
std::expected<std::uint64_t, http::Response> read_limit(const api::Query& query,
                                                        std::uint64_t otherwise);

class Page {
 public:
  static std::expected<Page, http::Response> read(const api::Call& call);

  const std::optional<std::uint64_t>& start() const { return start_; }
  std::uint64_t offset() const { return offset_; }
  // Returns the number of objects that have been counted so far.
  std::uint64_t count() const { return count_; }
  // Continues counting at the object with this index, and records that the whole list has `length`
  // objects.
  void resume(std::uint64_t index, std::uint64_t length);
  // Counts one object of the list. Call it for each object in order. If it returns true, the object
  // is on this page and must be passed to add().
  bool counts(std::uint64_t id);
  // Appends the object to the page, and returns its serialized size in bytes.
  std::size_t add(const json::object& object);
  // Returns true if no further object would change the page.
  bool is_whole() const { return next_start_ || (length_ && count_ >= offset_ + limit_); }
  http::Response response() const;

  // Returns true if the page is so large that it must be sent with take_piece() and not with
  // response().
  bool is_streamed() const { return has_sent_ || results_.size() > results_bytes_max; }
  // Returns the next bytes of the body, which may be empty.
  std::string take_piece(bool is_last);

 private:
  void write_links(api::JsonWriter& out) const;

  // The URL of the `next` and `previous` links, without the offset or id at its end.
  std::string link_;
  std::uint64_t limit_ = 0;
  std::uint64_t offset_ = 0;
  std::optional<std::uint64_t> start_;
  std::optional<std::uint64_t> next_start_;
  std::uint64_t count_ = 0;
  std::optional<std::uint64_t> length_;
  std::string results_;  // the results that have not been sent yet
  bool has_results_ = false;
  bool has_sent_ = false;
};

// Limits the number of objects that one step visits.
class StepBudget {
 public:
  // Counts one unit of work. Returns false if the current step must end first.
  bool may_visit() { return !api::is_step_over(visits_++, api::list_visits_max); }
  void charge(std::size_t visits) { visits_ = std::min(visits_ + visits, api::list_visits_max); }
  void renew() { visits_ = 0; }

 private:
  std::size_t visits_ = 0;
};

}  // namespace netbox
