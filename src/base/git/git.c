/* git.c - the runner; see git.h. */
#include "base/git/git_internal.h"

#include "base/git/git_url.h"
#include "base/os/work_ticks.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* Between asking a process to end, so that it removes its locks, and ending it. Milliseconds. */
#define GRACE_MS 2000
/* A host's timeout that comes more often in a row is an outage. */
#define TIMEOUT_RETRIES 2
/* A call tries the present SSH connection, and then its replacement. */
#define SHARED_TRIES 2
/* How often a long call shows its progress. */
#define PROGRESS_MS 1000
/* In a line of Git's packet trace, this follows the time and the place. */
#define PACKET_MARK "packet: "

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

void st_git_init_at(struct st_git *g, enum st_git_manner manner, const char *cwd,
                    struct st_fault *fault)
{
    *g = (struct st_git){.alloc = st_alloc_libc(), .manner = manner, .fault = fault};
    (void)snprintf(g->cwd, sizeof g->cwd, "%s", cwd);
}

void st_git_limit(struct st_git *g, uint64_t total_ms)
{
    g->until_ms = st_clock_ms(ST_CLOCK_AWAKE) + total_ms;
}

static uint64_t wait_of(const struct st_git *g, const struct st_git_call *call)
{
    uint64_t wait_ms = g->network_ms != 0 ? g->network_ms : ST_GIT_NETWORK_WAIT_MS,
             now = st_clock_ms(ST_CLOCK_AWAKE);
    if (!call->network)
        return g->local_ms != 0 ? g->local_ms : ST_GIT_WAIT_MS;
    if (g->until_ms != 0 && now + wait_ms > g->until_ms)
        wait_ms = g->until_ms > now ? g->until_ms - now : 0;
    return wait_ms;
}

static enum st_code cannot_start(struct st_git *g, int error)
{
    st_fail(g->fault, ST_UNAVAILABLE, "cannot start git: %s", strerror(error));
    return st_hint(g->fault, "nothing was recorded; `strata sync` needs the program git");
}

/* Git's command stands behind the options of this call. */
const char *st_git_call_name(const struct st_git_call *call)
{
    if (call->name != NULL)
        return call->name;

    const char *const *arg = call->args;
    while ((*arg)[0] == '-' && arg[1] != NULL)
        arg += strcmp(*arg, "-c") == 0 ? 2 : 1;
    return *arg;
}

bool st_git_call_is(const struct st_git_call *call, const char *name)
{
    return strcmp(st_git_call_name(call), name) == 0;
}

const char *st_git_call_remote(const struct st_git_call *call)
{
    for (const char *const *arg = call->args; *arg != NULL; arg++)
        if (strcmp(*arg, "--") == 0)
            return arg[1];
    return NULL;
}

/* --- output ----------------------------------------------------------------------------------- */

bool st_git_mentions(const char *output, const char *const *signs)
{
    for (; *signs != NULL; signs++)
        if (strstr(output, *signs) != NULL)
            return true;
    return false;
}

static enum st_code take_output(struct st_git_running *p, const char *bytes, size_t n)
{
    struct st_git_call *call = p->call;
    if (call->out == NULL)
        return ST_OK;

    size_t size_max = p->git->output_max != 0 ? p->git->output_max : ST_GIT_OUTPUT_MAX;
    if (call->out->n + n > size_max)
        return st_fail(p->git->fault, ST_LIMIT, "git %s printed more than %zu MB",
                       st_git_call_name(call), size_max >> 20);
    st_buf_add(call->out, bytes, n);
    return ST_OK;
}

static void take(void *arg, int stream, struct st_str bytes)
{
    struct st_git_running *p = arg;
    if (p->err->n > ST_GIT_OUTPUT_MAX)
        st_buf_reset(p->err); /* only the end matters */
    if (p->code == ST_OK && stream == 1)
        p->code = take_output(p, bytes.p, bytes.n);
    else if (p->code == ST_OK)
        st_buf_add_str(p->err, bytes);
    if (stream == 2 && p->ssh != NULL && st_text_find(bytes, PACKET_MARK) != NULL)
        p->ssh->has_traced = true;
    if (stream == 2 && st_git_amount_moved(bytes).n > 0)
        p->moved_ms = st_clock_ms(ST_CLOCK_AWAKE);
}

enum st_code st_git_start(struct st_process *process, struct st_git_running *running)
{
    const struct st_git *g = running->git;
    const struct st_git_call *call = running->call;
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    const char **argv = st_git_arguments(g, call, &memory);
    const char **variables = st_git_variables(g, call, running->for_ssh, &memory);
    if (argv == NULL || variables == NULL)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    /* A call over the network may leave a helper behind, such as a shared connection of ssh. That
     * serves all agents, so it must not end with the attempt whose command has opened it. */
    *process = (struct st_process){
        .kind = ST_PROCESS_DETACHED,
        .argv = argv,
        .environment = {st_git_foreign_variables, variables},
        .dir = call->dir != NULL ? call->dir : g->cwd,
        .input = call->input,
        .inherit_fd = call->network ? 0 : g->inherit_fd,
        .mark = running->ssh != NULL ? ST_MARK_NONE : 0,
        .take = take,
        .arg = running,
    };
    bool started = st_process_start(process);
    process->argv = process->environment[1] = NULL;
    return started ? ST_OK : cannot_start(running->git, errno);
}

static void show_progress(struct st_progress progress, struct st_str amount)
{
    char text[ST_PROGRESS_SIZE];
    if (progress.step != NULL && amount.n > 0) {
        (void)snprintf(text, sizeof text, "%s: %.*s so far", progress.step, (int)amount.n,
                       amount.p);
        progress.step = text;
    }
    st_progress_show(&progress);
    st_work_tick();
}

static bool goes_on(void *arg)
{
    struct st_git_running *running = arg;
    struct st_git *g = running->git;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (now_ms - running->shown_ms >= PROGRESS_MS) {
        running->shown_ms = now_ms;
        show_progress(g->progress, st_git_amount_moved(st_buf_str(running->err)));
    }

    if (running->code == ST_OK && g->goes_on != NULL && !g->goes_on(g->arg))
        running->code = st_fail(g->fault, ST_INTERRUPTED, "git %s was stopped before its end",
                                st_git_call_name(running->call));

    if (running->code == ST_OK && running->ssh != NULL && st_ssh_session_stalls(running->ssh))
        running->code = st_fail(g->fault, ST_TIMEOUT, "git %s got no answer over SSH",
                                st_git_call_name(running->call));

    bool has_enough = running->enough != 0 && running->call->out->n >= running->enough;
    return running->code == ST_OK && !has_enough;
}

void st_git_serve(struct st_process *process, struct st_git_running *running, size_t enough)
{
    struct st_git *g = running->git;
    uint64_t wait_ms = wait_of(g, running->call);
    bool is_watched = g->goes_on != NULL || running->ssh != NULL;
    struct st_process_deadline deadline = {.clock = ST_CLOCK_AWAKE,
                                           .limit_ms = wait_ms > 0 ? wait_ms : 1,
                                           .goes_on = goes_on,
                                           .arg = running,
                                           .step_ms = is_watched ? 0 : PROGRESS_MS};
    running->enough = enough;
    running->shown_ms = running->moved_ms = st_clock_ms(ST_CLOCK_AWAKE);
    bool has_fixed_limit = g->network_ms != 0 || g->until_ms != 0;
    while (deadline.limit_ms > 0) {
        if (st_process_await(process, &deadline) != ST_PROCESS_LATE)
            return;

        uint64_t idle_ms = st_clock_ms(ST_CLOCK_AWAKE) - running->moved_ms;
        deadline.limit_ms = has_fixed_limit || idle_ms >= wait_ms ? 0 : wait_ms - idle_ms;
    }

    st_fail(g->fault, ST_TIMEOUT, "git %s did not finish within %llu s",
            st_git_call_name(running->call), (unsigned long long)(wait_ms / 1000));
    running->code = st_hint(
        g->fault,
        "it was stopped; check whether the remote can be reached, or allow more time with --wait");
}

void st_git_keep_message(struct st_git_running *p)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (const char *rest = st_buf_text(p->err); *rest != '\0'; rest += strspn(rest, "\r\n")) {
        struct st_str line = {rest, strcspn(rest, "\r\n")};
        rest += line.n;
        if (p->call->network && st_git_is_progress(line))
            continue;

        if (text.n > 0 && text.p[text.n - 1] != ' ')
            st_buf_add_text(&text, "; ");
        for (size_t i = 0; i < line.n; i++)
            st_buf_add_char(&text, (unsigned char)line.p[i] < ' ' ? ' ' : line.p[i]);
    }

    struct st_str end = st_text_trim(st_str_of(st_buf_text(&text)), "; ");
    if (end.n >= ST_GIT_MESSAGE_SIZE)
        end = st_text_from(end, end.n - ST_GIT_MESSAGE_SIZE + 1);
    (void)snprintf(p->call->message, ST_GIT_MESSAGE_SIZE, "%.*s", (int)end.n, end.p);
}

/* Git leaves the password out of most messages, but not a token that stands in the user's place. */
static void remove_logins(struct st_buf *errors)
{
    if (!st_buf_allocate(errors) || strstr(errors->p, "://") == NULL)
        return;
    st_git_remove_logins(errors->p);
    errors->n = strlen(errors->p);
}

static void move_packets(struct st_buf *errors, struct st_buf *packets)
{
    struct st_buf others = {.alloc = errors->alloc, .failed = errors->failed};
    st_buf_reset(packets);
    for (struct st_str rest = st_buf_str(errors), line; st_line_next(&rest, &line);) {
        const char *mark = st_text_find(line, PACKET_MARK);
        if (mark == NULL) {
            st_buf_add_line(&others, line);
            continue;
        }
        size_t head_size = (size_t)(mark - line.p) + strlen(PACKET_MARK);
        st_buf_add_line(packets, st_line_trim(st_text_from(line, head_size)));
    }
    st_buf_release(errors);
    *errors = others;
}

static void read_answer(struct st_git_running *p, bool has_failed)
{
    struct st_git_call *call = p->call;
    const char *report = call->out != NULL ? st_buf_text(call->out) : "";
    const char *errors = st_buf_text(p->err);
    enum st_git_answer answer = has_failed ? st_git_answer_of(report, errors) : ST_GIT_ACCEPTED;
    p->git->answer = answer;

    /* The end of what Git prints is only general advice then. */
    if (answer >= ST_GIT_BUSY && p->git->manner == ST_GIT_FOR_RECORDS)
        st_git_quote_host(report, errors, call->message, sizeof call->message);
}

static enum st_code run_once(struct st_git *g, struct st_git_call *call, struct st_ssh_session *ssh,
                             const char *const *for_ssh)
{
    struct st_process git;
    struct st_buf err = {.alloc = g->alloc};
    struct st_git_running p = {.git = g,
                               .call = call,
                               .err = call->err != NULL ? call->err : &err,
                               .ssh = ssh,
                               .for_ssh = for_ssh};
    enum st_code code = st_git_start(&git, &p);
    if (code != ST_OK)
        return code;
    st_git_serve(&git, &p, 0);

    /* The ProxyCommand of a shared connection stays in the process group of the Git that has opened it. */
    if (ssh != NULL && st_process_ended(&git))
        st_process_finish(&git);
    else
        st_process_end(&git, GRACE_MS);

    if (call->packets != NULL)
        move_packets(p.err, call->packets);
    remove_logins(p.err);
    st_git_shorten_key_warning(p.err);
    st_git_keep_message(&p);
    if (call->network)
        read_answer(&p, p.code != ST_OK || git.status != 0);
    if (!st_buf_allocate(p.err) || (call->out != NULL && !st_buf_allocate(call->out)))
        p.code = st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    st_buf_release(&err);
    call->status = git.status;
    if (p.code == ST_OK && git.read_error != 0)
        return st_fail_system(g->fault, -git.read_error, "cannot read the output of git");
    if (p.code == ST_OK && call->status == 127 && call->message[0] == '\0')
        return cannot_start(g, ENOENT);
    return p.code;
}

static enum st_code run(struct st_git *g, struct st_git_call *call)
{
    ST_AUTO(st_ssh_settings_release) struct st_ssh_settings settings;
    st_ssh_settings_read(g, call, &settings);

    struct st_ssh_session ssh;
    for (int i = 0; i < SHARED_TRIES && st_ssh_session_begin(&ssh, &settings); i++) {
        /* A call that reads its packets needs them on standard error, and not in the session's file. */
        const char *trace = call->packets == NULL ? ssh.trace_variable.p : NULL;
        enum st_code code = run_once(g, call, &ssh, ST_GIT_ARGS(ssh.command_variable.p, trace));
        enum st_ssh_retry retry = st_ssh_session_end(&ssh, code, call);
        if (retry == ST_SSH_NO_RETRY)
            return code;
        if (retry == ST_SSH_RETRY_UNSHARED)
            break;
    }

    ST_AUTO(st_buf_release) struct st_buf variable = st_buf_new();
    st_ssh_unshared_variable(&settings, &variable);
    if (variable.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    return run_once(g, call, NULL, ST_GIT_ARGS(variable.p));
}

/* A push that was cut off may have arrived, so its caller has to look first. */
static bool has_passing_timeout(const struct st_git *g, const struct st_git_call *call)
{
    if (!call->network || g->manner != ST_GIT_FOR_RECORDS)
        return false;

    if (g->answer == ST_GIT_CUT_OFF)
        return st_git_call_is(call, "fetch");
    return g->answer == ST_GIT_BUSY && st_git_names_timeout(call->message);
}

enum st_code st_git_run(struct st_git *g, struct st_git_call *call)
{
    if (call->network)
        g->answer = ST_GIT_UNREACHED; /* if Git does not start */

    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    const char *const *given = call->args;
    char receiver[ST_PATH_SIZE];
    call->args = st_git_flushing_args(g, call, &memory, receiver);

    enum st_code code = st_git_answered(g);
    if (code == ST_OK && call->args == NULL && given != NULL)
        code = st_fail(g->fault, ST_NO_MEMORY, "out of memory");
    if (code == ST_OK)
        code = run(g, call);
    for (int i = 0; i < TIMEOUT_RETRIES && code == ST_OK && has_passing_timeout(g, call); i++) {
        if (call->out != NULL)
            st_buf_reset(call->out);
        code = run(g, call);
    }
    call->args = given;
    if (receiver[0] == '/')
        st_git_flush_refs(receiver);
    if (code != ST_OK)
        call->status = -1;
    g->status = call->status;
    g->lacks_remote_ref = g->status > 0 && strstr(call->message, ST_GIT_NO_REMOTE_REF) != NULL;
    return code;
}

enum st_code st_git_must(struct st_git *g, struct st_git_call *call)
{
    enum st_code code = st_git_run(g, call);
    if (code != ST_OK || call->status == 0 || (call->may_say_no && call->status == 1))
        return code;
    code = strstr(call->message, strerror(ENOSPC)) != NULL ? ST_NO_SPACE : ST_IO;
    return st_fail(g->fault, call->network ? ST_UNAVAILABLE : code, "git %s failed: %s",
                   st_git_call_name(call),
                   call->message[0] != '\0' ? call->message : "it does not say why");
}

enum st_code st_git_make(struct st_git *g, struct st_git_call call, char id[ST_OBJECT_ID_SIZE])
{
    struct st_buf text = {.alloc = g->alloc};
    call.out = &text;
    enum st_code code = st_git_must(g, &call);
    if (code == ST_OK && (sscanf(text.p, "%64s", id) != 1 || !st_object_id_valid(id)))
        code = st_fail(g->fault, ST_IO, "git %s printed unexpected output", call.args[0]);
    st_buf_release(&text);
    return code;
}

enum st_code st_git_line(struct st_git *g, const char *const *args, char *out, size_t size)
{
    struct st_buf text = {.alloc = g->alloc};
    struct st_git_call call = {.args = args, .out = &text, .may_say_no = true};
    enum st_code code = st_git_must(g, &call);
    size_t n = text.n;
    while (n > 0 && text.p[n - 1] == '\n')
        n--;
    if (code == ST_OK && (call.status != 0 || n == 0 || n >= size))
        code = st_fail(g->fault, ST_NOT_FOUND, "git %s found nothing", st_git_call_name(&call));
    if (code == ST_OK)
        snprintf(out, size, "%.*s", (int)n, text.p);
    st_buf_release(&text);
    return code;
}
