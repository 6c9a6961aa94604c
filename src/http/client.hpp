// Fair scheduling of clients on the io thread. A client is a token, a user or an IP address,
// regardless of how many connections it uses. Clients take turns, so that no client can monopolize
// the io thread (see scheduler.hpp). The class Client is a handle that is cheap to copy. Only the
// io thread may use it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace http {

struct Account;

// Identifies the client that sent a request. The code that embeds the HTTP server derives this from
// the request headers.
struct Sender {
  // The client's name, which is the same for all of its requests.
  std::string name;
  // True for an unauthenticated client. The scheduler never pauses other clients to make room for
  // such a client. All unauthenticated clients share a small amount of memory for request bodies.
  bool is_anonymous = false;
};

// A lane is a category of work. Each client has one queue for each lane. The work in a queue runs
// in order, and does not wait for the client's other queues.
enum class Lane : std::uint8_t {
  events,  // Events have priority, so that a client's watches keep up with its writes.
  reads,
  // This lane holds list requests and all other work that may read the disk.
  lists,
  writes,
};
inline constexpr std::size_t lane_count = 4;

// The limit on the total estimated cost of one client's requests in flight in one lane. The cost of
// a request is the number of records that it may touch. At the limit, the lane starts no more work.
// This bounds how much of one client's work can be queued ahead of another client, in the Raft log
// or at the disk.
inline constexpr std::size_t cost_max = 4000;
// The number of records from which a request counts as large. The time that a large request is in
// flight is charged to its client like time on the io thread.
inline constexpr std::size_t cost_timed_min = 100;

// Adds the estimated cost of a request to its client's lane for as long as this object lives. Use
// it for work that continues after the client's turn has ended, such as a write that is being
// committed.
class Charge {
 public:
  Charge() = default;
  Charge(std::shared_ptr<Account> account, Lane lane, std::size_t records);
  Charge(Charge&&) noexcept = default;
  ~Charge();

  std::size_t records() const { return records_; }
  bool is_timed() const { return account_ && records_ >= cost_timed_min; }

 private:
  std::shared_ptr<Account> account_;
  Lane lane_ = Lane::reads;
  std::size_t records_ = 0;
  std::chrono::nanoseconds began_{};
};

class Client {
 public:
  using Work = std::move_only_function<void()>;

  Client() = default;  // A default-constructed client has no scheduler, so its work runs at once.
  explicit Client(std::shared_ptr<Account> account,
                  std::shared_ptr<const bool> has_abandoned_read = nullptr)
      : account_(std::move(account)), has_abandoned_read_(std::move(has_abandoned_read)) {}

  std::string_view name() const;
  // Returns true if the current request is a GET or HEAD whose connection has been closed.
  bool has_abandoned_read() const { return has_abandoned_read_ && *has_abandoned_read_; }
  // Runs `work` when it is this client's turn, which may be immediately. `bytes` is the amount of
  // data that the work will send or receive.
  void in_turn(Lane lane, Work work, std::size_t bytes = 0) const;
  Charge charge(Lane lane, std::size_t records) const { return {account_, lane, records}; }

 private:
  std::shared_ptr<Account> account_;
  std::shared_ptr<const bool> has_abandoned_read_;
};

}  // namespace http
