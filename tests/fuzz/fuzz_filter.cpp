// Fuzzes the text of a filter. It is either refused with status 400, or it has a condition and can
// be applied to every type of object.
#include <cstdint>
#include <string>

#include "api/filter/candidates.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/filter/pattern.hpp"
#include "api/query/search_terms.hpp"
#include "api/review/doubts.hpp"
#include "base/assert.hpp"
#include "base/unicode.hpp"

namespace {

// Each type has a field with the type's name as its key. There are enough hosts for the text index.
ipam::StateMachine state_with_fields() {
  using enum ipam::FieldType;
  ipam::StateMachine state;
  std::uint64_t revision = 0;
  for (const ipam::FieldType type : {text, integer, boolean, date, choice}) {
    ipam::CreateCustomField field;
    field.key = to_string(type);
    field.kinds.emplace_back("allocation");
    field.type = type;
    if (type == choice) field.choices.emplace_back("prod");
    state.apply(ipam::Revision(++revision), 1, {.body = field});
  }
  ASSERT(state.catalog().custom_fields().size() == revision);
  ipam::CreateNetwork network;
  network.prefix = *ipam::parse_prefix("10.0.0.0/24");
  state.apply(ipam::Revision(++revision), 1, {.body = network});
  ipam::AllocateOptions options;
  options.metadata = {{"date", "2026-05-01"}, {"integer", "7"}, {"site", "London"}};
  ipam::Allocate host;
  host.network = ipam::NetworkId(1);
  host.hostname = "Web-01.example";
  host.description = "Straße in ÉVRY, 001C.C478.EC46";
  host.options.set(options);
  for (int i = 0; i < 200; ++i) state.apply(ipam::Revision(++revision), 1, {.body = host});
  return state;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const ipam::StateMachine state = state_with_fields();
  const std::string text(reinterpret_cast<const char*>(data), size);
  ipam::Network network;
  network.prefix = *ipam::parse_prefix("10.0.0.0/24");
  network.description = text;
  const api::Query::Pairs pairs = {{"filter", text}};

  // The lists of VLANs and labels do not resolve their filters.
  if (const auto vlans = api::read_filter(pairs, &state.catalog(), ipam::Table::vlans))
    vlans->admits(ipam::Vlan());
  if (const auto labels = api::read_label_filter(pairs)) labels->admits(ipam::Label());
  for (const bool is_broad : {false, true})
    api::SearchTerms(text, is_broad, state.catalog()).describes(ipam::Label());
  ASSERT(!api::parameter_of_where(text).first.empty());
  for (const api::FilterDoubt& doubt : api::doubts_about({pairs[0], api::parameter_of_where(text)}))
    for (const api::FilterCorrection& correction : doubt.corrections())
      ASSERT(!doubt.corrected(correction.terms).empty());
  // A string fits itself as a pattern, because a wildcard also matches its own character.
  if (const auto pattern = api::TextPattern::parse(text))
    ASSERT(pattern->matches(text) || !base::is_utf8(text));

  auto filter = api::read_filter(pairs, &state.catalog());
  ASSERT(filter ? !filter->is_empty() : filter.error().status == 400);
  if (!filter) return 0;
  filter->resolve(state);
  api::Candidates candidates(ipam::Table::allocations, *filter);
  candidates.gather(state, state);
  // No index may exclude a host that matches.
  const ipam::Allocation host = state.allocation(ipam::AllocationId(1)).value();
  ASSERT(candidates.next(state, 1) == 1 || !filter->admits_in(state, host));
  filter->admits(network);
  filter->admits(ipam::Allocation(), &network);
  filter->admits(ipam::Reservation(), &network);
  filter->admits(ipam::Vlan());
  return 0;
}
