// POST /labels/{id}/merge. The state machine rewrites the objects that use the label. Before
// proposing the command, this node checks the grants and counts those objects.
#include <fmt/format.h>

#include <array>

#include "api/catalog/record_handlers.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "ipam/index/access/grant_table.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {
namespace {

constexpr std::array<std::pair<std::string_view, ipam::Table>, 4> counted_label_users = {
    {{"networks", ipam::Table::networks},
     {"allocations", ipam::Table::allocations},
     {"reservations", ipam::Table::reservations},
     {"vlans", ipam::Table::vlans}}};

class LabelMerge {
 public:
  LabelMerge(ipam::LabelId merged, ipam::LabelId into, bool is_admin)
      : merged_(merged), into_(into), is_admin_(is_admin) {}

  Task<http::Response> run(Steps& steps, Write& write) {
    ASSERT(!write.early_response);  // The route takes no CIDR.
    write.early_response = refusal_in(check(steps.state()));
    const Decided* const decided = co_await propose(steps, write);
    co_return render(decided->outcome, write.is_dry_run);
  }

 private:
  // Counts the objects that use the label. Fails if the merge is refused.
  Refusable<> check(const ipam::StateMachine& state) {
    const ipam::Grant* const own_grant = state.grants().first_with_label(merged_);
    if (!is_admin_ && (own_grant != nullptr || state.grants().first_with_label(into_) != nullptr))
      return std::unexpected(
          problem(Problem::forbidden,
                  "the labels were not merged, because a grant names one of them and the merge "
                  "would change who can edit their networks. Ask an admin to merge them"));
    const auto label = state.catalog().labels().find(merged_);
    if (!label) return {};
    for (std::size_t i = 0; i < counts_.size(); ++i)
      counts_.at(i) = count_users(state.catalog(), *label, counted_label_users.at(i).second);
    if (own_grant != nullptr)
      warnings_.push_back(fmt::format(
          "{0} names the {1} {2}, so this {1} stays without networks and the grant no longer "
          "covers them. Add a grant for the remaining {1}, and then delete {0} and {2}",
          ipam::to_string(own_grant->id), noun_of(label->kind), label->name));
    return {};
  }

  // Renders the response to the merge. Only a dry run includes the counts, because a retry of a
  // real merge could not reproduce them.
  http::Response render(const ipam::Outcome& outcome, bool is_dry_run) const {
    if (const auto* const error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
    std::string body;
    JsonWriter json(body);
    json.begin_object();
    json.key("label");
    write_record(json, std::get<ipam::Label>(outcome));
    for (std::size_t i = 0; is_dry_run && i < counts_.size(); ++i)
      json.count(counted_label_users.at(i).first, counts_.at(i));
    write_tags(json, warnings_, "warnings");
    json.end_object();
    return json_response(200, std::move(body));
  }

  static std::uint64_t count_users(const ipam::Catalog& catalog, const ipam::Label& label,
                                   ipam::Table table) {
    const bool is_group =
        label.kind == ipam::LabelKind::site || label.kind == ipam::LabelKind::vlan_group;
    std::uint64_t count = 0;
    if (ipam::uses_labels(table, label.kind))
      count =
          catalog.terms(table).count(ipam::Term::label(label.kind, label.name), ipam::moves_max);
    if (table != ipam::Table::vlans || !is_group) return count;
    // The VLANs of the group are also counted directly, because the term index does not list
    // implicit VLANs under the group's label.
    std::uint64_t in_group = 0;
    const auto& vlans = catalog.vlans_by_place();
    for (auto it = vlans.lower_bound({label.name, 0});
         it != vlans.end() && it->first.group == label.name; ++it)
      ++in_group;
    return std::max(count, in_group);
  }

  const ipam::LabelId merged_;
  const ipam::LabelId into_;
  const bool is_admin_;
  std::array<std::uint64_t, counted_label_users.size()> counts_{};
  std::vector<std::string> warnings_;
};

Body merge_labels(const Call& call) {
  const auto id = ipam::parse_id<ipam::LabelId>(call.id);
  if (!id) return Answer{no_such_record<ipam::Label>(call.id)};
  const auto into =
      ipam::parse_id<ipam::LabelId>(call.fields().unchecked_text("into").value_or(""));
  if (!into) {
    call.fields().refuse("into",
                         "\"into\" must be the id of the label that remains, such as label-7");
    return Answer{call.fields().problem().value()};
  }
  const bool is_admin = call.caller.has_role(ipam::Role::admin);
  auto run = [merge = LabelMerge(*id, *into, is_admin)](Steps& steps, Write& write) mutable {
    return merge.run(steps, write);
  };
  return Write{{.body = ipam::UpdateLabel{.id = *id, .into = *into}}, {}, std::move(run)};
}

}  // namespace

Routes label_merge_routes() {
  using enum Problem;
  return {{.method = http::Method::post,
           .pattern = "/labels/{id}/merge",
           .handler = merge_labels,
           .access = for_editors_of_all_vrfs,
           .traits = Trait::plan_write,
           .body = {required("into")},
           .group = "labels",
           .summary = "Merge a label into another label of the same kind",
           .returns = "LabelMerge",
           .problems = {invalid_field, invalid_argument, label_not_found, too_much_to_move}}};
}

}  // namespace api
