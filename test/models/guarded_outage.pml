/* Can a domain that rides outages out have a guardian?
 *
 * Clauses (models.md, "A guardian and ride-out"): domain A runs a guest. At every tick
 * each of A and the two hosts of its guardian B has a path to the volume, or not. With a path, A
 * writes its slot and renews its window. Without one, its hosts grant each other a new window.
 * A host of B that can read times A's silence, and B's decider takes the guest over after D.
 * B's lock can pass to a host with a path at any tick. A can die at any tick.
 *
 * Invariants: one runner; a dead A is taken over while B has the volume (NotLeftDown).
 *
 * Variants: FENCE (A never outlives its window); without a switch, A asks nobody of B; NEVER (B does
 * not time a slot that says ride-out); ASK_DECIDER (A also asks the decider of B that it last read
 * of); ASK_ALL (A also asks every host of B).
 */
#define TF 3
#define D (TF + 1)

byte window = TF;      /* ticks until A is reset */
bit alive = 1;
bit taken;
bit decider, decider_read;
byte silence[2];       /* of A's slot, as each host of B has timed it */
byte down;             /* ticks for which A has been dead and all of B has had the volume */

active proctype world()
{
  bit a_path, path0, path1, granted;
  do
  :: !taken -> atomic {
     if :: a_path = 0 :: a_path = 1 fi;
     if :: path0 = 0 :: path0 = 1 fi;
     if :: path1 = 0 :: path1 = 1 fi;
     if :: true :: alive -> alive = 0; printf("all of A dies.\n") fi;
     if
     :: true
     :: path0 && decider == 1 -> decider = 0; printf("host 0 of B takes its lock.\n")
     :: path1 && decider == 0 -> decider = 1; printf("host 1 of B takes its lock.\n")
     fi;
     silence[0] = (path0 -> silence[0] + (silence[0] < D) : 0);
     silence[1] = (path1 -> silence[1] + (silence[1] < D) : 0);
     if
     :: alive && a_path -> window = TF; silence[0] = 0; silence[1] = 0; decider_read = decider
     :: alive && !a_path ->
        /* A host with a path grants nothing; one without has its timer at zero. */
#if defined(FENCE)
        granted = 0;
#elif defined(ASK_ALL)
        granted = !path0 && !path1;
#elif defined(ASK_DECIDER)
        granted = !(decider_read -> path1 : path0);
#else
        granted = 1;
#endif
        if
        :: granted -> window = TF; printf("a lives on by grants.\n")
        :: true -> window--
        fi;
        if :: window == 0 -> alive = 0 :: else fi
     :: else
     fi;
#ifndef NEVER
     if
     :: silence[decider] == D -> taken = 1; printf("b takes the guest over.\n"); assert(!alive)
     :: else
     fi;
#endif
     down = (!alive && path0 && path1 -> down + 1 : 0);
     assert(taken || down <= D)
     }
  :: else -> break
  od
}
