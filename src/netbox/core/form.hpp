// Reads the fields of one JSON object that a NetBox client sent. Each getter marks its field as
// consumed, and returns nullopt if the field is absent. The form records the first error. This code
// does no I/O.
#pragma once

#include <initializer_list>

#include "api/core/text.hpp"
#include "netbox/core/objects.hpp"
#include "netbox/core/references.hpp"

namespace netbox {

struct FieldError {
  std::string field;
  std::string detail;
};

// Returns a 400 response with the body {"field": ["…"]}. If the request was an array of `count`
// objects, the body is an array with that object at `index` and empty objects elsewhere.
http::Response field_refusal(const FieldError& error, bool is_array, std::size_t index,
                             std::size_t count);

class Form {
 public:
  explicit Form(json::object object) : object_(std::move(object)) {}

  // Returns the string without surrounding spaces. Null gives an empty string.
  std::optional<std::string> text(std::string_view name,
                                  std::size_t bytes_max = ipam::description_bytes_max);
  // The result is one of `choices`, or an empty string.
  std::optional<std::string> choice(std::string_view name, Choices choices);
  std::optional<bool> boolean(std::string_view name);
  std::optional<std::uint64_t> number(std::string_view name);
  std::optional<ipam::VrfId> vrf(const ipam::StateMachine& state, const api::Caller& caller);
  // Returns the name of the label that the field refers to. The field holds an id, or an object
  // with `id`, `name` or `slug`. If the field is null, the name is empty.
  std::optional<std::string> label(std::string_view field, ipam::LabelKind kind,
                                   const ipam::StateMachine& state, const api::Caller& caller);
  // Reads the field `vlan`. If the field is null, the result holds nullptr.
  std::optional<const ipam::Vlan*> vlan(const ipam::StateMachine& state, const api::Caller& caller);
  // Returns the names of the tags in the field. An unknown name or slug is accepted and becomes a
  // new tag.
  std::optional<std::vector<std::string>> tags(const ipam::StateMachine& state,
                                               const api::Caller& caller,
                                               std::string_view field = "tags");
  // Returns true if the field has a value other than null, "" or []. It does not consume the field.
  bool has_value(std::string_view name) const;
  // Reads a reference to an IP address, by its id or its address. Returns 0 for a null reference.
  std::optional<ipam::AllocationId> address(std::string_view name, const ipam::StateMachine& state,
                                            const api::Caller& caller);
  ipam::MetadataPatch custom_fields(const ipam::StateMachine& state, ipam::ObjectKind kind);
  void pass_over(std::initializer_list<std::string_view> names);

  void reject(std::string_view name, std::string_view complaint);
  void reject(std::string_view name, const api::TextCheck& checked);
  // Returns the first error, if any. Call it after reading all fields. A field that has a value but
  // was never read is an error, because its value would be lost.
  std::optional<FieldError> error();

 private:
  std::optional<json::value> take(std::string_view name);

  json::object object_;
  std::optional<FieldError> error_;
};

}  // namespace netbox
