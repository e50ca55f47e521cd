/*
 * appended_files.c - which files have got lines from strata_append(), so that a lander can keep the
 * lines of two branches.
 *
 * <state>/views/appended/<hash of the path> has the path. Under a landing rule, another machine may
 * land the work. So there the path is also an attribute of ST_APPENDED_ENTITY.
 */
#include "api/files/commands/appended_files.h"

#include "api/landing/landing_state.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>

static struct st_pathname note_of(const strata *s, const char *path)
{
    return st_path_in(s->log.dir, "views/appended/%016" PRIx64, st_checksum(path, strlen(path)));
}

static bool landing_is_used(strata *s)
{
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    bool used = st_landing_is_used(s);
    st_lib_end(s);
    return used;
}

void st_appended_note(strata *s, const char *path)
{
    struct st_pathname note = note_of(s, path);
    if (st_exists(note.text) || !st_exists(st_path_in(s->files->root, ".git").text))
        return;

    strata_error kept = s->error;
    int code = STRATA_OK;
    if (landing_is_used(s)) {
        struct st_op op = st_task_op(ST_OP_SET, ST_APPENDED_ENTITY, path, ST_STR("yes"));
        struct st_record record = st_lib_record(s, &op, 1);
        code = st_lib_append(s, &record, NULL, NULL, 0);
    }

    struct st_fault ignored; /* the next append tries again */
    if (code == STRATA_OK && st_directory_make_above(note.text, 0777))
        (void)st_file_put_shared(s->log.env, note.text, st_str_of(path), false, &ignored);
    s->error = kept;
}

struct appended_listing {
    strata *s;
    int (*visit)(void *arg, const char *path);
    void *arg;
};

static int visit_note(void *arg, const char *name)
{
    struct appended_listing *l = arg;
    char path[ST_PATH_SIZE];
    struct st_pathname note = st_path_in(l->s->log.dir, "views/appended/%s", name);
    bool is_whole = st_file_head(note.text, path, sizeof path) > 0 &&
                    strcmp(note_of(l->s, path).text, note.text) == 0;
    return is_whole ? l->visit(l->arg, path) : 0;
}

static int visit_fact(void *arg, const strata_attribute *a)
{
    struct appended_listing *l = arg;
    bool was_visited = st_exists(note_of(l->s, a->attribute).text);
    return was_visited ? 0 : l->visit(l->arg, a->attribute);
}

int strata_appended_each(strata *s, int (*visit)(void *arg, const char *path), void *arg)
{
    ST_ENTER(s);
    struct appended_listing listing = {s, visit, arg};
    struct st_pathname notes = st_path_in(s->log.dir, "views/appended");
    if (s->log.env->list(s->log.env->ctx, notes.text, visit_note, &listing) > 0)
        return STRATA_OK;

    const strata_fact_query query = {.size = sizeof query, .entity = ST_APPENDED_ENTITY};
    return strata_fact_each(s, &query, visit_fact, &listing);
}
