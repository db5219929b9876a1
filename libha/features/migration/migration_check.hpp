// The check and the estimate before a live migration, on the guest's host. It changes nothing. The
// core's planner ranks the targets; this asks libvirt about the guest and about them, by threads of
// its own. All calls and answers are on the loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "libha/features/guests/needs/site.hpp"
#include "libha/features/migration/link_paces.hpp"
#include "libha/features/migration/migration_plan.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

class MigrationCheck {
 public:
  using Done = std::function<void(MigrationPlan)>;

  // Passes a control request to another host's wardomd.
  using AskHost = std::function<void(HostId, const boost::json::object&, const control::Answer&)>;
  using AskDomain = std::function<void(core::AskForArrival)>;

  // `pace_file`: keeps what migrations have shown of the links.
  MigrationCheck(boost::asio::io_context& io, SightSource sight, needs::Site site,
                 std::string pace_file, AskHost ask_host, AskDomain ask_domain);

  // Calls `done` once, perhaps before it returns. Without a dry run that takes some tens of
  // milliseconds, unless a libvirtd hangs.
  void plan(const MigrationAsk& ask, Done done);

  // Of every migration from this host.
  void on_event(const core::MigrationEvent& event);
  void on_progress(const core::MigrationProgress& progress);

 private:
  struct Check;
  using Running = std::shared_ptr<Check>;
  using Step = void (MigrationCheck::*)(const Running&);

  void beside_loop(const Running& check, std::function<void(Check&)> work, Step then);
  void after(std::chrono::milliseconds pause, const Running& check, Step then);
  void judge_disks(const Running& check);
  void choose_targets(const Running& check);
  void ask_other_domain(const Running& check);
  void await_other_domain(const Running& check);
  void judge_room(const Running& check);
  void ask_targets(const Running& check);
  void ask_for_images(const Running& check);
  void verify_way(const Running& check, const std::string& host_uuid);
  void measure(const Running& check);
  void estimate(const Running& check);
  void finish(const Running& check);

  boost::asio::io_context& io_;
  SightSource sight_;
  AskHost ask_host_;
  AskDomain ask_domain_;
  const needs::Site site_;
  LinkPaces paces_;
  std::size_t open_{0};
  boost::asio::thread_pool pool_{4};  // the last: its work uses what is above
};

}  // namespace wardom::daemon
