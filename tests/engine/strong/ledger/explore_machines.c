/*
 * explore_machines.c - one lock, several machines, and every order of what can happen to them.
 *
 * Each machine runs the production ledger, with its own rows, run files and clocks. Boot clocks are
 * days apart, and wall clocks years. A request is ordered at any later time or never, and each machine
 * learns each entry at any later time or never. Holders die, and machines restart.
 *
 * 1. The ledger never ends the lease of a living holder whose own count of the term still runs.
 * 2. One term after a machine has learnt of a lease's last term, it no longer counts the lease as held.
 * 3. Every machine reaches the verdicts of a release that knows no machines.
 *
 *   explore_machines [MACHINES REQUESTS TICKS MISHAPS]
 */
#include "base/os/file_io.h"
#include "base/util/alloc.h"
#include "engine/strong/ledger/ledger_internal.h"
#include "shared_engine.h"
#include "support/explore_tools.h"

#include <errno.h>

#define TERM_NS 2
#define LOCK    ST_STR("deploy")
#define YEAR_MS (INT64_C(365) * 24 * 3600 * 1000)

static struct scope {
    uint64_t machines, requests, ticks, mishaps;
} scope;

/* All fields have one size, so that the bytes can be hashed. */
static struct world {
    uint64_t now_ns, requests, mishaps;
    uint64_t verdicts[8]; /* a checksum for each entry, by the older release */
    struct holder {
        uint64_t token, until_ns; /* what it believes; it knows its answer as soon as that exists */
        uint64_t asked_ns, dead;
        uint64_t free_ns; /* when its machine must count the term as over; 0: no duty */
    } holders[MACHINES_MAX];
} w;

static struct st_ledger *ledgers[MACHINES_MAX];
static struct shared_entry in_flight[MACHINES_MAX];
static struct st_memkv older_rows;
static struct st_rules older;
static struct st_buf scratch;
static struct table seen;
static uint64_t takeovers;

struct step {
    const char *name;
    bool (*possible)(size_t i);
    void (*take)(size_t i);
};

static struct {
    const char *name;
    size_t machine;
} trace[128];
static size_t depth;

static void require(bool holds, const char *what)
{
    if (holds)
        return;
    printf("VIOLATION in machines: %s\n", what);
    for (size_t i = 0; i < depth; i++)
        printf("  machine %zu: %s\n", trace[i].machine, trace[i].name);
    exit(1);
}

/* --- the system ------------------------------------------------------------------------------- */

static uint64_t boot_ns(void *ctx)
{
    (void)ctx;
    return w.now_ns;
}

static uint64_t wall_ms(void *ctx)
{
    (void)ctx;
    return 50 * YEAR_MS;
}

/* The path is "<machine>/<run>". Machine i has run i + 1, for as long as its holder lives. */
static int open_run(void *ctx, const char *path, int flags)
{
    size_t i = (size_t)(path[0] - '0');
    (void)ctx, (void)flags;
    return strtoull(path + 2, NULL, 16) == i + 1 && !w.holders[i].dead ? -EWOULDBLOCK : -ENOENT;
}

static const struct st_env env = {.open = open_run, .boot_ns = boot_ns, .wall_ms = wall_ms};

/* --- steps ------------------------------------------------------------------------------------ */

static struct st_lease lease_in(struct st_rules *rules)
{
    struct st_lease lease;
    enum st_code code = st_lease_read(rules, ST_LEASE_LOCK, LOCK, &lease);
    ST_ASSERT(code == ST_OK || code == ST_NOT_FOUND);
    return lease;
}

static bool may_ask(size_t i)
{
    return w.requests < scope.requests && in_flight[i].lines[0] == '\0';
}

/* A holder renews. Any other process acquires, after what it finds to be due. */
static void ask(size_t i)
{
    struct holder *h = &w.holders[i];
    struct st_command c[2];
    struct st_ledger_result results[2];
    struct st_lease lease = lease_in(st_ledger_rules(ledgers[i]));
    ledgers[i]->none_due = (struct st_deadline){0}; /* it is from another history */
    size_t count = h->token == 0 && st_ledger_expire(ledgers[i], &lease, c);
    c[count++] =
        (struct st_command){.kind = h->token != 0 ? ST_CMD_LEASE_RENEW : ST_CMD_LEASE_ACQUIRE,
                            .key = LOCK,
                            .token = h->token,
                            .run = h->token != 0 || h->dead ? 0 : i + 1,
                            .deadline = st_ledger_deadline(ledgers[i], TERM_NS)};
    ST_ASSERT(st_ledger_submit(ledgers[i], ST_STR("ann"), 0, c, count, results) ==
              ST_OUTCOME_UNKNOWN);
    h->asked_ns = w.now_ns + 1;
    w.requests++;
}

static uint64_t with_result(uint64_t sum, const struct st_ledger_result *r)
{
    return sum * 1009 + r->token * 16 + r->verdict;
}

static bool is_in_flight(size_t i)
{
    return in_flight[i].lines[0] != '\0';
}

static void order(size_t i)
{
    struct holder *h = &w.holders[i];
    struct st_ledger_result r = {0};
    struct st_command c;
    struct st_str rest = st_str_of(in_flight[i].lines);
    (void)st_take_until(&rest, '\n'); /* the origin */
    for (st_rules_entry(&older); rest.n > 0;) {
        ST_ASSERT(st_command_decode(st_take_until(&rest, '\n'), &scratch, &c) == ST_OK);
        ST_ASSERT(st_rules_apply(&older, &c, &r) == ST_OK);
        w.verdicts[shared.count] = with_result(w.verdicts[shared.count], &r);
    }
    shared.entries[shared.count++] = in_flight[i];
    in_flight[i].lines[0] = '\0';
    bool granted = r.verdict == ST_VERDICT_DONE && h->asked_ns != 0;
    takeovers += granted && r.token > 1;
    h->token = granted ? r.token : 0;
    h->until_ns = granted ? h->asked_ns - 1 + TERM_NS : 0;
    h->asked_ns = 0;
}

static bool lags(size_t i)
{
    return shared.machines[i].applied < shared.count;
}

static void learn(size_t i)
{
    struct machine *m = &shared.machines[i];
    uint64_t sum = 0;
    size_t last = 0;
    for (const char *p = strchr(shared.entries[m->applied].lines, '\n'); p[1] != '\0';
         p = strchr(p + 1, '\n'))
        last++;
    shared_learn(ledgers[i]);
    for (size_t k = 1; k <= last; k++)
        sum = with_result(sum, &m->results[k]);
    require(sum == w.verdicts[m->applied - 1], "3: another verdict than that of an older release");
    if (m->results[last].verdict == ST_VERDICT_DONE)
        w.holders[i].free_ns = w.now_ns + TERM_NS;
}

static bool may_tick(size_t i)
{
    return i == 0 && w.requests > 0 && w.now_ns < scope.ticks;
}

static void tick(size_t i)
{
    (void)i;
    w.now_ns++;
}

static bool may_die(size_t i)
{
    return w.mishaps < scope.mishaps && (w.holders[i].token != 0 || is_in_flight(i));
}

static void die(size_t i)
{
    w.holders[i] = (struct holder){.dead = true, .free_ns = w.holders[i].free_ns};
    w.mishaps++;
}

static bool may_restart(size_t i)
{
    return w.mishaps < scope.mishaps && (shared.machines[i].applied > 0 || may_die(i));
}

static void restart(size_t i)
{
    die(i);
    w.holders[i].free_ns = 0;
    shared.machines[i].clock++;
    shared.machines[i].clock_offset_ns += UINT64_C(1) << 52;
}

static const struct step steps[] = {
    {"its request is ordered", is_in_flight, order},
    {"learns an entry", lags, learn},
    {"time passes", may_tick, tick},
    {"sends a request", may_ask, ask},
    {"its holder dies", may_die, die},
    {"restarts", may_restart, restart},
};

/* --- the search ------------------------------------------------------------------------------- */

static void check(void)
{
    struct st_lease truth = lease_in(&older);
    for (size_t i = 0; i < scope.machines; i++) {
        const struct holder *h = &w.holders[i];
        struct st_lease lease = lease_in(st_ledger_rules(ledgers[i]));
        require(w.now_ns >= h->until_ns || (truth.held && truth.token == h->token),
                "1: a lease ends early");
        for (size_t k = 0; k < scope.machines; k++)
            require(lags(i) || w.now_ns >= w.holders[k].until_ns ||
                        st_ledger_lease_holds(ledgers[i], &lease),
                    "1: a machine would end a lease early");
        require(h->free_ns == 0 || w.now_ns < h->free_ns ||
                    !st_ledger_lease_holds(ledgers[i], &lease),
                "2: a lease outlasts its term");
    }
}

static void add_rows(const struct st_memkv *m)
{
    for (const struct st_memkv_row *r = m->rows; m->count > 0 && r < m->rows + m->count; r++)
        if (r->bytes[0] != 'N') /* no rule reads the chain */
            st_buf_add(&scratch, r->bytes, r->key_size + r->value_size);
}

static bool is_new(void)
{
    size_t known = shared.count;
    bool fresh;
    st_buf_reset(&scratch);
    st_buf_add(&scratch, (const char *)&w, sizeof w);
    for (size_t i = 0; i < scope.machines; i++) {
        const struct machine *m = &shared.machines[i];
        known = m->applied < known ? m->applied : known;
        st_buf_add_varint(&scratch, m->applied);
        st_buf_add_varint(&scratch, m->clock);
        st_buf_add_text(&scratch, in_flight[i].lines);
        add_rows(&m->rows);
    }
    for (; known < shared.count; known++)
        st_buf_add_text(&scratch, shared.entries[known].lines);
    table_find(&seen, st_checksum(scratch.p, scratch.n), &fresh);
    return fresh;
}

static void explore(void);

static void try_step(const struct step *step, size_t i)
{
    const struct world before = w;
    const struct machine machine = shared.machines[i];
    const struct shared_entry request = in_flight[i];
    size_t count = shared.count;
    struct st_memkv *rows = step->take == order ? &older_rows : &shared.machines[i].rows,
                    kept = *rows;
    st_memkv_init(rows, st_alloc_libc());
    ST_ASSERT(st_memkv_copy(rows, &kept) == ST_OK && depth < sizeof trace / sizeof *trace);
    trace[depth].name = step->name;
    trace[depth++].machine = i;
    step->take(i);
    explore();
    depth--;
    st_memkv_release(rows);
    *rows = kept;
    shared.machines[i] = machine;
    shared.count = count;
    in_flight[i] = request;
    w = before;
}

static void explore(void)
{
    if (!is_new())
        return;
    check();
    for (const struct step *step = steps; step < steps + sizeof steps / sizeof *steps; step++)
        for (size_t i = 0; i < scope.machines; i++)
            if (step->possible(i))
                try_step(step, i);
}

static void run(struct scope s)
{
    ST_ASSERT(s.machines <= MACHINES_MAX && s.requests <= sizeof w.verdicts / sizeof *w.verdicts);
    scope = s;
    takeovers = 0;
    explore();
    require(takeovers > 0, "the lock never changed hands");
    printf("%d machines, %d requests, %d ticks, %d mishaps: %zu states\n", (int)s.machines,
           (int)s.requests, (int)s.ticks, (int)s.mishaps, seen.count);
    table_clear(&seen);
}

int main(int argc, char **argv)
{
    st_buf_init(&scratch, st_alloc_libc());
    shared_reset(&env);
    st_memkv_init(&older_rows, st_alloc_libc());
    st_rules_init(&older, &older_rows.kv, st_alloc_libc());
    for (size_t i = 0; i < MACHINES_MAX; i++) {
        shared.machines[i].delayed = &in_flight[i];
        shared.machines[i].wall_error_ms = ((int64_t)i - 1) * 10 * YEAR_MS;
        ledgers[i] = shared_open(&shared.machines[i], (char[]){(char)('0' + i), '\0'});
    }
    if (argc == 5) {
        run((struct scope){strtoul(argv[1], NULL, 10), strtoul(argv[2], NULL, 10),
                           strtoul(argv[3], NULL, 10), strtoul(argv[4], NULL, 10)});
        return 0;
    }
    run((struct scope){.machines = 2, .requests = 2, .ticks = 4, .mishaps = 2});
    run((struct scope){.machines = 2, .requests = 3, .ticks = 3, .mishaps = 0});
    run((struct scope){.machines = 3, .requests = 2, .ticks = 2, .mishaps = 1});
    return 0;
}
