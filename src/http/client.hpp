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

// What the owner of a server says of the head of a request.
struct Sender {
  std::string name;  // equal for all requests of one client
  // Nobody waits for the sake of a stranger, and all strangers share a little memory for bodies.
  bool is_stranger = false;
};

// Work of one lane is done in its order, and does not wait for that of the client's other lanes.
enum class Lane : std::uint8_t {
  events,  // before the others: a client's writes do not run away from its watches
  reads,
  lists,  // and whatever else may ask a disk
  writes,
};
inline constexpr std::size_t lane_count = 4;

// In records. A lane waits while it has so much under way: who comes then finds no more than this
// and one more request of the client ahead of it, in the log or at the disk.
inline constexpr std::size_t burden_max = 4000;
// From here on the time that it is under way counts as the client's.
inline constexpr std::size_t burden_timed_min = 100;

// Work that goes on outside of turns, for as long as this lives.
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

  Client() = default;  // of no server: it never waits
  explicit Client(std::shared_ptr<Account> account) : account_(std::move(account)) {}

  std::string_view name() const;
  // Calls `work`, from within this call or later. It leads to so many bytes being sent or received.
  void in_turn(Lane lane, Work work, std::size_t bytes = 0) const;
  Burden bear(Lane lane, std::size_t records) const { return {account_, lane, records}; }

 private:
  std::shared_ptr<Account> account_;
};

}  // namespace http
