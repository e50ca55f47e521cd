/* own_memory_prompt.c - what the prompt of an OpenClaw agent gets from other machines. See own_memory.h. */
#include "api/files/clients/own_memory.h"
#include "api/files/disk/replacing.h"
#include "api/files/versions/presence.h"
#include "api/internal/front_sharing.h"

struct memory_gathering {
    strata *s;
    const char *path;
    struct st_memory_path file;
    struct st_buf local;     /* the file's text, if the prompt has it */
    struct st_arena kept;    /* lends the keys of `known` */
    struct st_map known;     /* the lines that the prompt has so far */
    struct st_buf with_copy; /* the names of the replicas that have a copy, each between two NULs */
    st_memory_visit *visit;
    void *arg;
};

static void memory_gathering_release(struct memory_gathering *g)
{
    st_map_release(&g->known);
    st_arena_reset(&g->kept);
    st_buf_release(&g->local);
    st_buf_release(&g->with_copy);
}

/* Also notes the line. */
static bool is_new_line(struct memory_gathering *g, struct st_str line)
{
    line = st_text_trim(line, " \t\r");
    if (line.n == 0 || st_map_get(&g->known, 0, line))
        return false;

    const char *kept = st_arena_text(&g->kept, line);
    if (kept != NULL)
        *st_map_at(&g->known, 0, (struct st_str){kept, line.n}) = true;
    return true;
}

/* `replica` has recorded the run. */
typedef bool run_filter(struct memory_gathering *g, const struct st_run *run, const char *replica,
                        const void *arg);

/* Visits the new lines of the runs that pass, each below its heading. */
static int pass_on(struct memory_gathering *g, const struct st_document *text, const char *source,
                   run_filter *passes, const void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    struct st_str heading = ST_STR("");
    for (const struct st_span *span = text->spans; span < text->spans + text->span_count; span++) {
        const struct st_run *run = &text->runs[span->run];
        if (!passes(g, run, st_lib_replica_name(g->s, run->id.dot.writer.replica), arg))
            continue;

        for (uint32_t k = 0; k < span->count; k++) {
            struct st_str line = st_run_line(run, span->first + k);
            if (st_text_starts(line, "#")) {
                heading = line;
            } else if (is_new_line(g, line)) {
                st_buf_printf(&lines, "%.*s%s", (int)heading.n, heading.p,
                              heading.n > 0 ? "\n" : "");
                st_buf_printf(&lines, "%.*s\n", (int)line.n, line.p);
                heading = ST_STR("");
            }
        }
    }
    if (lines.failed)
        return st_lib_no_memory(g->s);
    if (lines.n > 0)
        g->visit(g->arg, source, lines.p, lines.n);
    return STRATA_OK;
}

/* Any agent can edit a copy with a file tool, and OpenClaw would not mark that. */
static bool is_of_owner(struct memory_gathering *g, const struct st_run *run, const char *replica,
                        const void *owner)
{
    (void)g;
    return strcmp(replica, owner) == 0 && st_str_equal(run->agent, ST_STR(ST_MEMORY_AUTHOR));
}

static int pass_on_copy(struct memory_gathering *g, const char *replica)
{
    ST_AUTO(st_tracked_end) struct st_tracked copy;
    bool exists;
    int code = st_own_memory_read_copy(g->s, &g->file, replica, &copy, &exists);
    if (code != STRATA_OK || !exists)
        return code;

    st_buf_add(&g->with_copy, replica, strlen(replica) + 1);
    return pass_on(g, &copy.text, replica, is_of_owner, replica);
}

static bool has_copy(const struct memory_gathering *g, const char *replica)
{
    return st_text_lists(st_buf_str(&g->with_copy), '\0', st_str_of(replica));
}

/* The file has had the earlier lines, so its agent has deleted those that it lacks. A copy is newer than
 * what its replica has written before. */
static bool is_unreceived(struct memory_gathering *g, const struct st_run *run, const char *replica,
                          const void *shown)
{
    bool is_other = strcmp(replica, g->s->log.identity.name) != 0;
    return run->edit > ((const struct st_shown *)shown)->edits && is_other && !has_copy(g, replica);
}

/* A replica on which no agent of OpenClaw has written the file shares it as usual. */
static int pass_on_shared(struct memory_gathering *g)
{
    struct st_file_entry *e = st_files_entry(g->s, g->path);
    if (e == NULL || !st_refusal_is_of_memory(e->refusal))
        return STRATA_OK;

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(g->s, e);
    struct st_shown shown;
    int code = st_tracked_read(&t);
    if (code != STRATA_OK || st_tracked_is_deleted(&t))
        return code;
    if (!st_tracked_base(&t, &shown))
        shown.edits = 0;
    return pass_on(g, &t.text, NULL, is_unreceived, &shown);
}

static int note_local_lines(struct memory_gathering *g)
{
    enum st_trust_mark mark;
    char path[ST_PATH_SIZE];
    int code = st_openclaw_mark(g->s, &g->file, &mark);
    if (code == STRATA_OK && mark != ST_TRUST_DENIED &&
        st_files_path(g->s, g->path, path) == STRATA_OK)
        (void)st_files_read(g->s, path, &g->local, NULL); /* it may be missing */

    for (struct st_str rest = st_buf_str(&g->local), line; st_line_next(&rest, &line);)
        (void)is_new_line(g, line);
    return code;
}

int st_memory_elsewhere_each(strata *s, const char *file, st_memory_visit *visit, void *arg)
{
    char path[ST_PATH_SIZE];
    struct st_path_reach reach;
    ST_AUTO(memory_gathering_release)
    struct memory_gathering g = {s, path, .visit = visit, .arg = arg};
    g.local = g.with_copy = st_buf_new();
    if (!st_files_find(s) || st_files_relative(s, file, path) != STRATA_OK ||
        !st_memory_path_parse(path, &g.file))
        return STRATA_OK;

    /* An operator who keeps the file local wants no memory of other machines either. */
    int code = st_path_reach(s, path, &reach);
    if (code != STRATA_OK || reach.reach == ST_REACH_PRIVATE || reach.reach == ST_REACH_UNTRACKED)
        return code;

    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    code = note_local_lines(&g);
    if (code == STRATA_OK)
        code = st_own_memory_list_replicas(s, &names);
    for (struct st_str rest = st_buf_str(&names); code == STRATA_OK && rest.n > 0;)
        code = pass_on_copy(&g, st_take_until(&rest, '\0').p);
    return code == STRATA_OK ? pass_on_shared(&g) : code;
}

/* --- for `doctor` ----------------------------------------------------------------------------- */

static bool is_dropped(strata *s, const char *path)
{
    struct st_memory_path file;
    struct st_file_stamp stamp;
    enum st_trust_mark mark;
    return st_memory_path_parse(path, &file) && file.is_curated &&
           st_files_stamp(s, path, &stamp) == ST_TYPE_FILE &&
           st_openclaw_mark(s, &file, &mark) == STRATA_OK && mark == ST_TRUST_DENIED;
}

void st_memory_dropped_each(strata *s, void (*visit)(void *arg, const char *path), void *arg)
{
    static const char *const usual[] = {"MEMORY.md", "USER.md", NULL};
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return;

    for (const char *const *path = usual; *path != NULL; path++)
        if (st_files_entry(s, *path) == NULL && is_dropped(s, *path))
            visit(arg, *path);

    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_FILE && is_dropped(s, r->list[i].path))
            visit(arg, r->list[i].path);
}
