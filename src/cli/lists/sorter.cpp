#include "cli/lists/sorter.hpp"

#include <algorithm>

#include "cli/common/packed.hpp"

namespace cli {

void Sorter::add(std::string_view key, std::string_view value) {
  ASSERT(!is_merging_);
  if (unsorted_.size() + key.size() + value.size() > run_bytes_) store_run();
  pack(unsorted_, key);
  pack(unsorted_, value);
}

void Sorter::store_run() {
  std::vector<Head> records;
  for (std::string_view rest = unsorted_; !rest.empty();) {
    const std::string_view key = unpack(rest);
    records.push_back({key, unpack(rest), records.size()});
  }
  std::sort(records.begin(), records.end(),
            [](const Head& a, const Head& b) { return is_later(b, a); });
  const std::uint64_t begin = spool_.size();
  std::string packed;
  for (const Head& record : records) {
    packed.clear();
    pack(packed, record.key);
    packed += record.value;
    spool_.append_record(packed);
  }
  runs_.emplace_back(spool_, begin, spool_.size());
  unsorted_.clear();
}

bool Sorter::is_later(const Head& a, const Head& b) {
  const int order = a.key.compare(b.key);
  return order != 0 ? order > 0 : a.run > b.run;
}

void Sorter::advance(std::size_t run) {
  const auto record = runs_[run].next();
  has_failed_ = has_failed_ || runs_[run].has_failed();
  if (!record) return;
  std::string_view value = *record;
  const std::string_view key = unpack(value);
  heads_.push_back({key, value, run});
  std::push_heap(heads_.begin(), heads_.end(), is_later);
}

std::optional<std::string_view> Sorter::next() {
  if (!is_merging_) {
    is_merging_ = true;
    store_run();
    unsorted_.shrink_to_fit();
    for (std::size_t run = 0; run < runs_.size(); ++run) advance(run);
  }
  if (returned_run_) advance(*returned_run_);
  returned_run_.reset();
  if (heads_.empty() || has_failed_) return std::nullopt;
  std::pop_heap(heads_.begin(), heads_.end(), is_later);
  const Head head = heads_.back();
  heads_.pop_back();
  returned_run_ = head.run;
  return head.value;
}

}  // namespace cli
