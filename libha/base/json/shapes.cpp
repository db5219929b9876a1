#include "libha/base/json/shapes.hpp"

#include <algorithm>
#include <boost/algorithm/string/erase.hpp>
#include <boost/core/demangle.hpp>
#include <boost/json.hpp>
#include <cctype>
#include <stdexcept>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/base/check.hpp"

namespace wardom::mapping {
namespace {

namespace json = boost::json;

class FlagShape final : public Shape {
 public:
  json::value write(const void* from) const override { return *static_cast<const bool*>(from); }
  Reading read(const json::value& from, void* to, const Limits& /*limits*/) const override {
    if (!from.is_bool()) return Fault{"must be true or false"};
    *static_cast<bool*>(to) = from.get_bool();
    return {};
  }
  json::object schema(json::object& /*definitions*/) const override {
    return schema_of_type("boolean");
  }
};

class RealShape final : public Shape {
 public:
  json::value write(const void* from) const override { return *static_cast<const double*>(from); }
  Reading read(const json::value& from, void* to, const Limits& /*limits*/) const override {
    if (!from.is_number()) return Fault{"must be a number"};
    *static_cast<double*>(to) = from.to_number<double>();
    return {};
  }
  json::object schema(json::object& /*definitions*/) const override {
    return schema_of_type("number");
  }
};

class TextShape final : public Shape {
 public:
  json::value write(const void* from) const override {
    return json::value(std::string_view(*static_cast<const std::string*>(from)));
  }
  Reading read(const json::value& from, void* to, const Limits& limits) const override {
    const auto* text = from.if_string();
    if (text == nullptr || std::cmp_greater(text->size(), limits.most))
      return Fault{limits.most == Limits{}.most
                       ? "must be a text"
                       : "must be a text of at most " + std::to_string(limits.most) + " bytes"};
    static_cast<std::string*>(to)->assign(text->data(), text->size());
    return {};
  }
  json::object schema(json::object& /*definitions*/) const override {
    return schema_of_type("string");
  }
};

class FreeShape final : public Shape {
 public:
  json::value write(const void* from) const override {
    return *static_cast<const json::object*>(from);
  }
  Reading read(const json::value& from, void* to, const Limits& /*limits*/) const override {
    if (!from.is_object()) return Fault{"must be an object"};
    *static_cast<json::object*>(to) = from.get_object();
    return {};
  }
  json::object schema(json::object& /*definitions*/) const override {
    return schema_of_type("object");
  }
};

class AnyShape final : public Shape {
 public:
  json::value write(const void* from) const override {
    return *static_cast<const json::value*>(from);
  }
  Reading read(const json::value& from, void* to, const Limits& /*limits*/) const override {
    *static_cast<json::value*>(to) = from;
    return {};
  }
  json::object schema(json::object& /*definitions*/) const override { return {}; }
};

template <class Fields>
auto member_at(Fields& fields, std::size_t offset) {
  const auto found = std::ranges::find_if(
      fields, [&](const Field& field) { return field.offset == offset && !field.derive; });
  WARDOM_CHECK(found != fields.end());
  return found;
}

std::string definition_name(const char* type) {
  auto full = boost::core::demangle(type);
  for (const auto* part : {"wardom::", "api::", "ctl::", "(anonymous namespace)::"})
    boost::erase_all(full, part);
  std::string name;
  bool starts_word = true;
  for (const unsigned char letter : full) {
    if (std::isalnum(letter) != 0)
      name += static_cast<char>(starts_word ? std::toupper(letter) : letter);
    starts_word = std::isalnum(letter) == 0;
  }
  return name;
}

void add_properties(const StructShape& shape, json::object& properties, json::object& definitions) {
  for (const auto& field : shape.fields()) {
    if (field.group != nullptr) {
      add_properties(*field.group, properties, definitions);
      continue;
    }
    auto one = field.shape->schema(definitions);
    properties[field.key] =
        field.presence == Presence::null_if_default ? or_null(std::move(one)) : std::move(one);
  }
}

Reading read_group(const Field& field, const json::object& from, void* to) {
  if (!from.contains(field.group->fields().front().key)) return {};
  auto fault = field.shape->read(from, static_cast<char*>(to) + field.offset, {});
  return field.tolerant ? Reading{} : fault;
}

Reading read_field(const Field& field, const json::object& from, void* to) {
  const auto* value = from.if_contains(field.key);
  const bool required = field.presence == Presence::required;
  if (!required && (value == nullptr || value->is_null())) return {};
  if (value == nullptr) return Fault{"is missing"};
  auto fault = field.shape->read(*value, static_cast<char*>(to) + field.offset, field.limits);
  return field.tolerant && !required ? Reading{} : fault;
}

}  // namespace

std::string to_text(const Fault& fault) {
  if (fault.where.empty()) return "it " + fault.what;
  return '"' + fault.where.substr(fault.where.front() == '.' ? 1 : 0) + "\" " + fault.what;
}

Fault inside(Fault fault, std::size_t index) {
  fault.where.insert(0, "[" + std::to_string(index) + "]");
  return fault;
}

Fault inside(Fault fault, std::string_view key) {
  fault.where.insert(0, "." + std::string(key));
  return fault;
}

const Shape& flag_shape() {
  static const FlagShape shape;
  return shape;
}

const Shape& real_shape() {
  static const RealShape shape;
  return shape;
}

const Shape& text_shape() {
  static const TextShape shape;
  return shape;
}

const Shape& free_shape() {
  static const FreeShape shape;
  return shape;
}

const Shape& any_shape() {
  static const AnyShape shape;
  return shape;
}

json::object schema_of_type(const char* type) {
  json::object schema;
  schema["type"] = type;
  return schema;
}

json::object schema_of_list(json::object item) {
  auto schema = schema_of_type("array");
  schema["items"] = std::move(item);
  return schema;
}

json::object schema_of_map(json::object item) {
  auto schema = schema_of_type("object");
  schema["additionalProperties"] = std::move(item);
  return schema;
}

json::object any_of(const std::vector<json::object>& schemas) {
  if (schemas.size() == 1) return schemas.front();
  json::object result;
  result["anyOf"] = json::array(schemas.begin(), schemas.end());
  return result;
}

json::object or_null(json::object schema) {
  return any_of({std::move(schema), schema_of_type("null")});
}

Reading read_whole(const json::value& from, const Limits& of_type, const Limits& limits,
                   std::int64_t& to) {
  const auto least = std::max(of_type.least, limits.least);
  const auto most = std::min(of_type.most, limits.most);
  boost::system::error_code error;
  to = from.to_number<std::int64_t>(error);
  if (!error && to >= least && to <= most) return {};
  if (least == Limits{}.least) return Fault{"must be a whole number"};
  return Fault{"must be a whole number from " + std::to_string(least) + " to " +
               std::to_string(most)};
}

Reading read_word(const json::value& from, std::span<const std::string> words, std::size_t& index) {
  if (const auto* text = from.if_string())
    for (index = 0; index < words.size(); ++index)
      if (words[index] == std::string_view(*text)) return {};
  return Fault{"must be " + alternatives(words, "\"")};
}

json::object schema_of_words(std::span<const std::string> words) {
  json::object schema;
  schema["enum"] = json::array(words.begin(), words.end());
  return schema;
}

std::string spelling_of(std::string_view identifier, bool dashed) {
  if (identifier.ends_with('_')) identifier.remove_suffix(1);
  std::string spelling(identifier);
  if (dashed) std::ranges::replace(spelling, '_', '-');
  return spelling;
}

void add_field(std::vector<Field>& fields, const char* name, std::size_t offset, const Shape& shape,
               const void* default_value) {
  auto& field = fields.emplace_back();
  field.key = spelling_of(name, false);
  field.offset = offset;
  field.shape = &shape;
  field.default_value = shape.write(default_value);
}

std::vector<Field>::iterator field_at(std::vector<Field>& fields, std::size_t offset) {
  return member_at(fields, offset);
}

StructShape::StructShape(const char* type, std::vector<Field> fields)
    : type_(type), fields_(std::move(fields)) {}

const std::string& StructShape::key_at(std::size_t offset) const {
  return member_at(fields_, offset)->key;
}

json::value StructShape::write(const void* from) const {
  json::object object(fields_.size());
  for (const auto& field : fields_) {
    const void* at = static_cast<const char*>(from) + field.offset;
    auto value = field.derive ? field.derive(at) : field.shape->write(at);
    if (field.group != nullptr) {
      if (const auto* keys = value.if_object())
        for (const auto& one : *keys) object.emplace(one.key(), one.value());
      continue;
    }
    if (field.presence == Presence::omit_default && value == field.default_value) continue;
    if (field.presence == Presence::null_if_default && value == field.default_value)
      value = nullptr;
    object.emplace(field.key, std::move(value));
  }
  return object;
}

Reading StructShape::read(const json::value& from, void* to, const Limits& /*limits*/) const {
  if (!from.is_object()) return Fault{"must be an object"};
  return read_keys(from.get_object(), to);
}

Reading StructShape::read_keys(const json::object& from, void* to) const {
  for (const auto& field : fields_) {
    if (field.group != nullptr) {
      if (auto fault = read_group(field, from, to)) return fault;
    } else if (auto fault = field.derive ? Reading{} : read_field(field, from, to)) {
      return inside(std::move(*fault), field.key);
    }
  }
  return {};
}

// As this release writes it: a key that only earlier ones lack is required.
json::object StructShape::schema(json::object& definitions) const {
  json::object properties;
  add_properties(*this, properties, definitions);
  json::array required;
  for (const auto& field : fields_)
    if (field.presence != Presence::omit_default && field.group == nullptr)
      required.emplace_back(field.key);
  auto whole = schema_of_type("object");
  whole["properties"] = std::move(properties);
  whole["required"] = std::move(required);
  const auto name = definition_name(type_);
  if (definitions.emplace(name, whole).first->value() != whole)
    throw std::logic_error("two types of the schema are called " + name);
  json::object reference;
  reference["$ref"] = "#/$defs/" + name;
  return reference;
}

}  // namespace wardom::mapping
