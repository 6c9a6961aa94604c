// Reads one object sent by a NetBox client. Each getter consumes its field and returns nothing if
// the field is absent. The first error is recorded. Pure.
#pragma once

#include <initializer_list>

#include "netbox/objects.hpp"
#include "netbox/tags.hpp"

namespace netbox {

struct FieldError {
  std::string field;
  std::string detail;
};

// Notes the tags that the object names by id or by slug alone.
void note_tags(const json::object& object, TagNames& names);

class Form {
 public:
  explicit Form(json::object object) : object_(std::move(object)) {}

  // Without blanks around it; null is empty.
  std::optional<std::string> text(std::string_view name,
                                  std::size_t bytes_max = ipam::description_bytes_max);
  std::optional<std::string> choice(std::string_view name, Choices choices);  // or empty
  std::optional<bool> boolean(std::string_view name);
  std::optional<std::uint64_t> number(std::string_view name);
  std::optional<ipam::VrfId> vrf(const ipam::StateMachine& state, const api::Caller& caller);
  std::optional<std::vector<std::string>> tags(TagNames& names);
  ipam::MetadataPatch custom_fields();
  void pass_over(std::initializer_list<std::string_view> names);

  void complain(std::string_view name, const api::Complaint& complaint);
  // At the end: what says something and was not taken would be lost, and is an error too.
  std::optional<FieldError> error();

 private:
  std::optional<json::value> take(std::string_view name);

  json::object object_;
  std::optional<FieldError> error_;
};

}  // namespace netbox
