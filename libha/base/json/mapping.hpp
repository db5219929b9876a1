// JSON to and from structs and enums that Boost.Describe describes, and their JSON Schema.
//
// A member's name is its key, and an enumerator's name, with dashes, its word; a trailing
// underscore is dropped. An empty std::optional is null. Unknown keys are ignored, and a missing
// one is an error. A struct changes that by a function beside it, `void json_keys(Keys<Struct>&)`.
#pragma once

#include <algorithm>
#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/describe/enumerators.hpp>
#include <boost/describe/members.hpp>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <concepts>
#include <map>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <variant>

#include "libha/base/json/shapes.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::mapping {

template <class T>
const Shape& shape_of();

// Specialised for a type that is written as another one, `As`: by `static As to(const T&)` and
// `static std::optional<T> from(const As&)`, with `kMustBe` for a value that this refuses.
template <class T>
struct WrittenAs {};

template <class Enum>
struct Enumerators {
  std::vector<Enum> values;
  std::vector<std::string> words;
};

template <class Enum>
const Enumerators<Enum>& enumerators() {
  static const auto all = []<template <class...> class List, class... One>(List<One...>) {
    return Enumerators<Enum>{{One::value...}, {spelling_of(One::name, true)...}};
  }(boost::describe::describe_enumerators<Enum>{});
  return all;
}

template <class Enum>
const std::string& word_of(Enum value) {
  const auto& all = enumerators<Enum>();
  return all.words.at(std::ranges::find(all.values, value) - all.values.begin());
}

template <class Enum>
std::optional<Enum> from_word(std::string_view word) {
  const auto& all = enumerators<Enum>();
  const auto found = std::ranges::find(all.words, word);
  if (found == all.words.end()) return std::nullopt;
  return all.values[found - all.words.begin()];
}

// The keys of one struct, in the order of its description.
template <class Struct>
class Keys {
 public:
  Keys() {
    using namespace boost::describe;
    [this]<template <class...> class List, class... Member>(List<Member...>) {
      (this->add(Member::name, defaults_.*Member::pointer), ...);
    }(describe_members < Struct, mod_public | mod_inherited > {});
  }

  // See Presence. Without members: all of them.
  template <class... Member>
  Keys& may_lack(Member... members) {
    return set(Presence::may_lack, members...);
  }
  template <class... Member>
  Keys& omit_default(Member... members) {
    return set(Presence::omit_default, members...);
  }
  template <class... Member>
  Keys& null_if_default(Member... members) {
    return set(Presence::null_if_default, members...);
  }
  template <class... Member>
  Keys& require(Member... members) {
    return set(Presence::required, members...);
  }

  // For what is stored, where a later release's word must not cost the record: a wrong value of a
  // key that is not required counts as a missing one.
  Keys& tolerate_wrong_values() {
    for (auto& field : fields_) field.tolerant = true;
    return *this;
  }

  template <class... Member>
  Keys& limit(Limits limits, Member... members) {
    ((find(members)->limits = limits), ...);
    return *this;
  }

  template <class Member>
  Keys& rename(Member member, const char* key) {
    find(member)->key = key;
    return *this;
  }

  // Adds a key that is only written: before that member's, or last.
  template <class Member, class Make>
  Keys& derive_before(Member member, const char* key, Make make) {
    fields_.insert(find(member), derived(key, make));
    return *this;
  }
  template <class Make>
  Keys& derive(const char* key, Make make) {
    fields_.push_back(derived(key, make));
    return *this;
  }

  // Puts the keys of a member that is a struct in its place. Call it last.
  template <class Inner>
  Keys& flatten(Inner Struct::* member) {
    auto inner = static_cast<const StructShape&>(shape_of<Inner>()).fields();
    for (auto& field : inner) field.offset += offset_of(defaults_.*member);
    fields_.insert(fields_.erase(find(member)), inner.begin(), inner.end());
    return *this;
  }

  // The same for keys that stand or lack together. They are read if the first is there.
  template <class Inner>
  Keys& flatten(std::optional<Inner> Struct::* member) {
    find(member)->group = &static_cast<const StructShape&>(shape_of<Inner>());
    return *this;
  }

  std::vector<Field> take() { return std::move(fields_); }

 private:
  template <class Make>
  static Field derived(const char* key, Make make) {
    const auto& shape = shape_of<std::decay_t<std::invoke_result_t<Make, const Struct&>>>();
    const auto write = [make, &shape](const void* from) {
      const auto value = make(*static_cast<const Struct*>(from));
      return shape.write(&value);
    };
    return {.key = key, .shape = &shape, .derive = write};
  }

  template <class Value>
  [[nodiscard]] std::size_t offset_of(const Value& member) const {
    return reinterpret_cast<const char*>(&member) - reinterpret_cast<const char*>(&defaults_);
  }

  template <class Value>
  void add(const char* name, const Value& member) {
    add_field(fields_, name, offset_of(member), shape_of<Value>(), &member);
  }

  template <class Member>
  std::vector<Field>::iterator find(Member member) {
    return field_at(fields_, offset_of(defaults_.*member));
  }

  template <class... Member>
  Keys& set(Presence presence, Member... members) {
    if constexpr (sizeof...(members) == 0)
      for (auto& field : fields_) field.presence = presence;
    ((find(members)->presence = presence), ...);
    return *this;
  }

  const Struct defaults_{};
  std::vector<Field> fields_;
};

namespace detail {

// Gives the shapes below their type.
template <class T, class Self>
class TypedShape : public Shape {
 public:
  boost::json::value write(const void* from) const final {
    return Self::write_value(*static_cast<const T*>(from));
  }
  Reading read(const boost::json::value& from, void* to, const Limits& limits) const final {
    return Self::read_value(from, *static_cast<T*>(to), limits);
  }
  boost::json::object schema(boost::json::object& definitions) const final {
    return Self::schema_with(definitions);
  }

 private:
  friend Self;
  TypedShape() = default;
};

template <class T>
struct ShapeFor;

// An enum without a description is its number.
template <class T>
  requires(std::is_integral_v<T> ||
           (std::is_enum_v<T> && !boost::describe::has_describe_enumerators<T>::value))
struct ShapeFor<T> final : TypedShape<T, ShapeFor<T>> {
  using Number = typename std::conditional_t<std::is_enum_v<T>, std::underlying_type<T>,
                                             std::type_identity<T>>::type;
  static boost::json::value write_value(T from) {
    const auto number = static_cast<Number>(from);
    if (std::in_range<std::int64_t>(number)) return static_cast<std::int64_t>(number);
    return static_cast<std::uint64_t>(number);
  }
  static Reading read_value(const boost::json::value& from, T& to, const Limits& limits) {
    using Range = std::numeric_limits<Number>;
    constexpr Limits kOfType{
        Range::min(), Range::digits < 64 ? static_cast<std::int64_t>(Range::max()) : Limits{}.most};
    if (Range::digits == 64 && limits.most == Limits{}.most && from.is_uint64()) {
      to = static_cast<T>(from.get_uint64());
      return {};
    }
    std::int64_t number = 0;
    auto fault = read_whole(from, kOfType, limits, number);
    if (!fault) to = static_cast<T>(number);
    return fault;
  }
  static boost::json::object schema_with(boost::json::object& /*definitions*/) {
    return schema_of_type("integer");
  }
};

template <class T>
  requires boost::describe::has_describe_enumerators<T>::value
struct ShapeFor<T> final : TypedShape<T, ShapeFor<T>> {
  static boost::json::value write_value(T from) { return text_shape().write(&word_of(from)); }
  static Reading read_value(const boost::json::value& from, T& to, const Limits& /*limits*/) {
    std::size_t index = 0;
    auto fault = read_word(from, enumerators<T>().words, index);
    if (!fault) to = enumerators<T>().values[index];
    return fault;
  }
  static boost::json::object schema_with(boost::json::object& /*definitions*/) {
    return schema_of_words(enumerators<T>().words);
  }
};

template <class T>
  requires requires { typename WrittenAs<T>::As; }
struct ShapeFor<T> final : TypedShape<T, ShapeFor<T>> {
  using As = typename WrittenAs<T>::As;
  static boost::json::value write_value(const T& from) {
    const As written = WrittenAs<T>::to(from);
    return shape_of<As>().write(&written);
  }
  static Reading read_value(const boost::json::value& from, T& to, const Limits& limits) {
    As written{};
    if (auto fault = shape_of<As>().read(from, &written, limits)) return fault;
    auto value = WrittenAs<T>::from(written);
    if (!value) return Fault{WrittenAs<T>::kMustBe};
    to = std::move(*value);
    return {};
  }
  static boost::json::object schema_with(boost::json::object& definitions) {
    return shape_of<As>().schema(definitions);
  }
};

template <class T>
struct ShapeFor<std::optional<T>> final : TypedShape<std::optional<T>, ShapeFor<std::optional<T>>> {
  static boost::json::value write_value(const std::optional<T>& from) {
    return from ? shape_of<T>().write(&*from) : boost::json::value();
  }
  static Reading read_value(const boost::json::value& from, std::optional<T>& to,
                            const Limits& limits) {
    auto fault = from.is_null() ? Reading{} : shape_of<T>().read(from, &to.emplace(), limits);
    if (from.is_null() || fault) to.reset();
    return fault;
  }
  static boost::json::object schema_with(boost::json::object& definitions) {
    return or_null(shape_of<T>().schema(definitions));
  }
};

template <class T>
struct ShapeFor<std::vector<T>> final : TypedShape<std::vector<T>, ShapeFor<std::vector<T>>> {
  static boost::json::value write_value(const std::vector<T>& from) {
    boost::json::array list;
    list.reserve(from.size());
    for (const auto& item : from) list.push_back(shape_of<T>().write(&item));
    return list;
  }
  static Reading read_value(const boost::json::value& from, std::vector<T>& to,
                            const Limits& limits) {
    if (!from.is_array()) return Fault{"must be a list"};
    to.clear();
    for (const auto& item : from.get_array())
      if (auto fault = shape_of<T>().read(item, &to.emplace_back(), limits)) {
        to.pop_back();
        return inside(std::move(*fault), to.size());
      }
    return {};
  }
  static boost::json::object schema_with(boost::json::object& definitions) {
    return schema_of_list(shape_of<T>().schema(definitions));
  }
};

template <class T>
struct ShapeFor<std::map<std::string, T>> final
    : TypedShape<std::map<std::string, T>, ShapeFor<std::map<std::string, T>>> {
  static boost::json::value write_value(const std::map<std::string, T>& from) {
    boost::json::object object;
    for (const auto& [key, item] : from) object[key] = shape_of<T>().write(&item);
    return object;
  }
  static Reading read_value(const boost::json::value& from, std::map<std::string, T>& to,
                            const Limits& limits) {
    if (!from.is_object()) return Fault{"must be an object"};
    to.clear();
    for (const auto& item : from.get_object())
      if (auto fault = shape_of<T>().read(item.value(), &to[std::string(item.key())], limits))
        return inside(std::move(*fault), item.key());
    return {};
  }
  static boost::json::object schema_with(boost::json::object& definitions) {
    return schema_of_map(shape_of<T>().schema(definitions));
  }
};

// Read as the first alternative that fits; the fault is that of the last.
template <class... T>
struct ShapeFor<std::variant<T...>> final
    : TypedShape<std::variant<T...>, ShapeFor<std::variant<T...>>> {
  static boost::json::value write_value(const std::variant<T...>& from) {
    return std::visit([]<class One>(const One& one) { return shape_of<One>().write(&one); }, from);
  }
  static Reading read_value(const boost::json::value& from, std::variant<T...>& to,
                            const Limits& limits) {
    Reading fault;
    (void)((fault = shape_of<T>().read(from, &to.template emplace<T>(), limits)) && ...);
    return fault;
  }
  static boost::json::object schema_with(boost::json::object& definitions) {
    return any_of({shape_of<T>().schema(definitions)...});
  }
};

template <class Struct>
std::vector<Field> fields_of() {
  Keys<Struct> keys;
  if constexpr (requires { json_keys(keys); }) json_keys(keys);
  return keys.take();
}

}  // namespace detail

template <class T>
const Shape& shape_of() {
  if constexpr (std::is_same_v<T, bool>) {
    return flag_shape();
  } else if constexpr (std::is_same_v<T, double>) {
    return real_shape();
  } else if constexpr (std::is_same_v<T, std::string>) {
    return text_shape();
  } else if constexpr (std::is_same_v<T, boost::json::object>) {
    return free_shape();
  } else if constexpr (std::is_same_v<T, boost::json::value>) {
    return any_shape();
  } else if constexpr (boost::describe::has_describe_members<T>::value) {
    static const StructShape shape(typeid(T).name(), detail::fields_of<T>());
    return shape;
  } else {
    static const auto shape = detail::ShapeFor<T>();
    return shape;
  }
}

template <class Struct>
  requires boost::describe::has_describe_members<Struct>::value
const StructShape& struct_shape_of() {
  return static_cast<const StructShape&>(shape_of<Struct>());
}

template <class Struct, class Value>
const std::string& key_of(Value Struct::* member) {
  static const Struct kSample{};
  return struct_shape_of<Struct>().key_at(reinterpret_cast<const char*>(&(kSample.*member)) -
                                          reinterpret_cast<const char*>(&kSample));
}

template <class T>
boost::json::value write(const T& value) {
  return shape_of<T>().write(&value);
}

template <class Struct>
boost::json::object write_object(const Struct& value) {
  return std::move(write(value).as_object());
}

// `object` with the keys of `value`. Its other keys stay, as those of a later release must where a
// request or reply is passed on.
template <class Struct>
boost::json::object overlaid(boost::json::object object, const Struct& value) {
  for (auto& field : write_object(value)) object[field.key()] = std::move(field.value());
  return object;
}

// What `from` may lack, and lacks, stays as `value` has it. Error: names the key that is wrong.
template <class T>
Result<T> read(const boost::json::value& from, T value = {}) {
  if (const auto fault = shape_of<T>().read(from, &value, {})) return failure(to_text(*fault));
  return boost::outcome_v2::success(std::move(value));
}

// The same without copying the object into a value.
template <class Struct, std::same_as<boost::json::object> Object>
  requires boost::describe::has_describe_members<Struct>::value
Result<Struct> read(const Object& from, Struct value = {}) {
  if (const auto fault = struct_shape_of<Struct>().read_keys(from, &value))
    return failure(to_text(*fault));
  return boost::outcome_v2::success(std::move(value));
}

template <class T>
Result<T> parse(std::string_view text) {
  boost::system::error_code error;
  const auto value = boost::json::parse(text, error);
  if (error) return failure("it is no JSON");
  return read<T>(value);
}

template <class T>
std::optional<T> if_read(Result<T> result) {
  return result ? std::optional(std::move(result).value()) : std::nullopt;
}

}  // namespace wardom::mapping
