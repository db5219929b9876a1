// A reply as the printers read it. Whatever it lacks prints as "-", never as a made-up value, and a
// later release's word prints as it is. Code that decides uses control::call(), which is strict.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <vector>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/result_fields.hpp"
#include "libha/api/guest_state_text.hpp"

namespace wardom::ctl {

// JSON that should be a `T`, and must outlive this: `status[&api::Status::decider].text()`.
template <class T>
class Partial {
 public:
  Partial(const boost::json::value& json) : json_(&json) {}

  // False: missing or null.
  explicit operator bool() const { return !json_->is_null(); }
  [[nodiscard]] const boost::json::value& json() const { return *json_; }
  // nullopt also where it is of another type.
  [[nodiscard]] std::optional<T> value() const {
    return mapping::if_read(mapping::read<T>(*json_));
  }
  [[nodiscard]] bool is(const T& wanted) const { return value() == wanted; }
  // Fit for a terminal. `none`: where it is missing, null or empty.
  [[nodiscard]] std::string text(const char* none = "-") const { return scalar(*json_, none); }

  template <class Value, class Struct>
  Partial<Value> operator[](Value Struct::* member) const {
    return at(member);
  }
  template <class Value, class Struct>
  Partial<Value> operator[](std::optional<Value> Struct::* member) const {
    return at(member);
  }

  // Of a list; empty where it is none.
  [[nodiscard]] auto items() const {
    using Items = std::vector<Partial<typename T::value_type>>;
    const auto* list = json_->if_array();
    return list == nullptr ? Items() : Items(list->begin(), list->end());
  }

 private:
  template <class Value, class Struct>
  [[nodiscard]] const boost::json::value& at(Value Struct::* member) const {
    static_assert(std::derived_from<T, Struct>);
    static const boost::json::value kNull;
    const auto* object = json_->if_object();
    if (object == nullptr) return kNull;
    const auto* found = object->find(mapping::key_of(member));
    return found == object->end() ? kNull : found->value();
  }

  const boost::json::value* json_;
};

// Of any guest that has `state` and `condition`. A later release's state prints as it is.
template <class Guest>
TextCell guest_state_cell(Partial<Guest> guest) {
  const auto state = guest[&Guest::state].value();
  return state_cell(state ? api::plain_state(*state, guest[&Guest::condition].value())
                          : guest[&Guest::state].text());
}

// Asks, and shows the answer without a check of its type: `print` takes a Partial, or any JSON.
template <class Command>
int show_view(const std::string& socket, bool as_json, const typename Command::Request& request,
              const Printer& print) {
  return show_answer(ask(socket, api::request_of<Command>(request), kAskPatience), as_json, print);
}

}  // namespace wardom::ctl
