/* rewrite.c - the entries that replace a log. See rewrite.h. */
#include "engine/strong/ledger/rewrite.h"

#include "engine/strong/ledger/file_engine_replace.h"
#include "engine/strong/ledger/ledger_internal.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/rules/once_result.h"

/* The rows with results, command lines, checkpoints, reasons and evidence. */
#define ROWS_WITH_TEXT "ACDOP"

struct rewriting {
    struct st_ledger *from;
    struct st_ledger *folded;  /* has the rows of a new base; NULL: the base stays */
    struct st_redactions *set; /* may be NULL */
    struct st_ledger_redacted found;
    bool has_base;
    struct st_chain at; /* the last entry that was added */
    st_entry_visit *add;
    void *arg;
    struct st_rows_packer packer;
};

/* Spares the first line of a result of `once`. Without it, a command that failed would replay as a success. */
static size_t redact_result(struct st_redactions *set, struct st_str text)
{
    char *p = (char *)text.p;
    char *line = text.n > 0
                     ? memmem(p, text.n, ST_ONCE_RESULT_OPENING, strlen(ST_ONCE_RESULT_OPENING))
                     : NULL;
    char *end = line != NULL ? memchr(line, '\n', (size_t)(p + text.n - line)) : NULL;
    if (end == NULL)
        return st_redact_bytes(set, p, text.n);
    return st_redact_bytes(set, p, (size_t)(line - p)) +
           st_redact_bytes(set, end, (size_t)(p + text.n - end));
}

/* --- the base --------------------------------------------------------------------------------- */

enum st_code st_base_apply(struct st_ledger *s, const struct st_entry *e,
                           struct st_ledger_result *result)
{
    *result = (struct st_ledger_result){.verdict = ST_VERDICT_DONE};
    return st_entry_rows_each(e, s->order->kv->put, s->order->kv->ctx);
}

struct base_visit {
    st_entry_visit *visit;
    void *arg;
};

static enum st_code visit_if_rows(void *arg, const struct st_entry *e)
{
    const struct base_visit *v = arg;
    return st_entry_is_rows(e) ? v->visit(v->arg, e) : ST_SCAN_STOP;
}

enum st_code st_base_each(struct st_ledger *s, st_entry_visit *visit, void *arg)
{
    return s->order->engine->each(s->order, 0, visit_if_rows, &(struct base_visit){visit, arg});
}

enum st_code st_ledger_base(struct st_ledger *s, uint64_t *position)
{
    struct st_chain base = {0};
    enum st_code code = st_ledger_peek(s);
    if (code == ST_OK)
        code = st_ledger_end_with(s, st_chain_base(s, &base));
    *position = base.position;
    return code;
}

/* 'N' and 'R' are about entries, and go with them. */
static enum st_code pack_new_base(struct rewriting *w)
{
    const struct st_kv *kv = w->folded->order->kv;
    enum st_code code = st_chain_read(w->folded, &w->at);
    for (char kind = 'A'; kind <= (char)'Z' && code == ST_OK; kind++) {
        if (kind == 'N')
            code = st_chain_pack(w->folded, &w->packer);
        else if (kind != 'R')
            code =
                kv->scan(kv->ctx, (struct st_str){&kind, 1}, ST_STR(""), st_rows_pack, &w->packer);
    }
    return code;
}

static enum st_code repack_row(void *arg, struct st_str key, struct st_str value)
{
    struct rewriting *w = arg;
    if (w->set != NULL) {
        w->found.keys += st_redactions_count(w->set, key);
        if (strchr(ROWS_WITH_TEXT, key.p[0]) != NULL)
            w->found.markers += redact_result(w->set, value);
        else
            w->found.keys += st_redactions_count(w->set, value);
    }
    return key.p[0] != 'R' ? st_rows_pack(&w->packer, key, value) : ST_OK;
}

static enum st_code repack(void *arg, const struct st_entry *e)
{
    return st_entry_rows_each(e, repack_row, arg);
}

static enum st_code pack_old_base(struct rewriting *w)
{
    enum st_code code = st_chain_base(w->from, &w->at);
    return code == ST_OK ? st_base_each(w->from, repack, w) : code;
}

/* --- the later entries ------------------------------------------------------------------------ */

/* The texts of the decoded command are in the scratch, so they may be changed. */
static enum st_code redact_command(struct rewriting *w, struct st_str raw, struct st_buf *out)
{
    struct st_command c;
    size_t markers = 0;
    enum st_code code = st_command_decode(raw, &w->from->event_scratch, &c);
    if (code == ST_OK) {
        w->found.keys += st_redactions_count(w->set, c.key) +
                         st_redactions_count(w->set, c.person) +
                         st_redactions_count(w->set, c.unit);
        markers = redact_result(w->set, c.result) +
                  st_redact_bytes(w->set, (char *)c.evidence.p, c.evidence.n);
        st_redactions_tell(w->set, "ledger", c.key, ST_STR(""), markers);
    }
    w->found.markers += markers;
    if (markers > 0)
        return st_command_encode(&c, out);
    st_buf_add_str(out, raw);
    return out->failed ? ST_NO_MEMORY : code == ST_NOT_FOUND ? ST_OK : code;
}

/* `before` is the chain before the entry, and w->at after its original. */
static enum st_code add_redacted(struct rewriting *w, struct st_chain before, struct st_entry e)
{
    ST_AUTO(st_buf_release) struct st_buf texts = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf first = {.alloc = st_alloc_libc()};
    struct st_str commands[ST_ENTRY_COMMANDS_MAX] = {0};
    size_t markers = w->found.markers;
    w->set->needed += st_redactions_count(w->set, e.agent);
    for (size_t i = 0; i < e.count; i++) {
        size_t start = texts.n;
        enum st_code code = redact_command(w, st_entry_command(&e, i), &texts);
        if (code != ST_OK)
            return code;
        commands[i].n = texts.n - start;
    }
    if (w->found.markers == markers)
        return w->add(w->arg, &e);
    struct st_str rest = st_buf_str(&texts);
    for (size_t i = 0; i < e.count; i++)
        commands[i] = st_take_front(&rest, commands[i].n);
    e.commands = commands;
    st_chain_step(&before, &e);
    uint64_t correction[2] = {before.head[0] ^ w->at.head[0], before.head[1] ^ w->at.head[1]};
    st_command_wrap(commands[0], correction, &first);
    commands[0] = st_buf_str(&first);
    return first.failed ? ST_NO_MEMORY : w->add(w->arg, &e);
}

static enum st_code add_later(void *arg, uint64_t position, const struct st_entry *e)
{
    struct rewriting *w = arg;
    struct st_chain before = w->at;
    (void)position;
    st_chain_step(&w->at, e);
    return w->set != NULL ? add_redacted(w, before, *e) : w->add(w->arg, e);
}

/* The source for the engine. Its last check keeps a wrong base from replacing the log. */
static enum st_code add_missing(void *arg, st_entry_visit *add, void *add_arg)
{
    struct rewriting *w = arg;
    struct st_chain last;
    enum st_code code = ST_OK;
    w->packer.add = w->add = add;
    w->packer.arg = w->arg = add_arg;
    if (!w->has_base)
        code =
            st_rows_pack_end(&w->packer, w->folded != NULL ? pack_new_base(w) : pack_old_base(w));
    w->has_base = true;
    if (code == ST_OK)
        code = st_chain_each(w->from, w->at.position, add_later, w);
    if (code == ST_OK)
        code = st_chain_read(w->from, &last);
    return code == ST_OK && memcmp(&last, &w->at, sizeof last) != 0 ? ST_DAMAGED : code;
}

/* With NULL, only removes what an earlier call has left. */
static enum st_code replace(struct st_ledger *s, struct rewriting *w)
{
    s->fault->code = ST_OK;
    enum st_code code = st_file_replace(s->order, w != NULL ? add_missing : NULL, w);
    if (code != ST_OK && s->fault->code != code)
        st_fail(s->fault, code, "the ledger cannot be rewritten (%s)", st_code_name(code));
    return code;
}

/* Begins a read of another handle. Its fault becomes that of `s`. */
static enum st_code begin_other(struct st_ledger *s, struct st_ledger *other)
{
    enum st_code code = st_ledger_begin(other);
    if (code != ST_OK)
        *s->fault = *other->fault;
    return code;
}

enum st_code st_ledger_replace(struct st_ledger *s, struct st_ledger *other)
{
    enum st_code code = begin_other(s, other);
    if (code != ST_OK)
        return code;
    return st_ledger_end_with(other, replace(s, &(struct rewriting){.from = other}));
}

enum st_code st_ledger_milestone(struct st_ledger *s, uint64_t position, char out[ST_HEAD_SIZE])
{
    struct st_chain c = {0};
    enum st_code code = st_ledger_begin(s);
    if (code == ST_OK)
        code = st_ledger_end_with(s, st_chain_milestone(s, position, &c));
    st_chain_text(&c, out);
    return code;
}

/* --- redacting -------------------------------------------------------------------------------- */

static enum st_code discard(void *arg, const struct st_entry *e)
{
    (void)arg, (void)e;
    return ST_OK;
}

enum st_code st_ledger_redact(struct st_ledger *s, struct st_redactions *set, bool write,
                              struct st_ledger_redacted *out)
{
    struct rewriting trial = {.from = s, .set = set}, real = trial;
    enum st_code code = write ? s->order->engine->hold(s->order) : ST_OK;
    if (code != ST_OK)
        return code;
    code = st_ledger_peek(s);
    if (code == ST_OK)
        code = st_ledger_end_with(s, add_missing(&trial, discard, NULL));
    *out = trial.found;
    if (code == ST_OK && write)
        code = replace(s, out->markers > 0 ? &real : NULL);
    if (write)
        s->order->engine->release(s->order);
    return code;
}

/* --- shrinking -------------------------------------------------------------------------------- */

struct folding {
    struct st_ledger *s;
    uint64_t before_ms, now_ms;
    uint64_t base;                 /* the new one */
    struct st_order_machine rules; /* of the scratch handle */
};

/* A prune is about old operations. A time in the future comes from a wrong clock. */
static enum st_code pass_if_old(void *arg, uint64_t position, const struct st_entry *e)
{
    struct folding *f = arg;
    for (size_t i = 0; i < e->count; i++) {
        struct st_command c;
        enum st_code code = st_command_decode(st_entry_command(e, i), &f->s->event_scratch, &c);
        if (code != ST_OK) /* the rows lack the effect of a newer version's command */
            return code == ST_NOT_FOUND ? ST_SCAN_STOP : code;
        if (c.kind != ST_CMD_PRUNE && c.time_ms >= f->before_ms &&
            c.time_ms <= f->now_ms + ST_CLOCK_AHEAD_MS_MAX)
            return ST_SCAN_STOP;
    }
    f->base = position;
    return ST_OK;
}

/* If the first command after the base that names a key prunes it, the base needs only the key. The
 * scratch row 'z' key notes any other command, and 'z' alone a seal, after which prunes may not count. */
static enum st_code prune_early(struct st_ledger *s, struct st_str raw)
{
    const struct st_kv *kv = s->order->kv;
    struct st_ledger_result result;
    struct st_command c;
    struct st_str value;
    enum st_code code = st_command_decode(raw, &s->scratch, &c);
    if (code != ST_OK || c.kind == ST_CMD_SEAL)
        return kv->put(kv->ctx, ST_STR("z"), ST_STR(""));
    st_buf_reset(&s->raw);
    st_buf_add_char(&s->raw, 'z');
    st_row_add_name(&s->raw, c.key);
    if (c.kind != ST_CMD_PRUNE || s->raw.failed)
        return st_kv_mark(kv, &s->raw, true);
    code = kv->get(kv->ctx, ST_STR("z"), &value);
    if (code == ST_NOT_FOUND)
        code = kv->get(kv->ctx, st_buf_str(&s->raw), &value);
    return code == ST_NOT_FOUND ? st_notes_prune(s, &c, &result) : code;
}

static enum st_code apply_up_to_base(void *ctx, const struct st_entry *e,
                                     struct st_ledger_result *results)
{
    struct folding *f = ctx;
    struct st_ledger *scratch = f->rules.ctx;
    struct st_chain at;
    enum st_code code = st_chain_read(scratch, &at);
    if (code == ST_OK && (at.position < f->base || st_entry_is_rows(e)))
        return f->rules.apply(scratch, e, results);
    memset(results, 0, e->count * sizeof *results);
    for (size_t i = 0; i < e->count && code == ST_OK; i++)
        code = prune_early(scratch, st_entry_command(e, i));
    return code;
}

static enum st_code fold(struct folding *f, struct st_ledger *scratch)
{
    struct rewriting w = {.from = f->s, .folded = scratch};
    struct st_order *o = scratch->order;
    f->rules = o->machine;
    o->machine = (struct st_order_machine){apply_up_to_base, f};
    enum st_code code = o->engine->anew(o);
    if (code != ST_OK)
        *f->s->fault = *scratch->fault;
    if (code == ST_OK && (code = begin_other(f->s, scratch)) == ST_OK)
        code = st_ledger_end_with(scratch, replace(f->s, &w));
    o->machine = f->rules;
    return code;
}

static enum st_code find_base(struct folding *f, uint64_t *count)
{
    struct st_chain old = {0};
    enum st_code code = st_ledger_begin(f->s);
    if (code != ST_OK)
        return code;
    code = st_chain_base(f->s, &old);
    f->base = old.position;
    if (code == ST_OK)
        code = st_chain_each(f->s, old.position, pass_if_old, f);
    *count = f->base - old.position;
    return st_ledger_end_with(f->s, code);
}

enum st_code st_ledger_shrink(struct st_ledger *s, struct st_ledger *scratch, uint64_t before_ms,
                              uint64_t *count)
{
    struct st_order *o = s->order;
    struct folding f = {.s = s, .before_ms = before_ms, .now_ms = o->engine->wall_ms(o)};
    *count = 0;
    if (scratch == NULL)
        return find_base(&f, count);
    enum st_code code = o->engine->hold(o);
    if (code != ST_OK)
        return code;
    code = find_base(&f, count);
    if (code == ST_OK && f.base > 0)
        code = *count > 0 ? fold(&f, scratch) : replace(s, NULL);
    o->engine->release(o);
    return code;
}
