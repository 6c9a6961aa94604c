// Reads the objects that an undo depends on, as they were before the write. These are the networks
// of the changed objects, the reservations that covered them, the VLANs and labels that they named,
// and the hosts at both ends of a network. A history query is needed only for an object that has
// changed since, so most undos need none. UndoBuilder owns this object. This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"

namespace api {

class UndoSurroundings {
 public:
  explicit UndoSurroundings(ipam::Revision write) : write_(write) {}

  // Records which related objects must be read to restore `before`. `after` is nullopt if the write
  // removed the object. `before` and `after` contain the ids from the time of the write, and
  // `latest_ids` maps those ids to the current ones.
  void note(const ipam::StateMachine& state, const ipam::PlanObject& before,
            const std::optional<ipam::PlanObject>& after,
            const std::map<ipam::ObjectId, ipam::ObjectId>& latest_ids);

  // Returns the next history query, or nullopt once everything has been read. Pass the result of
  // the query to take().
  std::optional<ipam::HistoryQuery> next_query() const;
  void take(const ipam::HistoryAnswer& answer);

  // Finds the labels that no longer exist, apart from those that the write itself changed. If there
  // are any, it returns true, and follow_label() needs the later audit entries of labels in order.
  bool find_ended_labels(const ipam::Catalog& catalog, const std::set<ipam::ObjectId>& changed);
  // Gives a merged label the id of the label that remained, so the undo treats it as renamed.
  void follow_label(const ipam::AuditEntry& entry);

  // Returns the earlier versions, each under the id that its object has now.
  std::vector<ipam::PlanObject> take_objects();

 private:
  void note_place(const ipam::StateMachine& state, const ipam::Allocation& released,
                  ipam::NetworkId network_now);
  void note_ends(const ipam::StateMachine& state, const ipam::Network& before, ipam::VrfId vrf_now);
  void note_label(const ipam::Catalog& catalog, ipam::LabelKind kind, const std::string& name);
  void note_names(const ipam::Catalog& catalog, const ipam::PlanObject& before);
  void want(const ipam::ObjectId& id);

  const ipam::Revision write_;
  // The VLANs (by group and VID) and labels (by name) that must be looked up in the catalog as it
  // was before the write.
  std::set<ipam::VlanPlace> places_;
  std::set<ipam::LabelName> names_;
  ipam::VlanId next_vlan_{1};
  ipam::LabelId next_label_{1};
  std::vector<ipam::AddressQuery> ends_;
  std::set<ipam::ObjectId> wanted_;  // every id that was passed to want()
  std::vector<ipam::ObjectId> unread_;
  std::vector<ipam::PlanObject> objects_;
  // The positions of the ended labels in `objects_`, each with its latest name.
  std::map<std::size_t, std::string> ended_labels_;
};

}  // namespace api
