// Compares a report of discovered hosts with the stored observations, in bounded steps. It drops
// false answers from routers and firewalls, and keeps only the sightings that change an
// observation. This code does no I/O and runs on the io thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/refusable.hpp"
#include "api/core/steps/steps.hpp"
#include "api/discovery/report_coverage.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"

namespace api {

class ReportComparison {
 public:
  struct Report {
    ipam::VrfReference vrf = ipam::vrf_default;
    // The reported hosts. A sighting dated later than `now` is treated as seen on the day of `now`.
    std::vector<ipam::Sighting> sightings = {};
    // The current time. If it is nullopt, the replicated clock is used.
    std::optional<ipam::TimeMs> now = {};
    bool is_trusted = false;
    bool is_split = false;
    bool is_damaged = false;
    ipam::Revision began_at = {};
  };

  ReportComparison(Report report, Caller caller)
      : report_(std::move(report)), caller_(std::move(caller)) {}

  // Compares the whole report. If there is nothing to propose, the error is the response.
  Task<Refusable<>> run(Steps& steps);

  // Returns a command with as many of the remaining changes as fit, and marks them as taken.
  ipam::Observe take_command();
  bool has_changes() const { return taken_ < changes_.size(); }
  http::Response response() const;

 private:
  // Everything that the report says about one address.
  struct Reported {
    ipam::NetworkId network_id;
    bool is_gateway = false;
    ipam::SightingContext context = {};
    std::vector<ipam::Sighting> sightings = {};
  };
  // The answers for the unallocated addresses of one network.
  struct Answers {
    std::uint64_t addresses = 0;
    // The number of addresses that each MAC address answered for. The key 0 stands for answers
    // without a MAC address, and counts only addresses outside DHCP pools.
    std::map<ipam::MacNumber, std::uint64_t> by_mac = {};
    std::set<std::pair<ipam::Address, ipam::MacNumber>> claims = {};

    void add(const ipam::Sighting& sighting, bool is_in_pool);
  };
  // Replies are also judged without the routers' tables, which must not make them suspect.
  struct NetworkAnswers {
    Answers all, replies;
  };
  struct Suspect {
    ipam::Prefix prefix;
    bool has_false_replies = true;
    std::uint64_t dropped = 0;
  };
  using Source = std::pair<ipam::NetworkId, ipam::MacNumber>;

  void locate(const ipam::StateMachine& state, ipam::Sighting sighting);
  void judge(const ipam::StateMachine& state, ipam::NetworkId id, const NetworkAnswers& answers);
  std::uint64_t count_unconfirmed(const ipam::Network& network) const;
  void compare(const ipam::StateMachine& state, const ipam::Address& address, Reported& reported);
  void merge(const std::optional<ipam::Observation>& stored, Reported& reported);
  bool drop_if_false(const Reported& reported, const ipam::Sighting& sighting);

  Report report_;
  const Caller caller_;
  ipam::VrfId vrf_;
  ipam::Day today_ = 0;
  std::optional<ipam::TimeMs> reported_at_;  // See ipam::SightingContext.

  std::map<ipam::Address, Reported> addresses_;
  std::map<ipam::NetworkId, NetworkAnswers> answers_;
  std::map<Source, Suspect> suspects_;
  // The networks in which the report repeats an outdated observation. The next Observe command
  // would delete that observation.
  std::set<ipam::NetworkId> repeats_outdated_;

  ReportCoverage coverage_;
  ipam::Observe changes_;
  std::size_t taken_ = 0;  // the number of changes that have been taken
  std::uint64_t recorded_ = 0;
  std::uint64_t unchanged_ = 0;
  std::uint64_t outside_ = 0;
  std::map<ipam::Address, ipam::EvidenceSet> outside_evidence_;
};

}  // namespace api
