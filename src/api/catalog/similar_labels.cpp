#include "api/catalog/similar_labels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "api/core/steps/write.hpp"
#include "api/core/warnings.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {
namespace {

// The maximum number of labels that are scanned for a similar name. The scan is needed only for
// labels with a custom slug, because the other labels are found by their default slug.
constexpr std::size_t similar_label_visits_max = 1000;

constexpr std::array kinds_in_metadata = {ipam::LabelKind::site, ipam::LabelKind::tenant,
                                          ipam::LabelKind::role, ipam::LabelKind::vlan_group};

// Adds the warnings for the records in the outcome of one write.
struct SimilarLabelCheck {
  const ipam::LabelTable& labels;
  http::Response& response;

  void operator()(const ipam::Label& label) const { check(label.kind, label.name, label.id); }
  void operator()(const ipam::Vlan& vlan) const { check_new(vlan.metadata, vlan.revision); }
  void operator()(const ipam::NetworkView& network) const {
    check_new(ipam::metadata_of(network), network.revision);
  }
  void operator()(const std::vector<ipam::NetworkView>& networks) const {
    if (!networks.empty()) (*this)(networks.front());
  }
  void operator()(const auto&) const {}

  // Checks the labels that the metadata names, but only if this write created them. A new label has
  // the revision of the write. In a dry run, a new label does not exist at all.
  void check_new(const ipam::Metadata& metadata, ipam::Revision revision) const {
    for (const ipam::LabelKind kind : kinds_in_metadata) {
      const std::string* const name = ipam::find_value(metadata, to_string(kind));
      if (name == nullptr || name->empty()) continue;
      const auto label = labels.find_name(kind, *name);
      if (!label || label->revision == revision) check(kind, *name, {});
    }
  }

  // Warns if a label other than `own` has a similar name. `own` is excluded because the dry run of
  // a rename still finds that label under its old name.
  void check(ipam::LabelKind kind, const std::string& name, ipam::LabelId own) const {
    const auto other = find_similar_label(labels, kind, name);
    if (!other || other->id == own) return;
    const std::string text = fmt::format(
        "the {0} {1} differs from the {0} {2} only in case; if they are the same {0}, "
        "merge the two labels",
        noun_of(kind), name, other->name);
    add_warning(response, "SIMILAR_LABEL", text);
  }
};

Task<http::Response> run_and_check_labels(Steps& steps, Write& write,
                                          const decltype(Write::run)& run) {
  http::Response response = co_await run(steps, write);
  ASSERT(steps.decided() != nullptr);
  if (!write.early_response)
    std::visit(SimilarLabelCheck{steps.state().catalog().labels(), response},
               steps.decided()->outcome);
  co_return response;
}

}  // namespace

std::optional<ipam::Label> find_similar_label(const ipam::LabelTable& labels, ipam::LabelKind kind,
                                              const std::string& name,
                                              const LabelTest& is_visible) {
  const std::string folded = base::fold_case(name);
  const auto is_similar = [&](const ipam::Label& other) {
    return other.name != name && base::fold_case(other.name) == folded &&
           (!is_visible || is_visible(other));
  };
  std::optional<ipam::Label> found = labels.find_slug(kind, ipam::slug_of(name));
  if (found && is_similar(*found)) return found;
  found.reset();
  std::size_t visits = 0;
  labels.visit(kind, ipam::LabelId(1), [&](const ipam::Label& other) {
    if (is_similar(other)) found = other;
    return !found && ++visits < similar_label_visits_max;
  });
  return found;
}

Write warning_of_similar_label(Write write) {
  if (!write.run) write.run = propose_and_render;
  write.run = [run = std::move(write.run)](Steps& steps, Write& running) {
    return run_and_check_labels(steps, running, run);
  };
  return write;
}

Body warning_of_similar_metadata(Fields& fields, Body body) {
  auto* const write = std::get_if<Write>(&body);
  const boost::json::value* const metadata = fields.members().if_contains("metadata");
  if (write == nullptr || metadata == nullptr || !metadata->is_object()) return body;
  const auto is_given = [metadata](ipam::LabelKind kind) {
    return metadata->get_object().contains(std::string(to_string(kind)));
  };
  if (std::ranges::none_of(kinds_in_metadata, is_given)) return body;
  return warning_of_similar_label(std::move(*write));
}

}  // namespace api
