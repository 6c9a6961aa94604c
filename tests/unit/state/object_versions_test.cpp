// Tests the queries for what each revision changed, against a model that keeps every version of
// every object.
#include "helpers.hpp"
#include "tests/unit/change_model.hpp"

using namespace state_test;

TEST_CASE("state.db finds the objects, versions and audit entries of each revision") {
  constexpr std::uint64_t revisions = 400;
  const TemporaryDirectory directory;
  Loop loop;
  const auto store = open(directory.path(), loop);
  Node node(1);
  unit::ChangeModel model;
  std::map<ipam::Revision, std::vector<ipam::AuditEntry>> audit;  // newest first
  for (ipam::Revision revision(1); revision.value() <= revisions; ++revision) {
    const ipam::Applied applied = node.apply_random(*store);
    model.take(revision, applied.changes);
    for (const ipam::Change& change : applied.changes)
      if (const auto* appended = std::get_if<ipam::AuditAppended>(&change))
        audit[revision].insert(audit[revision].begin(), appended->entry);
  }
  std::size_t superseded = 0;
  for (ipam::Revision revision(1); revision.value() <= revisions; ++revision) {
    CAPTURE(revision);
    const ipam::AuditQuery entries{.limit = 10'000, .revision = revision};
    REQUIRE(ask<ipam::AuditEntry>(loop, *store, entries) == audit[revision]);
    ipam::ChangesQuery query;
    for (ipam::SupersededQuery piece{revision, {}, 2};;) {
      const auto ids = ask<ipam::ObjectId>(loop, *store, piece);
      REQUIRE((ids == model.ask(piece)));
      if (ids.empty()) break;
      for (const ipam::ObjectId& id : ids) query.objects.emplace_back(id, revision);
      piece.after = ids.back();
    }
    superseded += query.objects.size();
    for (const ipam::AuditEntry& entry : audit[revision])
      if (const auto id = ipam::parse_object_id(entry.resource))
        query.objects.emplace_back(*id, revision);
    const auto answer = loop.get<std::expected<ipam::HistoryAnswer, std::string>>(
        [&](auto done) { store->query(query, done); });
    REQUIRE(answer.has_value());
    REQUIRE((std::get<ipam::ObjectChanges>(*answer).changes == model.ask(query).changes));
  }
  CHECK(superseded > 10);
}
