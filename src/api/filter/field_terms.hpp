// What custom fields add to filters: comparisons by type, and the term `invalid=KEY`. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "api/filter/condition.hpp"
#include "api/filter/filter_scope.hpp"
#include "api/filter/filter_syntax.hpp"

namespace ipam {
struct HostTest;
}

namespace api {

// Returns the fields that describe this metadata key in the listed types of objects. Only a mixed
// list can have several.
std::vector<const ipam::CustomField*> fields_of_key(const FilterScope& scope, std::string_view key);
// Returns the name by which a filter compares a defined key. It has the prefix `metadata.` only if
// the key alone means something else in this list.
std::string filter_name_of_field(const FilterScope& scope, std::string_view key);
// Returns the fields that a term with this name compares.
std::vector<const ipam::CustomField*> fields_of_name(const FilterScope& scope,
                                                     std::string_view name);
// Tells split_filter() the names of the fields. The result is valid as long as the scope's catalog.
IsField field_names_in(const FilterScope& scope);
// If a built-in name hides a field, returns a sentence to append to the error about its value.
std::string hint_at_hidden_field(const FilterScope& scope, std::string_view name);
// If the listed hosts neither have nor inherit the network field of this name, returns sentences
// that say so. The last one has no full stop.
std::string hint_at_network_field(const FilterScope& scope, std::string_view name);
// Returns the function that reads a metadata key, which depends on whether its field is inherited.
// The prefix `metadata.` makes no difference, because clients add it to every custom key.
Field* reader_of_key(const FilterScope& scope, std::string_view key);

// Compares the rank_in_field() of a value with `bound`. The operation is =, <, <=, > or >=.
Condition condition_of_ranks(const ipam::CustomField& field, std::string_view operation,
                             std::int64_t bound);
// Lets a condition on a metadata key also match the other spellings of the value, such as `true`
// for `yes`.
void add_typed_equality(const FilterScope& scope, std::string_view value, Condition& condition);
// Returns the condition of a term with <, <=, > or >=. `as_numbers` is the condition that the term
// would have without fields. REQUIRES: the term names a field.
std::expected<Condition, std::string> compare_by_type(
    const FilterScope& scope, const FilterTerm& term,
    const std::expected<Condition, std::string>& as_numbers);

// Returns true for `invalid=KEY` and `invalid!=KEY` if any kind of object has the field KEY.
bool is_misfit_term(const FilterScope& scope, const FilterTerm& term);
// REQUIRES: is_misfit_term().
Condition condition_of_misfits(const FilterScope& scope, const FilterTerm& term);
// Returns a test for the allocations that do not fit the field unless they inherit a value.
ipam::HostTest test_of_misfit_hosts(const ipam::CustomField& field);
// Returns a test for the allocations whose own value is invalid.
ipam::HostTest test_of_invalid_hosts(ipam::CustomField field);

}  // namespace api
