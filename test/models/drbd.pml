/* A guest on a DRBD resource of two hosts, with protocol C and `fencing resource-and-stonith`.
 *
 * The guest's record on the state volume has the set of hosts with current data. Only the guest's owner
 * writes it, and each claim takes it over; ownership itself is as in assign.pml and migration.pml.
 *
 * DRBD: a primary that loses its peer freezes all writes and calls the fence handler, and so does a
 * promotion without the peer. It calls none if the peer's disk is marked Outdated or Inconsistent, as
 * after an orderly disconnect and during a resync; such a disk refuses promotion by itself. A reconnect
 * ends the freeze while the handler may still run.
 *
 * Clauses: a host claims the guest only if the record names it. The handler succeeds only on the owner,
 * and only once a record that names this host alone is acknowledged; that write begins after any other
 * has ended. The owner widens the set when it has seen both disks up to date, unless a handler has come
 * since it looked. The source of a migration yields only while the record names the target.
 *
 * Not modelled: a disk that fails while the link works. DRBD then goes on without any handler.
 *
 * Invariant: the guest never runs on a copy that lacks an acknowledged write.
 *
 * Mutations: EARLY (the handler returns before the acknowledgement), RECORDED (it returns at once if the
 * record names this host alone), OLDSIGHT (an older look still widens the set), ANYCLAIM (a claim ignores
 * the set), ANYYIELD (so does a yield), ANYHANDLER (the handler succeeds on the target of a migration
 * too). NEVER asserts that no guest restarts after a host has written alone and a resync has followed.
 */
#define NONE 2
#define BOTH 3
#define OTHER (1 - h)
#define NAMES(h) ((record & (1 << (h))) != 0)

bit up[2] = 1, link = 1;
bit primary[2], frozen[2], marked[2];   /* marked: Outdated or Inconsistent */
bit fresh[2] = 1;                       /* ghost: it has every acknowledged write */
byte owner = NONE, target = NONE;
bit runs, seen_in_sync;
byte record = BOTH, writing;            /* writing: the set on its way to the volume; 0: none */
mtype = { idle, called, taken, written };
mtype handler[2] = idle;
#ifdef NEVER
bit resynced;
#endif

#ifdef ANYHANDLER
#define MAY_WIN (owner == h || target == h)
#else
#define MAY_WIN (owner == h)
#endif
#ifdef ANYCLAIM
#define MAY_CLAIM true
#else
#define MAY_CLAIM NAMES(h)
#endif
#ifdef ANYYIELD
#define MAY_YIELD true
#else
#define MAY_YIELD NAMES(OTHER)
#endif
#define SETTLED (writing == 0 && handler[h] != taken && handler[h] != written)

inline miss_peer(x) {
  if
  :: primary[x] && !marked[1 - x] -> frozen[x] = 1; handler[x] = called
  :: else
  fi
}

inline lose_link() {
  if
  :: link -> link = 0; miss_peer(0); miss_peer(1)
  :: else
  fi
}

active [2] proctype host()
{
  byte h = _pid;
end:
  do
  /* The guest */
  :: atomic { owner == h && primary[h] && !runs ->
#ifdef NEVER
       assert(!resynced);
#endif
       assert(fresh[h]); runs = 1 }
  :: atomic { owner == h && runs && !frozen[h] && !link -> fresh[OTHER] = 0 }

  /* DRBD and the machine */
  :: atomic { link -> lose_link() }
  :: atomic { link && !primary[h] && primary[OTHER] -> marked[h] = 1; link = 0 }
  :: atomic { !link && up[0] && up[1] && fresh[OTHER] && (fresh[h] || !primary[h]) ->
       link = 1; frozen[0] = 0; frozen[1] = 0; marked[h] = marked[h] || !fresh[h] }
  :: atomic { link && marked[h] && !marked[OTHER] ->
#ifdef NEVER
       resynced = resynced || !fresh[h];
#endif
       marked[h] = 0; fresh[h] = fresh[OTHER] }
  :: atomic { up[h] ->
       up[h] = 0; primary[h] = 0; frozen[h] = 0; handler[h] = idle; lose_link();
       if
       :: owner == h -> owner = NONE; target = NONE; runs = 0; seen_in_sync = 0;
          if :: writing != 0 -> record = writing :: true fi; writing = 0
       :: target == h -> target = NONE
       :: else
       fi }
  :: atomic { !up[h] -> up[h] = 1 }

  /* The handler, with wardomd */
  :: atomic { handler[h] == called && !MAY_WIN -> handler[h] = idle }
  :: atomic { handler[h] == called && MAY_WIN ->
       handler[h] = taken;
#ifndef OLDSIGHT
       seen_in_sync = 0
#endif
     }
#ifdef RECORDED
  :: atomic { handler[h] == taken && record == (1 << h) -> handler[h] = idle; frozen[h] = 0 }
#endif
  :: atomic { handler[h] == taken && writing == 0 -> writing = 1 << h; handler[h] = written }
#ifdef EARLY
  :: atomic { handler[h] == written -> handler[h] = idle; frozen[h] = 0 }
#else
  :: atomic { handler[h] == written && writing == 0 -> handler[h] = idle; frozen[h] = 0 }
#endif

  /* wardomd */
  :: atomic { writing != 0 -> record = writing; writing = 0 }
  :: atomic { owner == h && SETTLED && link && !marked[0] && !marked[1] -> seen_in_sync = 1 }
  :: atomic { owner == h && SETTLED && seen_in_sync -> seen_in_sync = 0; writing = BOTH }
  :: atomic { owner == NONE && up[h] && MAY_CLAIM -> owner = h }
  :: atomic { owner == h && !primary[h] && !marked[h] && !(link && primary[OTHER]) ->
       primary[h] = 1; if :: !link -> miss_peer(h) :: else fi }
  :: atomic { owner == h && SETTLED -> owner = NONE; target = NONE; runs = 0; seen_in_sync = 0 }
  :: atomic { owner != h && target != h && primary[h] -> primary[h] = 0; frozen[h] = 0 }

  /* A live migration */
  :: atomic { owner == h && runs && link && !marked[OTHER] && record == BOTH ->
       target = OTHER; primary[OTHER] = 1 }
  :: atomic { target == h -> target = NONE }
  :: atomic { owner == h && target == OTHER && SETTLED && MAY_YIELD ->
       assert(fresh[OTHER]); owner = OTHER; target = NONE; seen_in_sync = 0 }
  od
}
