/* One guest that two domains can reach (decision 0070): each may protect it, give it up, and start
 * it by hand while it is not its own.
 *
 * Rules. Before a domain protects the guest, or lets it start unprotected, it reads the other's
 * stored record, by a read that begins after the question. A read that fails refuses. After its
 * own write it reads again, and withdraws if the other has the guest too.
 *
 * There is no time. A daemon restarts between any two commands, and keeps only what is stored.
 *
 * Invariants. OneOwner: `guest protect` has not succeeded in both domains. NoStranger: no start by
 * hand is allowed if the other domain has protected the guest since before the question.
 *
 * Mutations: MEMORY (goes by what it has once read), DOUBT (a read that fails allows), ONCE (no
 * second read), UNASKED (the hook asks only its own domain).
 */
bit stored[2];    /* its table has the guest */
bit owns[2];      /* and the command has succeeded */
bit all_along[2]; /* the other has owned it since this one's question */

#define OTHER (1 - _pid)
#ifdef DOUBT
#define UNREAD 0
#else
#define UNREAD 1
#endif
#ifdef MEMORY
#define SEEN known
#else
#define SEEN stored[OTHER]
#endif

inline look() {
  if
  :: taken = SEEN
  :: taken = UNREAD
  fi
}

active [2] proctype Domain() {
  bit taken;
  bit known;
  end: do
  :: known = stored[OTHER]
  :: known = 0 /* a restart */
  :: !stored[_pid] ->
     look();
     if
     :: taken
     :: else ->
        stored[_pid] = 1;
#ifndef ONCE
        look();
#endif
        if
        :: taken -> stored[_pid] = 0
        :: else -> atomic { assert(!owns[OTHER]); owns[_pid] = 1 }
        fi
     fi
  :: atomic { owns[_pid] -> owns[_pid] = 0; all_along[OTHER] = 0 }; stored[_pid] = 0
  :: atomic { !stored[_pid] -> all_along[_pid] = owns[OTHER] };
#ifdef UNASKED
     taken = 0;
#else
     look();
#endif
     assert(taken || !all_along[_pid])
  od
}
