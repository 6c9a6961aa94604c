// Finds the ids of the allocations of which a clue is true, in bounded steps. The summaries of the
// text index exclude most rows of a block, and the stored bytes of the others are then tested.
// Candidates owns the sieve of a request. This code does no I/O and runs on the io thread.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "api/filter/clue.hpp"
#include "ipam/state_machine.hpp"

namespace api {

class Sieve {
 public:
  explicit Sieve(Clue clue) : root_(std::move(clue)) {}

  // Allows the work of one more step. `networks` must be valid until that step ends.
  void begin_step(const ipam::StateMachine& networks);
  // Makes the step cover exactly the ids below `end`. REQUIRES: they lie in few blocks.
  void end_step_at(std::uint64_t end);
  // This step examines no id from this one on, so all of those count as candidates.
  std::uint64_t step_end() const { return step_end_; }

  // Returns the first candidate that is not below `from`, or ipam::number_max.
  std::uint64_t next(const ipam::StateMachine& state, std::uint64_t from);
  // Lowers `end` over ids that are not candidates, and ends the step.
  std::uint64_t skip_down(const ipam::StateMachine& state, std::uint64_t end);

 private:
  static constexpr std::size_t networks_per_page = 4096;
  struct NetworkPage {
    std::bitset<networks_per_page> is_known;
    std::bitset<networks_per_page> passes;
  };
  // A clue, with what is known about it.
  struct Node {
    explicit Node(Clue whole);

    Clue clue;
    std::vector<Node> parts;
    ipam::Rows rows;  // The clue may hold for these rows of the current block.
    std::map<std::uint64_t, NetworkPage> networks;
  };
  class BlockTest;

  Node root_;
  const ipam::StateMachine* networks_ = nullptr;
  std::size_t work_ = 0;
  std::uint64_t step_end_ = 0;
  // These are all candidates from `found_begin_` up to, but not including, `found_end_`.
  std::vector<std::uint64_t> found_;
  std::uint64_t found_begin_ = 0;
  std::uint64_t found_end_ = 0;
};

}  // namespace api
