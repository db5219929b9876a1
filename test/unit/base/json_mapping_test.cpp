#include <boost/json.hpp>
#include <catch2/catch.hpp>

#include "libha/base/json/core_values.hpp"

namespace wardom::mapping_test {

BOOST_DEFINE_ENUM_CLASS(Mode, pre_copy, default_)

struct Part {
  std::uint8_t size{0};
  Mode mode{Mode::pre_copy};
};
BOOST_DESCRIBE_STRUCT(Part, (), (size, mode))

struct Whole {
  std::string do_{};
  std::vector<Part> parts{};
  std::optional<HostId> host{};
  std::map<std::string, bool> flags{};
  int added{5};
  std::string rare{};
  GuestId guest{};
};
BOOST_DESCRIBE_STRUCT(Whole, (), (do_, parts, host, flags, added, rare, guest))
inline void json_keys(mapping::Keys<Whole>& keys) {
  keys.may_lack(&Whole::added)
      .omit_default(&Whole::rare)
      .null_if_default(&Whole::guest)
      .limit({0, 3}, &Whole::rare);
}

struct Stored {
  int time{7};
  Part part{};
};
BOOST_DESCRIBE_STRUCT(Stored, (), (time, part))
inline void json_keys(mapping::Keys<Stored>& keys) {
  keys.may_lack()
      .tolerate_wrong_values()
      .rename(&Stored::time, "time_ms")
      .derive_before(&Stored::time, "late", [](const Stored& one) { return one.time > 5; })
      .flatten(&Stored::part);
}

struct Varying {
  std::variant<std::uint64_t, std::string> id{};
  std::optional<Part> part{};
};
BOOST_DESCRIBE_STRUCT(Varying, (), (id, part))
inline void json_keys(mapping::Keys<Varying>& keys) { keys.flatten(&Varying::part); }

constexpr std::string_view kWhole =
    R"({"do":"it","parts":[{"size":255,"mode":"pre-copy"},{"size":0,"mode":"default"}],)"
    R"("host":null,"flags":{"a":true},"added":6,"guest":null})";

// Of kWhole with that value; nullptr: without that key.
std::string fault_with(const char* key, const char* value) {
  auto object = boost::json::parse(kWhole).as_object();
  object.erase(key);
  if (value != nullptr) object[key] = boost::json::parse(value);
  const auto whole = mapping::read<Whole>(object);
  return whole ? "" : whole.error().message;
}

TEST_CASE("a_struct_is_written_as_it_was_read") {
  const auto whole = mapping::parse<Whole>(kWhole).value();
  CHECK(whole.parts.at(1).mode == Mode::default_);
  CHECK(boost::json::serialize(mapping::write(whole)) == kWhole);
}

TEST_CASE("a_missing_key_is_an_error_unless_it_has_a_default") {
  CHECK(fault_with("parts", nullptr) == R"("parts" is missing)");
  CHECK(fault_with("host", nullptr) == R"("host" is missing)");
  CHECK(fault_with("parts", "null") == R"("parts" must be a list)");
  CHECK(fault_with("added", nullptr).empty());
  CHECK(fault_with("added", "null").empty());
  CHECK(fault_with("later", "[1]").empty());
}

TEST_CASE("a_wrong_value_is_named_with_its_place") {
  CHECK(fault_with("parts", R"([{"size":1,"mode":"default"},{"size":256}])") ==
        R"("parts[1].size" must be a whole number from 0 to 255)");
  CHECK(fault_with("parts", R"([{"size":1,"mode":"pre_copy"}])") ==
        R"("parts[0].mode" must be "pre-copy" or "default")");
  CHECK(fault_with("flags", R"({"b":1})") == R"("flags.b" must be true or false)");
  CHECK(fault_with("rare", R"("long")") == R"("rare" must be a text of at most 3 bytes)");
  CHECK(fault_with("guest", R"("g1")") == R"("guest" must be a UUID, or 32 hex digits)");
  CHECK_FALSE(fault_with("added", "1.5").empty());
  CHECK_FALSE(fault_with("host", "18446744073709551615").empty());
  CHECK(mapping::parse<Whole>("[]").error().message == "it must be an object");
  CHECK(mapping::parse<Whole>("{").error().message == "it is no JSON");
}

TEST_CASE("keys_can_be_renamed_derived_flattened_and_wrong") {
  const auto stored = mapping::parse<Stored>(R"({"time_ms":"x","size":2,"mode":"default"})");
  CHECK(boost::json::serialize(mapping::write(stored.value())) ==
        R"({"late":true,"time_ms":7,"size":2,"mode":"default"})");
  CHECK(mapping::parse<Stored>("{}").error().message == R"("size" is missing)");
}

TEST_CASE("variants_and_groups_of_keys_are_written_as_they_were_read") {
  for (const auto* text :
       {R"({"id":18446744073709551615})", R"({"id":"a","size":1,"mode":"default"})"})
    CHECK(boost::json::serialize(mapping::write(mapping::parse<Varying>(text).value())) == text);
  CHECK(mapping::parse<Varying>(R"({"id":1,"size":1})").error().message == R"("mode" is missing)");
  CHECK(mapping::parse<Varying>(R"({"id":-1})").error().message == R"("id" must be a text)");
  boost::json::object definitions;
  mapping::shape_of<Varying>().schema(definitions);
  CHECK(definitions.at("MappingTestVarying").at("properties").as_object().size() == 3);
  CHECK(definitions.at("MappingTestVarying").at("required").as_array().size() == 1);
}

TEST_CASE("an_object_that_is_passed_on_keeps_its_unknown_keys") {
  CHECK(boost::json::serialize(mapping::overlaid({{"size", 9}, {"later", true}}, Part{1})) ==
        R"({"size":1,"later":true,"mode":"pre-copy"})");
  CHECK(mapping::key_of(&Stored::time) == "time_ms");
}

TEST_CASE("the_schema_requires_what_is_always_written") {
  boost::json::object definitions;
  CHECK(mapping::shape_of<Whole>().schema(definitions).at("$ref") == "#/$defs/MappingTestWhole");
  const auto& whole = definitions.at("MappingTestWhole");
  CHECK(boost::json::serialize(whole.at("required")) ==
        R"(["do","parts","host","flags","added","guest"])");
  CHECK(whole.at_pointer("/properties/guest/anyOf/1/type") == "null");
  CHECK(definitions.at("MappingTestPart").at_pointer("/properties/mode/enum/0") == "pre-copy");
}

}  // namespace wardom::mapping_test
