#include "api/review/review.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <type_traits>
#include <utility>

#include "api/catalog/catalog_view.hpp"
#include "api/core/steps/runner.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/core/warnings.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/field_terms.hpp"
#include "api/filter/filter_names.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/review/doubts.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/catalog/field_values.hpp"

namespace api {
namespace {

// An exact parameter may have an index, so a list spends only this many steps on a guess about it.
constexpr std::size_t guess_steps_max = 20;
// The index lookups of a probe count as this many visits.
constexpr std::size_t probe_lookup_visits = 200;

constexpr std::pair<std::string_view, unsigned> reviewed_lists[] = {
    {"/networks", listed::networks},
    {"/stats/totals", listed::networks},
    {"/allocations", listed::allocations},
    {"/addresses", listed::allocations},
    {"/networks/{id}/reservations", listed::reservations},
    {"/vlans", listed::vlans | listed::counted},
    {"/labels", listed::labels},
    {"/search", listed::mixed},
    {"/export", listed::mixed}};

// Looks for one object that matches a filter. It pins no view, because its result is only advice.
struct MatchProbe {
  const Caller& caller;
  const Filter& filter;
  std::size_t& step_visits;
  Candidates candidates = {};
  std::uint64_t position = 1;
  bool is_found = false;

  // Returns true if another step is needed.
  template <class Object>
  bool step(const ipam::StateMachine& state) {
    constexpr bool is_record =
        std::is_same_v<Object, ipam::Vlan> || std::is_same_v<Object, ipam::Label>;
    CatalogView view(state, caller, filter);
    std::size_t visits = 0;
    bool is_paused = false;
    const std::function<bool(const Object&)> take = [&](const Object& object) {
      position = object.id.value();
      is_paused =
          is_step_over(visits++ + view.visits(), list_visits_max) || candidates.ends_step(position);
      if (is_paused) return false;
      if constexpr (is_record)
        is_found = view.show(object, &object).has_value();
      else if constexpr (std::is_same_v<Object, ipam::Network>)
        is_found = caller.may_see(object.vrf) && filter.admits(object);
      else
        is_found = filter.admits_in(state, object) && caller.network(state, object.network_id);
      return !is_found;
    };
    if constexpr (is_record) {
      state.catalog().visit(decltype(Object::id)(position), take);
    } else {
      candidates.gather(state, state);
      candidates.visit<Object>(state, state, position, take);
    }
    step_visits += is_paused ? list_visits_max : probe_lookup_visits + visits + view.visits();
    return is_paused;
  }
};

struct ProbedType {
  unsigned type = 0;
  std::optional<ipam::Table> indexed;
  bool (MatchProbe::*step)(const ipam::StateMachine&) = nullptr;
};
constexpr ProbedType probed_types[] = {
    {listed::networks, ipam::Table::networks, &MatchProbe::step<ipam::Network>},
    {listed::reservations, ipam::Table::reservations, &MatchProbe::step<ipam::Reservation>},
    {listed::vlans, std::nullopt, &MatchProbe::step<ipam::Vlan>},
    {listed::labels, std::nullopt, &MatchProbe::step<ipam::Label>},
    {listed::allocations, ipam::Table::allocations, &MatchProbe::step<ipam::Allocation>}};

// A key whose value names a network or a VLAN, and the key by which that object is found.
struct NamingKey {
  std::string_view key;
  unsigned type = 0;
  std::string_view own_key;
};
constexpr NamingKey naming_keys[] = {
    {"network", listed::networks, "cidr"},  {"cidr", listed::networks, "cidr"},
    {"within", listed::networks, "cidr"},   {"contains", listed::networks, "cidr"},
    {"network_id", listed::networks, "id"}, {"vlan", listed::vlans, "vid"},
    {"vid", listed::vlans, "vid"},          {"vlan_id", listed::vlans, "id"}};

std::string_view noun_of_types(unsigned types) {
  if (types == listed::networks) return "network";
  if (types == listed::allocations) return "allocation";
  if (types == listed::reservations) return "reservation";
  if (types == listed::labels) return "label";
  return (types & listed::addressed) == 0 ? "VLAN" : "object";
}

FilterScope scope_in_step(FilterScope scope, const Steps& steps) {
  scope.catalog = &steps.state().catalog();
  return scope;
}

// Tries one doubtful term and its corrections on the data.
class TermReview {
 public:
  TermReview(Steps& steps, const FilterReview& review, const FilterDoubt& doubt,
             std::size_t& visits)
      : steps_(steps), review_(review), doubt_(doubt), term_(doubt.term()), step_visits_(visits) {}

  // The text is empty if the term gives no cause for a warning.
  Task<ipam::Warning> review() {
    if (review_.edited.are_excluded_by(term_)) co_return ipam::Warning("");
    std::string text = co_await warning();
    if (!term_.is_exclusion() || review_.scope.is_past || (text.empty() && !review_.is_bulk))
      co_return text;
    const bool is_known = co_await names_known_value();
    if (is_known && !has_label_) co_return text;
    const bool has_effect = co_await excludes_something_alone();
    if (has_effect) co_return text;
    // A label without objects is how a script keeps a standing exception.
    if (has_label_) co_return review_.is_bulk ? std::string() : text;
    co_return ipam::Warning(text.empty() ? message(nullptr) : text, unknown_exclusion_reason);
  }

  // Returns the metadata key without which no object can match the term, unless a field defines it.
  std::optional<std::string> needed_key() const {
    Filter filter;
    if (term_.is_word() || !add_filter_terms(FilterTerms(1, term_), scope(), filter))
      return std::nullopt;
    const Condition& one = filter.conditions().front();
    if (one.field != object_fields::metadata || one.key == ipam::mac_key ||
        ipam::is_maintained_key(one.key) || !fields_of_key(scope(), one.key).empty() ||
        one.admits_value(std::string_view()))
      return std::nullopt;
    return one.key;
  }

  // Returns an empty string if an object has the key, or if there are too many to be sure.
  Task<std::string> key_warning(const std::string& key) {
    Filter has_key;
    const FilterTerm is_set{"metadata." + key, "!=", "", true};
    if (!add_filter_terms(FilterTerms(1, is_set), scope(), has_key)) co_return std::string();
    is_cut_short_ = false;
    const bool is_used = co_await finds(has_key, guess_steps_max);
    if (is_used || is_cut_short_) co_return std::string();
    const std::string text = fmt::format(
        "The term '{}{}{}' matches nothing, because no {}{} has the key '{}'.", term_.key,
        term_.operation, term_.value, review_.scope.is_past ? "current " : "",
        noun_of_types(review_.scope.types), key);
    for (const std::string& name : known_names()) {
      const FilterTerms meant(1, FilterTerm{name, term_.operation, term_.value});
      if (is_one_typo_apart(base::fold_case(name), base::fold_case(key)) &&
          filter_of(meant, Filter()))
        co_return fmt::format("{} Try '{}'.", text, doubt_.corrected(meant));
    }
    co_return text + " Check its spelling.";
  }

 private:
  FilterScope scope() const { return scope_in_step(review_.scope, steps_); }

  Task<std::string> warning() {
    if (is_misfit_term(scope(), term_)) co_return std::string();
    if (const std::string hint = hint_at_network_field(scope(), term_.key);
        !hint.empty() && may_expect_inheritance())
      co_return hint + '.';
    if (compares_usage(term_) && !doubt_.is_field && !doubt_.is_exact &&
        (review_.scope.types & listed::networks) != 0)
      co_return std::string(
          "The filter usage compares the utilization, which can differ from the column Usage. To "
          "find the networks that are running out, use 'capacity=low'.");
    if (term_.operation.find_first_of("<>") != std::string::npos) co_return std::string();
    if (!review_.has_matches && names_unknown_field())
      co_return fmt::format("No custom field has the key '{}'.", term_.value);
    corrections_ = doubt_.corrections();
    if (std::string text = field_warning(); !text.empty()) co_return text;
    if (key_ != nullptr && !term_.is_pattern() && !term_.value.empty())
      unknown_label_ = ipam::parse_label_kind(key_->name);
    if (unknown_label_) co_await look_up_label(*unknown_label_);
    if (!is_suspect()) co_return std::string();
    if (key_ != nullptr && key_->name == "vrf" && term_.is_exclusion() && !has_vrf(term_.value))
      suggest_similar_vrf();
    std::optional<Filter> own = filter_of_term();
    if (!own) co_return std::string();
    has_effect_ = co_await finds(*own, SIZE_MAX);
    if (*has_effect_) co_return std::string();

    const bool is_guess = doubt_.is_exact && !review_.is_bulk;
    for (const FilterCorrection& one : corrections_) {
      std::optional<Filter> other = filter_of(one.terms, Filter());
      if (!other) continue;
      const std::size_t steps_max = is_guess && one.terms.size() == 1 ? guess_steps_max : SIZE_MAX;
      bool is_better = one.is_certain;
      if (!is_better) is_better = co_await finds(*other, steps_max);
      // Repeated tags are all required above, whereas each excludes objects independently.
      const bool excludes_tags =
          term_.is_exclusion() && one.terms.size() > 1 && key_ != nullptr && key_->name == "tag";
      for (std::size_t i = 0; excludes_tags && !is_better && i < one.terms.size(); ++i) {
        std::optional<Filter> tag = filter_of(FilterTerms(1, one.terms[i]), Filter());
        if (tag) is_better = co_await finds(*tag, steps_max);
      }
      if (is_better) co_return message(&one);
    }
    if (unknown_label_ || term_.is_exclusion()) co_return message(nullptr);
    co_return std::string();
  }

  Task<bool> excludes_something_alone() {
    // A list has tried the term alone already, whereas a bulk change has added its other terms.
    if (has_effect_ && (*has_effect_ || !review_.is_bulk)) co_return *has_effect_;
    std::optional<Filter> alone = filter_of(FilterTerms(1, term_), Filter());
    if (!alone) co_return true;
    co_return co_await finds(*alone, SIZE_MAX);
  }

  // Returns true if the value cannot be a mistake, because only valid ones can be written.
  bool is_valid_choice() const {
    if (is_misfit_term(scope(), term_) || term_.value.empty()) return true;
    const auto fields = fields_of_name(scope(), term_.key);
    if (fields.empty())
      return key_ != nullptr && (key_->name == "family" ||
                                 (key_->type == KeyType::choice && key_->name != "id"));
    return !term_.is_pattern() && std::ranges::any_of(fields, [this](const auto* field) {
      return (field->type == ipam::FieldType::choice || field->type == ipam::FieldType::boolean) &&
             ipam::normalized_value(*field, term_.value).has_value();
    });
  }

  // REQUIRES: warning() has looked up the label.
  Task<bool> names_known_value() {
    if (is_valid_choice() || has_label_) co_return true;
    if (key_ == nullptr || doubt_.is_field || term_.is_pattern()) co_return false;
    if (key_->name == "vrf") co_return has_vrf(term_.value);
    for (const NamingKey& naming : naming_keys) {
      if (naming.key != key_->name) continue;
      const FilterTerms own(1, FilterTerm{std::string(naming.own_key), "=", term_.value});
      Filter filter;
      if (!add_filter_terms(own, scope_in_step({.types = naming.type}, steps_), filter)) break;
      co_return co_await finds(filter, SIZE_MAX, naming.type);
    }
    co_return false;
  }

  bool has_vrf(const std::string& text) const {
    const auto id = ipam::parse_vrf_id(text);
    const ipam::Vrf* const vrf = id ? steps_.state().vrf(*id) : steps_.state().vrf(text);
    return vrf != nullptr && review_.caller.may_see(vrf->id);
  }

  void suggest_similar_vrf() {
    const std::string wanted = base::fold_case(term_.value);
    std::size_t visits = 0;
    steps_.state().visit_vrfs(ipam::vrf_default, [&](const ipam::Vrf& vrf) {
      if (!review_.caller.may_see(vrf.id) || !is_one_typo_apart(base::fold_case(vrf.name), wanted))
        return ++visits < list_visits_max;
      corrections_.push_back({FilterTerms(1, {term_.key, term_.operation, vrf.name}), "", true});
      return false;
    });
    step_visits_ += visits;
  }

  std::vector<std::string> known_names() const {
    std::vector<std::string> names;
    for (const FilterKey* const key : filter_keys_of(review_.scope.types))
      names.emplace_back(key->name);
    for (const auto& [id, field] : steps_.state().catalog().custom_fields())
      if (!fields_of_key(scope(), field.key).empty())
        names.push_back(filter_name_of_field(scope(), field.key));
    return names;
  }

  // A filter that finds something may be meant for networks, or for the own metadata of hosts.
  bool may_expect_inheritance() const {
    const auto asks_for_networks = [](const FilterTerm& term) {
      return term.key == "type" && term.operation == "=" && term.value == "network";
    };
    return (term_.is_exclusion() || !review_.has_matches) &&
           std::ranges::none_of(doubt_.filter, asks_for_networks);
  }

  // The empty result of `invalid=TYPO` would suggest that all objects fit. The CLI sends such a
  // term as an exact filter on metadata.
  bool names_unknown_field() const {
    const FilterTerm meant{std::string(misfit_filter), "=", term_.value};
    return (term_.key == meant.key || term_.key == "metadata." + meant.key) &&
           term_.operation == "=" && !scope().catalog->custom_fields().empty() &&
           fields_of_name(scope(), term_.key).empty() && !is_misfit_term(scope(), meant);
  }

  // Warns of a value that the term's custom field does not allow. An old object may still have it.
  std::string field_warning() const {
    const auto fields = fields_of_name(scope(), term_.key);
    const auto is_allowed = [&fields](const FilterTerm& term) {
      return term.is_pattern() || std::ranges::any_of(fields, [&term](const auto* field) {
               return ipam::normalized_value(*field, term.value).has_value();
             });
    };
    if (fields.empty() || is_allowed(term_)) return "";
    const ipam::CustomField& field = *fields.front();
    std::string text = fmt::format("The field {} takes {}, not '{}'.", field.key,
                                   ipam::allowed_values(field), term_.value);
    std::ranges::replace(text, '"', '\'');
    for (const FilterCorrection& one : corrections_)
      if (is_allowed(one.terms.front()))
        return fmt::format("{} {} Try '{}'.", text, one.note, doubt_.corrected(one.terms));
    for (const std::string& choice : field.choices) {
      if (!is_one_typo_apart(base::fold_case(choice), base::fold_case(term_.value))) continue;
      const FilterTerm meant{filter_name_of_field(scope(), field.key), term_.operation, choice};
      return fmt::format("{} Try '{}'.", text, doubt_.corrected(FilterTerms(1, meant)));
    }
    return text;
  }

  Task<> yield_if_due() {
    if (step_visits_ < list_visits_max) co_return;
    step_visits_ = 0;
    co_await steps_.yield();
  }

  bool is_suspect() const {
    if (review_.scope.is_past) return unknown_label_ && !review_.has_matches;
    if (unknown_label_) return true;
    if (!term_.is_exclusion()) return !review_.has_matches && !corrections_.empty();
    // A list may well exclude a valid status or choice that no object has today.
    return review_.is_bulk || !is_valid_choice();
  }

  bool may_see(const ipam::Label& label) const {
    return !review_.caller.is_limited() ||
           steps_.state().catalog().network_count(ipam::Term::label(label.kind, label.name),
                                                  review_.caller.vrfs) > 0;
  }

  // Clears unknown_label_ if the label exists. Otherwise, a similar name becomes a correction.
  Task<> look_up_label(ipam::LabelKind kind) {
    const auto exact = steps_.state().catalog().labels().find_name(kind, term_.value);
    if (exact && may_see(*exact)) {
      unknown_label_.reset();
      has_label_ = true;
      // A common lookup in an index must stay cheap, even if it finds nothing.
      if (doubt_.is_exact && !review_.is_bulk) corrections_.clear();
      co_return;
    }
    const std::string wanted = base::fold_case(term_.value);
    std::string similar;
    bool is_same = false;
    ipam::LabelId position(1);
    for (std::size_t step = 0; step < guess_steps_max; ++step) {
      std::size_t visits = 0;
      steps_.state().catalog().labels().visit(kind, position, [&](const ipam::Label& label) {
        position = label.id;
        const std::string name = base::fold_case(label.name);
        if (is_one_typo_apart(name, wanted) && may_see(label)) {
          similar = label.name;
          is_same = name == wanted;
        }
        return !is_same && ++visits < list_visits_max;
      });
      step_visits_ += visits;
      co_await yield_if_due();
      if (visits < list_visits_max) break;
    }
    if (is_same && !doubt_.is_exact) {
      unknown_label_.reset();
      has_label_ = true;
    } else if (!similar.empty()) {
      const FilterTerm respelled{term_.key, term_.operation, similar};
      corrections_.insert(is_same ? corrections_.begin() : corrections_.end(),
                          FilterCorrection{FilterTerms(1, respelled), "", true});
    }
  }

  // Adds the terms to `filter`. An exclusion is reversed, so that it finds what it would exclude.
  std::optional<Filter> filter_of(FilterTerms terms, Filter filter) const {
    for (FilterTerm& term : terms)
      if (term_.is_exclusion() && term.is_exclusion()) term.operation.erase(0, 1);
    if (!add_filter_terms(terms, scope(), filter)) return std::nullopt;
    return filter;
  }

  std::optional<Filter> filter_of_term() const {
    if (doubt_.is_exact) {
      auto exact = read_filter(Query::Pairs(1, std::pair(term_.key, term_.value)), scope().catalog);
      if (!exact) return std::nullopt;
      return *std::move(exact);
    }
    Filter others;
    if (review_.is_bulk && term_.is_exclusion())
      if (const auto all = read_filter(review_.pairs, scope().catalog, review_.scope.table))
        for (const Condition& one : all->conditions())
          if (!one.is_negated) others.add(one);
    return filter_of(FilterTerms(1, term_), std::move(others));
  }

  Task<bool> finds(Filter& filter, std::size_t steps_max) {
    return finds(filter, steps_max, review_.scope.types);
  }
  Task<bool> finds(Filter& filter, std::size_t steps_max, unsigned types) {
    filter.resolve(steps_.state());
    for (const ProbedType& type : probed_types) {
      if ((type.type & types) == 0) continue;
      MatchProbe probe{review_.caller, filter, step_visits_};
      if (type.indexed) probe.candidates = Candidates(*type.indexed, filter, review_.caller.vrfs);
      bool has_more = true;
      for (std::size_t step = 0; has_more && step < steps_max; ++step) {
        co_await yield_if_due();
        has_more = (probe.*type.step)(steps_.state());
      }
      if (probe.is_found) co_return true;
      is_cut_short_ = is_cut_short_ || has_more;
    }
    co_return false;
  }

  std::string message(const FilterCorrection* correction) const {
    std::string text = fmt::format("The term '{}{}{}' {} nothing", term_.key, term_.operation,
                                   term_.value, term_.is_exclusion() ? "excludes" : "matches");
    if (unknown_label_)
      text += fmt::format(", because there is no {} '{}'", ipam::noun_of(*unknown_label_),
                          term_.value);
    if (correction == nullptr) return text + (is_valid_choice() ? "." : ". Check its spelling.");
    return fmt::format("{}. {}{}Try '{}'.", text, correction->note,
                       correction->note.empty() ? "" : " ", doubt_.corrected(correction->terms));
  }

  Steps& steps_;
  const FilterReview& review_;
  const FilterDoubt& doubt_;
  const FilterTerm& term_;
  std::size_t& step_visits_;  // All terms share this count of the work in the current step.
  const FilterKey* key_ = find_filter_key(term_.key);
  std::optional<ipam::LabelKind> unknown_label_;
  bool has_label_ = false;
  std::optional<bool> has_effect_;  // of filter_of_term(), once it has been tried
  bool is_cut_short_ = false;  // finds() ran out of steps.
  std::vector<FilterCorrection> corrections_;
};

// Adds the warnings to the first piece of a response. `search` is the text of a broad search.
Task<> review_response(Steps& steps, FilterReview review, const std::string& search,
                       http::Response& response) {
  if (response.status != 200 || steps.has_sent() || response.header("Warning") != nullptr)
    co_return;
  // A short export counts as empty, which only means that more of its terms are tried.
  review.has_matches = response.body.starts_with("[{") ||
                       response.body.size() >= list_piece_bytes ||
                       response.body.contains(R"("results":[{)");
  // A search also tries `site survey` as two words, so its text needs no warning if that worked.
  if (!search.empty() && (!review.has_matches || search.contains('!')))
    review.pairs.emplace_back(filter_parameter, search);
  const std::vector<ipam::Warning> warnings = co_await filter_warnings(steps, review);
  add_warnings(response, warnings);
}

// Runs the list and passes on its effects. Awaiting it directly would not do, because a long list
// sends its headers before it returns.
Task<http::Response> run_reviewed(Steps& steps, const Start& start, const FilterReview& review,
                                  const std::string& search) {
  Runner list(start);
  while (true) {
    Effect next = list.next(steps.view());
    if (auto* const response = std::get_if<http::Response>(&next)) {
      co_await review_response(steps, review, search, *response);
      co_return std::move(*response);
    }
    if (auto* const send = std::get_if<effect::Send>(&next)) {
      co_await review_response(steps, review, search, send->piece);
      co_await steps.send(send->piece);
    } else if (const auto* const ask = std::get_if<effect::Ask>(&next)) {
      auto answer = co_await steps.ask<ipam::HistoryAnswer>(ask->query);
      list.provide(std::move(answer));
    } else if (std::holds_alternative<effect::Pause>(next)) {
      const http::Response unused;  // Only a list that has sent a piece pauses.
      co_await steps.wait_while_busy(unused);
    } else {
      ASSERT(std::holds_alternative<effect::Yield>(next));
      co_await steps.yield();
    }
  }
}

// Returns true if the list may have objects that are not in the current state.
bool includes_history(const Route& route, const Call& call) {
  const Query& query = call.query;
  if (query.find("at") != nullptr) return true;
  if (route.pattern != "/allocations") return false;
  if (const auto all = query.boolean("all"); all && *all) return true;
  if (query.find("status") == nullptr && query.find(filter_parameter) == nullptr) return false;
  const auto filter = read_filter(query.pairs(), call.catalog, ipam::Table::allocations);
  return filter && std::ranges::any_of(filter->conditions(), [](const Condition& one) {
    return one.field == object_fields::status && (one.admits_value(std::string_view("released")) ||
                                                  one.admits_value(std::string_view("expired")));
  });
}

}  // namespace

Task<std::vector<ipam::Warning>> filter_warnings(Steps& steps, const FilterReview& review) {
  std::vector<ipam::Warning> warnings;
  const std::vector<FilterDoubt> doubts =
      doubts_about(review.pairs, field_names_in(scope_in_step(review.scope, steps)));
  std::size_t step_visits = 0;
  std::set<std::string> tried_keys;
  for (const FilterDoubt& doubt : doubts) {
    TermReview term(steps, review, doubt, step_visits);
    ipam::Warning warning = co_await term.review();
    const auto key = review.has_matches ? std::nullopt : term.needed_key();
    if (key && warning.text.empty() && tried_keys.insert(*key).second)
      warning.text = co_await term.key_warning(*key);
    if (!warning.text.empty() &&
        !std::ranges::contains(warnings, warning.text, &ipam::Warning::text))
      warnings.push_back(std::move(warning));
  }
  co_return warnings;
}

void add_filter_review(const Route& route, const Call& call, Run& run) {
  for (const auto& [pattern, types] : reviewed_lists) {
    if (route.pattern != pattern || call.query.find("cursor") != nullptr) continue;
    // Clients look up a label by its exact name to learn whether it exists.
    if (types == listed::labels && call.query.find(filter_parameter) == nullptr) return;
    const auto is_broad = call.query.boolean("broad");
    const std::string search = is_broad && *is_broad ? call.query.text("q").value_or("") : "";
    const IsField is_field = field_names_in({.types = types, .catalog = call.catalog});
    if (search.empty() && doubts_about(call.query.pairs(), is_field).empty()) return;
    const FilterScope scope{.types = types, .is_past = includes_history(route, call)};
    FilterReview review{call.caller, call.query.pairs(), scope};
    run.start = [start = std::move(run.start), review = std::move(review), search](Steps& steps) {
      return run_reviewed(steps, start, review, search);
    };
    return;
  }
}

}  // namespace api
