wardom_layer(core SOURCES
  apart.cpp bmc_watch.cpp board.cpp casting.cpp decider.cpp domain_lock.cpp event.cpp
  evidence.cpp failures.cpp fencing.cpp groups.cpp guard.cpp guest_change.cpp handed_back.cpp ids.cpp
  inventory.cpp isolation.cpp judge.cpp leaving.cpp listing.cpp lock.cpp maintenance.cpp managed.cpp
  member.cpp membership.cpp moving.cpp next_look.cpp on_grants.cpp operator_desk.cpp other_domain.cpp
  operator_words.cpp outage.cpp overflow.cpp packing.cpp placement.cpp proofs.cpp quorum_vote.cpp
  recovery.cpp refusal.cpp released.cpp releases.cpp requests.cpp strays.cpp target.cpp telling.cpp
  start_problems.cpp start_watch.cpp timing.cpp needs.cpp waves.cpp
  bmc_identities.cpp machine_guid.cpp witnesses.cpp)
