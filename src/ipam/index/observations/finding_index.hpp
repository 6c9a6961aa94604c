// Lets reads skip the addresses that lack a discovery status or an observed text. It keeps short
// summaries of ranges of addresses. A write discards the summaries that it touches, and the next
// read builds them again. Updating them at once would slow down scans and allocations on all nodes.
//
// The index is not part of the replicated state, and no decision may depend on it. AddressPlan owns
// it, and api/discovery reads it. This code does no I/O and runs on the io thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "ipam/index/observations/finding_status.hpp"
#include "ipam/index/texts/signatures.hpp"

namespace ipam {

class AddressPlan;

// A range whose observed addresses have the same finding, or a range without observations in which
// allocations begin.
struct FindingRun {
  enum class Holder : std::uint8_t { none, host, block };

  U128 first = 0;
  U128 last = 0;
  std::uint32_t observations = 0;
  Day last_seen = 0;
  FindingStatus status = FindingStatus::unseen;  // See undated_status().
  // Without observations, `block` means that the last allocation may have one beyond the run.
  Holder holder = Holder::host;

  FindingStatus status_on(Day newest) const {
    return dated_status(status, holder != Holder::none, last_seen, newest);
  }
  bool can_be_stale() const { return holder != Holder::none && status != FindingStatus::unseen; }
};

// The findings in a range of addresses that have the same most specific network.
struct Stretch {
  U128 first = 0;
  U128 last = 0;
  const Network* network = nullptr;  // Without a network, there are no findings.
  bool is_whole_network = false;
  bool has_blocks = false;
  FindingStatuses statuses = {};  // These occur in `runs`.
  std::size_t observations = 0;
  Day newest_scan = 0;                  // This is at least 1 if there are observations.
  std::optional<Day> oldest_host = {};  // the lowest `last_seen` of the runs that can be stale
  std::vector<FindingRun> runs = {};

  bool has_stale(Day newest) const { return oldest_host && !is_recent(*oldest_host, newest); }
};

// The addresses, hostnames and MAC addresses of the observations in a range.
struct ObservedTexts {
  U128 first = 0;
  U128 last = 0;
  std::size_t observations = 0;
  std::vector<U128> addresses;  // Each row of `signatures` has one, in ascending order.
  Signatures signatures;
};

// Results are valid until the next call or write. Reading an observation adds 1 to `work`, and so
// does visiting a summary. A summary has at most block_rows_max observations.
class FindingIndex {
 public:
  enum class Reach : std::uint8_t { observed, all };

  explicit FindingIndex(const AddressPlan& plan) : plan_(plan) {}

  // Visits the stretches of one VRF and family from the one that contains `from`, until `take`
  // returns false. Reach::observed may skip allocations that have no observed address.
  void visit(VrfId vrf, Address from, Reach reach, std::size_t& work,
             const std::function<bool(const Stretch&)>& take);
  // Returns the texts of a range that contains the address. Stretches remain valid.
  const ObservedTexts& texts_at(VrfId vrf, const Address& address, std::size_t& work);

  // Must be called when the networks, gateways, allocations, reservations or observations of these
  // addresses change.
  void forget(VrfId vrf, const Address& first, U128 last);
  // Must be called when observations are added, are removed or get other texts.
  void forget_texts(VrfId vrf, const Address& first, U128 last);

 private:
  // The key is the last address of the summary. Summaries do not overlap.
  template <class Summary>
  using Summaries = std::map<std::pair<VrfId, Family>, std::map<U128, Summary>>;

  std::optional<Address> skip_unobserved(VrfId vrf, const Address& from) const;

  const AddressPlan& plan_;
  Summaries<Stretch> stretches_;
  Summaries<ObservedTexts> texts_;
};

}  // namespace ipam
