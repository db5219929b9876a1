/* Live migration from host A of domain X to host B of domain Y (decision 0094).
 *
 * The guest changes domains by a numbered bid alone, as in overflow.pml, whose steps are atomic here.
 * The migration only adds a paused copy at B, as in migration.pml, and the bid's number names the
 * attempt. A's yield gives nothing away: X may start the guest anew until it has ceded it.
 *
 * Clauses: a bid names the host that takes the copy in. A sends to that host alone, and yields once its
 * QEMU is gone. X marks its ceding as live only if the yield names that bid, and nobody has claimed the
 * guest since; a refused claim counts, since its QEMU may have written. Y lets B resume only by the
 * first claim after a live taking, and B resumes only the copy for that bid. Any other start is cold.
 * The product is stricter: it cedes to such a bid only where the ceding is live.
 *
 * libvirt may resume the source after all was sent. A may die. A bid may name another host of Y.
 * Y may drop a bid, or give back a guest that none of its hosts runs.
 *
 * Invariants: one runner; a copy is never resumed on a disk that is newer than its memory.
 *
 * Mutations: ONYIELD (B resumes on A's yield), ONOFFER (an offer is as good as a yield), ANYCOPY (B
 * does not compare the numbers), CLAIMEDX and CLAIMEDY (claims since the yield are ignored there),
 * ANYHOST (one bid serves for several targets). NEVER asserts that no copy is resumed, to show that
 * the model gets there.
 */
#define BIDS 3

byte bids, bid, offer, sent, ceded, taken, copy;   /* numbers of bids; 0: none */
bit names_b[BIDS + 1];
bit ceded_live, taken_live, claimed_x, claimed_y;
bit a_holds = 1, switched;                         /* A's processors have stopped for the last pages */
bit cpu_a = 1, cpu_b, cpu_x, cpu_y;                /* also some other host of each domain */
bit newer;                                         /* ghost: the guest has run since B's copy */

#define FREE_IN_X (!a_holds && !cpu_x && ceded == 0)
#define FREE_IN_Y (taken != 0 && !cpu_b && !cpu_y)
#ifdef ANYHOST
#define TO_OTHER true
#else
#define TO_OTHER (!names_b[offer])
#endif
#ifdef ONOFFER
#define YIELD offer
#else
#define YIELD sent
#endif
#ifdef CLAIMEDX
#define IS_LIVE (YIELD == bid)
#else
#define IS_LIVE (YIELD == bid && !claimed_x)
#endif
#ifdef ANYCOPY
#define HAS_COPY (copy != 0)
#else
#define HAS_COPY (copy != 0 && copy == taken)
#endif
#ifdef ONYIELD
#define MAY_RESUME (copy != 0 && copy == sent)
#elif defined(CLAIMEDY)
#define MAY_RESUME (FREE_IN_Y && taken_live && HAS_COPY)
#else
#define MAY_RESUME (FREE_IN_Y && taken_live && !claimed_y && HAS_COPY)
#endif

inline start(cpu) { cpu = 1; newer = 1; assert(cpu_a + cpu_b + cpu_x + cpu_y == 1) }

active proctype steps()
{
end:
  do
  /* A and its libvirt */
  :: atomic { a_holds && offer == 0 && bid != 0 -> offer = bid }
  :: atomic { a_holds && offer != 0 && cpu_a -> offer = 0 }
  :: atomic { names_b[offer] && cpu_a && copy == 0 -> cpu_a = 0; switched = 1; copy = offer; newer = 0 }
  :: atomic { offer != 0 && TO_OTHER && cpu_a -> cpu_a = 0; switched = 1 }
  :: atomic { switched -> switched = 0; start(cpu_a); if :: offer = 0 :: a_holds = 0; cpu_a = 0 fi }
  :: atomic { switched -> switched = 0; a_holds = 0; sent = offer }
  :: atomic { a_holds -> a_holds = 0; cpu_a = 0; switched = 0 }
  /* X */
  :: atomic { FREE_IN_X -> claimed_x = 1; start(cpu_x) }
  :: atomic { cpu_x -> cpu_x = 0 }
  :: atomic { FREE_IN_X && bid != 0 -> ceded = bid; ceded_live = IS_LIVE }
  :: atomic { ceded != 0 && bid != ceded && taken != ceded -> ceded = 0; ceded_live = 0 }
  /* Y */
  :: atomic { bid == 0 && taken == 0 && bids < BIDS -> bids++; bid = bids; if :: names_b[bid] = 1 :: true fi }
  :: atomic { bid != 0 -> bid = 0 }
  :: atomic { bid != 0 && ceded == bid -> taken = bid; taken_live = ceded_live; bid = 0 }
  :: atomic { FREE_IN_Y -> claimed_y = 1; start(cpu_y) }
  :: atomic { cpu_y || cpu_b -> cpu_y = 0; cpu_b = 0 }
  :: atomic { FREE_IN_Y -> taken = 0; taken_live = 0; claimed_y = 0 }
  /* B */
  :: atomic { copy != 0 -> copy = 0 }
  :: atomic {
       MAY_RESUME ->
#ifdef NEVER
       assert(false);
#endif
       assert(!newer); copy = 0; claimed_y = 1; start(cpu_b)
     }
  od
}
