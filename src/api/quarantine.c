/* quarantine.c - lists what was set aside from the logs, and takes facts back out of it. */
#include "api/handle/handle.h"
#include "api/internal/service_recovery.h"
#include "base/os/file_replace.h"
#include "engine/core/own_entities.h"
#include "engine/store/log/changed_lines.h"
#include "engine/strong/ledger/git_ledger.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

/* The names in the ledger's quarantine begin with this. */
#define LEDGER_PREFIX "ledger:"

static struct st_pathname folder_of(const strata *s, bool ledger)
{
    return st_path_in(s->log.dir, "%squarantine", ledger ? "strong/" : "");
}

/* Sets the folder that has the entry, and takes the prefix off its name. */
static int find(strata *s, const char **name, struct st_pathname *folder)
{
    struct st_str rest = st_str_of(*name);
    *folder = folder_of(s, st_take_text(&rest, LEDGER_PREFIX));
    if (rest.n == 0 || rest.p[0] == '.' || strchr(rest.p, '/') != NULL ||
        !st_exists(st_path_in(folder->text, "%s", rest.p).text)) {
        st_lib_fail(s, ST_NOT_FOUND, "%.100s is not in quarantine", *name);
        return st_lib_hint(s, "`strata quarantine list` shows the names");
    }
    *name = rest.p;
    return STRATA_OK;
}

/* --- listing ---------------------------------------------------------------------------------- */

struct quarantine_listing {
    strata *s;
    bool ledger;
    int (*visit)(void *arg, const strata_quarantined *q);
    void *arg;
    int result;
};

static const char *kind_of(const char *name)
{
    if (strstr(name, ".changed") != NULL)
        return "changed";
    return st_text_starts(st_str_of(name), "strong-") ? "ledger" : "cut";
}

static int visit_entry(void *arg, const char *file)
{
    struct quarantine_listing *l = arg;
    struct st_pathname path = st_path_in(folder_of(l->s, l->ledger).text, "%s", file);
    char name[ST_PATH_SIZE];
    struct st_file_stamp stamp = st_file_stamp_follow(path.text);
    /* A copy sets its first segment aside if that is empty. */
    if (file[0] == '.' || stamp.size == 0)
        return 0;
    snprintf(name, sizeof name, "%s%s", l->ledger ? LEDGER_PREFIX : "", file);
    strata_quarantined q = {name, path.text, kind_of(file), stamp.size,
                            (uint64_t)stamp.mtime_ns / ST_NS_PER_MS};
    l->result = l->visit(l->arg, &q);
    return l->result != 0;
}

int strata_quarantine_each(strata *s, int (*visit)(void *arg, const strata_quarantined *q),
                           void *arg)
{
    ST_ENTER(s);
    struct quarantine_listing l = {.s = s, .visit = visit, .arg = arg};
    for (int i = 0; i < 2 && l.result == 0; i++) {
        l.ledger = i == 1;
        struct st_pathname folder = folder_of(s, l.ledger);
        int r = s->log.env->list(s->log.env->ctx, folder.text, visit_entry, &l);
        if (r < 0 && r != -ENOENT)
            return st_lib_fail_system(s, r, "list", folder.text);
    }
    return l.result < 0 ? l.result : STRATA_OK;
}

static int read_entry(strata *s, const char *name, struct st_buf *out)
{
    struct st_pathname folder;
    struct st_fault fault;
    int code = find(s, &name, &folder);
    struct st_pathname path = st_path_in(folder.text, "%s", name);
    if (code == STRATA_OK && st_is_directory(path.text))
        return st_lib_fail(
            s, ST_INVALID,
            "this quarantined item is a whole ledger, not a text; its entries are in %s/log",
            path.text);
    if (code == STRATA_OK && st_file_get(path.text, ST_FILE_SIZE_MAX, out, NULL, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return code;
}

int strata_quarantine_read(strata *s, const char *name, const char **text, size_t *size)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    int code = read_entry(s, name, &bytes);
    st_arena_reset(&s->arena);
    *size = bytes.n;
    *text = st_arena_text(&s->arena, st_buf_str(&bytes));
    return *text != NULL ? code : st_lib_no_memory(s);
}

int strata_quarantine_dismiss(strata *s, const char *name)
{
    ST_ENTER(s);
    const struct st_env *env = s->log.env;
    struct st_pathname folder;
    int code = find(s, &name, &folder);
    if (code != STRATA_OK)
        return code;
    struct st_pathname from = st_path_in(folder.text, "%s", name);
    struct st_pathname to = st_path_in(folder.text, ST_QUARANTINE_SETTLED "/%s", name);
    for (unsigned i = 2; st_exists(to.text); i++)
        to = st_path_in(folder.text, ST_QUARANTINE_SETTLED "/%s.%u", name, i);
    (void)env->mkdir(env->ctx, st_path_in(folder.text, ST_QUARANTINE_SETTLED).text);
    int r = env->rename(env->ctx, from.text, to.text);
    return r < 0 ? st_lib_fail_system(s, r, "move", from.text) : STRATA_OK;
}

/* --- taking facts back ------------------------------------------------------------------------ */

struct restoring {
    strata *s;
    strata_quarantine_restored *out;
    strata_op *ops;
    size_t cap;
    struct st_arena texts;
};

struct later_write {
    const strata_op *op;
    uint64_t after_ms;
    bool found;
};

static bool is_of_member(int kind)
{
    return kind == STRATA_ADD || kind == STRATA_REMOVE;
}

/* The newest event comes first. The members of a set do not replace each other. */
static int find_later_write(void *arg, const strata_event *e)
{
    struct later_write *w = arg;
    if (e->time_ms <= w->after_ms)
        return 1;
    w->found =
        !is_of_member(w->op->kind) || !is_of_member(e->kind) || strcmp(e->value, w->op->value) == 0;
    return w->found;
}

/* A repeat of these is harmless. A counter would count twice, and a task's number may be in use. Some
 * rules are written only by their commands. */
static int fact_kind(const struct st_op *op)
{
    const struct st_own_entity *own = st_lib_own_entity_of(op);
    if (own != NULL && own->writers == ST_WRITTEN_BY_ITS_COMMAND)
        return STRATA_OP_OTHER;

    static const int kinds[] = {[ST_OP_SET] = STRATA_SET,
                                [ST_OP_UNSET] = STRATA_UNSET,
                                [ST_OP_ADD] = STRATA_ADD,
                                [ST_OP_REMOVE] = STRATA_REMOVE};
    bool fact = op->kind <= ST_OP_REMOVE && st_entity_kind(op->entity) == ST_ENTITY_FACT;
    return fact ? kinds[op->kind] : STRATA_OP_OTHER;
}

static int collect_op(struct restoring *r, const struct st_op *from, uint64_t time_ms)
{
    strata_op op = {.kind = fact_kind(from), .link = from->value_kind == ST_VALUE_LINK};
    struct later_write later = {.op = &op, .after_ms = time_ms};
    if (op.kind == STRATA_OP_OTHER) {
        r->out->others +=
            from->kind != ST_OP_SEEN && from->kind != ST_OP_VERSION && from->kind != ST_OP_SAVE;
        return STRATA_OK;
    }
    op.entity = st_arena_text(&r->texts, from->entity);
    op.attribute = st_arena_text(&r->texts, from->attribute);
    op.value = st_arena_text(&r->texts, from->value);
    op.value_size = from->value.n;
    if (op.entity == NULL || op.attribute == NULL || op.value == NULL ||
        !st_grow(&r->ops, &r->cap, (size_t)r->out->written + 1, sizeof op))
        return st_lib_no_memory(r->s);
    int code = strata_history(r->s, op.entity, op.attribute, 0, find_later_write, &later);
    if (later.found)
        r->out->outdated++;
    else
        r->ops[r->out->written++] = op;
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static int collect(struct restoring *r, struct st_str lines)
{
    struct st_record_scratch scratch;
    int code = STRATA_OK;
    st_record_scratch_init(&scratch, st_alloc_libc());
    while (code == STRATA_OK && lines.n > 0) {
        struct st_str line = st_take_until(&lines, '\n');
        struct st_record record;
        line.n = (size_t)(lines.p - line.p);
        if (st_record_decode(line, &scratch, &record) != ST_OK) {
            r->out->others += line.n > 1 && line.p[0] != '#';
            continue;
        }
        for (size_t i = 0; code == STRATA_OK && i < record.op_count; i++)
            code = collect_op(r, &record.ops[i], record.time.ms);
    }
    st_record_scratch_release(&scratch);
    return code;
}

int strata_quarantine_restore(strata *s, const char *name, bool dry_run,
                              strata_quarantine_restored *out)
{
    ST_ENTER(s);
    struct restoring r = {.s = s, .out = out};
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    *out = (strata_quarantine_restored){.written = 0};
    int code = read_entry(s, name, &lines);
    if (code == STRATA_OK)
        code = collect(&r, st_buf_str(&lines));

    /* Only a person may restore, and the text may have that person's answers. */
    bool asked_before = strata_person_asks(s, true);
    for (size_t i = 0; code == STRATA_OK && !dry_run && i < out->written; i++)
        code =
            strata_write(s, &r.ops[i], 1, i + 1 < out->written ? STRATA_NO_FLUSH : 0, NULL, NULL);
    (void)strata_person_asks(s, asked_before);

    if (code == STRATA_OK && !dry_run && out->others == 0)
        code = strata_quarantine_dismiss(s, name);
    free(r.ops);
    st_arena_reset(&r.texts);
    return code;
}

/* --- after the recovery of a ledger on a Git remote ------------------------------------------- */

static void restore_replaced(strata *s, const char *name, const char *person)
{
    struct st_lost_counts keys = {0};
    strata_quarantine_restored facts = {0};
    bool is_ledger = st_quarantined_is_ledger(s, name);
    int code = is_ledger ? st_quarantined_restore(s, name, person, false, &keys)
                         : strata_quarantine_restore(s, name, false, &facts);
    if (code == STRATA_OK && is_ledger && keys.others == 0)
        code = strata_quarantine_dismiss(s, name);

    uint64_t kept = keys.recorded + facts.written;
    if (code == STRATA_OK && kept > 0)
        st_lib_notice(s, "kept the %s that only the remote had: %" PRIu64,
                      is_ledger ? "idempotency keys" : "facts", kept);
    if (code != STRATA_OK || keys.others + facts.others > 0)
        st_lib_notice(s,
                      "some of the remote's work could not be kept, and is in quarantine: read "
                      "`strata quarantine show %s`",
                      name);
}

bool st_quarantine_may_have_replaced(const strata *s)
{
    return st_exists(st_path_in(s->log.dir, ST_GIT_LEDGER_USED_FILE).text);
}

bool st_quarantined_is_replaced(const char *name)
{
    return st_text_starts(st_str_of(name), ST_GIT_REPLACED_LEDGER) ||
           st_text_starts(st_str_of(name), ST_GIT_REPLACED_RECORDS);
}

static int note_if_replaced(void *names, const strata_quarantined *q)
{
    if (st_quarantined_is_replaced(q->name))
        st_buf_add(names, q->name, strlen(q->name) + 1);
    return 0;
}

void st_quarantine_restore_replaced(strata *s, const char *person)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    (void)strata_quarantine_each(s, note_if_replaced, &names);
    for (struct st_str rest = st_buf_str(&names); rest.n > 0;)
        restore_replaced(s, st_take_until(&rest, '\0').p, person);
}
