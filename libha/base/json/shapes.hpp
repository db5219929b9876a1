// How a C++ type stands in JSON, with the type erased: mapping.hpp builds one Shape for each type,
// and the work is compiled only once, in shapes.cpp. Shapes are constant; any thread.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace wardom::mapping {

// Of a number, or of the bytes of a text. They reach through lists and optionals.
struct Limits {
  std::int64_t least{std::numeric_limits<std::int64_t>::min()};
  std::int64_t most{std::numeric_limits<std::int64_t>::max()};
};

struct Fault {
  std::string what;     // "must be true or false"
  std::string where{};  // ".hosts[2].disk"
};
// `"hosts[2].disk" must be "ok" or "silent"`
std::string to_text(const Fault& fault);
// The same fault, as the list or object sees it that holds the value.
Fault inside(Fault fault, std::size_t index);
Fault inside(Fault fault, std::string_view key);

// nullopt: it has been read.
using Reading = std::optional<Fault>;

class Shape {
 public:
  virtual ~Shape() = default;
  virtual boost::json::value write(const void* from) const = 0;
  virtual Reading read(const boost::json::value& from, void* to, const Limits& limits) const = 0;
  // JSON Schema. A struct is added to `definitions`, and referred to as "#/$defs/NAME". Outside
  // wardom::api and wardom::ctl its namespace is part of that name, as in DoctorReport.
  virtual boost::json::object schema(boost::json::object& definitions) const = 0;
};

const Shape& flag_shape();  // bool
const Shape& real_shape();  // double
const Shape& text_shape();  // std::string
const Shape& free_shape();  // boost::json::object, with any keys
const Shape& any_shape();   // boost::json::value

// For the shapes of mapping.hpp that depend on a type.
boost::json::object schema_of_type(const char* type);
boost::json::object schema_of_list(boost::json::object item);
boost::json::object schema_of_map(boost::json::object item);
boost::json::object any_of(const std::vector<boost::json::object>& schemas);
boost::json::object or_null(boost::json::object schema);
Reading read_whole(const boost::json::value& from, const Limits& of_type, const Limits& limits,
                   std::int64_t& to);
// `index`: into `words`.
Reading read_word(const boost::json::value& from, std::span<const std::string> words,
                  std::size_t& index);
boost::json::object schema_of_words(std::span<const std::string> words);
// `do_` is "do". `dashed`: `mgmt_lost` is "mgmt-lost".
std::string spelling_of(std::string_view identifier, bool dashed);

// What a struct does about one of its keys.
enum class Presence : std::uint8_t {
  required,
  may_lack,         // missing or null, it keeps its default
  omit_default,     // the same, and the default is not written
  null_if_default,  // the same, and the default is written as null
};

class StructShape;

struct Field {
  std::string key;
  std::size_t offset{0};
  const Shape* shape{nullptr};
  Presence presence{Presence::required};
  bool tolerant{false};  // a wrong value counts as a missing one
  Limits limits{};
  boost::json::value default_value{};
  // Not empty: the key is no member. It is made of the struct at `offset`, and never read.
  std::function<boost::json::value(const void*)> derive{};
  // Not nullptr: the member is an optional of this struct, whose keys stand in its place.
  const StructShape* group{nullptr};
};

void add_field(std::vector<Field>& fields, const char* name, std::size_t offset, const Shape& shape,
               const void* default_value);
// The member at that offset, which must have been described.
std::vector<Field>::iterator field_at(std::vector<Field>& fields, std::size_t offset);

// Unknown keys are ignored.
class StructShape final : public Shape {
 public:
  // `type`: as typeid names it.
  StructShape(const char* type, std::vector<Field> fields);
  boost::json::value write(const void* from) const override;
  Reading read(const boost::json::value& from, void* to, const Limits& limits) const override;
  boost::json::object schema(boost::json::object& definitions) const override;

  Reading read_keys(const boost::json::object& from, void* to) const;
  [[nodiscard]] const std::vector<Field>& fields() const { return fields_; }
  [[nodiscard]] const std::string& key_at(std::size_t offset) const;

 private:
  const char* type_;
  std::vector<Field> fields_;
};

}  // namespace wardom::mapping
