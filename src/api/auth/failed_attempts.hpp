// How many wrong tokens came from where: beyond a few a minute they are refused without being
// looked up on other nodes. A secret has 256 bits, so nobody guesses one: this bounds what trying
// costs. Who comes with one that the node knows is never held up. Pure; bounded.
// A second instance counts wrong directory passwords.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "ipam/model/model.hpp"

namespace api {

// In a window (attempts_window_seconds), from one address. Nobody guesses 256 bits: this bounds
// what trying costs us.
inline constexpr std::uint64_t attempts_max = 10;
// The addresses that are told apart in a window; those beyond share one count.
inline constexpr std::size_t attempt_addresses_max = 4096;

class FailedAttempts {
 public:
  // `source` is Peer::source. Times are milliseconds of a clock that never goes back.
  // The source's attempts `in_flight` count as failed.
  bool are_too_many(const std::string& source, std::int64_t now, std::uint64_t in_flight = 0);
  void note(const std::string& source, std::int64_t now);

 private:
  void forget(std::int64_t now);
  std::uint64_t& count_of(const std::string& source);

  std::int64_t window_ = 0;  // which one is being counted
  std::map<std::string, std::uint64_t> counts_;
  std::uint64_t of_others_ = 0;
};

}  // namespace api
