// GET /fields lists the tags, metadata keys and metadata values that one type of object uses, with
// counts. Forms in the web UI offer them as suggestions.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "api/capacity/capacity.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/field_terms.hpp"
#include "api/filter/filter_keys.hpp"
#include "api/routes/value_counts.hpp"
#include "base/ascii.hpp"
#include "ipam/index/superseded.hpp"
#include "ipam/index/texts/text_index.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/catalog/named_vlan.hpp"

namespace api {
namespace {

constexpr std::uint64_t field_values_default = 100;
constexpr std::uint64_t field_values_max = 1000;  // per key in the response
// These limits bound the time and memory of one request. If one of them is reached, the response is
// incomplete.
constexpr std::uint64_t field_objects_max = 100'000;
constexpr std::size_t field_counters_max = 20'000;  // distinct keys and values
constexpr std::size_t field_step_entries = 4000;    // objects, tags and values in one step
// Skipping this many hosts of other VRFs costs as much as finding and unpacking one.
constexpr std::size_t skipped_hosts_per_lookup = 64;
constexpr std::size_t remembered_networks_max = 8192;

constexpr std::pair<std::string_view, ipam::Table> field_types[] = {
    {"network", ipam::Table::networks},
    {"allocation", ipam::Table::allocations},
    {"reservation", ipam::Table::reservations},
    {"vlan", ipam::Table::vlans}};

struct WantedFields {
  Caller caller;
  ipam::Table table = ipam::Table::networks;
  bool has_tags = true;
  bool has_metadata = true;
  std::optional<std::string> key = {};  // the metadata key
  std::string prefix = {};
  std::uint64_t limit = field_values_default;
};

struct FieldUse {
  std::uint64_t count = 0;  // the sum for all values
  ValueCounts values;
  bool lacks_values = false;
};

class FieldCounter {
 public:
  explicit FieldCounter(WantedFields wanted) : wanted_(std::move(wanted)) {
    if (wanted_.table != ipam::Table::vlans)
      candidates_ = Candidates(wanted_.table, {}, wanted_.caller.vrfs);
  }

  Task<http::Response> read(Steps& steps) {
    const PinnedPlan plan(steps);
    const std::optional<ipam::LabelKind> label_kind = label_kind_to_read(plan.current());
    const bool reads_blocks = sees_many_hosts(plan.current());
    if (reads_blocks && wanted_.caller.is_limited()) seen_networks_.resize(remembered_networks_max);
    const std::uint64_t newest_id = plan.current().counters().next_allocation - 1;
    for (;; entries_ = 0) {
      if (label_kind) count_labels(plan.current().catalog(), *label_kind);
      else if (reads_blocks) count_blocks(plan, newest_id);
      else if (wanted_.table == ipam::Table::networks) count_objects<ipam::Network>(plan);
      else if (wanted_.table == ipam::Table::allocations) count_objects<ipam::Allocation>(plan);
      else if (wanted_.table == ipam::Table::vlans) count_objects<ipam::Vlan>(plan);
      else count_objects<ipam::Reservation>(plan);
      if (!std::exchange(is_paused_, false)) co_return response(plan);
      co_await steps.yield();
    }
  }

 private:
  // Returns a label kind if the values should be counted from the labels of that kind. This
  // shortcut is used when there are too many objects to examine. It works for tags, and for a
  // single metadata key that has labels, such as `site`. A VRF-limited token cannot use it, because
  // labels cover all VRFs.
  std::optional<ipam::LabelKind> label_kind_to_read(const ipam::StateMachine& state) const {
    std::size_t objects = 0;
    if (wanted_.table == ipam::Table::networks) objects = state.network_count();
    if (wanted_.table == ipam::Table::allocations) objects = state.allocation_count();
    if (objects <= field_objects_max || wanted_.caller.is_limited()) return std::nullopt;
    if (!wanted_.has_metadata) return ipam::LabelKind::tag;
    const auto kind = ipam::parse_label_kind(wanted_.key.value_or(""));
    if (!kind || *kind == ipam::LabelKind::tag || !ipam::uses_labels(wanted_.table, *kind))
      return std::nullopt;
    return kind;
  }

  // Returns true if the object with this id may be examined. Returns false if the step or the
  // request has reached its limit.
  bool goes_on_at(std::uint64_t id, bool is_counted) {
    position_ = id;
    is_paused_ = entries_++ >= field_step_entries;
    if (is_paused_) return false;
    if (!is_counted || examined_++ < field_objects_max) return true;
    is_complete_ = false;
    return false;
  }

  void count_labels(const ipam::Catalog& catalog, ipam::LabelKind kind) {
    // Counting this many ids costs as much as examining one entry.
    constexpr std::uint64_t ids_per_entry = 200;
    catalog.labels().visit(kind, ipam::LabelId(position_), [&](const ipam::Label& label) {
      if (!goes_on_at(label.id.value(), true)) return false;
      if (!has_prefix(label.name)) return true;
      const auto uses = catalog.terms(wanted_.table).count(ipam::Term::label(kind, label.name));
      entries_ += uses / ids_per_entry;
      if (uses > 0) add(wanted_.key ? keys_[*wanted_.key] : tags_, label.name, uses);
      return true;
    });
  }

  template <class Object>
  void count_objects(const ipam::PinnedView& plan) {
    candidates_.gather(plan.current(), plan.current());
    candidates_.visit<Object>(plan.current(), plan, position_, [&](const Object& object) {
      return this->count_object(plan, object);
    });
  }

  bool sees_many_hosts(const ipam::StateMachine& state) const {
    if (wanted_.table != ipam::Table::allocations) return false;
    std::size_t seen = 0;
    for (const ipam::VrfId vrf : wanted_.caller.vrfs) seen += state.allocation_count_in(vrf);
    return !wanted_.caller.is_limited() ||
           seen * skipped_hosts_per_lookup >= state.allocation_count();
  }

  // Counts allocations without unpacking them. Only those that have changed since the view was
  // opened are read through the view.
  void count_blocks(const ipam::PinnedView& plan, std::uint64_t newest_id) {
    const ipam::StateMachine& state = plan.current();
    const auto& versions = state.superseded()->versions<ipam::Allocation>().by_id;
    ipam::TextReader reader = state.text_index().reader();
    bool goes_on = true;
    while (goes_on && position_ <= newest_id) {
      const auto changed = versions.lower_bound({ipam::AllocationId(position_), 0});
      std::uint64_t end = changed != versions.end() ? changed->second.id.value() : newest_id + 1;
      if (end == position_) {
        plan.visit_allocations(ipam::AllocationId(end++), [&](const ipam::Allocation& host) {
          if (host.id.value() == position_) goes_on = count_object(plan, host);
          return false;
        });
      } else {
        const ipam::TextBlock& block = state.text_index().block_at(position_, reader);
        end = std::min({end, block.end(), newest_id + 1});
        block.visit(ipam::Rows::all(), block.row_from(position_), [&](std::size_t row) {
          if (block.id(row) >= end) return false;
          goes_on = count_packed(plan, block.id(row), block.host(row));
          return goes_on;
        });
      }
      if (goes_on) position_ = end;
    }
  }

  // These two return false if the step or the request has reached its limit.
  bool count_object(const ipam::PinnedView& plan, const auto& object) {
    const bool is_seen = this->may_see(plan, object);
    if (!goes_on_at(object.id.value(), is_seen)) return false;
    if (!is_seen) return true;
    for (const std::string& tag : object.tags) count_tag(tag);
    for (const auto& [key, value] : ipam::metadata_of(object)) count_entry(key, value);
    return true;
  }
  bool count_packed(const ipam::PinnedView& plan, std::uint64_t id, ipam::PackedAllocation host) {
    if (wanted_.caller.is_limited()) {
      const ipam::NetworkId network = host.network_id();
      auto& known = seen_networks_[network.value() % remembered_networks_max];
      if (known.first != network)
        known = {network, wanted_.caller.network(plan, network) != nullptr};
      if (!known.second) return goes_on_at(id, false);
    }
    if (!host.read_texts(texts_)) return count_object(plan, host.unpacked());
    if (!goes_on_at(id, true)) return false;
    for (const ipam::StoredText& text : texts_.all()) {
      if (text.place == ipam::TextPlace::tag) count_tag(text.value);
      if (text.place == ipam::TextPlace::metadata) count_entry(text.key, text.value);
    }
    return true;
  }

  bool may_see(const ipam::PinnedView&, const ipam::Network& network) const {
    return wanted_.caller.may_see(network.vrf);
  }
  bool may_see(const ipam::PinnedView&, const ipam::Vlan& vlan) const {
    return ipam::is_permanent(vlan) && !wanted_.caller.is_limited();
  }
  bool may_see(const ipam::PinnedView& plan, const auto& range) const {
    return !wanted_.caller.is_limited() || wanted_.caller.network(plan, range.network_id);
  }

  bool has_prefix(std::string_view value) const {
    return wanted_.prefix.empty() ||
           base::equal_ignoring_case(value.substr(0, wanted_.prefix.size()), wanted_.prefix);
  }

  void count_tag(std::string_view tag) {
    ++entries_;
    if (wanted_.has_tags && has_prefix(tag)) add(tags_, tag, 1);
  }

  void count_entry(std::string_view key, std::string_view value) {
    ++entries_;
    if (!wanted_.has_metadata || (wanted_.key && key != *wanted_.key) || !has_prefix(value)) return;
    // Most objects have the same keys, so the key after the previous one is tried first.
    if (next_key_ == keys_.end() || next_key_->first != key) next_key_ = keys_.find(key);
    if (next_key_ == keys_.end()) {
      if (keys_.size() == field_values_max) {
        is_complete_ = false;
        return;
      }
      next_key_ = keys_.try_emplace(std::string(key)).first;
    }
    add(next_key_->second, value, 1);
    if (++next_key_ == keys_.end()) next_key_ = keys_.begin();
  }

  void add(FieldUse& use, std::string_view value, std::uint64_t uses) {
    use.count += uses;
    if (use.values.increase(value, uses)) return;
    if (counters_ < field_counters_max) {
      ++counters_;
      use.values.insert(value, uses);
    } else {
      use.lacks_values = true;
    }
  }

  void write_use(JsonWriter& json, const FieldUse& use) const {
    const auto& entries = use.values.entries();
    std::vector<std::pair<std::string_view, std::uint64_t>> values(entries.begin(), entries.end());
    const auto shown =
        static_cast<std::ptrdiff_t>(std::min<std::size_t>(values.size(), wanted_.limit));
    std::ranges::partial_sort(values, values.begin() + shown, [](const auto& a, const auto& b) {
      return a.second != b.second ? a.second > b.second : a.first < b.first;
    });
    json.count("count", use.count);
    json.boolean("truncated", use.lacks_values || values.size() > wanted_.limit);
    values.erase(values.begin() + shown, values.end());
    json.key("values");
    json.begin_array();
    for (const auto& [value, uses] : values) {
      json.begin_object();
      json.text("value", value);
      json.count("count", uses);
      json.end_object();
    }
    json.end_array();
  }

  void write_filter_keys(JsonWriter& json, const ipam::Catalog& catalog) const {
    using Values = std::vector<std::string_view>;
    const auto write = [&json](std::string_view name, const Values& values) {
      json.begin_object();
      json.text("name", name);
      json.key("values");
      json.begin_array();
      for (const std::string_view value : values) json.text(value);
      json.end_array();
      json.end_object();
    };
    const FilterScope scope{.types = types_in_table(wanted_.table), .catalog = &catalog};
    json.key("filters");
    json.begin_array();
    for (const FilterKey* const key : filter_keys_of(scope.types))
      if (key->name != "capacity") write(key->name, key->choices(wanted_.table));
    Values keys;
    const auto kind = ipam::kinds_with_fields.at(static_cast<std::size_t>(wanted_.table));
    for (const auto& [id, field] : catalog.custom_fields()) {
      if (ipam::applies_to(field, kind)) keys.push_back(field.key);
      if (!std::ranges::contains(fields_of_key(scope, field.key), &field)) continue;
      Values values(field.choices.begin(), field.choices.end());
      if (field.type == ipam::FieldType::boolean) values = {std::string_view("true"), "false"};
      write(filter_name_of_field(scope, field.key), values);
    }
    if (!keys.empty()) write(misfit_filter, keys);
    json.end_array();
    // The elements of `filters` keep their released positions, so this filter has its own member.
    if (wanted_.table != ipam::Table::networks) return;
    json.key("capacity_states");
    json.begin_array();
    for (const std::string_view state : capacity_state_names) json.text(state);
    json.end_array();
  }

  http::Response response(const PinnedPlan& plan) const {
    http::Response answer = list_head(plan.revision());
    JsonWriter json(answer.body);
    json.begin_object();
    json.boolean("complete", is_complete_);
    json.key("tags");
    json.begin_object();
    write_use(json, tags_);
    json.end_object();
    json.key("metadata");
    json.begin_array();
    for (const auto& [key, use] : keys_) {
      json.begin_object();
      json.text("key", key);
      write_use(json, use);
      json.end_object();
    }
    json.end_array();
    if (wanted_.has_tags && wanted_.has_metadata && wanted_.prefix.empty())
      write_filter_keys(json, plan.current().catalog());
    json.end_object();
    return answer;
  }

  const WantedFields wanted_;
  Candidates candidates_;
  std::uint64_t position_ = 0;
  std::uint64_t examined_ = 0;
  std::size_t entries_ = 0;  // the entries examined in this step
  std::size_t counters_ = 0;
  bool is_paused_ = false;
  bool is_complete_ = true;
  FieldUse tags_;
  std::map<std::string, FieldUse, std::less<>> keys_;
  decltype(keys_)::iterator next_key_ = keys_.end();
  std::vector<std::pair<ipam::NetworkId, bool>> seen_networks_;  // The id selects the element.
  ipam::StoredTexts texts_;
};

Body list_fields(const Call& call) {
  WantedFields wanted{call.caller};
  const std::string type = call.query.text("type").value_or("network");
  const auto* const known = std::find_if(std::begin(field_types), std::end(field_types),
                                         [&](const auto& one) { return one.first == type; });
  if (known == std::end(field_types))
    return Answer{invalid_parameter("type must be network, allocation, reservation or vlan, not " +
                                    quoted(type))};
  wanted.table = known->second;
  if (const std::string* const key = call.query.find("key")) {
    wanted.has_tags = *key == "tag";
    wanted.has_metadata = !wanted.has_tags;
    if (wanted.has_metadata) wanted.key = std::string(metadata_key_of(*key).value_or(*key));
  }
  wanted.prefix = call.query.text("prefix").value_or("");
  const auto limit = call.query.whole_number("limit", field_values_max, field_values_default);
  if (!limit) return Answer{limit.error()};
  wanted.limit = *limit;
  const auto counter = std::make_shared<FieldCounter>(std::move(wanted));
  return Run{call.consistency, [counter](Steps& steps) { return counter->read(steps); }};
}

}  // namespace

Routes field_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/fields",
       .handler = list_fields,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"type", "key", "prefix", "limit"},
       .group = "search",
       .summary = "List the tags, metadata keys and values in use, with counts",
       .returns = "FieldsInUse",
       .problems = {invalid_parameter}},
  };
}

}  // namespace api
