/* A living domain has no place for a guest, and the domain that guards it has one.
 *
 * Clauses (docs/internals/models.md, "A guest without a place"): domain A has one guest, and its
 * guardian B may take it. Both have two deciders, of which the first may die at any step and leave
 * a write in flight. B bids for the guest in its own decision, by a number that no bid had before:
 * its lock's version, and a count. A alone gives the guest away: while nobody in A has it, A says
 * "ceded" by the bid's number. B reads that, says "taken" by that number, and when this stands,
 * the guest is B's own. B may drop a bid, and what it has taken while nobody there has it. A that
 * finds neither its bid nor its taking has the guest again. Once B's first decider is proved dead,
 * and what it had under way has landed, A may ask the guest back: B's next one takes nothing that
 * is asked back, and if there is none once that stands, the guest is A's. Each reads the other's
 * decisions first, then the other's lock, and takes its leader's word alone.
 *
 * Invariant: one runner.
 *
 * Mutations: NONUMBER (any "ceded" counts for any bid), REUSED (each decider of B counts from
 * one), LOCKFIRST (the lock is read before the decisions), EARLYRUN (B starts the guest before
 * "taken" stands), ANYCELL (any decider's word), GIVEN (B counts on its bid alone), UNASKED (A has
 * the guest again without asking it back first), UNDRAINED (B's late writes are not waited for).
 */
#ifndef STEPS
#define STEPS 3       /* of each decider at most */
#endif
#ifdef ONEA           /* A's first decider lives on, with so many steps */
#define ASTEPS ONEA
#else
#define ASTEPS STEPS
#endif

byte ceded[2];        /* A's decision cells: by which number */
bit asked[2];         /* and that it is asked back */
bit drained;          /* nothing of B's first decider is under way */
byte bid[2], taken[2];/* B's */
byte locka = 1, lockb = 1;
bit wrotea, wroteb;   /* the second decider has, under its own version */
bit a1dead, b1dead;
byte lateceded, latebid, latetaken;
bit lateasked;
bit latea, lateb;
bit arun, brun;

inline check() { assert(!(arun && brun)) }

/* B's word as A takes it: bb, tt. */
inline word_of_b() {
#ifdef LOCKFIRST
  l = lockb;
#endif
  atomic { b0 = bid[0]; t0 = taken[0] };
  atomic { bb = bid[1]; tt = taken[1]; w = wroteb };
#ifndef LOCKFIRST
  l = lockb;
#endif
#ifdef ANYCELL
  if :: bb == 0 && tt == 0 -> bb = b0; tt = t0 :: else fi; w = 1;
#else
  if :: l == 1 -> bb = b0; tt = t0; w = 1 :: else fi;
#endif
  b0 = 0; t0 = 0; l = 0
}

proctype decider_a(byte me)
{
  byte c, steps, b0, t0, bb, tt, l;
  bit w, k, stands;

  if
  :: me == 1 ->
     a1dead; locka = 2;
     atomic { c = ceded[0]; k = asked[0] };
     atomic { ceded[1] = c; asked[1] = k; wrotea = 1 }
  :: else
  fi;
again:
  if :: steps == ASTEPS || (me == 0 && a1dead) -> goto over :: else -> steps++ fi;
  if
#ifndef ONEA
  :: me == 0 -> a1dead = 1; goto over
#endif
  :: c == 0 && !arun -> atomic { arun = 1; check() }; goto again   /* a host has room after all */
  :: arun -> arun = 0; goto again                                  /* that host is proved dead */
  :: true
  fi;
  word_of_b();
  if :: !w -> goto again :: else fi;
  if
  :: c == 0 && bb != 0 && !arun -> c = bb; k = 0
  :: c != 0 && bb != c && tt != c -> c = 0; k = 0
#ifdef UNASKED
  :: c != 0 && bb == c && b1dead && drained && lockb == 1 -> c = 0
#elif defined(UNDRAINED)
  :: c != 0 && bb == c && !k && b1dead && lockb == 1 -> k = 1
  :: c != 0 && bb == c && k && stands && lockb == 1 -> c = 0; k = 0
#else
  :: c != 0 && bb == c && !k && b1dead && drained && lockb == 1 -> k = 1
  :: c != 0 && bb == c && k && stands && drained && lockb == 1 -> c = 0; k = 0
#endif
  :: else -> goto again
  fi;
  if
  :: atomic { ceded[me] = c; asked[me] = k; stands = k }
#ifndef ONEA
  :: me == 0 -> atomic { lateceded = c; lateasked = k; latea = 1; a1dead = 1 }; goto over
#endif
  fi;
  goto again;
over:
  skip
}

/* A's word as B takes it: cc. */
inline word_of_a() {
#ifdef LOCKFIRST
  l = locka;
#endif
  atomic { c0 = (asked[0] -> 0 : ceded[0]) };
  atomic { cc = (asked[1] -> 0 : ceded[1]); w = wrotea };
#ifndef LOCKFIRST
  l = locka;
#endif
#ifdef ANYCELL
  if :: cc == 0 -> cc = c0 :: else fi; w = 1;
#else
  if :: l == 1 -> cc = c0; w = 1 :: else fi;
#endif
  c0 = 0; l = 0
}

proctype decider_b(byte me)
{
  byte b, t, steps, top, c0, cc, l;
  bit w;

#ifndef REUSED
  top = me * STEPS;
#endif
  if
  :: me == 1 ->
     b1dead; lockb = 2;
     atomic { b = bid[0]; t = taken[0] };
     atomic { bid[1] = b; taken[1] = t; wroteb = 1 }
  :: else
  fi;
again:
  if :: steps == STEPS || (me == 0 && b1dead) -> goto over :: else -> steps++ fi;
  if
  :: me == 0 -> b1dead = 1; goto over
  :: t != 0 && !brun -> atomic { brun = 1; check() }; goto again
  :: brun -> brun = 0; goto again
  :: t != 0 && !brun -> t = 0; goto write                          /* no place here after all */
  :: b != 0 -> b = 0; goto write
  :: true
  fi;
  word_of_a();
  if :: !w -> goto again :: else fi;
  if
  :: b == 0 && t == 0 -> top++; b = top
#ifdef NONUMBER
  :: b != 0 && cc != 0 -> t = b; b = 0
#elif defined(GIVEN)
  :: b != 0 -> t = b; b = 0
#else
  :: b != 0 && cc == b -> t = b; b = 0
#endif
  :: else -> goto again
  fi;
#ifdef EARLYRUN
  if :: t != 0 -> atomic { brun = 1; check() } :: else fi;
#endif
write:
  if
  :: atomic { bid[me] = b; taken[me] = t }
  :: me == 0 -> atomic { latebid = b; latetaken = t; lateb = 1; b1dead = 1 }; goto over
  fi;
  goto again;
over:
  skip
}

/* What a first decider had under way when it died lands at any later time, or never. */
proctype path_a() { latea; if :: atomic { ceded[0] = lateceded; asked[0] = lateasked } :: true fi }
proctype path_b()
{
  b1dead;
  if
  :: lateb -> if :: atomic { bid[0] = latebid; taken[0] = latetaken } :: true fi
  :: else
  fi;
  drained = 1
}

init {
  atomic {
    run decider_a(0); run decider_a(1); run decider_b(0); run decider_b(1); run path_a(); run path_b()
  }
}
