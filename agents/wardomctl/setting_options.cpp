#include "agents/wardomctl/setting_options.hpp"

#include <boost/json/array.hpp>
#include <string>
#include <vector>

#include "libha/api/policy/guest_settings.hpp"

namespace wardom::ctl {
namespace {

void add_setting_option(CLI::App& command, const api::GuestSetting& setting,
                        boost::json::object& given) {
  using Kind = api::ValueForm::Kind;
  using Words = std::vector<std::string>;
  const auto& form = setting.form;
  const auto put = [&given, key = setting.key](const auto& value) { given[key] = value; };
  if (form.is_list()) {
    const auto put_list = [put](const Words& words) {
      put(words == Words{"none"} ? boost::json::array()
                                 : boost::json::array(words.begin(), words.end()));
    };
    command
        .add_option_function<Words>(setting.option, put_list,
                                    setting.help + std::string("; replaces the list, or none"))
        ->delimiter(',')
        ->allow_extra_args(false);
  } else if (form.kind == Kind::number) {
    command.add_option_function<int>(setting.option, put, setting.help)
        ->check(CLI::Range(form.least, form.most));
  } else if (form.kind == Kind::flag && setting.option.contains('!')) {
    command
        .add_flag_function(
            setting.option, [put](std::int64_t given_as) { put(given_as > 0); }, setting.help)
        ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  } else if (form.kind == Kind::flag) {
    command
        .add_option_function<std::string>(
            setting.option, [put](const std::string& word) { put(word == "yes"); }, setting.help)
        ->check(CLI::IsMember({"yes", "no"}));
  } else {
    const auto put_word = [put](const std::string& word) {
      if (!word.empty()) put(word);
    };
    auto* option = command.add_option_function<std::string>(setting.option, put_word, setting.help);
    if (form.kind == Kind::choice) option->check(CLI::IsMember(form.choices));
  }
}

}  // namespace

void add_setting_options(CLI::App& command, boost::json::object& given) {
  for (const auto& setting : api::guest_settings()) add_setting_option(command, setting, given);
}

}  // namespace wardom::ctl
