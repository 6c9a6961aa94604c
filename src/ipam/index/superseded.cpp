#include "ipam/index/superseded.hpp"

namespace ipam {
namespace {

// The estimated memory overhead of one stored version. It covers the nodes of both indexes and the
// entry in the queue.
constexpr std::size_t version_overhead_bytes = 320;

}  // namespace

Pin Superseded::open(const Counters& counters) {
  pins_.emplace(++last_pin_, counters);
  return last_pin_;
}

void Superseded::close(Pin pin) {
  pins_.erase(pin);
  while (!stored_.empty() && (pins_.empty() || stored_.front().pin < pins_.begin()->first)) {
    stored_.front().erase();
    bytes_ -= stored_.front().bytes;
    stored_.pop_front();
  }
}

void Superseded::add_stored(Stored stored) {
  stored.bytes += version_overhead_bytes;
  bytes_ += stored.bytes;
  stored_.push_back(std::move(stored));
  while (bytes_ > superseded_bytes_max) close(pins_.begin()->first);
}

}  // namespace ipam
