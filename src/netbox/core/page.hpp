// One page of a NetBox list. The total number of matches is computed when paging by `offset`, but
// not when paging by `start` (an id). All objects of a page are read at the same revision. This
// code does no I/O.
#pragma once

#include "api/core/json_writer.hpp"
#include "api/query/pinned_reader.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

// These page sizes are the same as in NetBox.
inline constexpr std::uint64_t results_default = 50;
inline constexpr std::uint64_t results_max = 1000;
// A page that grows beyond this size is streamed, with its count and links after the results.
inline constexpr std::size_t results_bytes_max = 2 << 20;

// Returns true if the parameter controls paging or the output format, and is therefore not a
// filter.
bool is_page_parameter(std::string_view name);

// A limit of 0 or above the maximum means the maximum. On failure, returns the HTTP error response.
base::Result<std::uint64_t, http::Response> read_limit(const api::Query& query,
                                                       std::uint64_t otherwise);

class Page {
 public:
  static base::Result<Page, http::Response> read(const api::Call& call);

  const std::optional<std::uint64_t>& start() const { return start_; }
  std::uint64_t offset() const { return offset_; }
  std::uint64_t count() const { return count_; }  // Returns the number of objects so far.
  // Skips to the object with this index in a list whose length is known.
  void resume(std::uint64_t index, std::uint64_t length);
  // Call this for each object of the list in order. If it returns true, the object is on this page
  // and must be passed to add().
  bool counts(std::uint64_t id);
  std::size_t add(const json::object& object);  // Returns the size of the object in bytes.
  // Returns true if no further object would change the page.
  bool is_whole() const { return next_start_ || (length_ && count_ >= offset_ + limit_); }
  http::Response response() const;

  // A large page is sent with take_piece() instead of response().
  bool is_streamed() const { return has_sent_ || results_.size() > results_bytes_max; }
  api::ListReader::Step take_piece(bool is_last);

 private:
  void write_links(api::JsonWriter& out) const;

  std::string link_;  // the link to other pages, without its final number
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

// A reader that uses only memory. Each step ends after a limited amount of work.
class Walk : public api::PinnedReader {
 protected:
  // Performs one step. If it returns nullopt, it is called again in the next step.
  virtual std::optional<http::Response> go_on(const ipam::PinnedView& plan) = 0;
  // Returns the page that go_on() fills, if it may be streamed.
  virtual Page* page_to_stream() { return nullptr; }
  // Counts one unit of work. Returns false if the current step must end first. Each step can do at
  // least one unit of work.
  bool may_visit() { return ++visits_ <= api::list_visits_max; }
  // Returns true once may_visit() has returned false in this step.
  bool is_spent() const { return visits_ > api::list_visits_max; }
  void charge(std::size_t visits) { visits_ = std::min(visits_ + visits, api::list_visits_max); }

 private:
  Step step(const ipam::PinnedView& plan) final;

  std::size_t visits_ = 0;
};

}  // namespace netbox
