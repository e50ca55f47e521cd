/*
 * unsent_secrets.c - finds the secrets that were recorded while the screen was off, before they first leave.
 *
 * A sync sends the history too, so this reads the logs and the archives, and not the index.
 */
#include "api/coordination/ledger_access.h"
#include "api/handle/secret_guard.h"
#include "api/storage/redact_internal.h"
#include "engine/store/archive/archive.h"
#include "engine/strong/rules/command.h"
#include "engine/sync/sync.h"

#include <stdio.h>
#include <stdlib.h>

struct secret_survey {
    strata *s;
    void (*visit)(void *arg, const struct st_unsent_secret *secret);
    void *arg;
    bool is_of_ledger;
    struct st_record_scratch record;
    struct st_buf segment, command, bytes, place;
};

static void survey_text(struct secret_survey *v, const struct st_screened_text *t, const char *noun,
                        struct st_str name)
{
    struct st_str rest = st_screened_bytes(t, &v->bytes);
    for (struct st_found_secret secret; st_screened_secret_next(t, &rest, &secret);) {
        struct st_str field = t->fact != NULL ? t->fact->attribute : t->field;
        st_buf_reset(&v->place);
        st_buf_printf(&v->place, "%s %.*s, %.*s", noun, (int)name.n, name.p, (int)field.n, field.p);
        st_secrets_mask(v->place.p, v->place.n);
        v->visit(v->arg, &(struct st_unsent_secret){st_buf_text(&v->place), secret.kind,
                                                    secret.text.p, secret.text.n});
    }
}

static void survey_op(struct secret_survey *v, struct st_op *op)
{
    struct st_screened_text texts[ST_SCREENED_TEXTS_MAX];
    struct st_command command;
    struct st_str name = op->entity;
    const char *noun = "fact";
    size_t count = 1;
    if (op->kind != ST_OP_UNKNOWN) {
        count = st_op_texts(op, texts);
        if (st_take_text(&name, ST_DOCUMENT_PREFIX))
            noun = "file";
        else if (st_entity_kind(name) == ST_ENTITY_NUMBERED)
            noun = "task or message";
    } else if (v->is_of_ledger && st_command_decode(op->raw, &v->command, &command) == ST_OK) {
        count = st_command_texts(&command, texts);
        noun = "ledger entry";
        name = command.key;
        if (command.kind == ST_CMD_DESCRIBE)
            texts[6].field = ST_STR("command");
    } else {
        texts[0] = (struct st_screened_text){&op->raw, .field = ST_STR("a value")};
        noun = "the";
        name = ST_STR("snapshot");
    }

    for (size_t i = 0; i < count; i++)
        survey_text(v, &texts[i], noun, name);
}

/* What another replica has written has left its machine already. */
static size_t survey_lines(void *arg, char *lines, size_t size)
{
    struct secret_survey *v = arg;
    for (struct st_str rest = {lines, size}; rest.n > 0;) {
        struct st_str line = rest;
        (void)st_take_until(&rest, '\n');
        line.n -= rest.n;

        struct st_record r;
        if (st_record_decode(line, &v->record, &r) != ST_OK)
            continue;
        if (v->is_of_ledger || r.dot.writer.replica == v->s->log.identity.replica)
            for (size_t i = 0; i < r.op_count; i++)
                survey_op(v, &r.ops[i]);
    }
    return 0;
}

static int survey_segment(struct st_sweep *w, const char *path, void *arg)
{
    struct secret_survey *v = arg;
    int code = st_sweep_read(w, path, 0, &v->segment);
    (void)survey_lines(v, v->segment.p, v->segment.n);
    return code;
}

static int survey_log(struct secret_survey *v, const char *folder)
{
    struct st_pathname dir = st_path_in(v->s->log.dir, "%s", folder);
    return st_sweep_each_file(&(struct st_sweep){.s = v->s}, dir.text, survey_segment, v);
}

/* A ledger that decides elsewhere has come from there. */
static bool ledger_has_stayed(strata *s)
{
    char *consents = st_sync_read_consents(s->log.dir);
    bool is_synced = consents != NULL && strstr(consents, "\tledger") != NULL;
    free(consents);
    return !is_synced && st_ledger_exists(s->log.env, s->log.dir) &&
           st_lib_ledger_open(s) == STRATA_OK && !st_ledger_is_shared(s->ledger) &&
           st_ledger_here(s->ledger);
}

int st_unsent_secrets_each(strata *s, bool with_ledger,
                           void (*visit)(void *arg, const struct st_unsent_secret *secret),
                           void *arg)
{
    struct secret_survey v = {s, visit, .arg = arg};
    v.segment = v.command = v.bytes = v.place = st_buf_new();
    st_record_scratch_init(&v.record, st_alloc_libc());

    int code = STRATA_OK;
    if (!st_lib_has_had_remote(s)) {
        code = survey_log(&v, "log");
        if (code == STRATA_OK)
            code = st_lib_log_code(s, st_archive_edit(&s->log, survey_lines, &v, false));
    }
    v.is_of_ledger = true;
    if (code == STRATA_OK && with_ledger && ledger_has_stayed(s))
        code = survey_log(&v, "strong/log");

    st_record_scratch_release(&v.record);
    st_buf_release(&v.segment);
    st_buf_release(&v.command);
    st_buf_release(&v.bytes);
    st_buf_release(&v.place);
    return code;
}

static void note_first(void *first, const struct st_unsent_secret *secret)
{
    if (((struct st_buf *)first)->n == 0)
        st_buf_printf(first, "%.300s has what looks like %s", secret->place, secret->kind);
}

int st_unsent_secrets_check(strata *s, bool with_ledger)
{
    if (s->screening == ST_SECRETS_ALLOWED)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf first = st_buf_new();
    int code = st_unsent_secrets_each(s, with_ledger, note_first, &first);
    if (code != STRATA_OK || (first.n == 0 && !first.failed))
        return code;

    st_lib_fail(s, ST_DENIED, "%s, and other machines would get it", st_buf_text(&first));
    return st_lib_hint(s, "nothing was sent; at a terminal and without --yes, this command offers "
                          "to redact it; after a false alarm, an operator can add --allow-secret");
}
