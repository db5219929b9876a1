#include "libha/features/timeline/history/plain_words.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <string_view>
#include <utility>

namespace wardom::history {
namespace {

// `*` stands for one word, which takes the place of a `*` in the new text. In this order.
struct Rewording {
  std::string_view from;
  std::string_view to;
};

constexpr auto kRewordings = std::to_array<Rewording>({
    // Proofs.
    {"read off * times, no life sign since the first, slot silent",
     "read off * times, and the host has been silent on the network and on disk since"},
    {"its slot, read here without an increase for longer than D, shows that its lease has expired",
     "it has written no disk heartbeat for longer than its lease, so its guests have been killed "
     "or its watchdog has reset it"},
    {"the same machine runs as incarnation *, booted after the last sign of ",
     "the host has booted again; that ends its earlier boot, "},
    {"its own word, recorded there first: incarnation * holds no guest any more, and starts none",
     "the host itself reports that its guests are gone"},
    {"it was idle, and its slot has stood still for longer than D: it held no guest, and this "
     "incarnation starts none any more",
     "it had no protected guest, and has written no disk heartbeat for longer than its lease"},
    {"seen off, says ", "seen switched off by "},
    {"incarnation * was seen off", "boot * was seen switched off"},

    // What a proof waits for.
    {"power-off: two readings off since the last life sign",
     "proof by power-off needs two readings of off since the last sign of life"},
    {"power-off: a reading on within the poll period before the first missed sign",
     "no proof by power-off: its power was not read as on just before it fell silent"},
    {"power-off: no life sign seen before the silence, so the BMC's word cannot be weighed",
     "no proof by power-off: this host has never heard it, so it cannot trust its BMC"},
    {"; lease-expired: ", "; proof by lease: "},
    {"start after L_late ", "start, once its last writes must have landed, after another "},
    {"its slot silent for more than one heartbeat interval", "a missed disk heartbeat"},
    {"its slot publishes no lease that could expire", "it has no watchdog lease that could expire"},
    {"its slot stands still", "its disk heartbeat has stopped"},
    {"its slot lives and hears", "its disk heartbeat goes on, and says that it hears"},
    {"disk heartbeat lives, its wardomd does not", "disk heartbeat goes on, but wardomd is silent"},
    {"waiting for its slot to stay silent", "waiting to see that its disk heartbeat has stopped"},
    {"reading what others have decided", "first reading the other hosts' records"},
    {"a cell of the state volume cannot be relied upon",
     "a record on the state volume is in doubt"},
    {"it owns no guest: nothing waits for its death", "it has no protected guest to restart"},
    {"inquiry ended: ", "no longer suspected: "},

    // This host.
    {"its incarnation is released", "it gives them up to the other hosts"},
    {": that time does not count as anybody's silence", ""},
    {"no use of the state volume: ", "cannot use the state volume: "},
    {"owns the domain lock, version ", "has become the decider, in term "},

    // Guests.
    {", generation *: ", ": "},
    {"all claims read, the start is listed, libvirt starts it",
     "no other host claims it; libvirt starts it"},
    {" was yielded by ", " was given up by "},
    {", then yielded", ", and free to start again"},
    {"every guest of * is settled", "nothing is left to do for the guests of *"},
    {"settled but for ", "done, except for "},
    {": it starts anew", ": it is restarted"},
});

// Only for `why`: a stored recovery keeps the text that its release has shown.
constexpr auto kTermsOfWhy = std::to_array<Rewording>({
    {"this host's incarnation was declared dead", "this boot of the host was declared dead"},
    {"a verdict names this host's incarnation", "this boot of the host was declared dead"},
    {"this host's incarnation is released", "this host has given its guests up"},
    {"state volume ready, incarnation ", "state volume ready, boot "},
    {"lives on by the grants of others", "keeps its lease with the other hosts' consent"},
    {" on the grants of the others", " with the other hosts' consent"},
    {" claimed by ", " is taken over by "},
    {" claimed it, and was gone", " took it over, and was gone"},
    {" and was yielded, ", " and was handed over, "},
    {" has not yielded it", " has not handed it over"},
    {": yielded", ": given up"},
});

void reword(std::string& text, const Rewording& rule) {
  const auto star = std::min(rule.from.find('*'), rule.from.size());
  const auto head = rule.from.substr(0, star);
  const auto at = text.find(head);
  if (at == std::string::npos) return;
  auto end = at + head.size();
  std::string to(rule.to);
  if (star < rule.from.size()) {
    const auto tail = rule.from.substr(star + 1);
    const auto word_end = text.find(tail, end);
    if (word_end == std::string::npos || text.find(' ', end) < word_end) return;
    if (const auto place = to.find('*'); place != std::string::npos)
      to.replace(place, 1, text, end, word_end - end);
    end = word_end + tail.size();
  }
  text.replace(at, end - at, to);
}

// "(688 permille)" becomes "(69%)".
void reword_load(std::string& text) {
  constexpr std::string_view kHead = "CPU load (";
  constexpr std::string_view kUnit = " permille";
  const auto at = text.rfind(kHead);
  if (at == std::string::npos) return;
  const char* first = text.data() + at + kHead.size();
  unsigned permille = 0;
  const auto [end, error] = std::from_chars(first, text.data() + text.size(), permille);
  if (error != std::errc{} || !std::string_view(end).starts_with(kUnit)) return;
  text.replace(at + kHead.size(), static_cast<std::size_t>(end - first) + kUnit.size(),
               std::to_string((permille + 5) / 10) + "%");
}

}  // namespace

std::string in_plain_words(std::string text) {
  for (const auto& rule : kRewordings) reword(text, rule);
  reword_load(text);
  return text;
}

std::string without_internal_terms(std::string text) {
  text = in_plain_words(std::move(text));
  for (const auto& rule : kTermsOfWhy) reword(text, rule);
  return text;
}

}  // namespace wardom::history
