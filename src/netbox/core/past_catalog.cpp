#include "netbox/core/past_catalog.hpp"

#include <map>
#include <memory>
#include <utility>

#include "api/core/list_reader.hpp"
#include "ipam/index/catalog.hpp"

namespace netbox {
namespace {

// The records that the objects of an outcome name. A value is empty until it has been found.
struct NamedRecords {
  std::map<std::pair<ipam::LabelKind, std::string>, std::optional<ipam::Label>> labels;
  std::map<ipam::VlanPlace, std::optional<ipam::Vlan>> vlans;

  void add(const ipam::Outcome& outcome) {
    using Kind = ipam::LabelKind;
    if (const auto* several = std::get_if<ipam::Outcomes>(&outcome)) {
      for (const ipam::Outcome& one : several->of_operations) add(one);
    } else if (const auto* network = std::get_if<ipam::NetworkView>(&outcome)) {
      add_labels(*network, {Kind::site, Kind::tenant, Kind::role});
      if (const auto place = ipam::vlan_place_of(ipam::metadata_of(*network)))
        vlans.try_emplace(*place);
    } else if (const auto* allocation = std::get_if<ipam::Allocation>(&outcome)) {
      add_labels(*allocation, {Kind::tenant});
    } else if (const auto* range = std::get_if<ipam::Reservation>(&outcome)) {
      add_labels(*range, {Kind::tenant, Kind::role});
    }
  }

  void add_labels(const auto& object, std::initializer_list<ipam::LabelKind> kinds) {
    for (const std::string& tag : object.tags) labels.try_emplace({ipam::LabelKind::tag, tag});
    for (const ipam::LabelKind kind : kinds)
      if (const auto* name = ipam::find_value(ipam::metadata_of(object), ipam::to_string(kind)))
        labels.try_emplace({kind, *name});
  }

  void keep_if_named(const ipam::Label& label) {
    if (const auto it = labels.find({label.kind, label.name}); it != labels.end())
      it->second = label;
  }
  void keep_if_named(const ipam::Vlan& vlan) {
    if (const auto it = vlans.find(vlan.place()); it != vlans.end()) it->second = vlan;
  }
};

// Takes unchanged records from memory, and reads the history only if some have changed.
class PastCatalogReader : public api::ListReader {
 public:
  using Use = std::function<void(const ipam::StateMachine&)>;
  PastCatalogReader(ipam::Revision at, const ipam::Outcome& outcome, Use use,
                    std::shared_ptr<api::ListReader> replay)
      : at_(at), use_(std::move(use)), replay_(std::move(replay)) {
    named_.add(outcome);
  }

  Step next(const View& view) override {
    if (is_replaying_) return replay_->next(view);
    if (!std::exchange(has_begun_, true)) {
      take_unchanged(view.state.catalog());
      return Yield{};  // The entry of the retry is still being applied.
    }
    if (label_query_) return Ask{*label_query_};
    if (vlan_query_) return Ask{*vlan_query_};
    if (has_history_) use_(loaded(view.state.counters()));
    is_replaying_ = true;
    return replay_->next(view);
  }

  void take(const ipam::HistoryAnswer& answer) override {
    if (is_replaying_) return replay_->take(answer);
    take_piece(answer, label_query_);
    take_piece(answer, vlan_query_);
  }

  ipam::Revision revision() const override { return at_; }

 private:
  void take_unchanged(const ipam::Catalog& catalog) {
    for (auto& [key, found] : named_.labels) {
      auto label = catalog.labels().find_name(key.first, key.second);
      if (label && label->revision <= at_) found = std::move(label);
      else label_query_ = ipam::AtQuery<ipam::Label>{.at = at_};
    }
    for (auto& [place, found] : named_.vlans) {
      const ipam::Vlan* const vlan = catalog.vlan(place);
      if (vlan != nullptr && vlan->revision <= at_) found = *vlan;
      else vlan_query_ = ipam::AtQuery<ipam::Vlan>{.at = at_};
    }
  }

  template <class Record>
  void take_piece(const ipam::HistoryAnswer& answer, std::optional<ipam::AtQuery<Record>>& query) {
    const auto* const piece = std::get_if<ipam::PieceAt<Record>>(&answer);
    if (piece == nullptr || !query) return;
    has_history_ = has_history_ && piece->oldest <= at_;
    for (const Record& record : piece->objects) named_.keep_if_named(record);
    query->from = piece->next;
    if (query->from == query->to || !has_history_) query.reset();
  }

  const ipam::StateMachine& loaded(const ipam::Counters& counters) {
    records_.load_counters(counters);
    for (const auto& [key, label] : named_.labels)
      if (label) records_.load_label(*label);
    for (const auto& [place, vlan] : named_.vlans)
      if (vlan) records_.load_vlan(*vlan);
    return records_;
  }

  const ipam::Revision at_;
  const Use use_;
  const std::shared_ptr<api::ListReader> replay_;
  NamedRecords named_;
  std::optional<ipam::AtQuery<ipam::Label>> label_query_;
  std::optional<ipam::AtQuery<ipam::Vlan>> vlan_query_;
  ipam::StateMachine records_;
  bool has_begun_ = false;
  bool has_history_ = true;
  bool is_replaying_ = false;
};

}  // namespace

void replay_with_catalog(api::Write& write, std::function<void(const ipam::StateMachine&)> use) {
  write.replay = [use = std::move(use), replay = std::move(write.replay)](
                     const ipam::Outcome& outcome,
                     ipam::Revision first) -> std::shared_ptr<api::ListReader> {
    auto reader = replay(outcome, first);
    if (!reader) return nullptr;
    const ipam::Revision at = reader->revision();
    return std::make_shared<PastCatalogReader>(at, outcome, use, std::move(reader));
  };
}

}  // namespace netbox
