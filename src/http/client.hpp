// A client is a token, a user or an IP address, regardless of how many connections it uses. All
// work for a client is scheduled in turns with the work of other clients, so that no client can
// monopolize the io thread (turns.hpp). Client is a handle that is cheap to copy, and it is used
// only on the io thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/unique_function.hpp"

namespace http {

struct Account;

// Identifies the client of a request. The server's owner derives it from the request headers.
struct Sender {
  std::string name;  // equal for all requests of one client
  // True for an unauthenticated client. The scheduler never pauses other clients in its favor, and
  // all such clients share a small amount of memory for request bodies.
  bool is_stranger = false;
};

// Each client has one queue of work for each lane. The work in a lane runs in order, and does not
// wait for the client's other lanes.
enum class Lane : std::uint8_t {
  events,  // Events have priority, so that a client's watches keep up with its writes.
  reads,
  lists,  // This includes all other work that may read the disk.
  writes,
};
inline constexpr std::size_t lane_count = 4;

// The cost of a request is estimated as the number of records that it may touch. A lane starts no
// more work while the total cost of its requests in flight is at least this number. This limits how
// much of one client's work can be queued ahead of another client, in the Raft log or at the disk.
inline constexpr std::size_t burden_max = 4000;
// If a request may touch at least this many records, the time that it is in flight is charged to
// its client as if it were time on the io thread.
inline constexpr std::size_t burden_timed_min = 100;

// Counts the estimated cost of a request against its client's lane for as long as this object
// lives. It is used for work that continues outside the client's turns, such as a write that is
// being committed.
class Burden {
 public:
  Burden() = default;
  Burden(std::shared_ptr<Account> account, Lane lane, std::size_t records);
  Burden(Burden&&) noexcept = default;
  ~Burden();

  std::size_t records() const { return records_; }
  bool is_timed() const { return account_ && records_ >= burden_timed_min; }

 private:
  std::shared_ptr<Account> account_;
  Lane lane_ = Lane::reads;
  std::size_t records_ = 0;
  std::chrono::nanoseconds began_{};
};

class Client {
 public:
  using Work = base::UniqueFunction<void()>;

  Client() = default;  // A default-constructed client has no scheduler, so its work runs at once.
  explicit Client(std::shared_ptr<Account> account) : account_(std::move(account)) {}

  std::string_view name() const;
  // Calls `work` immediately or later. `bytes` is the amount of data that the work will send or
  // receive.
  void in_turn(Lane lane, Work work, std::size_t bytes = 0) const;
  Burden bear(Lane lane, std::size_t records) const { return {account_, lane, records}; }

 private:
  std::shared_ptr<Account> account_;
};

}  // namespace http
