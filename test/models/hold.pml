/* A planned hold of the state volume (decision 0038): two keepers, the commands hold, resume and
 * move, a storage that vanishes, and keepers that are stopped, started or killed at any step.
 *
 * Rules. A keeper that sees a hold says so in its slot, without a lease; once that is acknowledged
 * its window rests, and its next heartbeats say that too. Stopped while it rests, it disarms.
 * It does not arm while the volume is held.
 * When the time is over, a keeper that rests reads the superblock and then writes "in use"; that
 * write may land much later, so it acknowledges no other hold until the write has ended. A silent
 * host whose slot holds is not powered off. With OLD, host 1 is of the first release: it neither
 * disarms nor lifts, and is not stopped; a
 * second heartbeat of it that holds stands for the word that it rests.
 *
 * There is no time: a window that runs may end whenever the storage is away.
 *
 * Invariants: a published lease has an armed watchdog and a running window behind it; between the
 * command's return and the lift nothing is killed or reset; nobody is powered off for a stopped
 * keeper; nobody serves while a move copies, and a move is never undone.
 *
 * Mutations: EARLYDISARM (disarms once it has seen the hold), NOWAIT (the command returns before
 * the windows rest), ARMHELD (a restarted keeper arms under the hold), LOCALEND (the time's end wakes the
 * window without the volume), LIFTOPEN (acknowledges another hold with its lift under way),
 * OFFSTOPPED (a silent host that holds is powered off).
 */
#define USE 0
#define PLANNED 1
#define MOVE 2
#define MOVED 3
#define LEASE 4 /* in a slot; USE: neither a lease nor a hold */
#define RESTING 5 /* in a slot: holds for the planned hold, and its window rests */
#define NOTHING 6
#ifdef OLD
#define NEW(i) (i == 0)
#else
#define NEW(i) true
#endif

byte super = USE;
bit storage = 1;
byte tool;      /* 0 idle, 1 waits for the hold, 2 has returned, 3 waits for the move, 4 copies */
bit covered;    /* the command has returned, and the hold is not lifted */
bit committed;
byte slot[2] = LEASE;
byte flying[2] = NOTHING; /* a heartbeat under way */
bit landed[2];
byte sees[2];
bit up[2] = 1;
bit armed[2] = 1;
bit rests[2];
bit lifting[2];
bit spared[2];  /* its keeper was stopped under the hold */
bit lost[2];    /* its guests were killed, or it was reset */

#ifdef LIFTOPEN
#define SETTLED true
#else
#define SETTLED (!lifting[i] || sees[i] == PLANNED)
#endif
#ifdef EARLYDISARM
#define MAY_DISARM (sees[i] == PLANNED)
#else
#define MAY_DISARM rests[i]
#endif
#ifdef ARMHELD
#define MAY_ARM true
#else
#define MAY_ARM (sees[i] == USE)
#endif
#define HOLDS(i) (slot[i] == PLANNED || slot[i] == RESTING)
#ifdef NOWAIT
#define ALL_REST (HOLDS(0) && HOLDS(1))
#else
#define ALL_REST (slot[0] == RESTING && slot[1] == RESTING)
#endif
#define WORKS (up[i] && !lost[i])

active [2] proctype Keeper() {
  byte i = _pid;
  do
  :: atomic { WORKS && storage && sees[i] != super && flying[i] == NOTHING -> sees[i] = super }
  :: atomic { WORKS && flying[i] == NOTHING && sees[i] != MOVED ->
       if
       :: sees[i] != USE && SETTLED ->
          flying[i] = (sees[i] == PLANNED && (rests[i] || !armed[i]) -> RESTING : sees[i])
       :: else -> flying[i] = (armed[i] && !rests[i] -> LEASE : USE)
       fi }
  :: atomic { storage && flying[i] != NOTHING && !landed[i] -> slot[i] = flying[i]; landed[i] = 1 }
  :: atomic { landed[i] ->
       if
       :: WORKS && flying[i] != USE && flying[i] != LEASE -> rests[i] = armed[i]
       :: WORKS && flying[i] == USE && sees[i] == USE -> rests[i] = 0
       :: else
       fi;
       if :: WORKS && !armed[i] && MAY_ARM -> armed[i] = 1; rests[i] = 0 :: else fi;
       flying[i] = NOTHING; landed[i] = 0 }
  /* the time is over */
  :: atomic { WORKS && NEW(i) && storage && sees[i] == PLANNED && HOLDS(i) &&
              super == PLANNED && !lifting[i] -> lifting[i] = 1 }
  :: atomic { lifting[i] && storage ->
       lifting[i] = 0; super = USE; covered = 0; assert(!committed) }
#ifdef LOCALEND
  :: atomic { WORKS && rests[i] && sees[i] == PLANNED -> rests[i] = 0 }
#endif
  /* stopped and started */
  :: atomic { WORKS && NEW(i) ->
       up[i] = 0; spared[i] = covered;
       if :: MAY_DISARM -> armed[i] = 0; rests[i] = 0 :: else fi }
  :: atomic { !up[i] && !lost[i] && flying[i] == NOTHING -> up[i] = 1; spared[i] = 0 }
  /* the ladder and the watchdog */
  :: atomic { !lost[i] && armed[i] && (!up[i] || (!storage && !rests[i])) ->
       assert(!covered); lost[i] = 1 }
  /* a decider powers off a silent host that is not reset */
#ifdef OFFSTOPPED
  :: atomic { super == USE && spared[i] -> assert(false) }
#else
  :: atomic { super == USE && spared[i] && !HOLDS(i) -> assert(false) }
#endif
  /* the invariants */
  :: atomic { slot[i] == LEASE && !lost[i] && (!armed[i] || rests[i]) -> assert(false) }
  :: atomic { tool == 4 && super == MOVE && WORKS && sees[i] == USE -> assert(false) }
  od
}

active proctype Operator() {
  do
  :: storage = !storage
  :: atomic { tool == 0 && storage && super == USE -> super = PLANNED; tool = 1 }
  :: atomic { tool == 1 && storage && super == PLANNED && ALL_REST &&
              up[0] && up[1] && !lost[0] && !lost[1] -> tool = 2; covered = 1 }
  :: atomic { (tool == 1 || tool == 2) && storage && super == PLANNED -> super = USE; covered = 0 }
  :: atomic { (tool == 1 || tool == 2) && storage && super == USE -> super = MOVE; tool = 3 }
  :: atomic { tool == 3 && storage && slot[0] == MOVE && slot[1] == MOVE -> tool = 4 }
  :: atomic { tool == 4 && storage && super == MOVE -> super = MOVED; committed = 1 }
  od
}
