// What is wrong with the power devices of wardom.toml, as far as this machine can tell without
// asking a device. Any thread.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/config/setting_error.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::fence_agent {

// Holds each device against its agent's metadata, for which it runs each agent once.
// with_secrets: their files are read too.
std::vector<ConfigProblem> check_devices(const Config& config, bool with_secrets);
// The same with the secrets of each device of which no file is skipped.
std::vector<SettingError> check_devices(
    const Config& config, const std::function<bool(const std::filesystem::path&)>& skips);
// The same for the devices of one set, without their secrets.
std::vector<ConfigProblem> check_devices(const Config& config, const OutletSet& set);

// One for each set of that host that nobody has confirmed.
std::vector<core::Problem> unconfirmed_outlets(const HostConfig& host);

}  // namespace wardom::fence_agent
