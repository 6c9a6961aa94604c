// The filters of the lists of labels and VLANs. They are applied to the rendered object, so a
// filter always agrees with what the client sees. Repeated values match any of them, except for
// `tag`, where all must match. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "netbox/catalog/catalog_schema.hpp"

namespace netbox {

class CatalogFilter {
 public:
  // The error is the response.
  static base::Result<CatalogFilter, http::Response> read(const api::Query& query,
                                                          const CatalogModel& model);

  bool admits(const json::object& object) const;
  // Returns the values of one parameter.
  std::vector<std::string> values(const std::string& name) const;

 private:
  std::map<std::string, std::vector<std::string>> wanted_;
};

}  // namespace netbox
