// Enumerates all pairs of histories of up to six records, with every fork, every cut and every
// position of the last client write.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>

#include "drivers.hpp"
#include "raft/node/histories.hpp"

namespace history_pairs {

using namespace raft;

namespace {

constexpr std::uint64_t length_max = 6;

struct Side {
  std::uint64_t length = 0;
  std::uint64_t cut = 0;  // Records 2 up to this one are deleted. A host always keeps the first.
  std::uint64_t client_record = 0;

  bool has_deleted(std::uint64_t number) const { return number > 1 && number <= cut; }
};

// The first side is not longer than the second.
struct Pair {
  std::array<Side, 2> sides;
  std::uint64_t common = 0;  // the number of records that are equal
  bool shorter_has_later_term = false;

  bool is_forked() const { return common < sides[0].length; }
  bool is_comparable() const { return !sides[1].has_deleted(sides[0].length); }
  Record record(std::size_t side, std::uint64_t number) const {
    return {number, number <= common ? number : 10 * (side + 1) + number, 0};
  }
  LogPosition position(std::size_t side) const {
    return {Index(sides.at(side).length), Term(side == 0 && shorter_has_later_term ? 2 : 1)};
  }
  std::string describe() const {
    const auto& [a, b] = sides;
    return fmt::format("lengths {} {}, common {}, cuts {} {}, client writes {} {}, later term {}",
                       a.length, b.length, common, a.cut, b.cut, a.client_record, b.client_record,
                       shorter_has_later_term);
  }
};

NodeId id_of(std::size_t side) { return NodeId(side + 1); }

class Meeting {
 public:
  // `deleted_matches` puts a known bug back: a deleted record counts as equal to the other side's.
  Meeting(const Pair& pair, bool deleted_matches) : pair_(pair), deleted_matches_(deleted_matches) {
    for (std::size_t side = 0; side < 2; ++side) {
      nodes_.at(side).on_latest(pair.record(side, pair.sides.at(side).length));
      nodes_.at(side).on_applied(pair.position(side));
      nodes_.at(side).on_client_record(pair.sides.at(side).client_record);
    }
  }

  // Returns the name of the first property that is violated, or an empty string.
  std::string_view violation(std::size_t first_speaker) {
    static const Configuration members = test::voters({1, 2});
    for (int tick = 0; tick < 8; ++tick) {
      for (Histories& node : nodes_) node.tick(members);
      for (std::size_t turn = 0; turn < 6; ++turn) {
        speak((first_speaker + turn) % 2);
        if (pair_.is_comparable() && pair_.is_forked() && (may_follow(0) || may_follow(1)))
          return "follows_contradicting_history";
        if (!pair_.is_comparable() && may_follow(1)) return "follows_uncompared_history";
      }
    }
    return pair_.is_comparable() ? check_verdicts() : check_outdated();
  }

 private:
  void speak(std::size_t side) {
    Histories& from = nodes_.at(side);
    for (const std::uint64_t number : from.take_lookups()) {
      Record record = pair_.record(side, number);
      if (pair_.sides.at(side).has_deleted(number))
        record.hash =
            deleted_matches_ ? pair_.record(1 - side, number).hash : Record::hash_of_deleted;
      from.on_record(record);
    }
    for (auto& [to, news] : from.take_news()) {
      news.committed = pair_.position(side);
      nodes_.at(1 - side).receive(id_of(side), 1, news);
      if (const auto evidence = from.evidence_for(to))
        nodes_.at(1 - side).receive(id_of(side), 1, *evidence);
    }
  }

  bool may_follow(std::size_t side) const {
    const NodeId other = id_of(1 - side);
    return nodes_.at(side).is_open(other, 1) && !nodes_.at(side).is_outdated(other);
  }
  Verdict verdict(std::size_t side) const { return nodes_.at(side).verdict_on(id_of(1 - side)); }

  std::string_view check_verdicts() const {
    if (!pair_.is_forked()) return may_follow(0) && may_follow(1) ? "" : "prefix_is_refused";
    for (std::size_t side = 0; side < 2; ++side) {
      if (verdict(side) == Verdict::none) return "fork_has_no_verdict";
      const bool is_loser = verdict(side) == Verdict::rolled_back_here;
      if (is_loser != (verdict(1 - side) == Verdict::rolled_back_there)) return "verdicts_differ";
      if (is_loser && pair_.sides.at(side).client_record > pair_.common)
        return "client_write_is_discarded";
    }
    return {};
  }

  std::string_view check_outdated() const {
    if (nodes_[1].stands_aside()) return "outdated_node_stops_another";
    if (pair_.shorter_has_later_term) return nodes_[0].stands_aside() ? "" : "fork_has_no_verdict";
    if (!nodes_[0].is_outdated(id_of(0)) || !nodes_[1].is_outdated(id_of(0)))
      return "verdicts_differ";
    return may_follow(0) && nodes_[1].is_open(id_of(0), 1) ? "" : "outdated_node_cannot_return";
  }

  Pair pair_;
  bool deleted_matches_;
  std::array<Histories, 2> nodes_{Histories(id_of(0), 2), Histories(id_of(1), 2)};
};

std::vector<Pair> all_pairs() {
  std::vector<Side> sides;
  for (std::uint64_t length = 0; length <= length_max; ++length)
    for (std::uint64_t cut = 1; cut == 1 || cut < length; ++cut)
      for (std::uint64_t client = 0; client <= length; ++client)
        sides.push_back({length, cut, client});
  std::vector<Pair> pairs;
  for (const Side& a : sides)
    for (const Side& b : sides) {
      if (a.length > b.length) continue;
      // The handshake refuses nodes whose first records differ.
      for (std::uint64_t common = a.length == 0 ? 0 : 1; common <= a.length; ++common) {
        pairs.push_back({{a, b}, common, false});
        if (common < a.length) pairs.push_back({{a, b}, common, true});
      }
    }
  return pairs;
}

std::string first_violation(bool deleted_matches) {
  for (const Pair& pair : all_pairs())
    for (const std::size_t first : {0U, 1U})
      if (const auto violated = Meeting(pair, deleted_matches).violation(first); !violated.empty())
        return fmt::format("{}: {}, side {} begins", violated, pair.describe(), first);
  return {};
}

}  // namespace

TEST_CASE("all pairs of short histories get matching verdicts and follow no other history") {
  INFO("replay: build/tests/unit/raft_node/test_raft_node -tc='all pairs of short histories*'");
  CHECK(first_violation(false) == "");
}

TEST_CASE("the enumeration of histories detects a deleted record that matches any other") {
  CHECK(first_violation(true).starts_with("follows_uncompared_history"));
}

}  // namespace history_pairs
