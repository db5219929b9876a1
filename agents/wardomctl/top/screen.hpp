// The terminal of `wardomctl top`: what the keys have chosen, and the part of a picture that fits.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>

#include "agents/wardomctl/top/picture.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::ctl::top {

class Screen {
 public:
  // Takes over the terminal until it is destroyed. Error: its type is unknown, or cannot do this.
  static Result<std::unique_ptr<Screen>> open();
  ~Screen();
  Screen(const Screen&) = delete;
  Screen(Screen&&) = delete;
  Screen& operator=(const Screen&) = delete;
  Screen& operator=(Screen&&) = delete;

  static std::size_t columns();
  const Choice& choice() const { return choice_; }
  bool closed() const { return closed_; }

  void show(const Picture& picture);
  // Whether a key or a new size of the window came within that time.
  bool take_key(std::chrono::milliseconds timeout);

 private:
  Screen() = default;
  void edit_filter(bool special, unsigned key);
  void take_special(unsigned key);
  void take_letter(unsigned key);
  TextLine footer(std::size_t shown, std::size_t all) const;

  Choice choice_;
  std::ptrdiff_t first_line_{0};
  std::ptrdiff_t page_lines_{1};
  bool edits_filter_{false};
  bool closed_{false};
};

}  // namespace wardom::ctl::top
