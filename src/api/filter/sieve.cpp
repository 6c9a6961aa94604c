#include "api/filter/sieve.hpp"

#include <algorithm>

#include "api/core/steps/step_work.hpp"
#include "ipam/index/superseded.hpp"
#include "ipam/index/texts/text_index.hpp"
#include "ipam/model/history.hpp"

namespace api {
namespace {

// A step ends with the block in which it reaches this work (see ipam::TextReader). That takes about
// half a millisecond.
constexpr std::size_t sieve_work_max = 3000;
constexpr std::size_t summary_work = 8;
constexpr std::size_t network_test_work = 3;
constexpr std::size_t known_networks_per_work = 16;
// A short page of a common word needs only the beginning of a block.
constexpr std::size_t found_ahead_max = 128;

}  // namespace

// Tests the clue on the rows of one block.
class Sieve::BlockTest {
 public:
  BlockTest(Sieve& sieve, const ipam::StateMachine& state, ipam::TextReader& reader,
            std::uint64_t id)
      : sieve_(sieve), state_(state), reader_(reader),
        block_(state.text_index().block_at(id, reader)) {
    narrow(sieve_.root_);
  }

  const ipam::TextBlock& block() const { return block_; }

  // Visits the candidates from this id on, until `take` returns false. If the step is spent, the
  // next row counts as a candidate without a test, and is the last one. Returns true if the visit
  // has reached the end of the block.
  bool visit(std::uint64_t from, const std::function<bool(std::uint64_t)>& take) {
    bool goes_on = true;
    block_.visit(sieve_.root_.rows, block_.row_from(from), [&](std::size_t row) {
      ++reader_.work;
      const bool is_last = is_step_spent();
      if (is_last || holds(sieve_.root_, row)) goes_on = take(block_.id(row)) && !is_last;
      return goes_on;
    });
    sieve_.work_ += std::exchange(reader_.work, 0);
    return goes_on;
  }

 private:
  void narrow(Node& node) {
    const Clue::Kind kind = node.clue.kind;
    node.rows = kind == Clue::Kind::all ? ipam::Rows::all() : ipam::Rows();
    reader_.work += summary_work;
    for (Node& part : node.parts) {
      if (kind == Clue::Kind::all && node.rows.next(0) == ipam::block_rows_max) return;
      narrow(part);
      if (kind == Clue::Kind::all) node.rows &= part.rows;
      else node.rows |= part.rows;
    }
    if (kind == Clue::Kind::network) {
      reader_.work += block_.networks().size() / known_networks_per_work;
      if (any_passes(node, block_.networks())) node.rows = ipam::Rows::all();
    } else if (kind == Clue::Kind::text) {
      const TextClue& text = node.clue.text;
      if (text.hosts) node.rows = block_.find(*text.hosts, reader_);
      else if (text.numbers) node.rows = block_.find(*text.numbers, reader_);
      else if (text.source == ipam::TextSource::own || state_.observation_count() > 0)
        node.rows = block_.find(text.needle, text.source, reader_);
    }
  }

  bool holds(Node& node, std::size_t row) {
    if (!node.rows.has(row)) return false;
    if (node.clue.kind == Clue::Kind::text) return has_text(node.clue.text, block_.host(row));
    if (node.clue.kind == Clue::Kind::network) {
      const ipam::NetworkId id = block_.host(row).network_id();
      return any_passes(node, {&id, 1});
    }
    const bool needs_all = node.clue.kind == Clue::Kind::all;
    for (Node& part : node.parts)
      if (holds(part, row) != needs_all) return !needs_all;
    return needs_all;
  }

  bool has_text(const TextClue& clue, ipam::PackedAllocation host) {
    const auto texts = reader_.read(host, clue.source);
    if (!texts) return true;
    bool is_missing = true;
    for (const ipam::StoredText& text : *texts) {
      if (clue.place && (text.place != *clue.place || text.key != clue.key)) continue;
      if (clue.test(text.value)) return true;
      is_missing = false;
    }
    if (clue.place) return is_missing && clue.holds_if_missing;
    ++reader_.work;
    return clue.source == ipam::TextSource::own && clue.test(reader_.addresses(host));
  }

  bool any_passes(Node& node, std::span<const ipam::NetworkId> ids) {
    NetworkPage* page = nullptr;
    std::uint64_t page_number = 0;
    for (const ipam::NetworkId id : ids) {
      if (page == nullptr || page_number != id.value() / networks_per_page) {
        page_number = id.value() / networks_per_page;
        page = &node.networks[page_number];
      }
      const std::size_t bit = id.value() % networks_per_page;
      if (!std::as_const(page->is_known)[bit]) {
        if (is_step_spent()) return true;
        page->is_known.set(bit);
        page->passes.set(bit, any_version_passes(node.clue, id));
      }
      if (std::as_const(page->passes)[bit]) return true;
    }
    return false;
  }

  // A PinnedView may see an earlier version of the network.
  bool any_version_passes(const Clue& clue, ipam::NetworkId id) {
    reader_.work += network_test_work;
    const auto& versions = state_.superseded()->versions<ipam::NetworkVersion>().by_id;
    for (auto it = versions.lower_bound({id, 0}); it != versions.end() && it->second.id == id; ++it)
      if (clue.network_test(it->second)) return true;
    const ipam::Network* const network = sieve_.networks_->network(id);
    return network == nullptr || clue.network_test(*network);
  }

  Sieve& sieve_;
  const ipam::StateMachine& state_;
  ipam::TextReader& reader_;
  ipam::TextBlock& block_;
};

Sieve::Node::Node(Clue whole) : clue(std::move(whole)) {
  for (Clue& part : std::exchange(clue.parts, {})) parts.emplace_back(std::move(part));
}

void Sieve::begin_step(const ipam::StateMachine& networks) {
  networks_ = &networks;
  work_ = 0;
  step_end_ = ipam::number_max;
}

void Sieve::end_step_at(std::uint64_t end) { step_end_ = std::min(step_end_, end); }

std::uint64_t Sieve::next(const ipam::StateMachine& state, std::uint64_t from) {
  if (from >= step_end_) return from;
  if (from < found_begin_ || from > found_end_) {
    found_end_ = from;
  } else if (const auto known = std::ranges::lower_bound(found_, from); known != found_.end()) {
    return *known;
  }
  found_.clear();
  found_begin_ = from;
  ipam::TextReader reader = state.text_index().reader();
  while (found_.empty()) {
    if (step_end_ == ipam::number_max && is_step_over(work_, sieve_work_max))
      step_end_ = found_end_;
    if (found_end_ >= step_end_) return found_end_;
    BlockTest test(*this, state, reader, found_end_);
    const bool is_complete = test.visit(found_end_, [this](std::uint64_t id) {
      found_.push_back(id);
      return found_.size() < found_ahead_max;
    });
    found_end_ = is_complete ? test.block().end() : found_.back() + 1;
  }
  return found_.front();
}

std::uint64_t Sieve::skip_down(const ipam::StateMachine& state, std::uint64_t end) {
  if (std::exchange(step_end_, 0) == 0) return end;
  ipam::TextReader reader = state.text_index().reader();
  while (end > 1 && end <= ipam::number_max && work_ < sieve_work_max) {
    BlockTest test(*this, state, reader, end - 1);
    std::uint64_t last = 0;
    test.visit(0, [&](std::uint64_t id) {
      if (id < end) last = id;
      return id < end;
    });
    if (is_step_spent()) return end;  // Some rows may not have been tested.
    if (last != 0) return last + 1;
    end = std::max<std::uint64_t>(test.block().begin(), 1);
  }
  return end;
}

}  // namespace api
