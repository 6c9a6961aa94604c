// Finds the records in a NetBox document of any supported layout, and resolves the references
// between them. The result points into the document. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

struct NetboxRecord {
  std::string model;           // The NetBox model, such as "ipam.prefix".
  std::uint64_t position = 0;  // The position of the record in the document, counted from 1.
  const boost::json::object* fields = nullptr;
  // The NetBox ID, which other records use to refer to this record.
  std::optional<std::uint64_t> number;
};

// Returns the member `name` of the object, or nullptr if that member is missing or null.
const boost::json::value* find(const boost::json::object& object, std::string_view name);

// Changes a VRF name that looks like an ipam id, such as "vrf-100", to "vrf_100". Other names are
// unchanged.
std::string own_vrf_name(std::string name);

class NetboxRecords {
 public:
  // Collects the records in `document`. Missing pages and API error responses are reported to
  // `findings`.
  NetboxRecords(const boost::json::value& document, Findings& findings,
                const std::vector<std::string>& json_fields);

  const std::vector<NetboxRecord>& all() const { return records_; }
  // Returns whether the document has records of this model, and lacks no page of them.
  bool has_complete_list(std::string_view model) const;
  bool is_json_field(std::string_view name) const { return json_fields_.contains(name); }

  // Converts a field's value to a readable string. For a reference, this is the name of the
  // referenced record. For a list, the strings are joined. For an empty value, the result is "".
  std::string name_of(const boost::json::value& value, std::string_view model = {}) const;
  // Returns the name of a content type, such as "dcim.interface". `type` may be that name, a pair
  // such as ["dcim", "interface"], or a numeric ID. Returns "" if the document does not define the
  // ID.
  std::string model_named_by(const boost::json::value& type) const;
  // Returns the record of this model with this ID, or nullptr if the document does not have it.
  const boost::json::object* find_record(std::string_view model,
                                         const boost::json::value& number) const;
  // Returns the name under which a VRF is imported. VRF names need not be unique in NetBox, so a
  // duplicate name gets the route distinguisher appended.
  std::string vrf_name(const boost::json::object& vrf, std::optional<std::uint64_t> number) const;
  std::string vrf_of(const boost::json::object& fields) const;
  // Returns the name under which a VLAN group is imported. Groups in different NetBox scopes can
  // have the same name, so their IDs are used to distinguish them.
  std::string group_name(const boost::json::object& group,
                         std::optional<std::uint64_t> number) const;
  // Returns the new name of a tenant whose own name an older tenant has, or else nullptr.
  const std::string* renamed_tenant(std::optional<std::uint64_t> number) const;
  // Returns the name of the VLAN's group, or else of its site, or else an empty string.
  std::string group_of(const boost::json::object& vlan) const;
  std::vector<std::string> tags_of(const NetboxRecord& record) const;

 private:
  // The pages of one list of the REST API.
  struct Pages {
    // The distinct IDs seen so far, so that a repeated page cannot hide a missing page.
    std::set<std::string> ids;
    bool has_next = false;  // True if the latest page links to a next page.

    bool is_complete(std::uint64_t count) const {
      return count == 0 ? !has_next : ids.size() >= count;
    }
  };

  void add(const boost::json::value& value);
  void add_page(const boost::json::object& page, const boost::json::value& results);
  void report_missing_pages(Findings& findings) const;
  void report_merged_namespaces(Findings& findings) const;
  void name_tenants(Findings& findings);
  void note_vrf(const boost::json::object& vrf, std::optional<std::uint64_t> number);
  void note_group(const boost::json::object& group, std::optional<std::uint64_t> number);
  void note_tag(const boost::json::object& tagged);

  const std::set<std::string, std::less<>> json_fields_;
  std::vector<NetboxRecord> records_;
  std::map<std::pair<std::string, std::uint64_t>, const boost::json::object*> by_number_;
  // The NetBox IDs of the VRFs with each name.
  std::map<std::string, std::set<std::uint64_t>> vrfs_;
  // The NetBox IDs of the VLAN groups with each name.
  std::map<std::string, std::set<std::uint64_t>> groups_;
  std::map<std::uint64_t, std::string> renamed_tenants_;
  // The pages seen for each list. A list is identified by its model and its total number of
  // records. That number is 0 if the response does not state it.
  std::map<std::pair<std::string, std::uint64_t>, Pages> pages_;
  std::map<std::pair<std::string, std::uint64_t>, std::vector<std::string>> tags_;
};

}  // namespace transfer
