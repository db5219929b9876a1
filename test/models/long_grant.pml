/* Long grants between two hosts (decision 0086).
 *
 * The asker lacks the volume, and extends its window by a grant. The giver times the asker's
 * silence from `zero`, while it has the volume. `lease` shows that D covers the rest.
 *
 * Time: ticks; all of a tick's steps come after its own stamp. One beat and one echo are under way,
 * and arrive at any later time, repeatedly or never.
 *
 * Environment: the giver gains and loses the volume, loses power, boots, and restarts its daemon
 * with or without its journal. The asker restarts its daemon.
 *
 * Invariant: the window never counts from a time after the giver's zero.
 *
 * Mutations: BOOT (a start without a journal promises nothing), UNDROPPED (the asker keeps the
 * grant), OLDGRANT (it takes one for a request from before the drop), ANYECHO (any echo frees the
 * giver), GIVERLAPSE and ASKERLAPSE (a journal is not written).
 */
#define END 6
#define G 2
#define MAX(a, b) ((a) > (b) -> (a) : (b))

byte now = 1;
bit power = 1, volume;
byte zero, promised, promised_kept, lacked;         /* the giver */
byte taken, taken_kept, dropped, heard;             /* the asker */
byte beat_at, beat_grant, echo;                     /* under way */
bit beat_volume;

inline promise(until) {
  promised = until;
#ifndef GIVERLAPSE
  promised_kept = promised
#endif
}

inline start() {
  volume = 0; lacked = now;
#ifdef BOOT
  promise(0)
#else
  promise(now + G)
#endif
}

inline take(at) {
  if
#ifdef OLDGRANT
  :: at > taken -> taken = at; taken_kept = at
#else
  :: at > taken && at > dropped -> taken = at; taken_kept = at
#endif
  :: else
  fi
}

active proctype pair() {
end:
  do
  :: d_step { now < END -> now++ }
  :: d_step { power -> volume = !volume; zero = now }
  :: d_step { power -> power = 0; volume = 0 }
  :: d_step { power = 1; start() }
  :: d_step { power -> volume = 0; lacked = now; promised = promised_kept }
  :: atomic { power ->
       beat_at = now; beat_volume = volume;
       if :: beat_grant = now; zero = now :: beat_grant = 0 fi;
       if :: !volume -> lacked = now :: else fi;
       if :: !volume && beat_grant -> promise(now + G) :: else fi }
  :: d_step { beat_at ->
       heard = beat_at;
       if
       :: beat_volume ->
          dropped = now;
#ifndef UNDROPPED
          taken = 0;
#endif
#ifndef ASKERLAPSE
          taken_kept = taken
#endif
       :: else -> take(beat_grant)
       fi }
  /* A beat with the volume overtakes the one that is under way. */
  :: d_step { power && volume -> heard = now; dropped = now; taken = 0; taken_kept = 0 }
  :: d_step { !power -> take(now) }
  :: d_step { taken = taken_kept; dropped = now; heard = 0 }
  :: d_step { echo = heard }
#ifdef ANYECHO
  :: d_step { power && echo && promised > now -> promise(now) }
#else
  :: d_step { power && echo > lacked && promised > now -> promise(now) }
#endif
  :: d_step { taken && now <= taken + G -> assert(!volume || now <= MAX(zero, promised)) }
  od
}
