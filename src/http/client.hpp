// A client is a token, a user or an address, however many connections it uses. All work for a
// client runs in its turn, so that no client can monopolize the io thread (turns.hpp). Client is a
// handle that is cheap to copy, and it is used only on the io thread.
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
  // No client pauses for an unauthenticated client, and all such clients share a small amount of
  // memory for request bodies.
  bool is_stranger = false;
};

// The work in one lane is done in order, and does not wait for the client's other lanes.
enum class Lane : std::uint8_t {
  events,  // It runs first, so that a client's watches keep up with its writes.
  reads,
  lists,  // This includes all other work that may read the disk.
  writes,
};
inline constexpr std::size_t lane_count = 4;

// A lane waits while it has this many records in flight. A newly arriving client therefore finds at
// most this amount and one more request of that client ahead of it, in the log or at the disk.
inline constexpr std::size_t burden_max = 4000;
// From this size on, the time that a request is in flight is charged to its client.
inline constexpr std::size_t burden_timed_min = 100;

// Represents work that continues outside the client's turns for as long as this object lives.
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

  Client() = default;  // A client without a server never waits.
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
