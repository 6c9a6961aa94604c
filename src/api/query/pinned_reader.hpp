// A list that is read from memory in several steps. Every step sees the address plan as it was in
// the first step (ipam/pinned_view.hpp). If that view is invalidated, the list fails. This code
// does no I/O and runs on the io thread.
#pragma once

#include <optional>

#include "api/core/list_reader.hpp"
#include "ipam/pinned_view.hpp"

namespace api {

class PinnedReader : public ListReader {
 public:
  Step next(const View& view) final;
  void take(const ipam::HistoryAnswer&) final {}  // This reader never queries state.db.
  ipam::Revision revision() const final { return revision_; }

 protected:
  // Performs one step.
  virtual Step step(const ipam::PinnedView& plan) = 0;

 private:
  std::optional<ipam::PinnedView> plan_;
  ipam::Revision revision_;
};

}  // namespace api
