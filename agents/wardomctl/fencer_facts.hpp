// Pacemaker's fencing history among the facts of `wardomctl why HOST`. It is for people only:
// wardomd never sees it, so it cannot become a proof.
#pragma once

#include <boost/json.hpp>

namespace wardom::ctl {

// why: wardomd's answer. It stays as it is if it is about a guest, or where no fencer answers.
void add_fencer_facts(boost::json::value& why);

}  // namespace wardom::ctl
