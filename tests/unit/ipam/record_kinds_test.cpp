// Checks the description of every kind of record against the code that relies on it. These tests
// cover a new kind of record automatically.
#include <doctest/doctest.h>

#include <set>
#include <string>

#include "ipam/rules/limits.hpp"
#include "ipam/rules/precondition.hpp"
#include "ipam/rules/records/record_rules.hpp"
#include "ipam/undo/edited_fields.hpp"

namespace {

using namespace ipam;

// Gives the field a valid value other than its default.
template <class Value>
void set_sample_value(Value& value) {
  if constexpr (std::is_same_v<Value, std::string>)
    value = "sample";
  else if constexpr (std::is_same_v<Value, std::vector<std::string>>)
    value = {"sample"};
  else if constexpr (std::is_same_v<Value, Metadata>)
    value = {{"key", "sample"}};
  else if constexpr (std::is_same_v<Value, Address>)
    value = {Family::ipv4, 7};
  else if constexpr (std::is_same_v<Value, bool>)
    value = true;
  else
    value = static_cast<Value>(2);
}

template <class Record>
Record sample_of_kind() {
  Record record{};
  RecordKind<Record>::for_each_field(
      [&record](const auto& field) { set_sample_value(record.*field.member); });
  if constexpr (std::is_same_v<Record, CustomField>) {
    record.kinds = {"network"};
    record.type = FieldType::choice;
  }
  return record;
}

}  // namespace

TEST_CASE("every kind of record has its own name, table and ids") {
  std::set<std::string_view> names, collections;
  PlanKinds::for_each([&]<class Record>() {
    CHECK(names.insert(RecordKind<Record>::name).second);
    CHECK(collections.insert(RecordKind<Record>::collection).second);
    const IdOfRecord<Record> id(UINT64_MAX);
    CHECK(to_string(id).size() <= id_bytes_max);
    CHECK((parse_object_id(to_string(id)) == object_id_of(id)));
    CHECK(to_string(object_id_of(id)) == to_string(id));
    CHECK(object_id_of(PlanObject(Record{})).kind == object_kind<Record>());
  });
}

TEST_CASE("each row of a table of fields is audited, limited and undone under its own name") {
  PlanKinds::for_each([]<class Record>() {
    if constexpr (HasFieldTable<Record>) {
      using Kind = RecordKind<Record>;
      CHECK(takes_precondition(typename Kind::Update{}));
      CHECK(takes_precondition(typename Kind::Delete{}));
      const Record sample = sample_of_kind<Record>();
      CHECK(check_limits(PlanObject(sample), command_version_latest).has_value());
      Kind::for_each_field([&]<class Field>(const Field& field) {
        CAPTURE(std::string(Kind::name) + " " + std::string(field.name));
        Record earlier = sample;
        earlier.*field.member = Record{}.*field.member;
        CHECK(changed_fields(earlier, sample) == field.name);
        if (Field::is_editable)
          CHECK((revert_edit(sample, earlier, sample).object == PlanObject(earlier)));
        if constexpr (std::is_same_v<typename Field::Value, std::string>) {
          earlier.*field.member = std::string(field.max + 1, 'x');
          CHECK(!check_limits(PlanObject(earlier), command_version_latest));
        }
      });
    }
  });
}

TEST_CASE("the members in a row of a table of fields belong together") {
  PlanKinds::for_each([]<class Record>() {
    if constexpr (HasFieldTable<Record>) {
      RecordKind<Record>::for_each_field([]<class Field>(const Field& field) {
        typename RecordKind<Record>::Create create{};
        set_sample_value(create.*field.in_create);
        CHECK(changed_fields(Record{}, record_from(create)) == field.name);
        if constexpr (Field::is_editable) {
          typename RecordKind<Record>::Update update{};
          if constexpr (std::is_same_v<typename Field::Value, Metadata>)
            update.*field.in_update = replacing_with(create.*field.in_create);
          else
            update.*field.in_update = create.*field.in_create;
          Record updated{};
          CHECK(apply_update(updated, update).has_value());
          CHECK(changed_fields(Record{}, updated) == field.name);
        }
      });
    }
  });
}
