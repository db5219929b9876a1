/* How long a guest waits for its dead host's last write (decision 0081).
 *
 * A write is first in the host, whose kernel or adapter may repeat it until L_late after its QEMU has
 * ended. Once it has left, it lands within OFF, which is L_late_after_off. A power cut and a reset
 * both empty the host. A host that may stay up is not reset if it has killed its guest by T_F, and its
 * slot says beforehand whether it may. The other host starts the guest OFF after a proof that the
 * machine has stopped, and else L_late after the lease has expired.
 *
 * Time: ticks since the last heartbeat; drift is lease.pml's. Invariant: no write lands after the start.
 *
 * Mutations: ANYLEASE (every expired lease counts as a reset), CHANGES (a host begins to stay up
 * without its slot saying so), OFFATONCE and RESETATONCE (no wait after a power-off, or after a reset).
 */
#define TF 3
#define WD 1
#define LATE 4
#ifndef OFF
#define OFF 0
#endif

bit up = 1, live = 1;   /* the machine; its QEMU */
bit may_stay, resets;   /* as it is; as its slot says */
bit stays;
bit held;               /* a write is in the host */
byte ended_for;         /* since the QEMU ended */
byte path;              /* 0: none; else ticks + 1 that a write may still take */
byte age;
bit was_cut, proved, started;
byte wait;

#ifdef OFFATONCE
#define AFTER_OFF 0
#else
#define AFTER_OFF OFF
#endif
#ifdef RESETATONCE
#define AFTER_RESET 0
#else
#define AFTER_RESET OFF
#endif
#ifdef ANYLEASE
#define WAS_RESET 1
#else
#define WAS_RESET resets
#endif

active proctype Everything() {
  if :: may_stay = 1 :: resets = 1 fi;
  do
  :: atomic { path != 1 && (!up || stays || age < TF + WD) && !(held && ended_for >= LATE - OFF) ->
       if :: age <= TF + WD -> age++ :: else fi;
       if :: path > 1 -> path-- :: else fi;
       if :: !live && ended_for < LATE -> ended_for++ :: else fi;
       if :: wait > 0 -> wait-- :: else fi }
  :: atomic { live -> held = 1 }
  :: atomic { held && path == 0 -> held = 0; path = OFF + 1 }
  :: atomic { path > 0 -> path = 0; assert(!started) }
  :: atomic { live -> live = 0 }
  :: atomic { up && may_stay && !live && age < TF -> stays = 1 }
#ifdef CHANGES
  :: atomic { up -> may_stay = 1 }
#endif
  :: atomic { up -> up = 0; live = 0; held = 0; was_cut = 1 }
  :: atomic { up && !stays && age >= TF -> up = 0; live = 0; held = 0 }
  /* Each proof takes some time after the stop, which is a tick here. */
  :: atomic { was_cut && !proved -> proved = 1; wait = AFTER_OFF + 1 }
  :: atomic { age >= TF + WD && (!up || stays) && !proved -> proved = 1;
       wait = 1 + (WAS_RESET -> AFTER_RESET : LATE) }
  :: atomic { proved && wait == 0 -> started = 1; assert(!live) }
  od
}
