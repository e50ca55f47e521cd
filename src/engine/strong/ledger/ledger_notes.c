/* ledger_notes.c - see ledger_notes.h. */
#include "engine/strong/ledger/ledger_notes.h"

#include "base/util/text_scan.h"
#include "engine/core/ephemeral.h"
#include "engine/core/own_entities.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/ledger_internal.h"
#include "engine/strong/ledger/rewritten_entries.h"
#include "engine/strong/rules/once_result.h"

#include <inttypes.h>
#include <stdio.h>

/* Stands in for the run of an operation that had a term instead. No file has this number. */
#define UNKNOWN_RUN UINT64_MAX

static struct st_buf *note_key(struct st_ledger *s, const char *prefix, struct st_str name)
{
    st_buf_reset(&s->key);
    st_buf_add_text(&s->key, prefix);
    st_row_add_name(&s->key, name);
    return &s->key;
}

static struct st_buf *job_key(struct st_ledger *s, enum st_lease_kind kind, struct st_str name)
{
    return note_key(s, kind == ST_LEASE_NONE ? "Mo" : "Ml", name);
}

static enum st_code note_get(struct st_ledger *s, const struct st_buf *key, struct st_str *row)
{
    return key->failed ? ST_NO_MEMORY : s->rules.kv->get(s->rules.kv->ctx, st_buf_str(key), row);
}

/* --- pruned keys ------------------------------------------------------------------------------ */

enum st_code st_pruned_note_read(struct st_ledger *s, struct st_str key, uint64_t *parameters,
                                 uint64_t *exit_code)
{
    struct st_str row;
    enum st_code code = note_get(s, note_key(s, "W", key), &row);
    if (code != ST_OK)
        return code;
    return st_take_varint(&row, parameters) && st_take_varint(&row, exit_code) ? ST_OK : ST_DAMAGED;
}

enum st_code st_notes_prune(struct st_ledger *s, const struct st_command *c,
                            struct st_ledger_result *result)
{
    struct st_operation o;
    struct st_once_result ran = {.exit = 0}; /* a result of another form replays as a success */
    enum st_code code = st_operation_read(&s->rules, c->key, &o);
    if (code == ST_OK)
        (void)st_once_result_parse(o.result, &ran);
    if (code == ST_OK || code == ST_NOT_FOUND)
        code = st_due_apply(s, c, result);
    if (code != ST_OK || result->verdict != ST_VERDICT_DONE)
        return code;

    code = st_kv_mark(s->rules.kv, job_key(s, ST_LEASE_NONE, c->key), false);
    if (code != ST_OK || o.state != ST_OPERATION_COMMITTED)
        return code;

    struct st_buf *row = &s->rules.value;
    st_buf_reset(row);
    st_buf_add_varint(row, o.parameters[0]);
    st_buf_add_varint(row, (uint64_t)ran.exit);
    return st_kv_put(s->rules.kv, note_key(s, "W", c->key), row);
}

/* --- released records ------------------------------------------------------------------------- */

#define RELEASED_PREFIX "Mr"

struct st_command st_released_record_command(struct st_dot record, struct st_buf *text)
{
    st_dot_add(text, record);
    return (struct st_command){.kind = ST_CMD_DESCRIBE,
                               .key = ST_STR(ST_RELEASED_RECORD_KEY),
                               .evidence = st_buf_str(text)};
}

static bool names_record(const struct st_command *c)
{
    return c->kind == ST_CMD_DESCRIBE && st_str_equal(c->key, ST_STR(ST_RELEASED_RECORD_KEY));
}

bool st_entry_names_record(const struct st_entry *e)
{
    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    struct st_command c;
    for (size_t i = 0; i < e->count; i++)
        if (st_command_decode(st_entry_command(e, i), &scratch, &c) == ST_OK && names_record(&c))
            return true;
    return false;
}

static enum st_code note_released_record(struct st_ledger *s, const struct st_command *c)
{
    struct st_dot record, known;
    struct st_str row;
    if (!st_dot_parse(c->evidence, &record))
        return ST_OK;

    char replica[17];
    (void)snprintf(replica, sizeof replica, "%016" PRIx64, record.writer.replica);
    struct st_buf *key = note_key(s, RELEASED_PREFIX, st_str_of(replica));
    enum st_code code = note_get(s, key, &row);
    if (code != ST_OK && code != ST_NOT_FOUND)
        return code;

    /* Two releases of one replica may overtake each other. */
    bool is_outdated = code == ST_OK && st_dot_parse(row, &known) &&
                       known.writer.epoch == record.writer.epoch && known.counter > record.counter;
    if (is_outdated)
        return ST_OK;

    st_buf_reset(&s->rules.value);
    st_dot_add(&s->rules.value, record);
    return st_kv_put(s->rules.kv, key, &s->rules.value);
}

static enum st_code raise_to_row(void *vector, struct st_str key, struct st_str row)
{
    struct st_dot record;
    (void)key;
    if (!st_dot_parse(row, &record))
        return ST_OK;
    return st_vector_raise(vector, record.writer, record.counter) ? ST_OK : ST_NO_MEMORY;
}

enum st_code st_released_records_read(struct st_ledger *s, struct st_vector *out)
{
    const struct st_kv *kv = s->rules.kv;
    return kv->scan(kv->ctx, ST_STR(RELEASED_PREFIX), ST_STR(""), raise_to_row, out);
}

/* --- the files of locks and keys -------------------------------------------------------------- */

#define GUARD_PREFIX   "Mg"
#define FURTHER_PREFIX "Mn"
#define FILES_PREFIX   "Mf"

struct st_command st_grant_files_command(struct st_str grant, struct st_str text)
{
    return (struct st_command){.kind = ST_CMD_DESCRIBE,
                               .key = ST_STR(ST_GRANT_FILES_KEY),
                               .evidence = grant,
                               .result = text};
}

struct st_command st_further_files_command(struct st_str paths)
{
    return (struct st_command){
        .kind = ST_CMD_DESCRIBE, .key = ST_STR(ST_FURTHER_FILES_KEY), .result = paths};
}

static bool find_note(const struct st_entry *e, const char *key, struct st_buf *scratch,
                      struct st_command *c)
{
    for (size_t i = 0; i < e->count; i++) {
        struct st_str line = st_entry_command(e, i);
        if (st_text_starts(line, "{\"op\":\"describe\"") &&
            st_command_decode(line, scratch, c) == ST_OK && st_str_equal(c->key, st_str_of(key)))
            return true;
    }
    return false;
}

static struct st_buf *guard_key(struct st_ledger *s, const char *prefix, struct st_str lock,
                                uint64_t machine)
{
    st_row_add_u64(note_key(s, prefix, lock), machine);
    return &s->key;
}

static enum st_code guard_put(struct st_ledger *s, const char *prefix, struct st_str lock,
                              uint64_t token, struct st_str text)
{
    struct st_buf *row = &s->rules.value;
    st_buf_reset(row);
    st_buf_add_varint(row, token);
    st_row_add_name(row, text);
    return st_kv_put(s->rules.kv, guard_key(s, prefix, lock, s->rules.machine), row);
}

static enum st_code guard_remove(struct st_ledger *s, struct st_str lock)
{
    enum st_code code =
        st_kv_mark(s->rules.kv, guard_key(s, GUARD_PREFIX, lock, s->rules.machine), false);
    if (code != ST_OK)
        return code;
    return st_kv_mark(s->rules.kv, guard_key(s, FURTHER_PREFIX, lock, s->rules.machine), false);
}

/* For a command that has succeeded. */
static enum st_code note_files(struct st_ledger *s, const struct st_entry *e,
                               const struct st_command *c, uint64_t token)
{
    bool acquires = c->kind == ST_CMD_LEASE_ACQUIRE && c->lease == ST_LEASE_LOCK;
    bool releases = c->kind == ST_CMD_LEASE_RELEASE && c->lease == ST_LEASE_LOCK;
    if (!acquires && !releases && c->kind != ST_CMD_REPORT)
        return ST_OK;

    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    struct st_command note;
    enum st_code code = releases ? guard_remove(s, c->key) : ST_OK;
    if (code != ST_OK || !find_note(e, ST_GRANT_FILES_KEY, &scratch, &note))
        return code;

    if (!acquires) {
        struct st_buf *row = &s->rules.value;
        st_buf_reset(row);
        st_buf_add_str(row, note.result);
        return st_kv_put(s->rules.kv, note_key(s, FILES_PREFIX, note.evidence), row);
    }

    code = guard_put(s, GUARD_PREFIX, c->key, token, note.result);
    if (code != ST_OK || !find_note(e, ST_FURTHER_FILES_KEY, &scratch, &note))
        return code;
    return guard_put(s, FURTHER_PREFIX, c->key, token, note.result);
}

enum st_code st_grant_files_read(struct st_ledger *s, struct st_str grant, struct st_buf *out)
{
    struct st_str row;
    enum st_code code = note_get(s, note_key(s, FILES_PREFIX, grant), &row);
    if (code == ST_OK)
        st_buf_add_str(out, row);
    return out->failed ? ST_NO_MEMORY : code;
}

static enum st_code copy_guard(void *rows, struct st_str key, struct st_str row)
{
    (void)st_take_text(&key, GUARD_PREFIX);
    st_buf_add_str(rows, key);
    st_buf_add_str(rows, row);
    return ST_OK;
}

/* Completes a guard that has the texts of its own row. Appends its files, of which it gets only the size. */
static void complete_guard(struct st_ledger *s, struct st_guard *guard, struct st_buf *files)
{
    struct st_lease lease;
    struct st_str lock = st_str_of(guard->lock), row, paths;
    guard->is_dead = st_lease_read(&s->rules, ST_LEASE_LOCK, lock, &lease) != ST_OK ||
                     lease.token != guard->token || !st_ledger_lease_holds(s, &lease);

    uint64_t token;
    size_t before = files->n;
    if (guard->path[0] != '\0')
        st_buf_printf(files, "%s\n", guard->path);
    if (note_get(s, guard_key(s, FURTHER_PREFIX, lock, guard->machine), &row) == ST_OK &&
        st_take_varint(&row, &token) && token == guard->token && st_row_take_name(&row, &paths))
        st_buf_add_str(files, paths);
    guard->files.n = files->n - before;
}

static void read_guards(struct st_ledger *s, struct st_str rows, struct st_buf *guards,
                        struct st_buf *files)
{
    struct st_guard guard = {0};
    struct st_str lock, path;
    while (st_row_take_name(&rows, &lock) && st_row_take_u64(&rows, &guard.machine) &&
           st_take_varint(&rows, &guard.token) && st_row_take_name(&rows, &path)) {
        guard.lock = lock.p;
        guard.path = path.p;
        complete_guard(s, &guard, files);
        st_buf_add(guards, &guard, sizeof guard);
    }
}

enum st_code st_guard_each(struct st_ledger *s,
                           void (*visit)(void *arg, const struct st_guard *guard), void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf rows = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf guards = st_buf_new(), files = st_buf_new();
    enum st_code code = st_ledger_peek(s);
    if (code != ST_OK)
        return code;

    const struct st_kv *kv = s->rules.kv;
    code = kv->scan(kv->ctx, ST_STR(GUARD_PREFIX), ST_STR(""), copy_guard, &rows);
    read_guards(s, st_buf_str(&rows), &guards, &files);
    st_ledger_end(s);
    if (rows.failed || guards.failed || files.failed)
        return ST_NO_MEMORY;

    struct st_str rest = st_buf_str(&files);
    struct st_guard *list = (void *)guards.p;
    for (size_t i = 0; i < guards.n / sizeof *list; i++) {
        list[i].files = st_take_front(&rest, list[i].files.n);
        visit(arg, &list[i]);
    }
    return code;
}

/* --- portable parameters ---------------------------------------------------------------------- */

struct st_command st_portable_command(uint64_t parameters, uint64_t portable)
{
    return (struct st_command){.kind = ST_CMD_DESCRIBE,
                               .key = ST_STR(ST_PORTABLE_KEY),
                               .parameters = {parameters, portable}};
}

static struct st_buf *portable_key(struct st_ledger *s, uint64_t parameters, uint64_t portable)
{
    st_buf_reset(&s->key);
    st_buf_add_text(&s->key, "Mp");
    st_row_add_u64(&s->key, parameters);
    st_row_add_u64(&s->key, portable);
    return &s->key;
}

bool st_portable_is_noted(struct st_ledger *s, uint64_t parameters, uint64_t portable)
{
    return note_get(s, portable_key(s, parameters, portable), &(struct st_str){0}) == ST_OK;
}

/* --- jobs ------------------------------------------------------------------------------------- */

void st_ledger_set_job(struct st_ledger *s, const char *name, uint64_t attempt)
{
    if (attempt > 1)
        (void)snprintf(s->job, sizeof s->job, "%s (attempt %" PRIu64 ")", name, attempt);
    else
        (void)snprintf(s->job, sizeof s->job, "%s", name);
}

bool st_command_asks_for_turn(const struct st_command *c)
{
    return c->kind == ST_CMD_GRANT ||
           (c->kind == ST_CMD_LEASE_ACQUIRE && c->lease == ST_LEASE_LOCK);
}

enum st_code st_grant_note_read(struct st_ledger *s, enum st_lease_kind kind, struct st_str name,
                                uint64_t token, struct st_grant_note *out)
{
    struct st_str row;
    struct st_grant_note note;
    *out = (struct st_grant_note){.token = token};
    enum st_code code = note_get(s, job_key(s, kind, name), &row);
    if (code != ST_OK)
        return code == ST_NOT_FOUND ? ST_OK : code;
    if (!st_take_varint(&row, &note.token) || !st_take_varint(&row, &note.run) ||
        !st_take_varint(&row, &note.off_position))
        return ST_DAMAGED;

    (void)snprintf(note.job, sizeof note.job, "%.*s", (int)row.n, row.p);
    if (note.token == token)
        *out = note;
    return ST_OK;
}

static enum st_code grant_note_write(struct st_ledger *s, const struct st_command *c,
                                     const struct st_grant_note *note)
{
    struct st_buf *row = &s->rules.value;
    st_buf_reset(row);
    st_buf_add_varint(row, note->token);
    st_buf_add_varint(row, note->run);
    st_buf_add_varint(row, note->off_position);
    st_buf_add_text(row, note->job);
    return st_kv_put(s->rules.kv, job_key(s, st_command_lease(c), c->key), row);
}

enum st_code st_notes_apply(struct st_ledger *s, const struct st_entry *e, uint64_t position,
                            const struct st_command *c, struct st_ledger_result *result)
{
    if (c->kind == ST_CMD_PRUNE)
        return st_notes_prune(s, c, result);

    enum st_code code = st_due_apply(s, c, result);
    if (code == ST_OK && names_record(c) && result->verdict != ST_VERDICT_SEALED)
        return note_released_record(s, c);

    bool is_portable = c->kind == ST_CMD_DESCRIBE && st_str_equal(c->key, ST_STR(ST_PORTABLE_KEY));
    if (code == ST_OK && is_portable && result->verdict != ST_VERDICT_SEALED)
        return st_kv_mark(s->rules.kv, portable_key(s, c->parameters[0], c->parameters[1]), true);
    if (code == ST_OK && result->verdict == ST_VERDICT_DONE)
        code = note_files(s, e, c, result->token);
    if (code != ST_OK || (result->verdict != ST_VERDICT_DONE && result->verdict != ST_VERDICT_SAME))
        return code;

    struct st_grant_note note;
    if (st_command_asks_for_turn(c)) {
        note = (struct st_grant_note){.token = result->token, .run = c->run};
        st_tag_read_job(s, e, note.job);
        if (note.job[0] == '\0' && !st_machine_is_ephemeral(s->rules.machine))
            return ST_OK;
    } else if (c->kind == ST_CMD_RUN_ENDED && c->person.n > 0) {
        code = st_grant_note_read(s, ST_LEASE_NONE, c->key, c->token, &note);
        note.off_position = position;
    } else {
        return ST_OK;
    }
    return code == ST_OK ? grant_note_write(s, c, &note) : code;
}

enum st_code st_job_restore_run(struct st_ledger *s, struct st_operation *o)
{
    bool has_ended = o->state == ST_OPERATION_IN_DOUBT && o->run == 0;
    if (!has_ended)
        return ST_OK;

    struct st_grant_note note;
    enum st_code code = st_grant_note_read(s, ST_LEASE_NONE, o->key, o->token, &note);
    if (code == ST_OK) /* its texts were only lent */
        code = st_operation_read(&s->rules, o->key, o);

    /* A replica has restored this start for a job. So only an operator can say that the run is over. */
    bool is_of_job = st_machine_is_ephemeral(o->machine);
    if (!is_of_job && note.job[0] != '\0' && note.off_position == 0)
        o->run = UNKNOWN_RUN;
    if (code != ST_OK || !is_of_job || note.off_position == 0)
        return code;

    bool has_pushed = !st_ledger_is_own(s, o->machine) &&
                      st_git_ledger_job(s, o->machine).position >= note.off_position;
    if (has_pushed || st_ledger_run_file(s, note.run) == ST_RUN_FILE_LOCKED)
        o->run = note.run != 0 ? note.run : UNKNOWN_RUN;
    return ST_OK;
}
