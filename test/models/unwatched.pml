/* A death that nobody saw (decision 0069), and a new installation that takes its slot.
 *
 * Rules. A keeper that finds its own machine id and DMI UUID in the slot, and sees the slot stand
 * for two heartbeats, says that the earlier boot has ended. That counts if the UUID is no firmware
 * default, and that boot is not heard. A BMC that is the host's own and reads off counts beside D of
 * silence. A keeper with another machine id takes the slot after a verdict; after `released` only
 * on the same hardware.
 *
 * Time: ticks. The original publishes no lease. It writes its slot at least every BEAT ticks while
 * it has the volume.
 *
 * Environment: power, volume and links are lost at any time. Another keeper starts at any time:
 * on the same machine, on other hardware with a copy of the system, or newly installed. Assumed: a
 * copy with the same real UUID does not start beside an original that has lost both the volume and
 * the links; nor does the own BMC lie about a host that has lost the volume for D.
 *
 * Invariants: DeadMeansStopped. OneWriter: a new installation takes no slot of a running machine.
 *
 * Mutations: NOWATCH, DEFAULTUUID (a firmware default counts as a UUID), UNHEARD (beats of the
 * earlier boot are dropped), ANYBMC, NOD, RELEASED (any verdict frees the slot).
 */
#define BEAT 2
#define D 6
#define NONE 0
#define SAME 1    /* the same machine, booted again */
#define COPY 2    /* of the system; both boards have the same default UUID */
#define CLONE 3   /* of a virtual machine, with its UUID */
#define ANEW 4    /* a new installation on the same machine */
#define OTHER 5   /* and on other hardware */

bit power = 1, volume = 1, links = 1;
byte stood;       /* ticks since the original wrote its slot */
byte keeper;      /* the other one */
byte watched;     /* ticks for which it has seen the slot stand */
bit refused;      /* it has seen the slot grow */
bit own_bmc, lies, released, verdict;

#ifdef NOWATCH
#define WATCHED true
#else
#define WATCHED (!refused && watched > BEAT)
#endif
#ifdef DEFAULTUUID
#define SAME_IDS (keeper == SAME || keeper == CLONE || keeper == COPY)
#else
#define SAME_IDS (keeper == SAME || keeper == CLONE)
#endif
#ifdef UNHEARD
#define HEARD false
#else
#define HEARD (power && links)
#endif
#ifdef ANYBMC
#define BELIEVED true
#else
#define BELIEVED own_bmc
#endif
#ifdef NOD
#define SILENT (stood > BEAT)
#else
#define SILENT (stood >= D)
#endif
#ifdef RELEASED
#define FREED (verdict || released)
#else
#define FREED (verdict || (released && keeper == ANEW))
#endif
#define READS_OFF (!own_bmc || !power || (lies && stood < D))

inline proved() { assert(!power); verdict = 1 }

active proctype Everything() {
  if :: own_bmc = 1 :: skip fi;
  do
  /* a tick */
  :: atomic { power && volume -> stood = 0; refused = (keeper != NONE) }
  :: atomic { !power || !volume || stood + 1 < BEAT ->
       if :: stood < D -> stood++ :: else fi;
       if :: keeper != NONE && watched <= BEAT -> watched++ :: else fi }
  /* the world */
  :: power = 0
  :: lies = 1
  :: atomic { keeper != CLONE || links -> volume = 0 }
  :: atomic { keeper != CLONE || volume -> links = 0 }
  :: atomic { power && !volume -> released = 1 }
  :: atomic { keeper == NONE && !power -> if :: keeper = SAME :: keeper = ANEW fi }
  :: atomic { keeper == NONE -> if :: keeper = COPY :: keeper = OTHER fi }
  :: atomic { keeper == NONE && (volume || links) -> keeper = CLONE }
  /* the rules */
  :: atomic { SAME_IDS && WATCHED && !HEARD -> printf("the keeper's word.\n"); proved() }
  :: atomic { BELIEVED && READS_OFF && SILENT && !HEARD -> printf("the bmc's word.\n"); proved() }
  :: atomic { keeper >= ANEW && FREED && WATCHED -> printf("the slot is taken.\n"); assert(!power) }
  od
}
