/* land_git.c - see land_git.h. */
#include "landing/land_git.h"

#include "store/system/alloc.h"
#include "store/system/process.h"

#include <errno.h>
#include <stdlib.h>

/* A first checkout or push of a large repository takes minutes. Beyond this, Git hangs. */
#define LOCAL_MS_MAX   (30ull * 60 * 1000)
#define NETWORK_MS_MAX (5ull * 60 * 1000)
#define STEP_MS        200
/* Of Git's complaint, in a message. Bytes. */
#define COMPLAINT_SIZE_MAX 600
#define ARGS_MAX           24

const char *const land_foreign_variables[] = {
    "GIT_DIR",    "GIT_WORK_TREE", "GIT_INDEX_FILE",       "GIT_COMMON_DIR",
    "GIT_PREFIX", "GIT_NAMESPACE", "GIT_OBJECT_DIRECTORY", "GIT_QUARANTINE_PATH",
    NULL};

/* Git starts nothing that outlives it, and no preference of the user changes what lands. It flushes
 * a commit and its branch, because the task is recorded as done right afterwards. */
static const char *const settings[] = {"core.hooksPath=/dev/null",
                                       "core.fsmonitor=",
                                       "core.fsync=committed,reference",
                                       "core.filesRefLockTimeout=1000",
                                       "core.quotePath=false",
                                       "credential.interactive=false",
                                       "gc.auto=0",
                                       "maintenance.auto=false",
                                       "rerere.enabled=false",
                                       "rebase.updateRefs=false",
                                       "submodule.recurse=false",
                                       "log.showSignature=false"};
#define SETTING_COUNT (sizeof settings / sizeof settings[0])
/* No repository has more hooks in its configuration. Each takes two arguments of each call. */
#define CONFIGURED_HOOKS_MAX 100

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

    land_git_begin(g);
    if (land_git(g, g->root, "rev-parse", "--path-format=absolute", "--git-common-dir", NULL) != 0)
        return;

    char real[ST_PATH_SIZE];
    if (!st_real_path(land_format(g, "%.*s", (int)strcspn(g->out.p, "\n"), g->out.p), real))
        return;

    g->common = host_format(host, "%s", real);
    g->nameless = land_git(g, g->root, "var", "GIT_COMMITTER_IDENT", NULL) != 0;
}

static void add_setting(const char **options, size_t *count, const char *setting)
{
    options[(*count)++] = "-c";
    options[(*count)++] = setting;
    options[*count] = NULL;
}

/* Since Git 2.54, the configuration can define hooks, and core.hooksPath does not reach those. */
void land_git_begin(struct land_git *g)
{
    g->options = st_arena_take(&g->texts, (2 * (SETTING_COUNT + CONFIGURED_HOOKS_MAX) + 1) *
                                              sizeof *g->options);
    out_need_memory(g->options != NULL);

    size_t count = 0;
    for (size_t i = 0; i < SETTING_COUNT; i++)
        add_setting(g->options, &count, settings[i]);

    bool has_hooks =
        g->common != NULL && land_git(g, g->root, "config", "-z", "--name-only", "--get-regexp",
                                      "^hook\\..*\\.command$", NULL) == 0;
    struct st_str keys = has_hooks ? st_buf_str(&g->out) : ST_STR("");
    for (size_t i = 0; keys.n > 0 && i < CONFIGURED_HOOKS_MAX; i++) {
        struct st_str key = st_take_until(&keys, '\0');
        int name_size = (int)(key.n - strlen(".command"));
        add_setting(g->options, &count, land_format(g, "%.*s.enabled=false", name_size, key.p));
    }
    g->trouble = NULL;
}

void land_git_close(struct land_git *g)
{
    st_buf_release(&g->out);
    st_buf_release(&g->err);
    st_arena_reset(&g->texts);
}

static size_t count_words(const char *const *words)
{
    size_t count = 0;
    while (words[count] != NULL)
        count++;
    return count;
}

/* A script gets Git's options as its first arguments, so that the shell never reads them as code. */
static const char *script_with_git(struct land_git *g, const char *script, size_t option_count)
{
    const char *keep = "";
    const char *options = "";
    for (size_t i = 0; i < option_count; i++) {
        keep = land_format(g, "%so%zu=$1; shift\n", keep, i);
        options = land_format(g, "%s \"$o%zu\"", options, i);
    }
    return land_format(g, "%sgit() { command git%s \"$@\"; }\n%s", keep, options, script);
}

static const char **arguments_of(struct land_git *g, const struct land_call *call)
{
    size_t count = count_words(call->args);
    size_t option_count = count_words(g->options);
    const char **argv = st_arena_take(&g->texts, (count + option_count + 8) * sizeof *argv);
    out_need_memory(argv != NULL);

    size_t n = 0;
    if (call->script != NULL) {
        argv[n++] = "/bin/sh";
        argv[n++] = "-c";
        argv[n++] = script_with_git(g, call->script, option_count);
    }
    argv[n++] = call->script != NULL ? "sh" : "git";

    memcpy(argv + n, g->options, option_count * sizeof *argv);
    memcpy(argv + n + option_count, call->args, (count + 1) * sizeof *argv);
    return argv;
}

static void take(void *arg, int stream, struct st_str bytes)
{
    struct land_git *g = arg;
    st_buf_add_str(stream == 1 ? &g->out : &g->err, bytes);
}

/* False: it had to be stopped. */
static bool await_end(struct land_git *g, struct st_process *p, uint64_t limit_ms)
{
    uint64_t start_ms = st_clock_ms(ST_CLOCK_AWAKE);
    bool late = false;
    while (!st_process_ended(p)) {
        st_process_step(p, STEP_MS);
        if (g->tick != NULL)
            g->tick(g->tick_arg);

        uint64_t spent_ms = st_clock_ms(ST_CLOCK_AWAKE) - start_ms;
        late = spent_ms >= limit_ms;
        if (late)
            st_process_stop(p, spent_ms >= limit_ms + ST_COMMAND_GRACE_MS);
    }
    st_process_finish(p);
    return !late;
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
    const char *const variables[] = {"GIT_TERMINAL_PROMPT=0",
                                     "GIT_OPTIONAL_LOCKS=0",
                                     "GIT_LITERAL_PATHSPECS=1",
                                     "GIT_EDITOR=:",
                                     "SSH_ASKPASS_REQUIRE=never",
                                     "LC_ALL=C",
                                     g->nameless ? "GIT_COMMITTER_NAME=Strata" : NULL,
                                     "GIT_COMMITTER_EMAIL=strata@localhost",
                                     "GIT_AUTHOR_NAME=Strata",
                                     "GIT_AUTHOR_EMAIL=strata@localhost",
                                     NULL};
    /* A call over the network may leave a helper behind, such as a shared connection of ssh. */
    struct st_process git = {.kind = ST_PROCESS_DETACHED,
                             .argv = arguments_of(g, call),
                             .environment = {land_foreign_variables, variables},
                             .dir = call->dir,
                             .input = call->input,
                             .inherit_fd = call->network ? 0 : g->guard_fd,
                             .take = take,
                             .arg = g};
    st_buf_reset(&g->out);
    st_buf_reset(&g->err);

    bool started = st_process_start(&git);
    int error = errno;
    bool in_time = started && await_end(g, &git, call->network ? NETWORK_MS_MAX : LOCAL_MS_MAX);
    end_text(&g->out);
    end_text(&g->err);

    const char *name = call->name != NULL ? call->name : call->args[0];
    if (!started || git.read_error != 0) {
        land_trouble(g, "cannot run git: %s", strerror(started ? git.read_error : error));
        return -1;
    }
    if (!in_time) {
        land_trouble(g, "git %s did not end in time", name);
        return -1;
    }
    if (git.status != 0)
        land_trouble(g, "git %s ended with status %d:%s", name, git.status, complaint_of(g));
    return git.status;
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
    size_t size = strspn(text, "0123456789abcdef");
    return (size == 40 || size == 64) && text[size] == '\0';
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
    static const char mark[] = "gitdir: ";
    const char *path = land_format(g, "%s/.git", dir);
    if (st_is_directory(path))
        return path;

    char text[ST_PATH_SIZE];
    if (st_file_head(path, text, sizeof text) <= 0 || strncmp(text, mark, strlen(mark)) != 0)
        return NULL;
    text[strcspn(text, "\r\n")] = '\0';

    const char *named = text + strlen(mark);
    char real[ST_PATH_SIZE];
    if (!st_real_path(named[0] == '/' ? named : land_format(g, "%s/%s", dir, named), real))
        return NULL;
    return land_format(g, "%s", real);
}

void land_point(const char *label)
{
    const struct st_env *env = st_env_posix();
    if (env->point != NULL)
        env->point(env->ctx, label);
}
