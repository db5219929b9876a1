#include "agents/wardomctl/what_if_command.hpp"

#include <algorithm>

#include "agents/wardomctl/command.hpp"

namespace wardom::ctl {
namespace {

std::string rejections_text(const api::Placement& guest) {
  std::string text;
  for (const auto& one : guest.rejected)
    text += (text.empty() ? "" : "; ") + one.host + " " + one.why;
  if (guest.more_rejected > 0) text += "; and " + std::to_string(guest.more_rejected) + " more";
  return printable(text);
}

std::string print_what_if(const api::WhatIf& foreseen, const Paint& paint) {
  std::string out;
  if (!foreseen.armed)
    out += paint(Colour::warning,
                 "the domain is disarmed: nothing is restarted before `wardomctl arm`") +
           "\n";
  for (const auto& name : foreseen.placed_by_pacemaker)
    out += "guest " + printable(name) + " is placed by Pacemaker\n";
  const auto unprotected = foreseen.unprotected.value_or(std::vector<api::GuestOnHost>{});
  for (const auto& guest : unprotected)
    out += paint(Colour::bad, printable("guest " + guest.name + " on " + guest.host +
                                        " is not protected, and would stay down")) +
           "\n";
  TextTable table({"GUEST", "FROM", "TO", "WHY", "NOT TO"});
  std::size_t unplaced = 0;
  std::vector<std::string> remedies;
  for (const auto& guest : foreseen.guests) {
    if (!guest.to) ++unplaced;
    if (!guest.do_.empty() && !std::ranges::contains(remedies, guest.do_))
      remedies.push_back(guest.do_);
    table.add({{printable(guest.name)},
               {printable(guest.from)},
               {printable(guest.to.value_or("nowhere")), guest.to ? Colour::none : Colour::bad},
               {printable(guest.why)},
               {guest.to ? rejections_text(guest) : ""}});
  }
  if (table.empty()) return out + "no guest that Wardom recovers is there\n";
  const auto total = std::to_string(foreseen.guests.size());
  const auto sum =
      unplaced == 0
          ? "all " + total + (unprotected.empty() ? "" : " protected guests") +
                " would find a place"
          : paint(Colour::bad, std::to_string(unplaced) + " of " + total + " would find no place");
  for (const auto& remedy : remedies)
    out += paint(Colour::strong, "do") + "  " + printable(remedy) + "\n";
  return sum + "\n" + out + "\n" + table.print(paint);
}

}  // namespace

int show_what_if(const std::string& socket, const std::vector<std::string>& hosts, bool as_json) {
  auto foreseen = call<api::AskWhatIf>(socket, {hosts}, kAskPatience);
  if (!foreseen.reply) return fail(foreseen.exit_code, foreseen.error);
  if (auto found = call<api::ListUnprotected>(socket, {}, kAskPatience).reply) {
    std::erase_if(found->running,
                  [&](const auto& guest) { return !std::ranges::contains(hosts, guest.host); });
    foreseen.reply->unprotected = found->running;
    foreseen.result.as_object()[mapping::key_of(&api::WhatIf::unprotected)] =
        mapping::write(found->running);
  }
  return show(foreseen, as_json, print_what_if);
}

}  // namespace wardom::ctl
