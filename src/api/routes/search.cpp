// GET /search: the VLANs, networks, reservations and active allocations that an address, a CIDR, an
// id, words or filters find. Words and addresses also find observed hosts. The first page also has
// the exact matches, which the order of ids may put on any page.
#include <fmt/format.h>

#include <type_traits>
#include <utility>

#include "api/catalog/few_records.hpp"
#include "api/catalog/catalog_json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/core/warnings.hpp"
#include "api/discovery/observation_search.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/clue.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/filter/search_text.hpp"
#include "api/query/search_terms.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace api {

namespace {

constexpr std::uint64_t search_limit_default = 100;
constexpr std::uint64_t search_limit_max = 1000;  // bounds the memory of one answer
constexpr std::size_t search_bytes_max = 1024;  // the longest text that could be found
// Objects that one request looks at, one with much text counted as several; then it gives a cursor.
// So a search for what is not there does not hold up the node. The allocations that the text index
// excludes are not counted.
constexpr std::uint64_t search_visits_max = 100'000;
constexpr std::size_t bytes_per_visit = 256;
constexpr std::uint64_t search_step_visits = 4000;
constexpr std::size_t search_answer_bytes = 1 << 20;  // it ends with the object that reaches this
constexpr std::size_t search_sites_max = 20;
constexpr std::size_t search_site_visits_max = 10'000;

struct WantedSearch {
  std::string text;
  std::uint64_t limit = search_limit_default;
  Caller caller = {};
  Filter filter = {};
  bool is_broad = false;
  bool has_sites = false;
  bool is_first_page = false;
  // The search for an address resumes at a VRF. Any other search resumes at one of the other ids,
  // and then covers the kinds of object that follow it.
  std::optional<ipam::VlanId> vlan;
  std::optional<ipam::VrfId> vrf;
  std::optional<ipam::NetworkId> network;
  std::optional<ipam::ReservationId> reservation;
  std::optional<ipam::AllocationId> allocation;

  // Returns false if the string is not an id.
  bool resume_at(std::string_view id) {
    vrf = ipam::parse_vrf_id(id);
    vlan = ipam::parse_vlan_id(id);
    network = ipam::parse_network_id(id);
    reservation = ipam::parse_reservation_id(id);
    allocation = ipam::parse_allocation_id(id);
    return vrf || vlan || network || reservation || allocation;
  }
};

// Finds the allocations whose address, hostname, first label or MAC address is the complete text.
class ExactHosts {
 public:
  // REQUIRES: the filter is resolved.
  ExactHosts(const WantedSearch& wanted, const ipam::PinnedView& plan)
      : wanted_(wanted),
        plan_(plan),
        name_(base::fold_case(wanted.text)),
        mac_(ipam::parse_mac(wanted.text)) {}

  // Returns true if another step is needed.
  bool advance() {
    visits_ = 0;
    is_paused_ = false;
    if (const auto address = ipam::parse_address(wanted_.text)) visit_holders(*address);
    else visit_named_hosts();
    return is_paused_;
  }
  const std::vector<ipam::Allocation>& found() const { return found_; }

 private:
  static bool has_name(std::string_view hostname, std::string_view name) {
    const std::string folded = base::fold_case(hostname);
    std::string_view own = folded;
    if (own.ends_with('.') && !name.ends_with('.')) own.remove_suffix(1);
    return own == name || own.substr(0, own.find('.')) == name;
  }

  Clue clue() const {
    TextClue whole{[name = name_](std::string_view text) { return has_name(text, name); },
                   ipam::TextPlace::hostname};
    TextClue label = whole;
    whole.needle.add_whole({ipam::TextPlace::hostname, "", name_});
    label.needle.add_part(name_ + ".");
    std::vector<Clue> clues{Clue::of_text(std::move(whole)), Clue::of_text(std::move(label))};
    if (mac_) clues.push_back(TextMatch(*mac_).clue());
    return Clue::any_of(std::move(clues));
  }

  // Returns false if the list is full.
  bool take(const ipam::Allocation& host) {
    const Caller& caller = wanted_.caller;
    if (caller.network(plan_, host.network_id) && wanted_.filter.admits_in(plan_, host)) {
      found_.push_back(host);
      bytes_ += ipam::text_bytes(host);
    }
    return found_.size() < wanted_.limit && bytes_ < search_answer_bytes;
  }

  void visit_holders(const ipam::Address& address) {
    plan_.visit_vrfs(ipam::VrfId(next_id_), [&](const ipam::Vrf& vrf) {
      next_id_ = vrf.id.value();
      is_paused_ = is_step_over(visits_++, search_step_visits);
      if (is_paused_) return false;
      const ipam::Network* const network = plan_.network_of(address, vrf.id);
      if (network == nullptr) return true;
      const auto held = plan_.allocation_of(network->id, address);
      return !held || take(*held);
    });
  }

  void visit_named_hosts() {
    if (!candidates_) {
      const Clue hosts = clue();
      candidates_.emplace(ipam::Table::allocations, wanted_.filter, wanted_.caller.vrfs, &hosts);
    }
    Candidates& candidates = *candidates_;
    const ipam::StateMachine& state = plan_.current();
    candidates.gather(state, state);
    candidates.visit<ipam::Allocation>(state, plan_, next_id_, [&](const ipam::Allocation& host) {
      next_id_ = host.id.value();
      is_paused_ = is_step_over(visits_++, list_visits_max) || candidates.ends_step(next_id_);
      if (is_paused_) return false;
      const bool is_exact = has_name(host.hostname, name_) || (mac_ && mac_ == ipam::mac_of(host));
      return !is_exact || take(host);
    });
  }

  const WantedSearch& wanted_;
  const ipam::PinnedView& plan_;
  const std::string name_;
  const std::optional<std::string> mac_;
  std::optional<Candidates> candidates_;
  std::vector<ipam::Allocation> found_;
  std::size_t bytes_ = 0;
  std::uint64_t next_id_ = 1;  // This is the id of a VRF if the text is an address.
  std::size_t visits_ = 0;
  bool is_paused_ = false;
};

// Collects the results. Objects that the caller may not see count only toward the size of a step.
class Search {
 public:
  Search(WantedSearch& wanted, const ipam::PinnedView& plan)
      : wanted_(wanted),
        terms_(wanted_.text, wanted_.is_broad, plan.current().catalog()),
        plan_(plan),
        left_(wanted_.limit) {
    wanted_.filter.resolve(plan.current());
    terms_.resolve(plan.current());
    if (const auto prefix = ipam::parse_prefix(wanted_.text))
      wanted_.filter.require_overlap(*prefix);
    // No VLAN has these two fields.
    const auto needs_host = [](const Condition& one) {
      return one.is_required() &&
             (one.field == object_fields::hostname || one.field == object_fields::owner);
    };
    if (std::ranges::any_of(wanted_.filter.conditions(), needs_host))
      vlans_.emplace();
    else
      vlans_ = few_vlans(plan.current(), wanted_.caller, wanted_.filter);
    Clue clue;
    if (const auto address = ipam::parse_address(wanted_.text)) clue = TextMatch(*address).clue();
    else if (!ipam::parse_prefix(wanted_.text)) clue = terms_.clue();
    for (std::size_t i = 0; i < candidates_.size(); ++i)
      candidates_.at(i) =
          Candidates(ipam::tables.at(i), wanted_.filter, wanted_.caller.vrfs, &clue);
    json_.begin_object();
    json_.key("results");
    json_.begin_array();
  }

  // Returns false and sets the cursor to this object if the step or the response is full.
  template <class Object>
  bool may_visit(const Object& object, bool is_match = true) {
    const bool is_sifted = std::is_same_v<Object, ipam::Allocation> && hosts().has_sieve();
    const bool is_seen = (is_match || !is_sifted) && is_counted(object);
    // What else passes the sieve depends on other teams, so it must not affect a limited caller.
    const bool is_charged = is_seen || (is_sifted && !wanted_.caller.is_limited());
    is_full_ = (is_charged && visits_ >= search_visits_max) ||
               (is_seen && (left_ == 0 || body_.size() >= search_answer_bytes));
    if (is_full_ || is_step_over(step_visits_, search_step_visits) ||
        (is_sifted && hosts().ends_step(object.id.value()))) {
      cursor_ = ipam::to_string(object.id);
      return false;
    }
    std::uint64_t visits = 1;
    if constexpr (requires { ipam::text_bytes(object); })
      visits += ipam::text_bytes(object) / bytes_per_visit;
    step_visits_ += visits;
    if (is_charged) visits_ += visits;
    return true;
  }

  // Visits the objects from this id on that can pass the filter.
  template <class Object>
  void visit_candidates(ipam::Table table, std::uint64_t from,
                        const std::function<bool(const Object&)>& visit) {
    Candidates& candidates = candidates_.at(static_cast<std::size_t>(table));
    candidates.gather(plan_.current(), plan_.current());
    candidates.visit<Object>(plan_.current(), plan_, from, visit);
  }
  void visit_vlans(ipam::VlanId from, const std::function<bool(const ipam::Vlan&)>& visit) const {
    if (!vlans_) return plan_.visit_vlans(from, visit);
    for (auto id = vlans_->lower_bound(from); id != vlans_->end(); ++id)
      if (const ipam::Vlan* const vlan = plan_.vlan(*id); vlan != nullptr && !visit(*vlan)) return;
  }
  const SearchTerms& terms() const { return terms_; }

  void found(const ipam::Vlan& vlan) {
    if (!is_counted(vlan)) return;
    begin("vlan");
    write_vlan(json_, vlan);
    json_.end_object();
  }
  void found(const ipam::Network& network) {
    if (!is_wanted(network)) return;
    begin("network");
    write_network(json_, network, plan_.context(network));
    json_.end_object();
  }
  void found(const ipam::Reservation& reservation) {
    if (!is_wanted(reservation)) return;
    begin("reservation");
    write_reservation(json_, reservation);
    write_place(reservation.network_id);
    json_.end_object();
  }
  void found(const ipam::Allocation& allocation) {
    if (!is_wanted(allocation)) return;
    has_host_ = true;
    write_host(allocation);
  }

  // Marks the results from here on as objects that only mention the address.
  void begin_mentions() { is_mention_ = true; }
  bool is_at_end() const { return cursor_.empty(); }
  bool is_full() const { return is_full_; }
  bool may_have_hosts() const { return has_host_ || !is_at_end(); }
  // Returns the id at which the next step continues.
  std::string end_step() {
    ASSERT(!is_at_end());
    step_visits_ = 0;
    return std::exchange(cursor_, {});
  }

  // Returns true if another step is needed.
  bool find_sites() {
    const ipam::Catalog& catalog = plan_.current().catalog();
    const Caller& caller = wanted_.caller;
    bool is_paused = false;
    catalog.labels().visit(ipam::LabelKind::site, next_site_, [&](const ipam::Label& site) {
      next_site_ = site.id;
      is_paused = is_step_spent();
      if (is_paused) return false;
      if (terms_.describes(site) &&
          (!caller.is_limited() ||
           catalog.network_count(ipam::Term::label(site.kind, site.name), caller.vrfs) > 0))
        sites_.push_back(site);
      return ++site_visits_ < search_site_visits_max && sites_.size() < search_sites_max;
    });
    return is_paused;
  }

  http::Response response(const ObservationSearch& observed, const ExactHosts& exact,
                          const View& view) {
    json_.end_array();
    write_exact(exact.found());
    if (cursor_.empty())
      json_.null("next_cursor");
    else
      json_.text("next_cursor", cursor_);
    write_sites();
    observed.write(json_, {view.state, view.vendors});
    json_.end_object();
    http::Response answer = json_response(200, std::move(body_));
    // Any text can be searched for, so an invalid filter is not refused.
    if (left_ == wanted_.limit && !terms_.complaint().empty()) {
      std::string cause = terms_.complaint();
      std::ranges::replace(cause, '"', '\'');
      add_warnings(answer, {"The search is not a valid filter: " + cause});
    }
    return answer;
  }

 private:
  const Candidates& hosts() const {
    return candidates_.at(static_cast<std::size_t>(ipam::Table::allocations));
  }

  // Sites are not among the results, because released clients know only four types of results.
  void write_sites() {
    if (sites_.empty()) return;
    json_.key("sites");
    json_.begin_array();
    for (const ipam::Label& site : sites_) write_label(json_, site, std::nullopt);
    json_.end_array();
  }

  void write_exact(const std::vector<ipam::Allocation>& exact) {
    if (exact.empty()) return;
    is_mention_ = false;
    json_.key("exact");
    json_.begin_array();
    for (const ipam::Allocation& host : exact) write_host(host);
    json_.end_array();
  }

  void write_host(const ipam::Allocation& host) {
    begin("allocation");
    write_allocation(json_, host);
    write_place(host.network_id);
    json_.end_object();
  }

  void begin(std::string_view type) {
    if (left_ > 0) --left_;
    json_.begin_object();
    json_.text("type", type);
    if (is_mention_) json_.boolean("mention", true);
    json_.key(type);
  }

  void write_place(ipam::NetworkId id) {
    const ipam::Network* const network = plan_.network(id);
    ASSERT(network != nullptr);
    json_.text("network_cidr", ipam::to_string(network->prefix));
    json_.text("vrf", plan_.vrf(network->vrf)->name);
  }

  bool is_wanted(const auto& object) const {
    return wanted_.filter.admits_in(plan_, object) && may_see(object);
  }

  // Whether the object counts toward the limits of the response. Which objects the index skips
  // depends on other teams, so only those that pass the filter count if it is used.
  bool is_counted(const ipam::Vrf& vrf) const { return wanted_.caller.may_see(vrf.id); }
  bool is_counted(const ipam::Vlan& vlan) const {
    // The name of an implicit VLAN may come from a VRF that a limited caller cannot read.
    if (vlan.is_implicit && (!wanted_.is_broad || wanted_.caller.is_limited())) return false;
    return terms_.matches(plan_, vlan) && is_wanted(vlan);
  }
  bool is_counted(const ipam::Allocation& host) const {
    return hosts().is_selective() || hosts().has_sieve() ? is_wanted(host) : may_see(host);
  }
  bool is_counted(const auto& object) const {
    return candidates_.back().is_selective() ? is_wanted(object) : may_see(object);
  }

  // A limited token knows a VLAN only through its own networks.
  bool may_see(const ipam::Vlan& vlan) const {
    bool is_seen = !wanted_.caller.is_limited();
    const ipam::Term link = ipam::Term::link(vlan.place());
    plan_.current().catalog().visit_networks(link, wanted_.caller.vrfs, [&](ipam::NetworkId id) {
      const ipam::Network* const network = wanted_.caller.network(plan_, id);
      if (network && ipam::vlan_place_of(ipam::metadata_of(*network)) == vlan.place())
        is_seen = true;
      return !is_seen;
    });
    return is_seen;
  }
  bool may_see(const ipam::Network& network) const { return wanted_.caller.may_see(network.vrf); }
  bool may_see(const auto& held) const {
    return !wanted_.caller.is_limited() || wanted_.caller.network(plan_, held.network_id);
  }

  WantedSearch& wanted_;
  SearchTerms terms_;
  std::array<Candidates, 3> candidates_;  // by ipam::Table, without VLANs
  std::optional<std::set<ipam::VlanId>> vlans_;  // If this is set, no other VLAN can match.
  const ipam::PinnedView& plan_;
  std::uint64_t step_visits_ = 0;
  bool is_full_ = false;
  bool is_mention_ = false;
  bool has_host_ = false;
  std::string body_;
  JsonWriter json_{body_};
  std::uint64_t left_;
  std::uint64_t visits_ = 0;
  std::string cursor_;
  std::vector<ipam::Label> sites_;
  ipam::LabelId next_site_;
  std::size_t site_visits_ = 0;
};

// Finds, in each VRF, the networks that contain the address (innermost first), its reservation and
// its allocation. A page ends only between two VRFs.
void search_address(Search& search, const ipam::PinnedView& plan, const WantedSearch& wanted,
                    ipam::Address address) {
  plan.visit_vrfs(wanted.vrf.value_or(ipam::VrfId(1)), [&](const ipam::Vrf& vrf) {
    if (!search.may_visit(vrf)) return false;
    const ipam::Network* const innermost = plan.network_of(address, vrf.id);
    if (innermost == nullptr) return true;
    for (const auto* around = innermost; around; around = plan.parent_of(vrf.id, around->prefix))
      search.found(*around);
    if (const auto* reserved = plan.reservation_of(innermost->id, address)) search.found(*reserved);
    if (const auto held = plan.allocation_of(innermost->id, address)) search.found(*held);
    return true;
  });
}

// Everything that `matches` in the order of ids: VLANs, networks, reservations, allocations.
template <bool has_vlans, class Matches>
void search_all(Search& search, const WantedSearch& wanted, const Matches& matches) {
  const auto visit = [&](const auto& object) {
    const bool is_match = matches(object);
    if (!search.may_visit(object, is_match)) return false;
    if (is_match) search.found(object);
    return true;
  };
  const auto from = [](const auto& id) { return id ? id->value() : 1; };
  if constexpr (has_vlans)
    if (!wanted.allocation && !wanted.reservation && !wanted.network)
      search.visit_vlans(ipam::VlanId(from(wanted.vlan)), visit);
  if (!wanted.allocation && !wanted.reservation && search.is_at_end())
    search.visit_candidates<ipam::Network>(ipam::Table::networks, from(wanted.network), visit);
  if (!wanted.allocation && search.is_at_end())
    search.visit_candidates<ipam::Reservation>(ipam::Table::reservations, from(wanted.reservation),
                                               visit);
  if (search.is_at_end())
    search.visit_candidates<ipam::Allocation>(ipam::Table::allocations, from(wanted.allocation),
                                              visit);
}

// Finds the objects that have the address in a text, apart from those that contain the address.
void search_mentions(Search& search, const WantedSearch& wanted, const ipam::Address& address) {
  const TextMatch mention(address);
  search.begin_mentions();
  search_all<false>(search, wanted, [&](const auto& object) {
    if constexpr (requires { object.prefix; })
      return !object.prefix.contains(address) && mention.in(object);
    else
      return (address < object.first || object.last < address) && mention.in(object);
  });
}

void search_step(Search& search, const ipam::PinnedView& plan, const WantedSearch& wanted) {
  const ipam::StateMachine& state = plan.current();  // A search for an id takes only one step.
  if (const auto address = ipam::parse_address(wanted.text)) {
    const bool is_at_mentions = wanted.network || wanted.reservation || wanted.allocation;
    if (!wanted.is_broad || !is_at_mentions) search_address(search, plan, wanted, *address);
    if (wanted.is_broad && search.is_at_end()) search_mentions(search, wanted, *address);
  } else if (const auto prefix = ipam::parse_prefix(wanted.text)) {
    const auto is_within = [&](const auto& object) {
      if constexpr (requires { object.prefix; })
        return prefix->contains(object.prefix);
      else
        return object.first.family == prefix->base.family && object.first <= prefix->last() &&
               prefix->base <= object.last;
    };
    search_all<false>(search, wanted, is_within);
  } else if (const auto network_id = ipam::parse_network_id(wanted.text)) {
    if (const ipam::Network* network = state.network(*network_id)) search.found(*network);
  } else if (const auto reservation_id = ipam::parse_reservation_id(wanted.text)) {
    if (const auto* reservation = state.reservation(*reservation_id)) search.found(*reservation);
  } else if (const auto allocation_id = ipam::parse_allocation_id(wanted.text)) {
    if (const auto held = state.allocation(*allocation_id)) search.found(*held);
  } else {
    search_all<true>(search, wanted,
                     [&](const auto& object) { return search.terms().matches(plan, object); });
  }
}

bool is_search_for_words(const std::string& text) {
  return !text.empty() && !parse_cidr_or_address(text) && !ipam::parse_network_id(text) &&
         !ipam::parse_reservation_id(text) && !ipam::parse_allocation_id(text);
}

Task<http::Response> read_search_results(Steps& steps, WantedSearch& wanted) {
  const PinnedPlan plan(steps);
  Search search(wanted, plan);
  while (true) {
    search_step(search, plan, wanted);
    if (search.is_full() || search.is_at_end()) break;
    wanted.resume_at(search.end_step());
    co_await steps.yield();
  }
  // Only the last page has observations, so a common word costs no walk through them.
  std::optional<ipam::Address> address;
  if (const auto parsed = ipam::parse_address(wanted.text)) address = *parsed;
  ObservationSearch observed(search.terms(), wanted.filter, wanted.caller, wanted.limit, address);
  const bool can_name_host = address || is_search_for_words(wanted.text);
  if (search.is_at_end() && can_name_host)
    while (!observed.advance(plan)) co_await steps.yield();
  ExactHosts exact(wanted, plan);
  if (wanted.is_first_page && can_name_host && search.may_have_hosts())
    while (exact.advance()) co_await steps.yield();
  while (wanted.has_sites && search.find_sites()) co_await steps.yield();
  co_return search.response(observed, exact, steps.view());
}

Body search(const Call& call) {
  const auto invalid = [](std::string_view detail) {
    return Answer{problem(Problem::invalid_parameter, detail)};
  };
  WantedSearch wanted;
  auto filter = read_filter(call.query.pairs(), call.catalog, std::nullopt, {"q"});
  if (!filter) return Answer{filter.error()};
  wanted.filter = *std::move(filter);
  wanted.text = call.query.text("q").value_or("");
  if (wanted.text.empty() && wanted.filter.is_empty())
    return invalid("q is required: give the text to search for, or a filter");
  if (wanted.text.size() > search_bytes_max)
    return invalid(fmt::format("q must be at most {} bytes long", search_bytes_max));
  wanted.text = normalized_search(wanted.text);
  const auto limit = call.query.whole_number("limit", search_limit_max, search_limit_default);
  if (!limit) return Answer{limit.error()};
  wanted.limit = *limit;
  wanted.caller = call.caller;
  const auto is_broad = call.query.boolean("broad");
  if (!is_broad) return Answer{is_broad.error()};
  wanted.is_broad = *is_broad;
  wanted.is_first_page = call.query.find("cursor") == nullptr;
  wanted.has_sites = *is_broad && wanted.filter.is_empty() && wanted.is_first_page &&
                     !parse_cidr_or_address(wanted.text);
  if (const std::string* cursor = call.query.find("cursor"); cursor && !wanted.resume_at(*cursor))
    return invalid("cursor must be the next_cursor of an earlier response");
  return Run{call.consistency, [wanted = std::move(wanted)](Steps& steps) mutable {
               return read_search_results(steps, wanted);
             }};
}

}  // namespace

Routes search_routes() {
  using enum Problem;
  return {
      filtered({.method = http::Method::get,
                .pattern = "/search",
                .handler = search,
                .access = for_viewers,
                .traits = Trait::reads_data,
                .parameters = {"q", "broad", "limit", "cursor"},
                .group = "search",
                .summary = "Search VLANs, networks, reservations, active allocations and observed "
                           "hosts by address, ID, text or filter",
                .returns = "SearchResults",
                .problems = {invalid_parameter}},
               {"tag", "status", "hostname", "owner", "name", "description", "reason", "vrf",
                "network_id", "within", "owner_prefix", "discovery"}),
  };
}

}  // namespace api
