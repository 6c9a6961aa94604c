// What NetBox gives as JSON: Django fixtures (`manage.py dumpdata ipam tenancy extras`), where
// records refer to one another by number, or answers of its REST API, where they carry one another.
// Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "transfer/documents/document_reader.hpp"

namespace transfer {

class NetboxReader final : public DocumentReader {
 public:
  // `json_fields` names the custom fields that are known to have the type JSON.
  explicit NetboxReader(std::vector<std::string> json_fields = {})
      : json_fields_(std::move(json_fields)) {}

  void document(const boost::json::value& document, Findings& findings) override;

 private:
  const std::vector<std::string> json_fields_;
};

}  // namespace transfer
