/* A start that is called off while libvirtd hangs. libvirtd may stall before any of its steps for
 * any length of time, and may have further start requests for the guest in its queue.
 *
 * Clauses (models.md, "Calling off a start"): S1 the hook denies from the call-off on,
 * also without wardomd and after its restart; S2 then the pid file is blocked, so that a start
 * which the hook has allowed cannot spawn; S3 then every QEMU of the guest is killed and gone; S4
 * its writes are drained; S5 only then the refusal is recorded, and only that frees the guest. The
 * hook removes the block when it allows `prepare`.
 *
 * Bounds: STARTS requests in libvirtd, KILLS restarts of wardomd.
 *
 * Invariant: OneRunner (a write in flight counts).
 *
 * Mutations: TIMER HOOKALLOWS FORGETS NOBLOCK BLOCKFIRST KILLFIRST NOKILL NODRAIN.
 */
#ifndef STARTS
#define STARTS 2
#endif
#ifndef KILLS
#define KILLS 2
#endif

bit allows = 1;     /* wardomd answers the hook with yes */
bit blocked;        /* the pid file cannot be created */
bit qemu;           /* a process holds the pid file; it is the guest's QEMU, or becomes it */
bit in_flight;      /* a write of that QEMU has not landed */
bit refused;        /* on the volume */
bit elsewhere;      /* the next host runs the guest */
bit up = 1;         /* wardomd */
byte kills;

active proctype Libvirtd() {
  byte starts;
next:
end:
  atomic { starts < STARTS && !qemu -> starts++ }
  atomic { if :: up && allows -> blocked = 0; printf("the hook allows prepare.\n") :: else -> goto next fi }
  atomic { if :: up && allows -> printf("the hook allows start.\n") :: else -> goto next fi }
  atomic { if :: !blocked -> qemu = 1; printf("libvirtd spawns QEMU.\n") :: else fi }
  goto next
}

inline deny() {
#ifndef HOOKALLOWS
  allows = 0;
#endif
  printf("the start is called off.\n")
}
inline block() {
#ifndef NOBLOCK
  blocked = 1;
#endif
  printf("the pid file is blocked.\n")
}
inline kill() {
#ifndef NOKILL
  qemu = 0;
#endif
  printf("no QEMU is left.\n")
}

#define STEP(what) if :: atomic { up -> what } :: atomic { !up -> goto down } fi

active proctype Wardomd() {
begin:
#ifdef BLOCKFIRST
  STEP(block()); STEP(deny()); STEP(kill());
#elif defined(KILLFIRST)
  STEP(deny()); STEP(kill()); STEP(block());
#else
  STEP(deny()); STEP(block()); STEP(kill());
#endif
#ifndef NODRAIN
  if :: up && !in_flight :: !up -> goto down fi;
#endif
  STEP(refused = 1; printf("the refusal is recorded.\n"));
end_done:
  !up;
down:
  atomic {
    up = 1; printf("wardomd starts again.\n");
#ifdef FORGETS
    allows = 1
#else
    allows = 0
#endif
  }
  if :: refused -> goto end_done :: else -> goto begin fi
}

active proctype World() {
end:
  do
  :: atomic { qemu && !in_flight -> in_flight = 1 }
  :: atomic { in_flight -> in_flight = 0 }
  :: atomic { up && kills < KILLS -> kills++; up = 0; printf("wardomd is killed.\n") }
#ifdef TIMER
  :: atomic { !allows && !elsewhere -> elsewhere = 1; printf("the decider waits no longer.\n") }
#endif
  :: atomic { refused && !elsewhere -> elsewhere = 1; printf("the next host runs it.\n") }
  :: atomic { elsewhere && (qemu || in_flight) -> assert(false) }       /* OneRunner */
  od
}
