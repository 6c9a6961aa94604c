// Defines a position in the audit log, its form in the state file, and the pages of GET /history
// that follow it. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/request.hpp"
#include "http/message.hpp"
#include "ipam/model/timestamp.hpp"

namespace syncer::notify {

inline constexpr std::size_t page_events_max = 1000;

// A position in the audit log. If both members are empty, this is the position before the oldest
// entry.
struct Position {
  std::string cursor = {};  // A cursor from the server, or an event ID.
  // A time or "now". It filters out earlier entries until the server has found the first entry to
  // deliver.
  std::string since = {};

  friend bool operator==(const Position&, const Position&) = default;
};

// Parses the value of --since.
std::optional<Position> parse_start(std::string_view text);

// Version 1 of the state file is one line: {"version":1,"cursor":"...","since":"..."}.
std::string encode_state(const Position& position);
// Returns nothing if the file is damaged or has another version.
std::optional<Position> decode_state(std::string_view text);

struct Event {
  std::string id;      // Consists of lowercase letters, digits and hyphens.
  std::string cursor;  // The position after the event.
  ipam::TimeMs time = 0;
  boost::json::value item;  // The history item, which is an object.
};

struct Page {
  std::vector<Event> events;
  Position next;  // The position after this page, and after any entries that the filters excluded.
  bool has_more = false;  // True if the log has entries after `next`.
  // The position just before the first event, or `next` if there is none. Unlike "start" or a time,
  // this position lets the server detect that the first event has been deleted.
  Position start = {};
};

http::Request page_request(const Position& position, client::Query filters);
// Returns nothing unless this is a complete response to page_request(position).
std::optional<Page> read_page(const http::Response& response, const Position& position);

// Returns the event of --test. Its ID contains the time, so that a receiver does not discard it as
// a duplicate.
Event test_event(ipam::TimeMs now);

}  // namespace syncer::notify
