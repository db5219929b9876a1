/* Post-copy: a guest that runs at B while A still has a part of its memory (decision 0047).
 *
 * Clauses (models.md, "Post-copy"): PC1 A's `committed` is acknowledged, and B has repeated it,
 * before the job begins; PC2 the job cannot converge before its switch; PC3 nobody resumes what the
 * switch has left at A, and A takes the guest back only if it runs there; PC4 B holds the guest once
 * A has yielded it as sent and B's libvirt has it whole; PC5 without the offer B kills its half and
 * then refuses, and A kills its half before it yields the guest as lost; M6 a third host gets the
 * guest when both have ended their claims or are proved dead.
 *
 * libvirt's job is a managed one. Up to `stopping`, any failure lets A go on. From `stopped` on it
 * never resumes A, unless the job has converged and is no post-copy to it, or the guest was halted
 * (paused for another reason) as it switched; PC2 assumes that no answer is lost then. A libvirtd
 * that restarts in `stopping` may leave A paused. Only A's daemon makes the
 * call that runs B. The QEMUs finish by themselves, or never: the link is not modelled, and A's
 * timeout may come at any step. Hosts and QEMUs die at any step, proof follows. A daemon's or a
 * libvirtd's restart ends the call. Tables are registers whose write in flight may be read or not.
 *
 * Invariants: OneRunner; no memory runs after the guest has run elsewhere; B runs only under
 * `committed`; what B holds is whole; a failure before the switch costs nothing; and where nothing
 * more can happen the guest runs, whole.
 *
 * Mutations: UNCOMMITTED (the job begins under a plain offer), CONVERGES, RESUMEHALF (a restarted
 * daemon resumes the paused guest), BACKONREFUSAL (A resumes it on B's refusal or death), EARLYHOLD
 * (B holds once it runs), BLINDHOLD (on A's yield alone), EARLYREF (B refuses without a kill),
 * EARLYYIELD (A yields without one), SOURCEONLY, TARGETONLY (a third host by one end alone),
 * EAGERLOSS (A gives the guest up on B's end before the switch), NOTIMEOUT (A waits for ever),
 * ABORTHALTED (A aborts the job of a halted guest).
 */
mtype = { holds, committed, parting, sent, lost, none, ready, switched, refused };
mtype = { idle, sending, stopping, stopped, running, over };
mtype a = holds, b = none;              /* on the volume */
mtype af = none, bf = none;             /* in flight; none: nothing */
mtype job = idle;
bit qemu_a = 1, cpu_a = 1, qemu_b, cpu_b, cpu_c;
bit whole;                              /* B has all of the memory */
bit converged;                          /* libvirt knows of no post-copy */
bit halted;                             /* nor here */
bit migrated;                           /* A's libvirt says so of its guest that is off */
bit call;                               /* of A's daemon, in progress */
bit stream;                             /* the QEMUs can still finish */
bit ran_b, ran_a;                       /* ghosts: it has run there since A stopped it */
bit stopped_a;                          /* ghost: A's processors have stopped for the switch */
bit a_up = 1, b_up = 1, offered;
byte faults;
#ifndef FAULTS
#define FAULTS 3
#endif

#define SEES_A(x) (a == x || af == x)
#define SEES_B(x) (b == x || bf == x)
#define ONE assert(cpu_a + cpu_b + cpu_c <= 1)
#define A_IS(x) (a_up && a == x && af == none)
#define B_CLAIMS (b_up && (b == ready || b == switched) && bf == none)
#define B_OVER (SEES_B(refused) || !b_up || (b == none && bf == none && a != committed && offered))
#define A_OVER (SEES_A(sent) || SEES_A(lost) || !a_up)
#define WITHDRAWN (SEES_A(holds) || SEES_A(parting) || SEES_A(lost) || (!a_up && a != sent))
#define SPLIT (qemu_a && !cpu_a)
#define RESUME_A assert(!ran_b); cpu_a = 1; ran_a = 1; ONE
#define END_A qemu_a = 0; cpu_a = 0; stream = 0
#define END_B qemu_b = 0; cpu_b = 0; whole = 0; stream = 0

active proctype Hosts() {
  do
  /* A's daemon */
  :: atomic { A_IS(holds) && !offered -> offered = 1; af = committed }
  :: atomic { a_up && af != none -> a = af; af = none }
#ifdef UNCOMMITTED
  :: atomic { a_up && job == idle && offered && a == holds && b_up && cpu_a ->
              job = sending; call = 1; qemu_b = 1; stream = 1 }
#endif
  :: atomic { A_IS(committed) && job == idle && b == ready && B_CLAIMS && cpu_a ->
              job = sending; call = 1; qemu_b = 1; stream = 1 }
  :: atomic { A_IS(committed) && cpu_a && (job == idle || job == over) -> job = over; af = holds }
  :: atomic { A_IS(committed) && !qemu_a && (migrated || SEES_B(switched)) -> af = sent }
  :: atomic { A_IS(committed) && !qemu_a && !migrated -> af = parting }
#ifndef NOTIMEOUT
  :: atomic { A_IS(committed) && SPLIT -> af = parting }
#endif
  :: atomic { A_IS(committed) && SPLIT && B_OVER -> af = parting }
#ifdef EAGERLOSS
  :: atomic { A_IS(committed) && B_OVER -> af = parting }
#endif
#ifdef RESUMEHALF
  :: atomic { A_IS(committed) && SPLIT && !call -> RESUME_A }
#endif
#ifdef BACKONREFUSAL
  :: atomic { A_IS(committed) && SPLIT && B_OVER -> RESUME_A }
#endif
#ifdef EARLYYIELD
  :: atomic { A_IS(parting) -> af = lost }
#else
  :: atomic { A_IS(parting) -> assert(!qemu_a || stopped_a); END_A; af = lost }
#endif
  :: atomic { A_IS(holds) && offered && !qemu_a -> af = lost }     /* a crash, as of any guest */

  /* libvirt and the QEMUs */
  :: atomic { job == sending && cpu_a && call && stream ->
              job = stopping; cpu_a = 0; stopped_a = 1 }
#ifdef CONVERGES
  :: atomic { job == sending && cpu_a && stream ->
              job = stopped; cpu_a = 0; stopped_a = 1; converged = 1; whole = 1 }
#endif
  :: atomic { job == sending && cpu_a && call && stream ->
              job = stopped; cpu_a = 0; stopped_a = 1; halted = 1 }
#ifdef ABORTHALTED
  :: atomic { halted && call && qemu_a && !whole -> job = over; call = 0; END_B; RESUME_A }
#endif
  :: atomic { job == stopping && qemu_a -> job = stopped }
  :: atomic { job == stopping && qemu_a -> job = over; call = 0; stream = 0 }
  :: atomic { job == sending -> job = over; call = 0; stream = 0 }
  :: atomic { job == stopping && qemu_a -> job = over; call = 0; stream = 0; RESUME_A }
  :: atomic { job == stopped && call && qemu_b && (stream || whole) ->
              assert(!ran_a && (a == committed || a == parting || a == lost));
              job = running; cpu_b = 1; ran_b = 1; ONE }
  :: atomic { job == running && stream && !whole -> whole = 1 }
  :: atomic { job == running && whole && qemu_a -> END_A; migrated = 1; job = over }
  :: atomic { (job == stopped || job == running) && call ->        /* an answer is lost */
              call = 0;
              if
              :: converged && qemu_a -> job = over; RESUME_A
              :: else
              fi }
  :: atomic { qemu_b && !cpu_b && !call -> END_B }                 /* its connection is closed */

  /* B's daemon */
  :: atomic { b_up && b == none && bf == none && a == committed -> bf = ready }
  :: atomic { b_up && bf != none -> b = bf; bf = none }
  :: atomic { B_CLAIMS && b == ready && cpu_b -> bf = switched }
#if defined(EARLYHOLD)
  :: atomic { B_CLAIMS && cpu_b -> assert(whole); bf = holds }
#elif defined(BLINDHOLD)
  :: atomic { B_CLAIMS && cpu_b && SEES_A(sent) -> assert(whole); bf = holds }
#else
  :: atomic { B_CLAIMS && cpu_b && SEES_A(sent) && whole -> bf = holds }
#endif
  :: atomic { B_CLAIMS && (WITHDRAWN || (SEES_A(sent) && !(cpu_b && whole)) ||
                           (!qemu_b && job != idle)) ->
#ifndef EARLYREF
              END_B;
#endif
              bf = refused }
  :: atomic { b_up && b == holds && bf == none && !qemu_b -> bf = refused }  /* a crash: yielded */

  /* The decider, and the third host */
#if defined(SOURCEONLY)
  :: atomic { !cpu_c && A_OVER -> cpu_c = 1; ONE }
#elif defined(TARGETONLY)
  :: atomic { !cpu_c && B_OVER -> cpu_c = 1; ONE }
#else
  :: atomic { !cpu_c && A_OVER && (B_OVER || (b == none && bf == none)) -> cpu_c = 1; ONE }
#endif

  /* Faults */
  :: atomic { faults < FAULTS && a_up -> faults++; a_up = 0; call = 0; END_A;
              if
              :: af != none -> a = af
              :: true
              fi;
              af = none }
  :: atomic { faults < FAULTS && b_up -> faults++; b_up = 0; END_B }
  :: atomic { faults < FAULTS && qemu_a -> faults++; END_A }
  :: atomic { faults < FAULTS && qemu_b -> faults++; END_B }
  :: atomic { faults < FAULTS && stream -> faults++; stream = 0 }  /* for good */
  :: atomic { faults < FAULTS && call -> faults++; call = 0 }
  :: atomic { faults < FAULTS && migrated -> faults++; migrated = 0 }  /* libvirtd forgets */

  :: atomic { faults < FAULTS -> faults++ }                        /* one that does not come */

  :: atomic { timeout -> assert(cpu_a || cpu_c || (cpu_b && whole && b == holds)); break }
  od
}
