// The pagination of lists: the parameters `limit`, `cursor`, `sort` and `count`, and the Link to
// the next page (RFC 8288). This code does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "api/core/handlers.hpp"
#include "api/query/point_in_time.hpp"
#include "http/message.hpp"

namespace api {

inline constexpr std::uint64_t page_limit_default = 100;
inline constexpr std::uint64_t page_limit_max = 10000;  // This bounds the memory of a response.
// A larger page is sent in pieces.
inline constexpr std::size_t page_bytes_kept = 256 << 10;

// Returns a link to the path and the query of the request, with another cursor.
http::Header next_page_link(const http::Request& request, std::string_view cursor);
http::Response invalid_cursor(std::string_view cursor);

// The order that every list supports.
inline constexpr std::string_view list_sorts[] = {"id"};

// The requested page of a list. Without a limit, it is the complete list.
struct PageRequest {
  // "REVISION.KEY" names the revision of all pages, and the last object of the previous page.
  struct Cursor {
    ipam::Revision revision;
    std::string key;
  };

  http::Request request;  // Only the path and the query are set.
  std::optional<std::uint64_t> limit;
  std::optional<Cursor> cursor;
  std::string_view sort;  // This is empty if the request names no order.
  bool descending = false;
  bool is_counted = false;  // The request has `count=true`.

  // `sorts` names the orders that the list supports, in both directions.
  static Refusable<PageRequest> read(const Call& call, std::span<const std::string_view> sorts);
  // Does the same for a list of allocations, which also supports the orders of first_hosts.hpp.
  static Refusable<PageRequest> read_for_hosts(const Call& call,
                                               std::span<const std::string_view> sorts);
  bool is_sorted_by_column() const;
  // REQUIRES: the request has a cursor.
  http::Response refuse_cursor() const;
  // Returns the id at which a page in id order starts, or nullopt if the cursor is invalid. A
  // descending page starts below that id. `next_id` is higher than all ids in use.
  std::optional<std::uint64_t> start_id(std::uint64_t next_id) const;
};

// Chooses the range of ids that a descending list reads in each step.
class DescendingWindow {
 public:
  // Returns the start of the window that ends at `position`. `last_bytes` is the size of the
  // objects in the previous window.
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

class FirstHosts;
class ListBody;

// Adds the objects that follow `body.page().cursor`, and awaits end_step() between its steps. It
// returns at the end of the list or when the page is full. One request may run several walks, and
// another one may run while this one awaits end_step().
using ListWalk = std::function<Task<>(ListBody& body)>;

// Returns the revision of the cursor, or else that of `moment`. Ends the request like
// revision_at().
Task<ipam::Revision> revision_of_page(Steps& steps, const PageRequest& page,
                                      std::optional<Moment> moment);
// Reads a page. If a count is requested and `count` is absent, it first walks the complete list.
Task<http::Response> read_page(Steps& steps, ipam::Revision at, const PageRequest& page,
                               const ListWalk& walk,
                               std::optional<std::uint64_t> count = std::nullopt);

// Builds the JSON array of a list. A page is normally sent at once, and a complete list in pieces.
class ListBody {
 public:
  explicit ListBody(ipam::Revision revision, PageRequest page = {})
      : page_(std::move(page)), revision_(revision) {}

  const PageRequest& page() const { return page_; }
  ipam::Revision revision() const { return revision_; }
  // Adds an object with the key for its cursor. Returns false instead if the page has no room.
  bool add(std::string_view key, std::string_view object);
  // Returns true once add() has failed, which shows that another page follows.
  bool is_full() const { return is_full_; }
  // The number of objects that this step should look for.
  std::size_t room() const;
  // If this is false, add() ignores the JSON of the objects.
  bool wants_texts() const { return mode_ != Mode::discarded; }
  // If this is not null, the walk offers its matches there instead of calling add().
  FirstHosts* first_hosts() const { return first_hosts_; }

  // Sends a piece if one is ready, and lets other requests run. REQUIRES: the page is not full.
  Task<> end_step(Steps& steps);
  // Returns the response, with the part of the body that has not been sent.
  http::Response finish();

 private:
  friend Task<http::Response> read_page(Steps&, ipam::Revision, const PageRequest&, const ListWalk&,
                                        std::optional<std::uint64_t>);
  enum class Mode : std::uint8_t { buffered, streamed, discarded };

  Task<> start_streaming(Steps& steps);
  http::Response take_piece();

  PageRequest page_;
  ipam::Revision revision_;
  Mode mode_ = page_.limit ? Mode::buffered : Mode::streamed;
  const ListWalk* walk_ = nullptr;  // Without it, a page is buffered regardless of its size.
  FirstHosts* first_hosts_ = nullptr;
  std::string bytes_ = "[";
  std::uint64_t count_ = 0;
  std::optional<std::uint64_t> total_count_;
  bool is_full_ = false;
  std::string last_key_;
  std::optional<std::string> link_key_;  // This is the last key of a page that another follows.
};

}  // namespace api
