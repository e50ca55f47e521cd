/* own_memory.c - see own_memory.h. */
#include "api/files/clients/own_memory.h"

#include "api/files/recording/going_back.h"
#include "api/files/versions/stored_bytes.h"
#include "api/tasks/tasks.h"

/* A copy has the name of its original, but is an ordinary tracked file. */
static bool parse_original(const char *path, struct st_memory_path *out)
{
    return st_memory_path_parse(path, out) && st_text_find(out->folder, ST_MEMORY_COPIES) == NULL;
}

int st_own_memory_list_replicas(strata *s, struct st_buf *names)
{
    const strata_replica_info *replicas;
    size_t count = 0;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_lib_replicas(s, &replicas, &count);
    for (size_t i = 0; got == ST_OK && i < count; i++)
        if (!replicas[i].self)
            st_buf_add(names, replicas[i].name, strlen(replicas[i].name) + 1);
    return st_lib_end_with(s, names->failed ? ST_NO_MEMORY : got);
}

int st_own_memory_read_copy(strata *s, const struct st_memory_path *file, const char *replica,
                            struct st_tracked *out, bool *exists)
{
    ST_AUTO(st_buf_release) struct st_buf path = st_buf_new();
    st_buf_printf(&path, "%.*s" ST_MEMORY_COPIES "%s/%s", (int)file->folder.n, file->folder.p,
                  replica, file->name);
    st_buf_add_char(&path, '\0');
    *exists = false;
    *out = st_tracked_begin_unlisted(s, path.failed ? "" : path.p);
    if (path.failed)
        return st_lib_no_memory(s);
    if (strlen(ST_DOCUMENT_PREFIX) + strlen(path.p) > ST_NAME_SIZE_MAX)
        return st_lib_fail(s, ST_LIMIT, "the path %.80s... is too long", path.p);

    int code = st_tracked_read(out);
    *exists = code == STRATA_OK && out->now.edits > 0;
    return code;
}

int st_own_memory_facts(strata *s, const char *path, unsigned *facts)
{
    struct st_memory_path file;
    enum st_trust_mark mark = ST_TRUST_UNMARKED;
    int code = parse_original(path, &file) ? st_openclaw_mark(s, &file, &mark) : STRATA_OK;
    if (mark == ST_TRUST_DENIED)
        *facts |= file.is_curated ? ST_IS_DISTRUSTED_MEMORY : ST_IS_OWN_MEMORY;
    else if (mark == ST_TRUST_GIVEN && file.is_curated)
        *facts |= ST_IS_OWN_MEMORY;
    return code;
}

static int record_copy(struct st_tracked *copy, struct st_str lines)
{
    struct st_acting acting = st_act_as(copy->s, ST_MEMORY_AUTHOR);
    int code = st_tracked_put_back(copy, lines, 0);
    st_acting_end(&acting);
    return code;
}

/* A machine that keeps a note apart gets no more of our lines in it. So it needs a copy of ours. */
static int is_apart_elsewhere(strata *s, const struct st_memory_path *file, bool *is_apart)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    *is_apart = false;
    if (file->is_curated || !st_openclaw_is_near(s, file))
        return STRATA_OK;

    int code = st_own_memory_list_replicas(s, &names);
    for (struct st_str rest = st_buf_str(&names); code == STRATA_OK && rest.n > 0 && !*is_apart;) {
        ST_AUTO(st_tracked_end) struct st_tracked copy;
        code = st_own_memory_read_copy(s, file, st_take_until(&rest, '\0').p, &copy, is_apart);
    }
    return code == STRATA_LIMIT ? STRATA_OK : code;
}

static int update_copy(struct st_tracked *t, const struct st_memory_path *file, struct st_str bytes)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    ST_AUTO(st_tracked_end) struct st_tracked copy;
    bool exists;
    int code = st_own_memory_read_copy(t->s, file, t->s->log.identity.name, &copy, &exists);
    if (code != STRATA_OK || (!exists && bytes.n == 0))
        return code;

    (void)st_tracked_lines_of(t, bytes, &lines);
    return lines.failed ? st_lib_no_memory(t->s) : record_copy(&copy, st_buf_str(&lines));
}

int st_own_memory_copy(struct st_tracked *t, struct st_str file, int screened)
{
    struct st_memory_path path;
    bool needs_copy = t->refusal == ST_REFUSAL_OWN_MEMORY;
    if (!parse_original(t->e->path, &path) || (screened != STRATA_OK && !needs_copy))
        return screened;

    strata_error refusal = t->s->error;
    int code = needs_copy ? STRATA_OK : is_apart_elsewhere(t->s, &path, &needs_copy);
    if (code == STRATA_OK && needs_copy)
        code = update_copy(t, &path, file);
    if (code != STRATA_OK) {
        t->refusal = ST_REFUSAL_NONE; /* so that the next update tries again */
        return code;
    }

    t->s->error = refusal;
    return screened;
}

int st_own_memory_forget(struct st_tracked *t)
{
    struct st_memory_path path;
    bool was_apart = st_refusal_is_of_memory(t->e->refusal) && parse_original(t->e->path, &path);
    return was_apart ? update_copy(t, &path, ST_STR("")) : STRATA_OK;
}
