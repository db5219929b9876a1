// `wardomctl migration list`, `show` and `cancel` on any host: gathers the records of all hosts
// through the relay, and takes a command to the migration's source. On the loop's thread.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "libha/control/relay/relay.hpp"
#include "libha/features/migration/migration_tracker.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

// Each host first sends its share of the ended migrations, and more only while its oldest
// is among the newest of all: the traffic grows with `last` plus the hosts, not with their product.
class MigrationFinder {
 public:
  MigrationFinder(SightSource sight, Relay& relay, MigrationTracker& tracker)
      : sight_(std::move(sight)), relay_(relay), tracker_(tracker) {}

  void list(const Call<api::ListMigrations>& call);
  void show(const Call<api::ShowMigration>& call);
  void cancel(const Call<api::CancelMigration>& call);
  // Passes "migration-wait" on to the request's `host`.
  void wait(const Call<api::WaitForMigration>& call);
  // A page of what this host has.
  void records(const Call<api::GetMigrationPage>& call);

 private:
  struct Found {
    history::MigrationRecord record;
    boost::json::object shown;  // with any key of a later release
    bool by_source{false};
  };
  using Silent = std::vector<api::SilentHost>;
  // Those under way first, and the newest first.
  using Then = std::function<void(const std::vector<Found>&, const Silent& silent)>;
  using Age = std::pair<WallTime, std::string>;  // when it was asked for, and its id
  // Of a host's ended migrations.
  struct Progress {
    std::int64_t received{0};
    Age oldest{};
  };
  struct Search {
    api::MigrationPageRequest request;
    Then then;
    std::int64_t last{0};
    std::map<HostId, Progress> progress{};
    std::map<std::string, Found> found{};  // by id
    std::map<HostId, std::string> silent{};
    std::size_t awaited{1};
    bool asks_all{true};
  };

  void search(const api::MigrationQuery& request, std::int64_t last, Then then);
  void search_one(const api::MigrationQuery& request, const control::Answer& answer,
                  std::function<void(const Found&, const Silent& silent)> then);
  void ask_page(const std::shared_ptr<Search>& search, HostId host, std::int64_t skip);
  void take_page(const std::shared_ptr<Search>& search, HostId host, std::int64_t skip,
                 const boost::json::value& reply);
  void finish(const std::shared_ptr<Search>& search);
  [[nodiscard]] static std::vector<HostId> hosts_with_more(const Search& search);
  void conclude(Search& search) const;

  SightSource sight_;
  Relay& relay_;
  MigrationTracker& tracker_;
};

}  // namespace wardom::daemon
