#include "agents/wardomctl/top/screen.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <boost/locale/encoding_utf.hpp>
#include <clocale>
#include <cstdio>
#include <cwchar>
#include <iterator>
#include <limits>
#include <string>

#include "libha/core/base/utf8.hpp"

// The last, and without its macros: they have names such as `erase` and `move`.
#define NCURSES_NOMACROS
#include <curses.h>

namespace wardom::ctl::top {
namespace {

constexpr unsigned kEscape = 27;
constexpr unsigned kDelete = 127;
constexpr int kEscapeDelayMs = 25;
constexpr std::size_t kMaxFilterBytes = 64;

attr_t attribute(Colour colour) {
  if (!stdout_takes_colours()) return A_NORMAL;
  const auto pair = [](int number) { return static_cast<attr_t>(COLOR_PAIR(number)); };
  switch (colour) {
    case Colour::none:
      return A_NORMAL;
    case Colour::good:
      return pair(COLOR_GREEN);
    case Colour::warning:
      return pair(COLOR_YELLOW);
    case Colour::bad:
      return pair(COLOR_RED) | A_BOLD;
    case Colour::faint:
      return A_DIM;
    case Colour::strong:
      return A_BOLD;
  }
  return A_NORMAL;
}

// Cut at the window's edge. What the locale cannot show is "?".
void put(int row, const TextLine& line) {
  ::move(row, 0);
  int room = COLS;
  for (const auto& cell : line) {
    std::wstring fits;
    for (const wchar_t character : boost::locale::conv::utf_to_utf<wchar_t>(cell.text)) {
      const int width = ::wcwidth(character);
      room -= width < 0 ? 1 : width;
      if (room < 0) break;
      fits += width < 0 ? L'?' : character;
    }
    ::attrset(static_cast<int>(attribute(cell.colour)));
    ::addwstr(fits.c_str());
  }
}

bool hung_up() {
  pollfd terminal{STDIN_FILENO, 0, 0};
  return ::poll(&terminal, 1, 0) > 0;
}

}  // namespace

Result<std::unique_ptr<Screen>> Screen::open() {
  static_cast<void>(std::setlocale(LC_CTYPE, ""));  // NOLINT(concurrency-mt-unsafe): no thread yet
  const bool known = ::newterm(nullptr, stdout, stdin) != nullptr;
  if (!known || ::tigetstr("cup") == nullptr) {
    if (known) ::endwin();
    return failure(
        "top: the terminal that TERM names is unknown or cannot place the cursor; set TERM=xterm, "
        "or use --once");
  }
  ::cbreak();
  ::noecho();
  ::keypad(stdscr, true);
  ::curs_set(0);
  ::set_escdelay(kEscapeDelayMs);
  if (stdout_takes_colours() && ::has_colors()) {
    ::start_color();
    ::use_default_colors();
    for (const int colour : {COLOR_RED, COLOR_GREEN, COLOR_YELLOW})
      ::init_pair(static_cast<short>(colour), static_cast<short>(colour), -1);
  }
  return std::unique_ptr<Screen>(new Screen);
}

Screen::~Screen() { ::endwin(); }

std::size_t Screen::columns() { return static_cast<std::size_t>(COLS); }

void Screen::show(const Picture& picture) {
  const auto all = std::ssize(picture.body);
  page_lines_ = std::max<std::ptrdiff_t>(1, LINES - 1 - std::ssize(picture.head));
  first_line_ = std::clamp<std::ptrdiff_t>(first_line_, 0, all - std::min(all, page_lines_));
  const auto end = std::min(all, first_line_ + page_lines_);
  ::erase();
  int row = 0;
  for (const auto& line : picture.head) put(row++, line);
  for (auto at = first_line_; at < end; ++at)
    put(row++, picture.body[static_cast<std::size_t>(at)]);
  put(LINES - 1, footer(static_cast<std::size_t>(end), picture.body.size()));
  ::refresh();
}

TextLine Screen::footer(std::size_t shown, std::size_t all) const {
  if (edits_filter_)
    return {{"filter: " + choice_.filter + "_", Colour::strong},
            {"  Enter keeps it, Esc drops it", Colour::faint}};
  TextLine line;
  if (!choice_.filter.empty())
    line.push_back({"only \"" + choice_.filter + "\"  ", Colour::strong});
  if (shown < all) line.push_back({std::to_string(all - shown) + " more  ", Colour::strong});
  line.push_back({std::string("q quit  a all  h hosts  g guests  p problems  / filter  s by ") +
                      (choice_.by_load ? "state" : "load"),
                  Colour::faint});
  return line;
}

bool Screen::take_key(std::chrono::milliseconds timeout) {
  ::timeout(static_cast<int>(timeout.count()));
  wint_t key = 0;
  const int kind = ::get_wch(&key);
  if (kind == ERR) {
    closed_ = hung_up();
    return false;
  }
  if (edits_filter_)
    edit_filter(kind == KEY_CODE_YES, key);
  else if (kind == KEY_CODE_YES)
    take_special(key);
  else
    take_letter(key);
  return true;
}

void Screen::edit_filter(bool special, unsigned key) {
  auto& filter = choice_.filter;
  first_line_ = 0;
  if (special ? key == KEY_BACKSPACE : key == kDelete || key == '\b') {
    if (!filter.empty()) filter.resize(first_bytes(filter, filter.size() - 1).size());
  } else if (special ? key == KEY_ENTER : key == '\n' || key == kEscape) {
    if (key == kEscape) filter.clear();
    edits_filter_ = false;
  } else if (!special && key >= ' ' && filter.size() < kMaxFilterBytes) {
    filter += printable(
        boost::locale::conv::utf_to_utf<char>(std::wstring(1, static_cast<wchar_t>(key))));
  }
}

void Screen::take_special(unsigned key) {
  if (key == KEY_UP) --first_line_;
  if (key == KEY_DOWN) ++first_line_;
  if (key == KEY_PPAGE) first_line_ -= page_lines_;
  if (key == KEY_NPAGE) first_line_ += page_lines_;
  if (key == KEY_HOME) first_line_ = 0;
  if (key == KEY_END) first_line_ = std::numeric_limits<int>::max();
}

void Screen::take_letter(unsigned key) {
  const auto turn_to = [this](Page page) {
    choice_.page = page;
    first_line_ = 0;
  };
  if (key == 'a') turn_to(Page::all);
  if (key == 'h') turn_to(Page::hosts);
  if (key == 'g') turn_to(Page::guests);
  if (key == 'p') turn_to(Page::problems);
  if (key == 's') choice_.by_load = !choice_.by_load;
  if (key == ' ') first_line_ += page_lines_;
  if (key == '/') edits_filter_ = true;
  if (key == kEscape) choice_.filter.clear();
  if (key == 'q') closed_ = true;
}

}  // namespace wardom::ctl::top
