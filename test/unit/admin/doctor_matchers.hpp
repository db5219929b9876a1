// What the tests of the doctor's judgements share.
#pragma once

#include <catch2/catch.hpp>
#include <string>

#include "libha/admin/doctor/result.hpp"

namespace wardom::doctor {

// The outcome, then the summary or each finding, as one text to match against.
inline std::string told(const CheckResult& result) {
  std::string text = to_text(result.outcome());
  if (result.findings.empty()) return text + " " + result.summary;
  for (const auto& one : result.findings) {
    CHECK_FALSE(one.remedy.empty());
    text += " [" + one.where + "|" + one.what + "|" + one.remedy + "]";
  }
  return text;
}

inline auto is(const std::string& outcome, const std::string& words) {
  return Catch::Predicate<std::string>(
      [=](const std::string& text) {
        return text.starts_with(outcome) && text.find(words) != std::string::npos;
      },
      "is " + outcome + " with: " + words);
}

}  // namespace wardom::doctor
