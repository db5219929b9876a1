/* When a silent host is powered off, and when it is powered on again. Neither proves anything.
 *
 * Rules. A host is powered off after WAIT ticks of silence; if another fell silent with it, only
 * after EVENT ticks, even if that one is back. The decider that has powered a host off powers it on
 * again, unless a fence request has come, or another host has decided meanwhile.
 *
 * Environment: host 0 falls silent, host 1 perhaps with it, and each returns at any time or never.
 * The lock passes between two deciders at any step; a fence request reaches only its owner.
 *
 * Invariants: NoHarm: no power-off within EVENT of a common silence. OffStaysOff.
 *
 * Mutations: APART (a host that is back no longer counts), UNFENCED (a request cancels nothing),
 * KEPT (a decider keeps its power-on while another decides).
 */
#define WAIT 2
#define EVENT 4

bit silent[2] = 1;
bit together, off, fenced, owner;
bit pending[2];
byte ticks;

#ifdef APART
#define ONE_EVENT silent[1]
#else
#define ONE_EVENT together
#endif

active proctype Everything() {
  if :: together = 1 :: silent[1] = 0 fi;
  do
  :: atomic { ticks < EVENT -> ticks++ }
  :: atomic { !off -> silent[0] = 0 }
  :: silent[1] = 0
  :: atomic { silent[0] && !off && ticks >= (ONE_EVENT -> EVENT : WAIT) ->
       assert(!together || ticks >= EVENT); off = 1; pending[owner] = 1 }
  :: atomic { off -> fenced = 1;
#ifndef UNFENCED
       pending[owner] = 0
#endif
     }
  :: atomic {
#ifndef KEPT
       pending[owner] = 0;
#endif
       owner = !owner }
  :: atomic { pending[owner] -> assert(!fenced); pending[owner] = 0; off = 0; silent[0] = 0 }
  od
}
