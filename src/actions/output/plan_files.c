/* plan_files.c - see plan_files.h. */
#include "actions/output/plan_files.h"

#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"
#include "engine/markdown/task_words.h"
#include "engine/merge/checkboxes.h"

#include <stdlib.h>

/* No plan that is edited by hand is larger. Bytes. */
#define FILE_SIZE_MAX ((size_t)16 * 1024 * 1024)

struct st_pathname plan_file_path(const char *root, const char *file)
{
    return file[0] == '/' ? st_path_in("", "%s", file + 1) : st_path_in(root, "%s", file);
}

/* --- a folder --------------------------------------------------------------------------------- */

/* The names are in lower case, with commas between them, and the first that exists goes first. */
#define TASK_FILES "tasks.md,todo.md,plan.md"
#define DESIGN_FILES                                                                               \
    "proposal.md,prd.md,requirements.md,bugfix.md,spec.md,specs,design.md,architecture.md,"        \
    "plan.md,research.md,data-model.md,contracts,quickstart.md"

struct folder_names {
    const char *wanted;
    struct st_buf found; /* one on each line */
};

static int take_name(void *arg, const char *name)
{
    struct folder_names *names = arg;
    if (st_word_in(st_str_of(name), names->wanted))
        st_buf_printf(&names->found, "%s\n", name);
    return 0;
}

/* The entries of the folder that have one of these names in any letter case, in the order of the list. */
static struct st_buf find_names(const char *folder, const char *wanted)
{
    const struct st_env *env = st_env_posix();
    struct folder_names names = {wanted, st_buf_new()};
    (void)env->list(env->ctx, folder, take_name, &names);

    struct st_buf ordered = st_buf_new();
    for (struct st_str list = st_str_of(wanted); list.n > 0;) {
        struct st_str next = st_take_until(&list, ',');
        for (struct st_str rest = st_buf_str(&names.found), name; st_line_next(&rest, &name);)
            if (st_word_same(name, next))
                st_buf_printf(&ordered, "%.*s\n", (int)name.n, name.p);
    }
    st_buf_release(&names.found);
    return ordered;
}

bool plan_file_in_folder(const char *folder, struct st_pathname *path)
{
    ST_AUTO(st_buf_release) struct st_buf names = find_names(folder, TASK_FILES);
    struct st_str rest = st_buf_str(&names), name;
    if (!st_line_next(&rest, &name))
        return false;

    struct st_str top = st_str_of(folder);
    top.n -= top.p[top.n - 1] == '/';
    (void)snprintf(path->text, sizeof path->text, "%.*s/%.*s", (int)top.n, top.p, (int)name.n,
                   name.p);
    return true;
}

void plan_design_files(const char *root, const char *file, struct st_buf *out)
{
    const char *slash = strrchr(file, '/');
    const char *own_name = slash != NULL ? slash + 1 : file;
    if (!st_word_in(st_str_of(own_name), TASK_FILES))
        return;

    char folder[ST_PATH_SIZE];
    (void)snprintf(folder, sizeof folder, "%.*s", (int)(own_name - file), file);
    ST_AUTO(st_buf_release)
    struct st_buf names = find_names(plan_file_path(root, folder).text, DESIGN_FILES);

    /* At the top of a repository, a folder such as "specs" belongs to the project, and not to this plan. */
    for (struct st_str rest = st_buf_str(&names), name; st_line_next(&rest, &name);) {
        bool is_folder = st_text_find(name, ".") == NULL;
        if (!st_str_equal(name, st_str_of(own_name)) && (!is_folder || slash != NULL))
            st_buf_printf(out, "%s%.*s%s\n", folder, (int)name.n, name.p, is_folder ? "/" : "");
    }
}

/* --- changes ---------------------------------------------------------------------------------- */

struct plan_digest plan_digest_of(struct st_str bytes)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    uint64_t hash = 0;
    uint32_t line_count = 0;
    for (struct st_str rest = st_text_decode(bytes, &form, &store), line;
         st_line_next(&rest, &line);) {
        struct st_str filled = st_line_trim(line);
        line_count += filled.n > 0;
        if (filled.n > 0)
            hash = 31 * hash + st_hash_but_ticks(st_text_through(line, filled));
    }

    struct plan_digest digest;
    (void)snprintf(digest.text, sizeof digest.text, "%016" PRIx64 "-%" PRIu32, hash, line_count);
    return digest;
}

/* The value is "TIME DIGEST HOW". */
static struct st_str digest_in(const char *value)
{
    struct st_str rest = st_str_of(value);
    (void)st_take_until(&rest, ' ');
    return st_take_until(&rest, ' ');
}

struct plan_source plan_source_in(const strata_attribute *a)
{
    struct plan_source source = {0};
    struct st_str digest = digest_in(a->shown != NULL ? a->shown->value : NULL);
    if (a->shown == NULL || digest.n == 0)
        return source;

    (void)snprintf(source.digest.text, sizeof source.digest.text, "%.*s", (int)digest.n, digest.p);
    (void)snprintf(source.write_id, sizeof source.write_id, "%s", a->shown->id);
    (void)snprintf(source.replica, sizeof source.replica, "%s", a->shown->replica);
    source.time_ms = a->shown->time_ms;
    source.was_split = strstr(a->shown->value, PLAN_DIGEST_SPLIT) != NULL;
    source.is_anew = strstr(a->shown->value, PLAN_DIGEST_ANEW) != NULL;
    source.is_contested = a->count > 1;
    return source;
}

static int take_source(void *source, const strata_attribute *a)
{
    *(struct plan_source *)source = plan_source_in(a);
    return 0;
}

struct plan_source plan_source_of(strata *s, const char *file)
{
    struct plan_source source = {0};
    struct st_plan_part_name name = st_plan_digest_name(st_str_of(file));
    strata_fact_query query = {
        .size = sizeof query, .entity = ST_PLANS_ENTITY, .attribute = name.text};
    (void)strata_fact_each(s, &query, take_source, &source);
    return source;
}

struct digest_search {
    const char *digest;
    bool is_found;
};

static int note_digest(void *arg, const strata_event *e)
{
    struct digest_search *x = arg;
    x->is_found = st_str_equal(digest_in(e->value), st_str_of(x->digest));
    return x->is_found;
}

bool plan_source_has_had(strata *s, const char *file, const char *digest)
{
    struct digest_search x = {.digest = digest};
    (void)strata_history(s, ST_PLANS_ENTITY, st_plan_digest_name(st_str_of(file)).text, 0,
                         note_digest, &x);
    return x.is_found;
}

bool plan_digest_of_file(const char *root, const char *file, struct plan_digest *out)
{
    struct st_pathname path = plan_file_path(root, file);
    size_t size = 0;
    char *bytes = st_is_file(path.text) ? st_file_read(path.text, FILE_SIZE_MAX, &size) : NULL;
    bool is_whole = bytes != NULL && size < FILE_SIZE_MAX;
    if (is_whole)
        *out = plan_digest_of((struct st_str){bytes, size});
    free(bytes);
    return is_whole;
}

static uint64_t line_count_in(struct st_str digest)
{
    uint64_t count;
    (void)st_take_until(&digest, '-');
    return st_take_digits(&digest, UINT32_MAX, &count) ? count : UINT32_MAX;
}

struct plan_file_state plan_file_state(strata *s, const char *root, const char *file)
{
    struct plan_source then = plan_source_of(s, file);
    struct plan_digest now;
    if (then.digest.text[0] == '\0' || !plan_digest_of_file(root, file, &now))
        return (struct plan_file_state){0};

    bool is_unchanged = strcmp(then.digest.text, now.text) == 0;
    return (struct plan_file_state){
        .was_split = then.was_split,
        .is_unchanged = is_unchanged,
        .is_edited = !is_unchanged,
        .has_grown =
            line_count_in(st_str_of(now.text)) > line_count_in(st_str_of(then.digest.text)),
    };
}
