#include "cli/support/placement.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <vector>

#include "client/json.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace cli {
namespace {

using client::member;

constexpr std::size_t new_records_named_max = 10;

boost::json::value look_up_placement(Context& context, const Query& query) {
  const auto response = context.client.get("/placement", query);
  return response ? client::parse_or_null(*response) : boost::json::value();
}

// Returns the parameters that describe this metadata. Only a network can be in a VLAN.
Query placement_query(const boost::json::value& metadata, bool is_network) {
  Query query;
  const auto add = [&](const char* key) {
    if (member(metadata, key).is_string())
      query.emplace_back(key, client::string_of(member(metadata, key)));
  };
  add("site");
  add("tenant");
  if (is_network && ipam::parse_vid(client::view_of(member(metadata, "vlan")))) {
    add("vlan");
    add("vlan_group");
  }
  return query;
}

// Returns a string such as "VLAN 50 in Leeds (guest)".
std::string vlan_in_words(const boost::json::value& vlan, const std::string& name) {
  const std::string group = text_of(vlan, "group");
  return fmt::format("VLAN {} {}{}", text_of(vlan, "vid"),
                     group.empty() ? "without a group" : "in " + group,
                     name.empty() ? "" : " (" + name + ")");
}

// Returns true if the record of a placement is older than the command's write. A dry run has no
// revision.
bool existed_before_write(const Context& context, const boost::json::value& match) {
  const std::vector<std::string>& revisions = context.client.written_revisions();
  return member(match, "existing").is_object() &&
         (revisions.empty() || text_of(match, "created_in") != revisions.back());
}

// Collects the new records of one write. It asks after the write, so that a record counts only if
// this write has created it. A dry run has no revision, and its records are still missing.
class NewRecords {
 public:
  explicit NewRecords(Context& context) : context_(context), is_active_(context.io.takes_notes) {}

  void look_up(const Query& query) {
    if (query.empty() || !is_active_ || !asked_.insert(query).second) return;
    const boost::json::value placement = look_up_placement(context_, query);
    is_active_ = !placement.is_null();
    take(placement);
  }

  void take(const boost::json::value& placement) {
    if (!is_active_) return;
    for (const std::string kind : {"site", "tenant"})
      add_if_new(member(placement, kind),
                 fmt::format("the {} {}", kind, text_of(member(placement, kind), "name")));
    add_if_new(member(placement, "vlan"), vlan_in_words(member(placement, "vlan"), ""));
  }

  void print() const {
    if (titles_.empty()) return;
    std::vector<std::string> words = titles_;
    if (words.size() > new_records_named_max) {
      words.resize(new_records_named_max);
      words.push_back(fmt::format("{} more", titles_.size() - new_records_named_max));
    }
    std::string last = std::move(words.back());
    words.pop_back();
    context_.io.print_note(printable(
        fmt::format("Note: this {} {}{}{}.", is_preview() ? "would create" : "also created",
                    fmt::join(words, ", "), words.empty() ? "" : " and ", last)));
  }

 private:
  bool is_preview() const { return context_.client.written_revisions().empty(); }

  void add_if_new(const boost::json::value& match, std::string title) {
    const bool is_new =
        is_preview() ? text_of(match, "result") == "creates"
                     : text_of(match, "created_in") == context_.client.written_revisions().back();
    if (is_new && !std::ranges::contains(titles_, title)) titles_.push_back(std::move(title));
  }

  Context& context_;
  std::set<Query> asked_;
  std::vector<std::string> titles_;
  bool is_active_;  // This is false if nobody gets the note, and after a failed request.
};

// A transaction has a list of results, some of which are lists too.
void look_up_objects(NewRecords& records, const boost::json::value& result) {
  for (const boost::json::value& one : client::elements_of(result)) look_up_objects(records, one);
  const auto has = [&result](const char* key) { return !member(result, key).is_null(); };
  // The metadata of a label or a VRF creates no record.
  if (has("cidr") || has("network_id") || has("vid"))
    records.look_up(placement_query(member(result, "metadata"), has("cidr")));
  if (has("contents")) look_up_objects(records, member(member(result, "contents"), "networks"));
}

bool sets_metadata_key(const boost::json::object& body, const char* key) {
  const boost::json::value& metadata = member(body, "metadata");
  if (metadata.is_object()) return metadata.get_object().contains(key);
  return body.contains("metadata");  // A null removes all keys.
}

bool may_change_vlan(const boost::json::object& body) {
  return body.contains("vlan") || sets_metadata_key(body, "vlan") ||
         sets_metadata_key(body, "site") || sets_metadata_key(body, "vlan_group");
}

// Returns the command that puts the network in the VLAN. The network of a dry run may have no id.
std::string joining_command(const Context& context, const boost::json::value& network,
                            const boost::json::value& vlan) {
  return fmt::format(
      "`ipam network edit {} --vlan {}`",
      context.arguments.has("dry-run")
          ? text_of(network, "cidr") + shell_option("from-vrf", text_of(network, "vrf"))
          : text_of(network, "id"),
      text_of(vlan, "id"));
}

// Sites commonly reuse VIDs, so the VLAN of another site is no reason to warn. Neither is any other
// VLAN if the network's own site already had one with this VID.
void warn_of_missed_vlan(Context& context, const boost::json::value& network,
                         const boost::json::value& vlan) {
  const boost::json::value& metadata = member(network, "metadata");
  if (!member(metadata, "vlan_group").is_null() || existed_before_write(context, vlan)) return;
  const std::string site = text_of(metadata, "site");
  for (const boost::json::value& other : client::elements_of(member(vlan, "elsewhere"))) {
    const std::string its_site = text_of(member(other, "metadata"), "site");
    if (text_of(other, "implicit") == "true") continue;
    if (!its_site.empty() && its_site != site) continue;
    return context.client.warn(fmt::format(
        "{} is in an unnamed {}, not in the existing {}. To use that one, run {}",
        text_of(network, "cidr"), vlan_in_words(vlan, ""),
        vlan_in_words(other, text_of(other, "name")), joining_command(context, network, other)));
  }
}

}  // namespace

void name_new_records(Context& context, const std::string& response) {
  NewRecords records(context);
  look_up_objects(records, client::parse_or_null(response));
  records.print();
}

void report_placement(Context& context, const boost::json::object& body,
                      const std::string& response) {
  const boost::json::value written = client::parse_or_null(response);
  // All subnets of one request have the same metadata, unless they copy a model.
  const boost::json::array& subnets = client::elements_of(written);
  const boost::json::value& network = subnets.empty() ? written : subnets.front();
  const boost::json::value& metadata = member(network, "metadata");
  // The server warns if a network leaves its VLAN although the request gives no VID.
  const bool may_warn = (body.contains("vlan") || sets_metadata_key(body, "vlan")) &&
                        member(metadata, "vlan").is_string();
  // The server warns about the VLAN that a copy gets from its model.
  const bool is_copy = body.contains("like");
  if (!may_warn || is_copy) name_new_records(context, response);
  if (!may_warn || (is_copy && !body.contains("vlan"))) return;
  const boost::json::value placement = look_up_placement(context, placement_query(metadata, true));
  if (placement.is_null()) return;
  NewRecords records(context);
  if (!is_copy) records.take(placement);
  records.print();
  // A string is the id of a VLAN, which leaves no doubt.
  if (!member(body, "vlan").is_string())
    warn_of_missed_vlan(context, network, member(placement, "vlan"));
}

bool needs_bulk_preview(const Context& context, const boost::json::object& body) {
  const boost::json::value& fields = member(body, "set");
  return context.io.takes_notes && text_of(body, "op") == "network.update" && fields.is_object() &&
         may_change_vlan(fields.get_object());
}

void name_new_bulk_records(Context& context, const boost::json::object& body,
                           const std::string& preview) {
  NewRecords records(context);
  records.look_up(placement_query(member(member(body, "set"), "metadata"), false));
  const boost::json::value report = client::parse_or_null(preview);
  for (const boost::json::value& vlan : client::elements_of(member(report, "new_vlans")))
    records.look_up({{"vlan", text_of(vlan, "vid")}, {"vlan_group", text_of(vlan, "group")}});
  records.print();
}

}  // namespace cli
