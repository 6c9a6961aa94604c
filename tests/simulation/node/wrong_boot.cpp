#include "wrong_boot.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "violation.hpp"

namespace simulation {

void WrongBoot::enter(Stage stage, Time lasts) {
  stage_ = stage;
  stage_ends_ = world_.now + lasts;
}

void WrongBoot::begin() {
  // The machine has been running for a long time with a correct clock.
  node_.stop(Stop::gracefully);
  node_.set_wall_clock(0);
  node_.set_uptime(3'600'000);
  node_.start();
  enter(Stage::settling, 3 * second);
}

void WrongBoot::check_date() {
  const std::int64_t wall_ms = epoch_ms + static_cast<std::int64_t>(world_.now / millisecond) +
                               world_.oracle.clocks_set_ms() + offset_ms_;
  const std::int64_t off_ms = node_.replica().expiry_clock().now - wall_ms;
  if (std::abs(off_ms) > raft::ReplicatedClock::off_ms_max)
    throw Violation("dates_follow_clock",
                    fmt::format("the time of a standalone server is {} ms from its clock", off_ms));
}

bool WrongBoot::advance() {
  if (world_.now < stage_ends_) return false;
  // The clock errors are all larger than ten minutes, because the uptime is set to nearly ten
  // minutes. With a smaller error, the last write would appear to have happened after the boot.
  constexpr std::int64_t wrong_ms[] = {1'200'000, 7'200'000, 864'000'000};
  constexpr std::int64_t guard_left_ms = 8000;
  switch (stage_) {
    case Stage::settling:
      world_.oracle.trust_clocks_again();
      workload_.go_on();
      enter(Stage::before, 8 * second);
      break;
    case Stage::before:
      node_.stop(Stop::power_cut);
      enter(Stage::down, random_.below(3 * second));
      break;
    case Stage::down:
      offset_ms_ = wrong_ms[random_.below(std::size(wrong_ms))];
      if (random_.chance(50)) offset_ms_ = -offset_ms_;
      node_.set_wall_clock(offset_ms_, /*is_promised=*/true);
      node_.set_uptime(raft::ReplicatedClock::clock_is_set_after_ms - guard_left_ms);
      node_.start();
      enter(Stage::wrong, 5 * second);
      break;
    case Stage::wrong:
      check_date();
      node_.set_wall_clock(offset_ms_ = 0, /*is_promised=*/true);
      enter(Stage::corrected, 4 * second);
      break;
    case Stage::corrected:
      check_date();
      guard_ends_ = world_.now;
      enter(Stage::trusted, 0);
      break;
    case Stage::trusted:
      world_.oracle.check_no_lease_is_late(world_.now, guard_ends_);
      if (world_.now < guard_ends_ + 20 * second) break;
      workload_.stop();
      return true;
  }
  return false;
}

}  // namespace simulation
