// Reads the context that the objects of a write had before that write: their networks, the
// reservations that covered them, and the VLANs and labels that they referred to by name. Only what
// has changed since then needs a history query, so most undos need none. The UndoSurvey of one undo
// owns this object. This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "ipam/index/catalog.hpp"
#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"

namespace api {

class UndoSurroundings {
 public:
  explicit UndoSurroundings(ipam::Revision write) : write_(write) {}

  // Records which context the undo needs for one object. `after` is absent if the write removed the
  // object. `before` and `after` contain the ids from the time of the write, and `latest_ids` maps
  // those to the current ids.
  void note(const ipam::StateMachine& state, const ipam::PlanObject& before,
            const std::optional<ipam::PlanObject>& after,
            const std::map<ipam::ObjectId, ipam::ObjectId>& latest_ids);

  // Returns the next history query, or nullopt once everything has been read. Pass the result of
  // the query to take().
  std::optional<ipam::HistoryQuery> next_query() const;
  void take(const ipam::HistoryAnswer& answer);

  // Returns the earlier versions, each under the id that its object has now.
  std::vector<ipam::PlanObject> take_objects();

 private:
  void note_place(const ipam::StateMachine& state, const ipam::Allocation& released,
                  ipam::NetworkId network_now);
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
  std::set<ipam::ObjectId> wanted_;  // every id that was passed to want()
  std::vector<ipam::ObjectId> unread_;
  std::vector<ipam::PlanObject> objects_;
};

}  // namespace api
