// Finds the records in a NetBox document of any supported layout, and resolves the references
// between them. The result points into the document. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

struct NetboxRecord {
  std::string model;           // "ipam.prefix"
  std::uint64_t position = 0;  // its position in the document, counted from 1
  const boost::json::object* fields = nullptr;
  std::optional<std::uint64_t> number;  // the id by which other records refer to it
};

// Returns nullptr if the member is missing or null.
const boost::json::value* find(const boost::json::object& object, std::string_view name);

// Changes a VRF name that looks like an ipam id, such as "vrf-100", to "vrf_100". Other names are
// unchanged.
std::string own_vrf_name(std::string name);

class NetboxRecords {
 public:
  // Reports missing pages and error responses of the API to `findings`.
  NetboxRecords(const boost::json::value& document, Findings& findings);

  const std::vector<NetboxRecord>& all() const { return records_; }

  // Returns the readable value of a field. A reference gives the name of its target, a list gives
  // its strings, and an empty value gives "".
  std::string name_of(const boost::json::value& value, std::string_view model = {}) const;
  // Returns the name of a content type, such as "dcim.interface". The document may give it as a
  // name, as two parts or as a number. The result is "" if the document does not define the number.
  std::string model_named_by(const boost::json::value& type) const;
  // Returns the record with this number, or nullptr if the document does not have it.
  const boost::json::object* find_record(std::string_view model,
                                         const boost::json::value& number) const;
  // VRF names need not be unique in NetBox, so a duplicate name gets the route distinguisher
  // appended.
  std::string vrf_name(const boost::json::object& vrf, std::optional<std::uint64_t> number) const;
  std::string vrf_of(const boost::json::object& fields) const;
  // VLAN groups in different scopes can have the same name. Their numbers tell them apart.
  std::string group_name(const boost::json::object& group,
                         std::optional<std::uint64_t> number) const;
  // Returns the name of the VLAN's group, or else of its site, or else an empty string.
  std::string group_of(const boost::json::object& vlan) const;
  std::vector<std::string> tags_of(const NetboxRecord& record) const;

 private:
  // The pages of one list of the REST API.
  struct Pages {
    std::set<std::string> ids;  // A page that is repeated does not replace a missing one.
    bool has_next = false;      // The last page so far refers to a further one.
  };

  void add(const boost::json::value& value);
  void add_page(const boost::json::object& page, const boost::json::value& results);
  void report_missing_pages(Findings& findings) const;
  void report_merged_namespaces(Findings& findings) const;
  void note_vrf(const boost::json::object& vrf, std::optional<std::uint64_t> number);
  void note_group(const boost::json::object& group, std::optional<std::uint64_t> number);
  void note_tag(const boost::json::object& tagged);

  std::vector<NetboxRecord> records_;
  std::map<std::pair<std::string, std::uint64_t>, const boost::json::object*> by_number_;
  std::map<std::string, std::set<std::uint64_t>> vrfs_;    // numbers by name
  std::map<std::string, std::set<std::uint64_t>> groups_;  // VLAN group numbers by name
  // The key is the model and the size of the complete list, which is 0 if it is not stated.
  std::map<std::pair<std::string, std::uint64_t>, Pages> pages_;
  std::map<std::pair<std::string, std::uint64_t>, std::vector<std::string>> tags_;
};

}  // namespace transfer
