// Schedules the io thread fairly among clients. Clients with pending work take turns, and each gets
// one time slice before the sockets are polled again.
//
// In addition, a client with many requests in flight pauses after its work while another client is
// active. A client that sends one request at a time therefore usually finds the node idle. Without
// these pauses, each step of a light client's request would wait for a piece of a busy client's
// work. A client never pauses for a client that has used more time, so busy clients together can
// still use the whole thread.
//
// This code does no I/O. The owner of the Scheduler object supplies the clock.
#pragma once

#include <array>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <vector>

#include "http/client.hpp"

namespace http {

class Session;
class Scheduler;

struct Account {
  using Time = std::chrono::nanoseconds;
  struct Waiting {
    Client::Work work;
    std::size_t bytes = 0;
  };
  struct Queue {
    std::list<Waiting> waiting;
    std::size_t cost = 0;
    Time had{};  // The time that this lane has used. The lane with the least runs next.
  };

  // The scheduler of this account. It is null once the server has stopped.
  Scheduler* scheduler = nullptr;
  std::string name;

  // ---- maintained by the client's HTTP sessions ----
  std::size_t requests = 0;  // the number of requests in flight
  // The number of requests in flight that are watches. Watches lengthen the client's pause only
  // after work that sends events.
  std::size_t watches = 0;
  std::size_t request_bytes = 0;
  std::size_t answer_bytes = 0;
  // The only session of this client whose request body may exceed the client's memory quota. The
  // exception ensures that at least one of many concurrent uploads can complete.
  const Session* first_sender = nullptr;

  // ---- maintained by Scheduler ----
  std::array<Queue, lane_count> lanes;
  // The value of `Queue::had` for the lane that ran last, not counting the events lane.
  Time lane_had{};
  Time rests_until{};  // The end of the client's pause, on the virtual clock of Scheduler.
  Time wants_until{};
  Time cost_counted_until{};
  Time slice_used{};
  std::uint64_t round = 0;  // the scheduling round to which slice_used applies
  bool is_wanting = false;  // The account is in Scheduler::wanting_.
  bool is_waiting = false;  // The account is in Scheduler::waiting_.
};

inline constexpr std::chrono::milliseconds turn_slice{1};
// A client counts as active for this long after one of its requests has begun or ended.
inline constexpr std::chrono::milliseconds wanting_time{500};
// Determines how long a busy client pauses after a piece of work. The pause is the duration of the
// work times a multiplier. The multiplier is the client's number of requests in flight divided by
// this constant, rounded down.
inline constexpr std::size_t requests_per_rest = 4;
// The maximum multiplier for a pause (see requests_per_rest). With this cap, a busy client still
// gets at least a quarter of the time.
inline constexpr std::size_t rests_max = 3;

class Scheduler {
 public:
  using Time = Account::Time;
  using Pointer = std::shared_ptr<Account>;

  // `now` returns the current time. `wake` must arrange for run() to be called after the given
  // delay. If the delay is zero, the sockets must be polled before run() is called.
  Scheduler(std::function<Time()> now, std::function<void(Time)> wake)
      : now_(std::move(now)), wake_(std::move(wake)) {}
  ~Scheduler() { close(); }
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  Pointer account(std::string_view name);
  void want(const Pointer& account);
  void run();
  // Deletes the accounts that are no longer in use. Call it periodically.
  void sweep();
  // Turns off throttling: from now on, no client pauses, and no lane waits because of the cost of
  // its requests in flight.
  void hurry();
  // Drops all waiting work.
  void close();

 private:
  friend class Charge;
  friend class Client;

  void take(const Pointer& account, Lane lane, Account::Waiting&& work);
  void settle(Account& account, Lane lane, std::size_t records, Time began);
  void perform(Account& account, Account::Queue& lane, Account::Waiting& work);
  void charge(Account& account, Account::Queue& lane, Time cost, Time now) const;
  bool is_at_limit(const Account::Queue& lane) const;
  Account::Queue* next_lane(Account& account) const;
  bool has_slice(Account& account) const;
  Time rest_left(const Account& account);
  void wake_in(Time time);

  const std::function<Time()> now_;
  const std::function<void(Time)> wake_;
  std::map<std::string, Pointer, std::less<>> accounts_;
  std::vector<Pointer> wanting_;
  std::vector<Pointer> waiting_;
  // The offset of the virtual clock from the real clock. The virtual clock jumps forward whenever
  // all clients would otherwise pause at once.
  Time leapt_{};
  std::optional<Time> wakes_at_;
  const Account* working_ = nullptr;
  std::uint64_t round_ = 0;
  bool hurries_ = false;
};

}  // namespace http
