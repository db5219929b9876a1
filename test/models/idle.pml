/* An idle host (decision 0039): one host H, and an observer that gives verdicts.
 *
 * Rules. With nothing listed, claimed or locked, H may say in its slot that it is idle and publishes
 * no lease. Once that is acknowledged, the end of its window releases the incarnation and does not
 * reset H. From the submission of an idle heartbeat on, no claim or ballot passes the keeper until a
 * later heartbeat with the lease is acknowledged inside the window; H stops counting as idle before
 * it submits that one. After D of silence the observer says `lease-expired` of a slot with a lease
 * and `released` of an idle one; with OLD it says nothing of an idle one. Pacemaker may be started
 * at any time, and takes `lease-expired` for a fenced node. The keeper may be restarted.
 *
 * Time: ticks, the same for both; drift is lease.pml's. A heartbeat lands at any time or never, and
 * its acknowledgement comes at any later time or never.
 *
 * Invariants: after `lease-expired` H is down; after any verdict it holds and acquires nothing; a
 * claim or ballot passes only while the slot publishes a lease; an idle H is not reset.
 *
 * Mutations: UNACKED (idle from the submission on), NOGATE (claims pass an idle keeper), EARLYGATE
 * (they pass once the lease is submitted), LATEWAKE (idle until the lease is acknowledged), NOLATCH
 * (an idle window that has ended begins anew), BUSY (idle with a claim), EXPIRES (the observer says
 * `lease-expired` of an idle slot), FORGETS (a restarted keeper forgets that its window ran).
 */
#define K 2   /* the ladder kills */
#define TF 3
#define WD 1
#define D (TF + WD + 1)
#define NONE 0
#define LEASE 1
#define IDLE 2
#define EXPIRED 1
#define RELEASED 2

bit up = 1;
byte age;              /* since the submission of the newest acknowledged heartbeat */
byte flying, flying_age;
bit landed;
bit wants_idle;        /* its heartbeats say so */
bit idle;              /* the window's end does not reset it */
bit gate = 1;          /* claims and ballots pass */
bit over;              /* the window has ended */
bit holds;             /* a claim, a guest or the lock */
byte slot = LEASE;
byte silence;
byte verdict;

#ifdef NOGATE
#define PASSES true
#else
#define PASSES gate
#endif
#ifdef BUSY
#define EMPTY true
#else
#define EMPTY (!holds)
#endif

active proctype Everything() {
  do
  :: atomic { !up || idle || age < TF + WD ->
       if :: age < TF + WD -> age++ :: else fi;
       if :: flying && flying_age < TF + WD -> flying_age++ :: else fi;
       if :: silence < D -> silence++ :: else fi;
       if :: age >= K -> over = 1 :: else fi }
  :: atomic { up && !idle && age >= TF -> up = 0; holds = 0 } /* the watchdog */
  :: atomic { up -> up = 0; holds = 0 }                       /* the power */
  /* heartbeats */
  :: atomic { up && !over && !flying && gate && EMPTY -> wants_idle = 1; gate = 0 }
  :: atomic { up && !over && wants_idle ->
       wants_idle = 0;
#ifndef LATEWAKE
       idle = 0
#endif
     }
  :: atomic { up && !flying && (!over || idle) ->
       flying = (wants_idle || over -> IDLE : LEASE); flying_age = 0;
#ifdef UNACKED
       if :: flying == IDLE -> idle = 1 :: else fi;
#endif
#ifdef EARLYGATE
       if :: flying == LEASE -> gate = 1 :: else fi;
#endif
     }
  :: atomic { flying && !landed -> landed = 1; slot = flying; silence = 0 }
  :: atomic { flying -> flying = NONE; landed = 0; flying_age = 0 } /* it fails */
  :: atomic { up && landed ->
#ifdef NOLATCH
       if :: idle -> over = 0 :: else fi;
#endif
       if
       :: !over ->
          age = flying_age;
          if
          :: flying == IDLE && wants_idle -> idle = 1
          :: flying == LEASE && !wants_idle -> gate = 1; idle = 0
          :: else
          fi;
          if :: age >= K -> over = 1 :: else fi
       :: else
       fi;
       flying = NONE; landed = 0; flying_age = 0 }
#ifdef FORGETS
  :: atomic { up && idle && !flying -> idle = 0; wants_idle = 0; over = 0; age = 0 }
#endif
  /* the daemon */
  :: atomic { up && !over && PASSES -> assert(slot == LEASE); holds = 1 }
  :: holds = 0
  /* the observer */
  :: atomic { !verdict && silence >= D && slot == LEASE -> verdict = EXPIRED }
#ifdef EXPIRES
  :: atomic { !verdict && silence >= D && slot == IDLE -> verdict = EXPIRED }
#else
#ifndef OLD
  :: atomic { !verdict && silence >= D && slot == IDLE -> verdict = RELEASED }
#endif
#endif
  :: atomic { verdict == EXPIRED && up -> assert(false) }
  :: atomic { verdict && holds -> assert(false) }
  od
}
