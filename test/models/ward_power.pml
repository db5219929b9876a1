/* A guardian believes a BMC of its ward that it has never read `on` (decision 0093).
 *
 * A poller of the ward reads the BMC of a host at every tick, and says so in its slot while the
 * reading is `on`. The guardian reads both slots, and may hear the ward ask for grants. Once it sees
 * neither, it reads the BMC. It believes `off` if the last such slot is at most WATCH older than the
 * host's last activity.
 *
 * Environment: the BMC begins to read off although its host lives; the host, the poller and the way
 * to the guardian are lost for good, each at any tick; the poller's daemon hangs, and its keeper
 * repeats what it said; the power is cut.
 *
 * Invariants: a living host is believed dead only if the lie began with the loss of its last path,
 * which `power` cannot tell from a power cut either; a cut of all is believed.
 *
 * Mutations: UNDATED (any such slot counts), REPEATED (also one without news from its daemon),
 * UNHEARD (a request for grants is no activity).
 */
#define END 7
#define WATCH 1

active proctype world()
{
  byte now, lived, vouched, lie, last_path;
  bit power = 1, writes = 1, poller = 1, heard, hangs, says, cut_together;
  do
  :: now < END -> atomic {
     now++;
     if :: true :: !lie && now > 1 -> lie = now fi;
     if :: true :: writes && now > 1 -> writes = 0; if :: heard = 1 :: true fi fi;
     if :: true :: heard -> heard = 0 fi;
     if :: true :: now > 1 -> poller = 0 fi;
     if :: true :: now > 1 -> hangs = 1 fi;
     if
     :: true
     :: power && now > 1 ->
        cut_together = writes && poller && !hangs && !lie;
        power = 0; writes = 0; heard = 0; poller = 0
     fi;
     if :: !hangs -> says = !lie :: else fi;
#ifdef REPEATED
     if :: poller && says -> vouched = now :: else fi;
#else
     if :: poller && says && !hangs -> vouched = now :: else fi;
#endif
     if :: writes || heard -> last_path = now :: else fi;
#ifdef UNHEARD
     if :: writes -> lived = now :: else fi;
#else
     lived = last_path;
#endif
#ifdef UNDATED
#define BELIEVED (vouched > 0)
#else
#define BELIEVED (vouched > 0 && vouched + WATCH >= lived)
#endif
     if
     :: !writes && !heard && !poller && (lie || !power) ->
        assert(!BELIEVED || !power || lie + WATCH > last_path);
        assert(BELIEVED || !cut_together)
     :: else
     fi
     }
  :: else -> break
  od
}
