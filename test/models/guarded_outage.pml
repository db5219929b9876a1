/* A guarded domain rides out an outage for as long as its guardian grants (decision 0092).
 *
 * Domain A runs a guest. With a path to the volume it writes its slot, which is its anchor. Without
 * one, a majority of its own extends its window up to M after the anchor. It asks its guardian B in
 * rounds; a complete round moves the anchor to the round's beginning.
 *
 * B has two hosts, and either may decide while it has a path. Host 0 may leave host 1 out of its
 * replies: it holds that host for dead, or has a directory without it. Its slot says so. A's
 * wardom.toml may lack host 1 too. A host restarts its timer before it replies.
 *
 * Environment: paths come and go; requests and replies arrive at any later tick or never; the lock
 * of B passes on; host 0 learns of host 1; A dies.
 *
 * Invariants: one runner; a dead A is taken over while B has the volume and knows its hosts.
 *
 * Mutations: UNASKED (A needs no round), UNTIMED (a reply restarts no timer), ONE (any reply
 * completes a round), LEFTOUT (a host that is left out times A), ANYDIRECTORY (A does not compare
 * the directory), ARRIVAL (the anchor moves to the round's end), NOMAJORITY (B waits D alone).
 */
#define TF 2
#define M 2
#define D (TF + 1)
#ifdef NOMAJORITY
#define WAIT D
#else
#define WAIT (D + M)
#endif
#define OLD (WAIT + 2)
#define OLDER(age) age = (age < OLD -> age + 1 : age)

#define COUNTED 0
#define DEAD 1
#define STRANGER 2

bit alive = 1, taken;
byte window = TF;      /* ticks until A is reset */
byte anchor;           /* its age */
bit open;              /* a round, and its age */
byte round;
bit replied[2];
byte view, said;       /* of host 1: as host 0 has it, and as its reply has */
bit named;             /* host 1 is in A's wardom.toml */
byte silence[2];       /* of A, as each host of B has timed it */
byte down;             /* ticks for which nothing has kept B from a takeover */

#ifdef ONE
#define COMPLETE (replied[0] || replied[1])
#elif defined(UNASKED)
#define COMPLETE true
#elif defined(ANYDIRECTORY)
#define COMPLETE (replied[0] && (replied[1] || said == DEAD || !named))
#else
#define COMPLETE (named && replied[0] && replied[1] \
                  || named && replied[0] && said == DEAD || !named && replied[0] && said == STRANGER)
#endif

inline reply(host) {
  if
  :: open && !replied[host] && (host == 0 || named) ->
     replied[host] = 1;
     if :: host == 0 -> said = view :: else fi;
#ifndef UNTIMED
     silence[host] = 0;
#endif
     down = 0;
     printf("host %d of B replies.\n", host)
  :: true
  fi
}

active proctype world()
{
  bit a_path, path0, path1, decider;
  atomic {
    if :: view = COUNTED :: view = DEAD :: view = STRANGER fi;
    if :: named = 1 :: named = 0 fi
  }
  do
  :: !taken -> atomic {
     if :: a_path = 0 :: a_path = 1 fi;
     if :: path0 = 0 :: path0 = 1 fi;
     if :: path1 = 0 :: path1 = 1 fi;
     if :: true :: alive -> alive = 0; printf("all of A dies.\n") fi;
     if :: true :: view != COUNTED -> view = COUNTED; printf("host 0 learns of host 1.\n") fi;
     OLDER(anchor);
     if :: open -> OLDER(round) :: else fi;
     silence[0] = (path0 -> silence[0] + (silence[0] < WAIT) : 0);
#ifndef LEFTOUT
     path1 = path1 && view == COUNTED;
#endif
     silence[1] = (path1 -> silence[1] + (silence[1] < WAIT) : 0);
     down = (!alive && path0 && path1 -> down + 1 : 0);
     if
     :: alive && a_path -> window = TF; anchor = 0; silence[0] = 0; silence[1] = 0
     :: alive && !a_path ->
        window--;
        if :: window == 0 -> alive = 0 :: else fi;
        if :: alive -> open = 1; round = 0; replied[0] = 0; replied[1] = 0; said = COUNTED :: true fi
     :: else
     fi;
     reply(0);
     reply(1);
     if
     :: alive && open && COMPLETE ->
#ifdef ARRIVAL
        round = 0;
#endif
        anchor = (round < anchor -> round : anchor);
        open = 0; round = 0; replied[0] = 0; replied[1] = 0; said = COUNTED;
        printf("B has granted.\n")
     :: true
     fi;
     if :: alive && anchor <= M -> window = TF :: true fi;
     if :: decider = 0 :: decider = 1 fi;
     if
     :: silence[decider] == WAIT -> taken = 1; printf("B takes the guest over.\n"); assert(!alive)
     :: else
     fi;
     assert(taken || down <= WAIT);
     a_path = 0; path0 = 0; path1 = 0; decider = 0
     }
  :: else -> break
  od
}
