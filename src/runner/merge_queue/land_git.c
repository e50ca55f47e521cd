/* land_git.c - see land_git.h. */
#include "runner/merge_queue/land_git.h"

#include "api/internal/composed_rule.h"
#include "base/git/git_layout.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <stdarg.h>
#include <stdlib.h>

/* A first checkout or push of a large repository takes minutes. Beyond this, Git hangs. */
#define LOCAL_MS_MAX   (30ull * 60 * 1000)
#define NETWORK_MS_MAX (5ull * 60 * 1000)
/* Of Git's complaint, in a message. Bytes. */
#define COMPLAINT_SIZE_MAX 600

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
    g->out = (struct st_buf){.alloc = st_alloc_libc()};

    struct st_pathname composed;
    if (st_composed_is_used(host->s, &composed))
        g->root = host_format(host, "%s", composed.text);
    if (!st_git_do(land_root(g), "rev-parse", "--path-format=absolute", "--git-common-dir"))
        return;

    char real[ST_PATH_SIZE];
    if (!st_real_path(land_format(g, "%.*s", (int)strcspn(g->out.p, "\n"), g->out.p), real))
        return;

    g->common = host_format(host, "%s", real);
    land_git_find_user(g);
}

void land_git_open_beside(struct land_git *g, const struct land_git *other, const char *root)
{
    *g = (struct land_git){.root = root,
                           .guard_fd = other->guard_fd,
                           .tick = other->tick,
                           .tick_arg = other->tick_arg,
                           .out = st_buf_new()};

    char common[ST_PATH_SIZE];
    const char *own = land_git_dir(g, root);
    if (own != NULL && st_git_common_dir(own, common))
        g->common = land_format(g, "%s", common);
    else
        land_trouble(g, "%s is no Git repository", root);
}

void land_git_find_user(struct land_git *g)
{
    g->nameless = !st_git_do(land_root(g), "var", "GIT_COMMITTER_IDENT");
}

/* Since Git 2.54, the configuration can define hooks, and core.hooksPath does not reach those. */
void land_git_begin(struct land_git *g)
{
    g->settings = NULL;
    st_git_start_over(&g->runner);
    bool has_hooks =
        g->common != NULL && st_git_ask(land_root(g), &g->out, "config", "-z", "--name-only",
                                        "--get-regexp", "^hook\\..*\\.command$");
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
    st_arena_reset(&g->texts);
}

static bool tick(void *git)
{
    struct land_git *g = git;
    if (g->tick != NULL)
        g->tick(g->tick_arg);
    return true;
}

bool land_git_failed(struct land_git *g)
{
    return land_trouble(g, "%s", g->fault.message);
}

/* What Git said, on one line, and without its hints: they are for a person at its prompt. */
static const char *complaint_of(struct land_git *g, struct st_str rest)
{
    const char *complaint = "";
    while (rest.n > 0 && strlen(complaint) < COMPLAINT_SIZE_MAX) {
        struct st_str line = st_take_until(&rest, '\n');
        if (line.n > 0 && !st_take_text(&line, "hint:"))
            complaint = land_format(g, "%s %.*s", complaint, (int)line.n, line.p);
    }
    return land_format(g, "%.*s", COMPLAINT_SIZE_MAX, complaint);
}

static void explain(void *git, const struct st_git_call *call)
{
    struct land_git *g = git;
    out_need_memory(!call->out->failed);
    const char *name = call->name != NULL ? call->name : call->args[0];
    if (call->status < 0)
        land_git_failed(g);
    else
        land_trouble(g, "git %s exited with code %d:%s", name, call->status,
                     complaint_of(g, st_buf_str(call->err)));
}

struct st_git *land_git_in(struct land_git *g, const char *dir)
{
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, dir, &g->fault);
    git.settings = g->settings;
    git.environment = g->nameless ? st_git_fallback_identity : NULL;
    git.inherit_fd = g->guard_fd;
    git.local_ms = LOCAL_MS_MAX;
    git.network_ms = NETWORK_MS_MAX;
    git.output_max = SIZE_MAX;
    git.goes_on = tick;
    git.explain = explain;
    git.arg = git.owner = g;
    git.out = &g->out;
    git.unanswered = g->runner.unanswered;
    g->runner = git;
    return &g->runner;
}

struct st_git *land_root(struct land_git *g)
{
    return land_git_in(g, g->root);
}

struct st_git *land_git_to_the_end(struct land_git *g)
{
    land_root(g)->outlives_us = true;
    return &g->runner;
}

bool land_no_answer(struct land_git *g)
{
    st_fail(&g->fault, ST_IO, "%s", g->trouble);
    return st_git_no_answer(&g->runner, NULL);
}

bool land_git_answered(struct land_git *g)
{
    return st_git_answered(&g->runner) == ST_OK || land_git_failed(g);
}

bool land_resolve(struct land_git *g, const char *dir, const char *revision, struct land_hash *out)
{
    return st_git_resolve(land_git_in(g, dir), revision, out->text) || land_git_failed(g);
}

bool land_tree_of(struct land_git *g, const char *commit, struct land_hash *out)
{
    return land_resolve(g, g->root, land_format(g, "%s^{tree}", commit), out);
}

bool land_check_out(struct land_git *g, const char *tree, const char *commit)
{
    return st_git_do(land_git_in(g, tree), "checkout", "--quiet", "--force", "--detach", commit) &&
           st_git_do(land_git_in(g, tree), "clean", "--quiet", "-ffd");
}

bool land_ask_remote(struct land_git *g, const char *const *args)
{
    return st_git_do_call(land_root(g), (struct st_git_call){.args = args, .network = true});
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
