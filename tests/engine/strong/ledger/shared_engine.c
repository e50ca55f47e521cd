/* shared_engine.c - see shared_engine.h. It has only the functions that these tests reach. */
#include "shared_engine.h"

#include "engine/strong/ledger/ledger_internal.h"

#include <stdio.h>
#include <stdlib.h>

struct shared_log shared;

struct handle {
    struct st_order order;
    struct machine *machine;
};

static struct machine *machine_of(struct st_order *o)
{
    return ((struct handle *)o)->machine;
}

static const struct machine *machine_with(uint64_t id)
{
    static const struct machine stranger = {.seems_gone = true, .gone = true};
    for (size_t i = 0; i < MACHINES_MAX; i++)
        if (shared.machines[i].id == id)
            return &shared.machines[i];
    return &stranger;
}

static bool learn(struct st_order *o)
{
    struct machine *m = machine_of(o);
    struct st_str commands[ST_ENTRY_COMMANDS_MAX];
    if (m->applied == shared.count)
        return false;
    const struct shared_entry *next = &shared.entries[m->applied++];
    struct st_entry e = {
        .agent = st_str_of(next->agent), .commands = commands, .place = m->applied};
    for (struct st_str rest = st_str_of(next->lines); rest.n > 0;)
        commands[e.count++] = st_take_until(&rest, '\n');
    ST_ASSERT(o->machine.apply(o->machine.ctx, &e, m->results) == ST_OK);
    return true;
}

bool shared_learn(struct st_ledger *ledger)
{
    return learn(ledger->order);
}

static enum st_code catch_up(struct st_order *o, enum st_catch_up how)
{
    struct machine *m = machine_of(o);
    m->requests++;
    m->long_waits += m->cut_off && how == ST_CATCH_UP_SURELY;
    if (m->cut_off)
        return st_fail(&o->fault, ST_UNAVAILABLE, "cut off");
    while (learn(o))
        continue;
    return ST_OK;
}

static void keep(const struct st_entry *e, struct shared_entry *out)
{
    size_t n = 0;
    snprintf(out->agent, sizeof out->agent, "%.*s", (int)e->agent.n,
             e->agent.n > 0 ? e->agent.p : "");
    for (size_t i = 0; i < e->count; i++) {
        n += (size_t)snprintf(out->lines + n, sizeof out->lines - n, "%.*s\n",
                              (int)e->commands[i].n, e->commands[i].p);
        ST_ASSERT(n < sizeof out->lines);
    }
}

static enum st_code append(struct st_order *o, const struct st_entry *e, struct st_mark *mark)
{
    struct machine *m = machine_of(o);
    if (m->delayed != NULL) {
        keep(e, m->delayed);
        return ST_OUTCOME_UNKNOWN;
    }
    enum st_code code = catch_up(o, ST_CATCH_UP_SURELY);
    if (code != ST_OK)
        return code;
    if (!machine_with(e->if_gone)->gone || (e->after != NULL && e->after->number != shared.count))
        return st_fail(&o->fault, ST_CONFLICT, "the condition does not hold");
    ST_ASSERT(shared.count < SHARED_ENTRIES_MAX);
    keep(e, &shared.entries[shared.count++]);
    *mark = (struct st_mark){1, shared.count};
    return m->loses_answers ? st_fail(&o->fault, ST_OUTCOME_UNKNOWN, "no answer") : ST_OK;
}

static enum st_code answer(struct st_order *o, struct st_mark mark,
                           struct st_ledger_result *results, size_t count)
{
    ST_ASSERT(learn(o) && machine_of(o)->applied == mark.number);
    memcpy(results, machine_of(o)->results, count * sizeof *results);
    return ST_OK;
}

static enum st_code decides(struct st_order *o)
{
    (void)o;
    return ST_OK;
}

static enum st_code durable(struct st_order *o, struct st_mark mark)
{
    (void)o, (void)mark;
    return ST_OK;
}

static enum st_code at_hand(struct st_order *o, struct st_mark *at)
{
    *at = (struct st_mark){1, machine_of(o)->applied};
    return ST_OK;
}

static void end(struct st_order *o)
{
    (void)o;
}

static void boot_clock(struct st_order *o, uint64_t *clock, uint64_t *ns)
{
    *clock = machine_of(o)->clock;
    *ns = shared.env->boot_ns(shared.env->ctx) + machine_of(o)->clock_offset_ns;
}

static uint64_t wall_ms(struct st_order *o)
{
    return shared.env->wall_ms(shared.env->ctx) + (uint64_t)machine_of(o)->wall_error_ms;
}

static void place(struct st_order *o, char out[ST_PLACE_SIZE])
{
    strcpy(out, o->engine->name);
}

static void close_handle(struct st_order *o)
{
    free(o);
}

static uint64_t machine(struct st_order *o)
{
    return machine_of(o)->id;
}

static bool gone(struct st_order *o, uint64_t id)
{
    return !machine_of(o)->cut_off && machine_with(id)->seems_gone;
}

static bool clock_error(struct st_order *o, int64_t *ms)
{
    *ms = machine_of(o)->wall_error_ms;
    return true;
}

static void moved(struct st_order *o, struct st_mark seen, uint64_t ms)
{
    if (seen.number == machine_of(o)->applied)
        st_sleep_ms(ms);
}

static const struct st_cluster_engine cluster = {.machine = machine,
                                                 .gone = gone,
                                                 .clock_error = clock_error,
                                                 .catch_up = catch_up,
                                                 .moved = moved};

static const struct st_order_engine engine = {
    .name = "shared",
    .cluster = &cluster,
    .decides = decides,
    .append = append,
    .wait = durable,
    .answer = answer,
    .tail = at_hand,
    .begin = at_hand,
    .end = end,
    .clock = boot_clock,
    .wall_ms = wall_ms,
    .place = place,
    .close = close_handle,
};

void shared_reset(const struct st_env *env)
{
    for (size_t i = 0; i < MACHINES_MAX; i++) {
        struct machine *m = &shared.machines[i];
        if (m->id != 0)
            st_memkv_release(&m->rows);
        /* The clocks have one name, as on clones of a virtual machine, and are days apart. */
        *m = (struct machine){.id = i + 1, .clock = 1, .clock_offset_ns = (uint64_t)i << 48};
        st_memkv_init(&m->rows, st_alloc_libc());
    }
    shared.env = env;
    shared.count = 0;
}

struct st_ledger *shared_open(struct machine *m, const char *run_dir)
{
    struct handle *h = malloc(sizeof *h);
    struct st_ledger *ledger;
    struct st_fault fault;
    ST_ASSERT(h != NULL);
    *h = (struct handle){{.engine = &engine, .kv = &m->rows.kv}, m};
    ST_ASSERT(st_ledger_stand(&ledger, &h->order, shared.env, st_alloc_libc(), run_dir, &fault) ==
              ST_OK);
    return ledger;
}
