#include "sync/git.h"

#include "store/system/process.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Arguments of one call: long lists go through standard input. */
#define ARGS_MAX 72
/* Between asking a process to end, so that it removes its locks, and ending it. Milliseconds. */
#define GRACE_MS 2000
/* How often a long call shows its progress. */
#define PROGRESS_MS 1000

bool st_object_id_valid(const char *text)
{
    size_t n = strspn(text, "0123456789abcdef");
    return (n == 40 || n == 64) && text[n] == '\0';
}

enum st_code st_git_init(struct st_git *g, const struct st_alloc *alloc, const char *dir,
                         struct st_fault *fault)
{
    *g = (struct st_git){.alloc = alloc, .fault = fault};
    size_t n = strlen(dir);
    if (n >= ST_PATH_SIZE)
        return st_fail(fault, ST_LIMIT, "the path of the repository is too long");
    memcpy(g->dir, dir, n + 1);
    memcpy(g->cwd, dir, n + 1);
    /* As git itself, which goes to the top of the work tree first. */
    if (n > 5 && strcmp(dir + n - 5, "/.git") == 0)
        g->cwd[n - 5] = '\0';
    return ST_OK;
}

/* Git asks no questions, and no variable leads it to another repository. */
static const char *const environment[] = {
    "GIT_TERMINAL_PROMPT=0",
    "GIT_OPTIONAL_LOCKS=0",
    "SSH_ASKPASS_REQUIRE=never",
    "GIT_ASKPASS=",
    "LC_ALL=C",
    "GIT_DIR",
    "GIT_WORK_TREE",
    "GIT_INDEX_FILE",
    "GIT_OBJECT_DIRECTORY",
    "GIT_COMMON_DIR",
    "GIT_ALTERNATE_OBJECT_DIRECTORIES",
    "GIT_NAMESPACE",
    "GIT_QUARANTINE_PATH",
    "GIT_PREFIX",
    "GIT_SHALLOW_FILE",
    "GIT_GRAFT_FILE",
    "GIT_IMPLICIT_WORK_TREE",
    "GIT_REPLACE_REF_BASE",
    NULL,
};

struct git_output {
    struct st_git *git;
    struct st_git_call *call;
    enum st_code code; /* after a failure, further output is dropped */
    struct st_buf *err;
};

void st_git_limit(struct st_git *g, uint64_t total_ms)
{
    g->until_ms = st_clock_ms(ST_CLOCK_AWAKE) + total_ms;
}

static uint64_t wait_of(const struct st_git *g, const struct st_git_call *call)
{
    uint64_t wait_ms = g->network_ms != 0 ? g->network_ms : ST_GIT_NETWORK_WAIT_MS,
             now = st_clock_ms(ST_CLOCK_AWAKE);
    if (!call->network)
        return ST_GIT_WAIT_MS;
    if (g->until_ms != 0 && now + wait_ms > g->until_ms)
        wait_ms = g->until_ms > now ? g->until_ms - now : 0;
    return wait_ms;
}

/* Options of every call: run no hooks, open no credential window, flush objects before their
 * reference, wait briefly for a locked reference, and write an index as one plain file. */
static const char *const settings[] = {"-c", "credential.interactive=false",
                                       "-c", "core.hooksPath=/dev/null",
                                       "-c", "hook.reference-transaction.enabled=false",
                                       "-c", "hook.pre-push.enabled=false",
                                       "-c", "hook.post-index-change.enabled=false",
                                       "-c", "core.fsync=committed,reference",
                                       "-c", "core.filesRefLockTimeout=1000",
                                       "-c", "core.fsmonitor=",
                                       "-c", "core.splitIndex=false",
                                       "-c", "index.sparse=false",
                                       "-c", "core.quotePath=false"};

static size_t arguments(const struct st_git *g, const struct st_git_call *call,
                        const char *argv[ARGS_MAX])
{
    size_t n = 0;
    argv[n++] = "git";
    argv[n++] = "--git-dir";
    argv[n++] = g->dir;
    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++)
        argv[n++] = settings[i];
    size_t k = 0;
    while (call->args[k] != NULL && n < ARGS_MAX - 1)
        argv[n++] = call->args[k++];
    argv[n] = NULL;
    return call->args[k] == NULL ? n : 0;
}

static enum st_code cannot_start(struct st_git *g, int error)
{
    st_fail(g->fault, ST_UNAVAILABLE, "cannot start git: %s", strerror(error));
    return st_hint(g->fault, "nothing was recorded; `strata sync` needs the program git");
}

/* --- output ----------------------------------------------------------------------------------- */

static enum st_code take_output(struct git_output *p, const char *bytes, size_t n)
{
    struct st_git_call *call = p->call;
    if (call->out == NULL)
        return ST_OK;
    if (call->out->n + n > ST_GIT_OUTPUT_MAX)
        return st_fail(p->git->fault, ST_LIMIT, "git %s printed more than %u MB", call->args[0],
                       ST_GIT_OUTPUT_MAX >> 20);
    st_buf_add(call->out, bytes, n);
    return ST_OK;
}

static void take(void *arg, int stream, struct st_str bytes)
{
    struct git_output *p = arg;
    if (p->err->n > ST_GIT_OUTPUT_MAX)
        st_buf_reset(p->err); /* only the end matters */
    if (p->code == ST_OK && stream == 1)
        p->code = take_output(p, bytes.p, bytes.n);
    else if (p->code == ST_OK)
        st_buf_add_str(p->err, bytes);
}

static enum st_code start(struct st_process *git, struct git_output *p)
{
    const char *argv[ARGS_MAX];
    if (arguments(p->git, p->call, argv) == 0)
        return st_fail(p->git->fault, ST_LIMIT, "git %s has more than %d arguments",
                       p->call->args[0], ARGS_MAX);
    *git = (struct st_process){
        .kind = ST_PROCESS_DETACHED,
        .argv = argv,
        .environment = {environment, p->call->environment},
        .dir = p->git->cwd,
        .input = p->call->input,
        .take = take,
        .arg = p,
    };
    bool started = st_process_start(git);
    git->argv = NULL;
    return started ? ST_OK : cannot_start(p->git, errno);
}

/* Git's command, behind the settings of this call. */
static const char *command_of(const struct st_git_call *call)
{
    const char *const *arg = call->args;
    while (strcmp(*arg, "-c") == 0)
        arg += 2;
    return *arg;
}

/* Runs until Git ends, its output is refused or has `enough` bytes (0: never), or the time is over. */
static void serve(struct st_process *git, struct git_output *p, size_t enough)
{
    uint64_t start_ms = st_clock_ms(ST_CLOCK_AWAKE), wait_ms = wait_of(p->git, p->call);
    uint64_t shown_ms = 0;
    while (p->code == ST_OK && (enough == 0 || p->call->out->n < enough) &&
           !st_process_ended(git)) {
        uint64_t spent = st_clock_ms(ST_CLOCK_AWAKE) - start_ms;
        if (spent >= wait_ms) {
            st_fail(p->git->fault, ST_TIMEOUT, "git %s did not end within %llu s",
                    command_of(p->call), (unsigned long long)(wait_ms / 1000));
            p->code = st_hint(p->git->fault, "it was ended; check whether the remote can be "
                                             "reached, or allow more time with --wait");
            break;
        }
        if (spent >= shown_ms + PROGRESS_MS) {
            shown_ms = spent;
            st_progress_show(&p->git->progress);
        }
        st_process_step(git, wait_ms - spent < PROGRESS_MS ? (int)(wait_ms - spent) : PROGRESS_MS);
    }
}

static void stop(struct st_process *git)
{
    st_process_stop(git, false);
    uint64_t kill_ms = st_clock_ms(ST_CLOCK_AWAKE) + GRACE_MS;
    while (!st_process_ended(git) && st_clock_ms(ST_CLOCK_AWAKE) < kill_ms)
        st_sleep_ms(5);
    st_process_stop(git, true);
    st_process_finish(git);
}

/* The last lines of standard error as one line. */
static void message_of(struct git_output *p)
{
    size_t start = p->err->n > ST_GIT_MESSAGE_SIZE - 1 ? p->err->n - ST_GIT_MESSAGE_SIZE + 1 : 0;
    size_t n = 0;
    for (size_t i = start; i < p->err->n; i++) {
        char c = p->err->p[i];
        bool end = c == '\n' || c == '\r';
        if (n + 2 >= ST_GIT_MESSAGE_SIZE)
            break;
        if (end && (n == 0 || p->call->message[n - 1] == ' '))
            continue;
        if (end)
            p->call->message[n++] = ';';
        p->call->message[n++] = (unsigned char)c < 0x20 ? ' ' : c;
    }
    while (n > 0 && (p->call->message[n - 1] == ';' || p->call->message[n - 1] == ' '))
        n--;
    p->call->message[n] = '\0';
}

static bool terminate(struct st_buf *text)
{
    if (st_buf_reserve(text, 1))
        text->p[text->n] = '\0';
    return !text->failed;
}

enum st_code st_git_run(struct st_git *g, struct st_git_call *call)
{
    struct st_process git;
    struct st_buf err = {.alloc = g->alloc};
    struct git_output p = {.git = g, .call = call, .err = call->err != NULL ? call->err : &err};
    enum st_code code = start(&git, &p);
    if (code != ST_OK)
        return code;
    serve(&git, &p, 0);
    stop(&git);
    message_of(&p);
    if (!terminate(p.err) || (call->out != NULL && !terminate(call->out)))
        p.code = st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    st_buf_release(&err);
    call->status = git.status;
    if (p.code == ST_OK && git.read_error != 0)
        return st_fail_system(g->fault, -git.read_error, "cannot read the output of git");
    if (p.code == ST_OK && call->status == 127 && call->message[0] == '\0')
        return cannot_start(g, ENOENT);
    return p.code;
}

enum st_code st_git_must(struct st_git *g, struct st_git_call *call)
{
    enum st_code code = st_git_run(g, call);
    if (code != ST_OK || call->status == 0)
        return code;
    code = strstr(call->message, strerror(ENOSPC)) != NULL ? ST_NO_SPACE : ST_IO;
    return st_fail(g->fault, call->network ? ST_UNAVAILABLE : code, "git %s failed: %s",
                   call->args[0], call->message[0] != '\0' ? call->message : "it does not say why");
}

enum st_code st_git_make(struct st_git *g, struct st_git_call call, char id[ST_OBJECT_ID_SIZE])
{
    struct st_buf text = {.alloc = g->alloc};
    call.out = &text;
    enum st_code code = st_git_must(g, &call);
    if (code == ST_OK && (sscanf(text.p, "%64s", id) != 1 || !st_object_id_valid(id)))
        code = st_fail(g->fault, ST_IO, "git %s did not print what it should", call.args[0]);
    st_buf_release(&text);
    return code;
}

enum st_code st_git_line(struct st_git *g, const char *const *args, char *out, size_t size)
{
    struct st_buf text = {.alloc = g->alloc};
    struct st_git_call call = {.args = args, .out = &text};
    enum st_code code = st_git_run(g, &call);
    size_t n = text.n;
    while (n > 0 && text.p[n - 1] == '\n')
        n--;
    if (code == ST_OK && (call.status != 0 || n == 0 || n >= size))
        code = ST_NOT_FOUND;
    if (code == ST_OK)
        snprintf(out, size, "%.*s", (int)n, text.p);
    st_buf_release(&text);
    return code;
}

/* --- reading objects -------------------------------------------------------------------------- */

/* `git cat-file` answers each name with "<id> <type> <size>" or "<name> missing", on one line. With
 * --batch, the content and a newline follow. */
struct st_git_reader {
    const char *args[3];
    struct st_git_call call;
    struct git_output output;
    struct st_process process;
    struct st_buf question, answer, errors;
};

static void reader_end(struct st_git_reader **reader)
{
    struct st_git_reader *r = *reader;
    if (r == NULL)
        return;
    st_process_stop(&r->process, true); /* it holds no lock */
    st_process_finish(&r->process);
    st_buf_release(&r->question);
    st_buf_release(&r->answer);
    st_buf_release(&r->errors);
    free(r);
    *reader = NULL;
}

/* After a failure, the next read starts another process, unless this one only lacked an object. */
static void reader_recover(struct st_git_reader **reader, enum st_code code)
{
    if (code != ST_OK && (code != ST_NOT_FOUND || st_process_ended(&(*reader)->process)))
        reader_end(reader);
}

void st_git_release(struct st_git *g)
{
    reader_end(&g->sizes);
    reader_end(&g->contents);
}

/* NULL: see g->fault. */
static struct st_git_reader *reader_start(struct st_git *g, const char *option)
{
    struct st_git_reader *r = malloc(sizeof *r);
    if (r == NULL) {
        st_fail(g->fault, ST_NO_MEMORY, "out of memory");
        return NULL;
    }
    *r = (struct st_git_reader){.args = {"cat-file", option},
                                .call = {.args = r->args, .out = &r->answer},
                                .output = {.git = g, .call = &r->call, .err = &r->errors}};
    r->question.alloc = r->answer.alloc = r->errors.alloc = g->alloc;
    if (start(&r->process, &r->output) != ST_OK) {
        free(r);
        return NULL;
    }
    r->process.keep_input = true;
    return r;
}

/* Waits until the answer has `size` bytes. */
static enum st_code reader_await(struct st_git_reader *r, size_t size)
{
    struct st_fault *fault = r->output.git->fault;
    serve(&r->process, &r->output, size);
    if (r->question.failed || !terminate(&r->answer))
        return st_fail(fault, ST_NO_MEMORY, "out of memory");
    if (r->output.code != ST_OK || r->answer.n >= size)
        return r->output.code;
    message_of(&r->output);
    return st_fail(fault, ST_NOT_FOUND, "git cannot read an object: %s", r->call.message);
}

static enum st_code reader_ask(struct st_git_reader *r, const char *name, uint64_t *size)
{
    enum st_code code;
    st_buf_reset(&r->question);
    st_buf_reset(&r->answer);
    st_buf_add_text(&r->question, name);
    st_buf_add_char(&r->question, '\n');
    r->process.input = st_buf_str(&r->question);
    do
        code = reader_await(r, r->answer.n + 1);
    while (code == ST_OK && strchr(r->answer.p, '\n') == NULL);
    if (code == ST_OK && sscanf(r->answer.p, "%*s %*s %" SCNu64, size) != 1)
        code = st_fail(r->output.git->fault, ST_NOT_FOUND, "git lacks the object %s", name);
    return code;
}

enum st_code st_git_object_size(struct st_git *g, const char *name, uint64_t *size)
{
    if (g->sizes == NULL && (g->sizes = reader_start(g, "--batch-check")) == NULL)
        return g->fault->code;
    enum st_code code = reader_ask(g->sizes, name, size);
    reader_recover(&g->sizes, code);
    return code;
}

enum st_code st_git_object_read(struct st_git *g, const char *name, size_t max, struct st_str *out)
{
    *out = ST_STR("");
    if (g->contents == NULL && (g->contents = reader_start(g, "--batch")) == NULL)
        return g->fault->code;
    struct st_buf *answer = &g->contents->answer;
    uint64_t size = 0;
    enum st_code code = reader_ask(g->contents, name, &size);
    if (code == ST_OK && size > max)
        code = st_fail(g->fault, ST_LIMIT, "it has an entry of %" PRIu64 " bytes; the limit is %zu",
                       size, max);
    size_t head = code == ST_OK ? strcspn(answer->p, "\n") + 1 : 0;
    if (code == ST_OK)
        code = reader_await(g->contents, head + size + 1);
    reader_recover(&g->contents, code);
    if (code != ST_OK)
        return code;
    answer->p[head + size] = '\0';
    *out = (struct st_str){answer->p + head, size};
    return ST_OK;
}
