/* The state volume is put back to an earlier state, or wiped, under living hosts.
 *
 * Clauses (models.md, "Lost writes"): one guest migrates between hosts 0 and 1. Each step
 * is recorded in the tables of both. The storage takes a snapshot at any time (the first state is a
 * wiped volume), and goes back to it at any later time. A keeper keeps a copy of the newest write of
 * its own table, and of the newest one that it has read of the other's. It serves no table that is
 * older than its copy, and writes its own again. A daemon can restart at any time, and then knows
 * only what it reads. It kills a guest that it runs if the tables give it to the other host, and
 * takes one over that the tables give to a dead host.
 *
 * Invariants: no guest is killed for nothing; one runner; once both keepers have written their
 * tables again, both daemons are served (Restored).
 *
 * Mutations: BELIEVED (what is older than the copy is served), OWNONLY (only the own table is
 * compared), REUSED (the own table is written again under the sequence that follows the one on the
 * volume).
 */
#define MIGRATIONS 2

typedef Table { byte sequence; byte generation; bit holds }

Table disk[2], snapshot[2], copy[2];
byte seen[2];          /* by host i: the newest sequence of the other's table */
bit runs[2], dead[2];
byte migrations, rollbacks, generation = 1;

#define SET(to, from) to.sequence = from.sequence; to.generation = from.generation; to.holds = from.holds
#define OLD(i) (disk[i].sequence < copy[i].sequence)
#if defined(BELIEVED)
#define SERVED(i) true
#elif defined(OWNONLY)
#define SERVED(i) (!OLD(i))
#else
#define SERVED(i) (!OLD(i) && disk[1 - i].sequence >= seen[i])
#endif

inline record(who, g, h) {
  copy[who].sequence++; copy[who].generation = g; copy[who].holds = h;
  SET(disk[who], copy[who])
}

proctype host(bit i)
{
  do
  :: atomic { !dead[i] && !dead[1 - i] && runs[i] && migrations < MIGRATIONS && SERVED(i) ->
     migrations++;
     record(i, generation, 0);
     seen[1 - i] = copy[i].sequence;
     generation++;
     record(1 - i, generation, 1);
     seen[i] = copy[1 - i].sequence;
     runs[i] = 0; runs[1 - i] = 1;
     printf("the guest migrates.\n") }
  :: atomic { !dead[i] && OLD(i) && copy[i].sequence < 12 ->
#ifdef REUSED
     copy[i].sequence = disk[i].sequence;
#endif
     copy[i].sequence++;
     SET(disk[i], copy[i]);
     printf("a keeper writes its table again.\n") }
  :: atomic { !dead[i] && SERVED(i) ->        /* a daemon that has just started acts on its reads */
     if
     :: disk[1 - i].holds && !(disk[i].holds && disk[i].generation > disk[1 - i].generation) ->
        assert(!runs[i]);                     /* it would be killed */
        assert(runs[1 - i] || dead[1 - i]);
        if :: dead[1 - i] -> generation++; record(i, generation, 1); runs[i] = 1 :: else fi
     :: else -> assert(!runs[1 - i] && (disk[i].holds || !runs[i]))
     fi;
     assert(!(runs[0] && runs[1])) }
  :: atomic { !dead[0] && !dead[1] -> dead[i] = 1; runs[i] = 0; printf("a host dies.\n") }
  od
}

proctype storage()
{
  do
  :: atomic { rollbacks == 0 -> SET(snapshot[0], disk[0]); SET(snapshot[1], disk[1]) }
  :: atomic { rollbacks < 2 ->
     rollbacks++; SET(disk[0], snapshot[0]); SET(disk[1], snapshot[1]);
     printf("the volume is rolled back.\n") }
  :: atomic { !dead[0] && !dead[1] ->
     assert(OLD(0) || OLD(1) || (SERVED(0) && SERVED(1))) }
  od
}

init {
  atomic {
    record(0, 1, 1); seen[1] = 1; runs[0] = 1;
    run host(0); run host(1); run storage()
  }
}
