// Fair scheduling of the io thread. Clients with pending work take turns, and each gets one time
// slice before the sockets are polled again. A client with many requests in flight also pauses
// after its work while another client is active, so a client that sends one request at a time
// usually finds the node idle. No client pauses for one that has used more time, so busy clients
// still share all of the time. Turns without pauses were rejected, because the light client would
// wait for one piece of work at each of its steps. Pure: the owner supplies the clock.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <vector>

#include "http/client.hpp"

namespace http {

class Session;
class Turns;

struct Account {
  using Time = std::chrono::nanoseconds;
  struct Waiting {
    Client::Work work;
    std::size_t bytes = 0;
  };
  struct Queue {
    std::list<Waiting> waiting;
    std::size_t burden = 0;
    Time had{};  // The lane that has used the least time runs next.
  };

  Turns* turns = nullptr;  // It is null once the server has stopped.
  std::string name;

  // ---- kept by its sessions ----
  std::size_t requests = 0;  // under way
  // The requests that are watches, which count only while events are sent.
  std::size_t watches = 0;
  std::size_t request_bytes = 0;
  std::size_t answer_bytes = 0;
  // This request's body may exceed the quota, so that one of many concurrent uploads can complete.
  const Session* first_sender = nullptr;

  // ---- kept by Turns ----
  std::array<Queue, lane_count> lanes;
  Time lane_had{};     // the time used by the lane that ran last
  Time rests_until{};  // It is measured on the virtual clock of Turns.
  Time wants_until{};
  Time burden_counted_until{};
  Time slice_used{};
  std::uint64_t round = 0;  // of slice_used
  bool is_wanting = false;  // among Turns::wanting_
  bool is_waiting = false;  // among Turns::waiting_
};

inline constexpr std::chrono::milliseconds turn_slice{1};
// A client counts as active for this long after one of its requests has begun or ended.
inline constexpr std::chrono::milliseconds wanting_time{500};
// For each group of this many requests in flight, a client pauses for as long as it has worked.
inline constexpr std::size_t requests_per_rest = 4;
inline constexpr std::size_t rests_max = 3;  // This cap leaves the client a quarter of the time.

class Turns {
 public:
  using Time = Account::Time;
  using Pointer = std::shared_ptr<Account>;

  // `wake` must call run() after the given delay. With a delay of zero, it must first poll the
  // sockets.
  Turns(std::function<Time()> now, std::function<void(Time)> wake)
      : now_(std::move(now)), wake_(std::move(wake)) {}
  ~Turns() { close(); }
  Turns(const Turns&) = delete;
  Turns& operator=(const Turns&) = delete;

  Pointer account(std::string_view name);
  void want(const Pointer& account);
  void run();
  // Deletes the accounts that are no longer in use. Call it periodically.
  void sweep();
  // From now on, no client pauses or waits for its requests in flight.
  void hurry();
  // Drops all waiting work.
  void close();

 private:
  friend class Burden;
  friend class Client;

  void take(const Pointer& account, Lane lane, Account::Waiting work);
  void relieve(Account& account, Lane lane, std::size_t records, Time began);
  void perform(Account& account, Account::Queue& lane, Account::Waiting& work);
  void charge(Account& account, Account::Queue& lane, Time cost, Time now) const;
  bool is_burdened(const Account::Queue& lane) const;
  Account::Queue* next_lane(Account& account) const;
  bool has_slice(Account& account) const;
  Time rest_left(const Account& account);
  void wake_in(Time time);

  const std::function<Time()> now_;
  const std::function<void(Time)> wake_;
  std::map<std::string, Pointer, std::less<>> accounts_;
  std::vector<Pointer> wanting_;
  std::deque<Pointer> waiting_;
  // The virtual clock is the real clock plus this offset. It skips the time in which all clients
  // would pause.
  Time leapt_{};
  std::optional<Time> wakes_at_;
  const Account* working_ = nullptr;
  std::uint64_t round_ = 0;
  bool hurries_ = false;
};

}  // namespace http
