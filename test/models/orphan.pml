/* A move of the volume whose command's host dies (decision 0015): that command, two keepers that
 * may end its move, and a second command.
 *
 * Rules. A keeper ends the move only if the command's boot has ended, and its writes can no longer
 * land. It then reads the superblock again. Held: it writes "in use", and holds for no other change
 * until that write has ended. Moved: it takes the new volume into use.
 *
 * There is no time: a command may be slow for any time, and a write lands at any later step.
 *
 * Invariant: OneVolume: never two volumes in use, and no commit lands on one that is in use.
 *
 * Mutations: SILENCE (a silent command counts as ended), NOLATE (its commit is not waited for),
 * UNREAD (the superblock is not read again), LIFTOPEN (holds with its own write under way),
 * EARLYNEW (the new volume is taken into use although the old one is only held).
 */
#define USE 0
#define FIRST 1 /* held, for that change */
#define SECOND 2
#define MOVED 3

byte old = FIRST;
bit new_in_use;
bit dead;        /* the first command's host */
bit submitted;   /* its commit */
bit flying;
byte holds[2];
bit lifting[2];

#ifdef SILENCE
#define ENDED true
#else
#define ENDED dead
#endif
#ifdef NOLATE
#define SETTLED true
#else
#define SETTLED (!flying)
#endif
#ifdef LIFTOPEN
#define MAY_HOLD(i) true
#else
#define MAY_HOLD(i) (!lifting[i])
#endif
#define ALL_HOLD(change) (holds[0] == change && holds[1] == change)

active [2] proctype Keeper() {
  bit seen; /* the first change, as held */
  end: do
  :: atomic { old == FIRST && holds[_pid] != FIRST -> holds[_pid] = FIRST; seen = 1 }
  :: atomic { old == SECOND && MAY_HOLD(_pid) -> holds[_pid] = SECOND }
  :: atomic { seen && ENDED && SETTLED -> seen = 0;
#ifdef UNREAD
       lifting[_pid] = 1
#else
       lifting[_pid] = (old == FIRST)
#endif
     }
  :: atomic { lifting[_pid] -> lifting[_pid] = 0; old = USE; printf("a keeper's write lands.\n") }
#ifdef EARLYNEW
  :: atomic { old != USE && ENDED && SETTLED -> new_in_use = 1 }
#else
  :: atomic { old == MOVED && ENDED && SETTLED -> new_in_use = 1 }
#endif
  od
}

active proctype Commands() {
  end: do
  :: atomic { !dead && !submitted && old == FIRST && ALL_HOLD(FIRST) -> submitted = 1; flying = 1 }
  :: atomic { flying -> flying = 0; assert(old == FIRST); old = MOVED; printf("a commit lands.\n") }
  :: atomic { flying && dead -> flying = 0 }
  :: atomic { !dead && old == MOVED -> new_in_use = 1 }
  :: atomic { !dead -> dead = 1; printf("the command's host dies.\n") }
  :: atomic { old == USE -> old = SECOND }
  :: atomic { old == SECOND && ALL_HOLD(SECOND) -> old = MOVED; new_in_use = 1 }
  :: atomic { old == USE && new_in_use -> assert(false) }
  od
}
