/* The proof `power-off` where the address of a host's BMC may reach another host's BMC.
 *
 * Clauses (models.md, "Wiring"): a BMC that reports another machine's GUID in its present
 * session is neither read nor sent a power-off; an off reading that came late enough to follow a
 * power-off counts only once every host that lived until then has given a sign of life after it, or
 * is itself read off by the same rule.
 *
 * Four hosts. Hosts 0 and 1 read BMCs, send power-offs and judge, each by what it has seen itself.
 * Time: ticks. A living host gives a sign in every tick; its last one may arrive a tick after its
 * end. A power-off is sent to a host that has been silent for EARLIEST ticks and reads on, and takes
 * effect at any later time. What power.pml checks (two readings, lies, no answer) is left out.
 *
 * Environment: any permutation of the addresses. Host 2 hangs. With KNOWN every machine has a GUID,
 * the addresses change once at any time, and power is cut at any time. With CUTS the addresses are
 * right, and any set of hosts loses power at once, with or without their BMCs.
 *
 * Invariants: DeadMeansStopped. NoWrongHost (KNOWN): a power-off reaches only the host that it names.
 * CutIsProved (CUTS): hosts that lose power together do not hold up one another's verdict.
 *
 * Mutations: NOGUID (GUIDs are not compared), ONCE (they are read in the first session only),
 * NOWITNESS (other hosts are not looked at), OWNORDER (only by who sent the power-off), NOMARGIN (a
 * sign that was under way counts), ANYOFF (a host that reads off needs no witnesses of its own),
 * ANYSILENT (every silent host holds the verdict up).
 */
#define EARLIEST 3
#define BIT(h) (1 << (h))
#define N 4
#define ALL 15
#define AT(o, h) (N * (o) + (h))
#ifdef NOMARGIN
#define MARGIN 1
#else
#define MARGIN 2
#endif

byte wire[N];         /* whose BMC the address of a host reaches */
byte seen[N];         /* whose GUID it has reported */
byte power = ALL;      /* the truth, a bit for each machine */
byte pulled;          /* BMCs without power */
bit hung, changed, cut;
byte flight;          /* last signs that are under way */
byte sent;            /* machines that a power-off is on its way to */
byte age[N];          /* ticks since the last sign */
byte later[N];        /* who gave a sign when this host could have been sent a power-off */
byte offage[8];       /* by observer and host; 0: reads on, else 1 + ticks since the first off */
byte outlived[8];     /* who gave a sign after that */
byte late;            /* bits by AT: the first off came when a power-off could have been sent */
#ifdef OWNORDER
byte ordered;
#endif
hidden byte i, round, signs, need, all;

#define LIVES(h) ((power & BIT(h)) && !(h == 2 && hung))
#if defined(KNOWN) && !defined(NOGUID)
#define USABLE(h) (seen[h] == h)
#else
#define USABLE(h) 1
#endif
#ifdef OWNORDER
#define DOUBTED(o, h) (ordered & BIT(AT(o, h)))
#else
#define DOUBTED(o, h) (late & BIT(AT(o, h)))
#endif
#ifdef ANYSILENT
#define OWED(o, h) (ALL & ~outlived[AT(o, h)] & ~BIT(o) & ~BIT(h))
#else
#define OWED(o, h) (DOUBTED(o, h) -> later[h] & ~outlived[AT(o, h)] & ~BIT(o) & ~BIT(h) : 0)
#endif
#define OFF(o, h) (offage[AT(o, h)] > 0 && age[h] > 1)

#define SWAP(a, b) i = wire[a]; wire[a] = wire[b]; wire[b] = i
inline rewire() {
#ifdef CUTS
  skip
#else
  if :: SWAP(0, 1) :: SWAP(0, 2) :: SWAP(0, 3) :: skip fi;
  if :: SWAP(1, 2) :: SWAP(1, 3) :: skip fi;
  if :: SWAP(2, 3) :: skip fi
#endif
}
inline identify() {
  for (i : 0 .. 3) {
    if :: seen[i] != wire[i] -> offage[i] = 0; offage[N + i] = 0; outlived[i] = 0;
          outlived[N + i] = 0; late = late & ~BIT(i) & ~BIT(N + i)
       :: else fi;
    seen[i] = wire[i]
  }
}
inline lose_power(m) {
  if :: LIVES(m) -> flight = flight | BIT(m) :: skip fi;
  power = power & ~BIT(m)
}
/* `need`: the hosts that must read off before h is proved; `all`: they do. */
inline weigh(o, h) {
  need = BIT(h);
#ifndef NOWITNESS
  need = need | OWED(o, h);
#ifndef ANYOFF
  for (round : 0 .. 1) {
    for (i : 0 .. 3) { if :: need & BIT(i) -> need = need | OWED(o, i) :: else fi } };
#endif
#endif
  all = 1;
  for (i : 0 .. 3) { if :: (need & BIT(i)) && !OFF(o, i) -> all = 0 :: else fi }
}

#define OBSERVES(o, h) \
  :: atomic { LIVES(o) && USABLE(h) && !(pulled & BIT(wire[h])) && !(power & BIT(wire[h])) && \
              offage[AT(o, h)] == 0 && age[h] > 0 -> \
       offage[AT(o, h)] = 1; \
       if :: age[h] >= EARLIEST -> late = late | BIT(AT(o, h)) :: else fi } \
  :: atomic { LIVES(o) && USABLE(h) && age[h] >= EARLIEST && (power & BIT(wire[h])) && \
              !(sent & BIT(wire[h])) -> \
       sent = sent | BIT(wire[h]); NOTE_ORDER(o, h); assert(RIGHT_HOST(h)) } \
  :: d_step { LIVES(o) && USABLE(h) && OFF(o, h) -> \
       weigh(o, h); \
       assert(!all || !(power & BIT(h))); \
       assert(all || !ONLY_CUT) }
#ifdef OWNORDER
#define NOTE_ORDER(o, h) ordered = ordered | BIT(AT(o, h))
#else
#define NOTE_ORDER(o, h) skip
#endif
#ifdef KNOWN
#define RIGHT_HOST(h) (wire[h] == h)
#else
#define RIGHT_HOST(h) 1
#endif
#ifdef CUTS
#define ONLY_CUT ((need & pulled) != 0)
#else
#define ONLY_CUT 0
#endif

active proctype Everything() {
  atomic { wire[1] = 1; wire[2] = 2; wire[3] = 3; rewire(); identify() };
  do
  /* a tick */
  :: d_step {
       signs = flight; flight = 0;
       for (i : 0 .. 3) { if :: LIVES(i) -> signs = signs | BIT(i) :: else fi };
       for (i : 0 .. 3) {
         if :: signs & BIT(i) -> age[i] = 0; later[i] = 0
            :: else -> if :: age[i] < EARLIEST -> age[i]++ :: else fi;
                       if :: age[i] >= EARLIEST -> later[i] = later[i] | signs :: else fi
         fi };
       for (i : 0 .. 7) {
         if :: offage[i] >= MARGIN -> outlived[i] = outlived[i] | signs
            :: offage[i] > 0 && offage[i] < MARGIN -> offage[i]++
            :: else fi } }
  /* the world */
#ifdef CUTS
  :: atomic { !cut -> cut = 1;
       if :: lose_power(1) :: lose_power(1); pulled = pulled | BIT(1) :: skip fi;
       if :: lose_power(2) :: lose_power(2); pulled = pulled | BIT(2) :: skip fi }
#else
  :: atomic { !hung -> hung = 1 }
#endif
#ifdef KNOWN
  :: atomic { !cut -> cut = 1; if :: lose_power(0) :: lose_power(1) :: lose_power(2) fi }
  :: atomic { !changed -> changed = 1; rewire();
#ifndef ONCE
       identify()
#endif
     }
#endif
  :: atomic { sent & BIT(0) -> sent = sent & ~BIT(0); lose_power(0) }
  :: atomic { sent & BIT(1) -> sent = sent & ~BIT(1); lose_power(1) }
  :: atomic { sent & BIT(2) -> sent = sent & ~BIT(2); lose_power(2) }
  :: atomic { sent & BIT(3) -> sent = sent & ~BIT(3); lose_power(3) }
  /* each observer: a reading off, a power-off, a verdict */
  OBSERVES(0, 1)
  OBSERVES(0, 2)
  OBSERVES(0, 3)
  OBSERVES(1, 0)
  OBSERVES(1, 2)
  OBSERVES(1, 3)
  od
}
