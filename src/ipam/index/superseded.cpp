#include "ipam/index/superseded.hpp"

namespace ipam {
namespace {

// An estimate for the nodes of both indexes and the entry in the queue.
constexpr std::size_t version_overhead_bytes = 320;

std::size_t version_text_bytes(const Vrf& vrf) { return vrf.name.size() + vrf.description.size(); }
std::size_t version_text_bytes(const auto& object) { return text_bytes(object); }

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

template <class Object>
void Superseded::store(const Object& object) {
  auto& all = std::get<Versions<Object>>(versions_);
  const Pin pin = pins_.rbegin()->first;
  const auto by_id = all.by_id.emplace(std::pair(object.id, pin), object).first;
  const auto by_place =
      all.by_place.emplace(std::tuple(place_of(object), object.id, pin), &by_id->second).first;
  const auto erase = [&all, by_id, by_place] {
    all.by_place.erase(by_place);
    all.by_id.erase(by_id);
  };
  const std::size_t bytes = version_overhead_bytes + sizeof object + version_text_bytes(object);
  stored_.push_back({pin, bytes, erase});
  bytes_ += bytes;
  while (bytes_ > superseded_bytes_max) close(pins_.begin()->first);
}

template void Superseded::store(const Vrf&);
template void Superseded::store(const NetworkVersion&);
template void Superseded::store(const Allocation&);
template void Superseded::store(const Reservation&);
template void Superseded::store(const Vlan&);
template void Superseded::store(const Label&);

}  // namespace ipam
