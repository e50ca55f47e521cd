/* land_git.c - see land_git.h. */
#include "runner/merge_queue/land_git.h"

#include "base/git/git_layout.h"
#include "base/util/alloc.h"

#include <stdarg.h>
#include <stdlib.h>

/* A first checkout or push of a large repository takes minutes. Beyond this, Git hangs. */
#define LOCAL_MS_MAX   (30ull * 60 * 1000)
#define NETWORK_MS_MAX (5ull * 60 * 1000)
/* Of Git's complaint, in a message. Bytes. */
#define COMPLAINT_SIZE_MAX 600
#define ARGS_MAX           24

static char *format_list(struct land_git *g, const char *format, va_list args)
{
    char *text = st_arena_format(&g->texts, format, args);
    out_need_memory(text != NULL);
    return text;
}

char *land_format(struct land_git *g, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = format_list(g, format, args);
    va_end(args);
    return text;
}

bool land_trouble(struct land_git *g, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    g->trouble = format_list(g, format, args);
    va_end(args);
    return false;
}

void land_git_open(struct land_git *g, struct host *host)
{
    char root[STRATA_PATH_SIZE];
    const char *dir = host_dir(host);
    g->root = strata_work_tree(dir, root) ? host_format(host, "%s", root) : dir;
    g->out = g->err = (struct st_buf){.alloc = st_alloc_libc()};

    if (land_git(g, g->root, "rev-parse", "--path-format=absolute", "--git-common-dir", NULL) != 0)
        return;

    char real[ST_PATH_SIZE];
    if (!st_real_path(land_format(g, "%.*s", (int)strcspn(g->out.p, "\n"), g->out.p), real))
        return;

    g->common = host_format(host, "%s", real);
    g->nameless = land_git(g, g->root, "var", "GIT_COMMITTER_IDENT", NULL) != 0;
}

/* Since Git 2.54, the configuration can define hooks, and core.hooksPath does not reach those. */
void land_git_begin(struct land_git *g)
{
    g->settings = NULL;
    bool has_hooks =
        g->common != NULL && land_git(g, g->root, "config", "-z", "--name-only", "--get-regexp",
                                      "^hook\\..*\\.command$", NULL) == 0;
    g->trouble = NULL;
    if (!has_hooks)
        return;

    /* Each key has more than one byte, so this is room for all, and for the NULL. */
    const char **settings = st_arena_take(&g->texts, g->out.n * sizeof *settings);
    out_need_memory(settings != NULL);
    ST_ASSERT(settings != NULL);

    size_t count = 0;
    for (struct st_str keys = st_buf_str(&g->out); keys.n > 0;) {
        struct st_str key = st_take_until(&keys, '\0');
        int name_size = (int)(key.n - strlen(".command"));
        settings[count++] = land_format(g, "%.*s.enabled=false", name_size, key.p);
    }
    settings[count] = NULL;
    g->settings = settings;
}

void land_git_close(struct land_git *g)
{
    st_buf_release(&g->out);
    st_buf_release(&g->err);
    st_arena_reset(&g->texts);
}

static bool tick(void *git)
{
    struct land_git *g = git;
    if (g->tick != NULL)
        g->tick(g->tick_arg);
    return true;
}

struct st_git land_git_runner(struct land_git *g)
{
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, g->root, &g->fault);
    git.settings = g->settings;
    git.environment = g->nameless ? st_git_fallback_identity : NULL;
    git.inherit_fd = g->guard_fd;
    git.local_ms = LOCAL_MS_MAX;
    git.network_ms = NETWORK_MS_MAX;
    git.output_max = SIZE_MAX;
    git.goes_on = tick;
    git.arg = g;
    return git;
}

bool land_git_failed(struct land_git *g)
{
    return land_trouble(g, "%s", g->fault.message);
}

static void end_text(struct st_buf *text)
{
    st_buf_add_char(text, '\0');
    out_need_memory(!text->failed);
    text->n--;
}

/* What Git said, on one line, and without its hints: they are for a person at its prompt. */
static const char *complaint_of(struct land_git *g)
{
    const char *complaint = "";
    struct st_str rest = st_buf_str(&g->err);
    while (rest.n > 0 && strlen(complaint) < COMPLAINT_SIZE_MAX) {
        struct st_str line = st_take_until(&rest, '\n');
        if (line.n > 0 && !st_take_text(&line, "hint:"))
            complaint = land_format(g, "%s %.*s", complaint, (int)line.n, line.p);
    }
    return land_format(g, "%.*s", COMPLAINT_SIZE_MAX, complaint);
}

int land_git_call(struct land_git *g, const struct land_call *call)
{
    struct st_git git = land_git_runner(g);
    struct st_git_call made = {.args = call->args,
                               .dir = call->dir,
                               .script = call->script,
                               .name = call->name != NULL ? call->name : call->args[0],
                               .input = call->input,
                               .out = &g->out,
                               .err = &g->err,
                               .network = call->network};
    st_buf_reset(&g->out);
    st_buf_reset(&g->err);
    enum st_code code = st_git_run(&git, &made);
    end_text(&g->out);
    end_text(&g->err);

    if (code != ST_OK) {
        land_git_failed(g);
        return -1;
    }
    if (made.status != 0)
        land_trouble(g, "git %s ended with status %d:%s", made.name, made.status, complaint_of(g));
    return made.status;
}

static void collect(const char *args[ARGS_MAX], va_list list)
{
    for (size_t i = 0;; i++) {
        ST_ASSERT(i < ARGS_MAX);
        args[i] = va_arg(list, const char *);
        if (args[i] == NULL)
            return;
    }
}

int land_git(struct land_git *g, const char *dir, ...)
{
    const char *args[ARGS_MAX];
    va_list list;
    va_start(list, dir);
    collect(args, list);
    va_end(list);

    return land_git_call(g, &(struct land_call){.dir = dir, .args = args});
}

int land_git_to_the_end(struct land_git *g, ...)
{
    const char *args[ARGS_MAX];
    va_list list;
    va_start(list, g);
    collect(args, list);
    va_end(list);

    /* Only the shell gets the signal. The `exit` keeps it from replacing itself with Git. */
    struct land_call call = {.dir = g->root, .args = args, .script = "git \"$@\"; exit"};
    return land_git_call(g, &call);
}

bool land_is_hash(const char *text)
{
    return st_object_id_valid(text);
}

struct land_hash land_git_hash(const struct land_git *g, size_t index)
{
    struct st_str rest = st_buf_str(&g->out);
    struct st_str line = st_take_until(&rest, '\n');
    for (size_t i = 0; i < index; i++)
        line = st_take_until(&rest, '\n');

    struct land_hash hash = {{0}};
    if (line.n > 0 && line.n < sizeof hash.text)
        memcpy(hash.text, line.p, line.n);
    return hash;
}

const char *land_git_dir(struct land_git *g, const char *dir)
{
    char own[ST_PATH_SIZE];
    char real[ST_PATH_SIZE];
    if (!st_git_own_dir(dir, own) || !st_real_path(own, real))
        return NULL;
    return land_format(g, "%s", real);
}

void land_point(const char *label)
{
    const struct st_env *env = st_env_posix();
    if (env->point != NULL)
        env->point(env->ctx, label);
}
