#include "api/catalog/catalog_reads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "api/catalog/catalog_view.hpp"
#include "api/catalog/few_records.hpp"
#include "api/core/render.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/query/pages.hpp"
#include "api/query/past_plan.hpp"
#include "base/text.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {
namespace {

template <class Record>
struct OrderById {
  using Key = ipam::IdOfRecord<Record>;

  static Key key_of(const Record& record) { return record.id; }
  static std::string cursor_of(Key id) { return std::to_string(id.value()); }
  static std::optional<Key> key_after(std::string_view cursor) {
    const auto id = parse_whole_number(cursor);
    return id && *id < ipam::number_max ? std::optional(Key(*id + 1)) : std::nullopt;
  }
  static void visit(const ipam::Catalog& catalog, const Filter&, Key from,
                    const std::function<bool(const Record&)>& take) {
    catalog.visit(from, take);
  }
  static ipam::AtQuery<Record> query_for(Key from, const std::optional<Key>& end) {
    return {.from = from, .to = end.value_or(Key(ipam::number_max))};
  }
};

// How the records of one kind are ordered, and which indexes a filter can use.
template <class Record>
struct CatalogOrder : OrderById<Record> {};

template <>
struct CatalogOrder<ipam::Vlan> {
  using Key = ipam::VlanPlace;
  static constexpr int hexadecimal = 16;

  static Key key_of(const ipam::Vlan& vlan) { return vlan.place(); }
  // A cursor consists of the VID, a hyphen, and the group name in hexadecimal.
  static std::string cursor_of(const Key& place) {
    std::string text = fmt::format("{}-", place.vid);
    for (const char c : place.group) text += fmt::format("{:02x}", static_cast<unsigned char>(c));
    return text;
  }
  static std::optional<Key> key_after(std::string_view cursor) {
    const std::size_t dash = cursor.find('-');
    const auto vid = ipam::parse_vid(cursor.substr(0, dash));
    if (!vid || dash == std::string_view::npos) return std::nullopt;
    Key place{{}, *vid + 1};
    for (cursor.remove_prefix(dash + 1); !cursor.empty(); cursor.remove_prefix(2)) {
      const auto byte = base::parse_integer<unsigned char>(cursor.substr(0, 2), hexadecimal);
      if (cursor.size() < 2 || !byte) return std::nullopt;
      place.group += static_cast<char>(*byte);
    }
    return place;
  }
  static void visit(const ipam::Catalog& catalog, const Filter& filter, Key from,
                    const std::function<bool(const ipam::Vlan&)>& take) {
    const auto groups = filter.required<std::string>(object_fields::vlan_group);
    const bool has_group = groups.size() == 1;
    if (has_group && from.group < groups.front()) from = {groups.front(), 0};
    const auto& vlans = catalog.vlans_by_place();
    for (auto it = vlans.lower_bound(from); it != vlans.end(); ++it)
      if ((has_group && it->first.group != groups.front()) || !take(*it->second)) return;
  }
  // Returns a history query for all VLANs. The query selects by id, and a range of groups and VIDs
  // cannot be converted to a range of ids.
  static ipam::AtQuery<ipam::Vlan> query_for(const Key&, const std::optional<Key>&) { return {}; }
};

template <>
struct CatalogOrder<ipam::Label> : OrderById<ipam::Label> {
  static void visit(const ipam::Catalog& catalog, const Filter& filter, Key from,
                    const std::function<bool(const ipam::Label&)>& take) {
    const ipam::LabelTable& labels = catalog.labels();
    const auto names = filter.required<std::string>(object_fields::name);
    const auto slugs = filter.required<std::string>(object_fields::slug);
    if (names.empty() && slugs.empty()) {
      const auto kinds = filter.required<std::string>(object_fields::label_kind);
      const auto kind = kinds.size() == 1 ? ipam::parse_label_kind(kinds.front()) : std::nullopt;
      return kind ? labels.visit(*kind, from, take) : labels.visit(from, take);
    }
    std::map<Key, ipam::Label> named;
    for (const ipam::LabelKind kind : ipam::label_kinds) {
      for (const std::string& name : names)
        if (const auto label = labels.find_name(kind, name)) named.emplace(label->id, *label);
      for (const std::string& slug : slugs)
        if (const auto label = labels.find_slug(kind, slug)) named.emplace(label->id, *label);
    }
    for (auto it = named.lower_bound(from); it != named.end() && take(it->second);) ++it;
  }
};

// Returns true if showing a record requires the networks. A VLAN lists its networks, and a
// VRF-limited caller sees only the records that the caller's networks use.
template <class Record>
bool needs_networks(const Caller& caller) {
  return std::is_same_v<Record, ipam::Vlan> || caller.is_limited();
}

struct WantedRecords {
  Filter filter;
  Caller caller;
  PageRequest page;
  // If this is set, the networks of the records are read at that revision too.
  std::optional<Moment> moment;
};

// Returns the ids that the list can contain, if an index shows that they are few. Returns nullopt
// for a point-in-time read by a VRF-limited caller, because the index describes only the current
// networks.
template <class Record>
std::optional<std::set<ipam::IdOfRecord<Record>>> few_record_ids(const ipam::StateMachine& state,
                                                                 const WantedRecords& wanted) {
  const Caller& caller = wanted.caller;
  if (wanted.moment && caller.is_limited()) return std::nullopt;
  if constexpr (std::is_same_v<Record, ipam::Vlan>) return few_vlans(state, caller, wanted.filter);
  if constexpr (std::is_same_v<Record, ipam::Label>) return few_labels(state, caller);
  return std::nullopt;
}

// The records in one range of keys.
template <class Record>
struct CatalogWindow {
  using Order = CatalogOrder<Record>;
  using Key = typename Order::Key;

  // Chooses the end, and copies the records that have not changed since `at`.
  CatalogWindow(const ipam::StateMachine& state, const WantedRecords& wanted, ipam::Revision at,
                const Key& from) {
    std::size_t visits = 0;
    const auto take = [&](const Record& record) {
      if (visits++ == list_objects_max)
        end = Order::key_of(record);
      else if (record.revision <= at)
        records.emplace(Order::key_of(record), record);
      return !end;
    };
    if (const auto few = few_record_ids<Record>(state, wanted)) {
      std::map<Key, Record> sorted;
      for (const auto id : *few)
        if (const auto record = state.catalog().find(id))
          sorted.emplace(Order::key_of(*record), *record);
      for (auto it = sorted.lower_bound(from); it != sorted.end() && take(it->second);) ++it;
    } else {
      Order::visit(state.catalog(), wanted.filter, from, take);
    }
  }

  // Moves as many records to the list as fit into one step.
  void show(const ipam::StateMachine& plan, const WantedRecords& wanted, ListBody& body) {
    CatalogView shown(plan, wanted.caller, wanted.filter);
    if (wanted.moment) shown.omit_use_counts();
    for (std::size_t bytes = 0; !records.empty(); records.erase(records.begin())) {
      if (shown.visits() > list_visits_max || bytes > list_step_bytes || is_step_spent()) return;
      const auto& [key, record] = *records.begin();
      const auto now = wanted.moment ? record : plan.catalog().find(record.id);
      const auto text = shown.show(record, now ? &*now : nullptr);
      if (!text) continue;
      if (!body.add(Order::cursor_of(key), *text)) return;
      bytes += text->size();
    }
  }

  std::optional<Key> end;  // The end is exclusive, and the last window has none.
  std::map<Key, Record> records;
};

// Reads the list window by window. The unchanged records come from memory, and state.db supplies
// those that have changed since the list's revision.
template <class Record>
Task<> walk_catalog(Steps& steps, const WantedRecords& wanted, ListBody& body) {
  using Order = CatalogOrder<Record>;
  const ipam::Revision at = body.revision();
  std::optional<typename Order::Key> from(std::in_place);
  if (body.page().cursor) from = Order::key_after(body.page().cursor->key);
  if (!from) {
    const http::Response refusal = body.page().refuse_cursor();
    co_await steps.refuse(refusal);
  }
  PlanAt past;
  while (true) {
    CatalogWindow<Record> window(steps.state(), wanted, at, *from);
    ipam::AtQuery<Record> changed = Order::query_for(*from, window.end);
    changed.at = at;
    changed.only_superseded = true;
    while (steps.view().applied != at && changed.from < changed.to) {
      const auto piece = co_await steps.ask<ipam::PieceAt<Record>>(changed);
      if (wanted.moment && piece.oldest > at) {
        const http::Response refusal =
            history_begins_later(std::string(ipam::RecordKind<Record>::noun) + "s", piece.oldest);
        co_await steps.refuse(refusal);
      }
      for (const Record& record : piece.objects) {
        const auto key = Order::key_of(record);
        if (*from <= key && (!window.end || key < *window.end)) window.records.emplace(key, record);
      }
      changed.from = piece.next;
    }
    do {
      if (wanted.moment && needs_networks<Record>(wanted.caller))
        past = co_await plan_at(steps, at);
      window.show(past ? *past : steps.state(), wanted, body);
      if (body.is_full() || (window.records.empty() && !window.end)) co_return;
      co_await body.end_step(steps);
    } while (!window.records.empty());
    ASSERT(window.end && *from < *window.end);
    from = window.end;
  }
}

using CatalogWalk = Task<>(Steps&, const WantedRecords&, ListBody&);

Task<http::Response> read_catalog_page(Steps& steps, const WantedRecords& wanted,
                                       CatalogWalk* walk_kind) {
  const ipam::Revision at = co_await revision_of_page(steps, wanted.page, wanted.moment);
  const ListWalk walk = [&](ListBody& body) { return walk_kind(steps, wanted, body); };
  co_return co_await read_page(steps, at, wanted.page, walk);
}

template <class Record>
Task<http::Response> read_catalog_record_at(Steps& steps, Moment moment,
                                            ipam::IdOfRecord<Record> id, const Caller& caller,
                                            const http::Response& not_found) {
  const PointInTime when = co_await revision_at(steps, moment);
  // The record is looked up in memory first, because provisional records are not in state.db.
  std::optional<Record> record = steps.state().catalog().find(id);
  if (!record || record->revision > when.revision) {
    const ipam::AtQuery<Record> query{when.revision, id, id + 1};
    const auto piece = co_await steps.ask<ipam::PieceAt<Record>>(query);
    if (piece.objects.empty()) co_return not_found;
    record = piece.objects.front();
  }
  PlanAt past;
  if (needs_networks<Record>(caller)) past = co_await plan_at(steps, when.revision);
  const Filter all;
  CatalogView shown(past ? *past : steps.state(), caller, all);
  shown.omit_use_counts();
  auto text = shown.show(*record, &*record);
  if (!text) co_return not_found;
  http::Response response = list_head(when.revision);
  response.body = *std::move(text);
  co_return response;
}

template <class Record>
Body list_of(const Call& call) {
  const auto filter = std::is_same_v<Record, ipam::Label>
                          ? read_label_filter(call.query.pairs())
                          : read_filter(call.query.pairs(), call.catalog, ipam::Table::vlans);
  if (!filter) return Answer{filter.error()};
  const auto page = PageRequest::read(call, {});
  if (!page) return Answer{page.error()};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  WantedRecords wanted{*filter, call.caller, *page, *moment};
  return Run{call.consistency, [wanted = std::move(wanted)](Steps& steps) {
               return read_catalog_page(steps, wanted, walk_catalog<Record>);
             }};
}

template <class Record>
Body get_one(const Call& call, decltype(Record::id) id, http::Response not_found) {
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (id.value() >= ipam::number_max) return Answer{std::move(not_found)};
  if (*moment)
    return Run{call.consistency,
               [at = **moment, id, caller = call.caller, not_found](Steps& steps) {
                 return read_catalog_record_at<Record>(steps, at, id, caller, not_found);
               }};
  auto render = [id, caller = call.caller,
                 not_found = std::move(not_found)](const ipam::StateMachine& state) {
    const auto record = state.catalog().find(id);
    if (!record) return not_found;
    const Filter all;
    auto text = CatalogView(state, caller, all).show(*record, &*record);
    if (!text) return not_found;
    return with_entity_tag(json_response(200, *std::move(text)), record->revision);
  };
  return Read{call.consistency, std::move(render)};
}

}  // namespace

Body list_records_of(const Call& call, ipam::ObjectKind kind) {
  ASSERT(kind == ipam::ObjectKind::vlan || kind == ipam::ObjectKind::label);
  return kind == ipam::ObjectKind::vlan ? list_of<ipam::Vlan>(call) : list_of<ipam::Label>(call);
}

Body get_record(const Call& call, const ipam::ObjectId& id, const http::Response& not_found) {
  std::optional<Body> body;
  ipam::CatalogKinds::for_each([&]<class Record>() {
    if (id.kind == ipam::object_kind<Record>())
      body.emplace(get_one<Record>(call, ipam::IdOfRecord<Record>(id.number), not_found));
  });
  ASSERT(body);
  return *std::move(body);
}

}  // namespace api
