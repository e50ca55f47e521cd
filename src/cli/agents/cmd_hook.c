/*
 * cmd_hook.c - `strata hook NAME`: what an agent's client calls by itself.
 *
 * A hook never blocks the client by accident: its status is 0 even after an error. The exception is
 * 2, if another agent has reserved the file. The client sends one JSON object on standard input.
 */
#include "cli/ledger/cli_ledger.h"
#include "output/prime.h"

#include <stdlib.h>
#include <string.h>

/* What a client tells a hook: the text of an edit may be in it. Bytes. */
#define HOOK_INPUT_MAX (4 * 1024 * 1024)
/* A session must not hang at its start because another process holds a lock. Milliseconds. */
#define HOOK_WAIT_MS 2000
/* The same for a client that keeps its end open. Milliseconds between two pieces of its input. */
#define HOOK_INPUT_MS 2000

/* One object; its end is enough, as not every client closes its end. NULL: there is none. */
static json_t *read_input(void)
{
    char *text = malloc(HOOK_INPUT_MAX);
    json_t *o = NULL;
    size_t n = 0;
    ssize_t got = text != NULL && !st_is_terminal(stdin);
    while (o == NULL && got > 0 && n < HOOK_INPUT_MAX &&
           st_fd_wait(fileno(stdin), HOOK_INPUT_MS) > 0) {
        got = st_input_read(text + n, HOOK_INPUT_MAX - n);
        n += got > 0 ? (size_t)got : 0;
        size_t end = n;
        while (end > 0 && strchr(" \t\r\n", text[end - 1]) != NULL)
            end--;
        if (end > 0 && text[end - 1] == '}')
            o = json_loadb(text, end, 0, NULL);
    }
    free(text);
    return o;
}

/* The session's later commands speak as the same agent. */
static void tell_environment(const struct cli *c)
{
    const char *path = getenv("CLAUDE_ENV_FILE");
    /* A name needs no quotes: it has only letters, digits, dots and dashes. */
    if (path != NULL && path[0] != '\0' && c->agent != NULL)
        (void)st_file_print(path, ST_FILE_APPEND, "export STRATA_AGENT=%s\n", c->agent);
}

static int session_start(struct cli *c, const json_t *input)
{
    (void)input;
    tell_environment(c);
    if (c->agent != NULL && !strata_is_read_only(c->s))
        (void)strata_beat(c->s, NULL);
    (void)out_prime(stdout, c->s, c->agent, out_now_ms(), OUT_TOOLS);
    return 0;
}

struct edit {
    struct cli *c;
    const char *path;
    bool refused, warn;
};

static int look_at_reservation(void *arg, const strata_reservation *r)
{
    struct edit *e = arg;
    char span[OUT_AGE_SIZE], shown[512], pattern[512], reason[512];
    if (e->warn)
        cli_warn_elsewhere(e->c, r);
    if (!cli_is_refused(e->c, r) || e->refused)
        return 0;
    e->refused = true;
    const char *holder = out_holder(r->holder);
    out_span(r->left_ms, span);
    (void)fprintf(stderr,
                  "strata: %s: %s is reserved by %s%s%s, for %s at most; nothing was changed. Work "
                  "on something else, or ask them: strata send %s TEXT\n",
                  out_clean(e->path, shown, sizeof shown),
                  out_clean(r->pattern, pattern, sizeof pattern), holder,
                  r->reason[0] != '\0' ? ": " : "", out_clean(r->reason, reason, sizeof reason),
                  span, r->holder[0] != '\0' ? r->holder : "AGENT");
    return 0;
}

/* The file that a tool reads or edits, or NULL. */
static const char *file_of(const json_t *input)
{
    const json_t *tool = json_object_get(input, "tool_input");
    const char *file = json_string_value(json_object_get(tool, "file_path"));
    return file != NULL ? file : json_string_value(json_object_get(tool, "notebook_path"));
}

static int pre_edit(struct cli *c, const json_t *input)
{
    char tree[STRATA_PATH_SIZE], here[STRATA_PATH_SIZE], path[STRATA_PATH_SIZE];
    const char *file = file_of(input);
    if (file == NULL || !strata_work_tree_of(file, tree, path))
        return 0;
    /* A file in another work tree may not belong to this workspace. */
    struct edit e = {
        .c = c, .path = path, .warn = strata_work_tree(c->dir, here) && strcmp(here, tree) == 0};
    (void)strata_reserve_each(c->s, tree, path, NULL, look_at_reservation, &e);
    return e.refused ? 2 : 0;
}

/* For a tracked file: the agent's next edit is merged against what it has read now. */
static int post_read(struct cli *c, const json_t *input)
{
    const char *file = file_of(input);
    if (file != NULL && c->agent != NULL && !strata_is_read_only(c->s))
        (void)strata_file_seen(c->s, file);
    return 0;
}

/* Records the edit as this agent's, before another agent's command finds it. */
static int post_edit(struct cli *c, const json_t *input)
{
    if (c->agent == NULL || strata_is_read_only(c->s))
        return 0;
    (void)strata_beat(c->s, NULL);
    (void)strata_files_update(c->s, 0, NULL);
    return post_read(c, input);
}

static int collect_own(void *arg, const strata_reservation *r)
{
    struct cli *c = arg;
    if (!r->here || strcmp(r->holder, c->agent) != 0)
        return 0;
    return cli_append(c->list, json_pack("[s,I]", r->pattern, (json_int_t)r->token));
}

static int session_end(struct cli *c, const json_t *input)
{
    (void)input;
    char tree[STRATA_PATH_SIZE];
    const char *pattern;
    json_int_t token;
    if (c->agent == NULL || !strata_work_tree(c->dir, tree))
        return 0;
    (void)strata_reserve_each(c->s, tree, NULL, NULL, collect_own, c);
    for (size_t i = 0; json_unpack(json_array_get(c->list, i), "[s,I]", &pattern, &token) == 0; i++)
        if (strata_reserve_release(c->s, tree, pattern, (uint64_t)token) == STRATA_TIMEOUT)
            break;
    return 0;
}

static const struct {
    const char *name;
    int (*run)(struct cli *c, const json_t *input);
} hooks[] = {
    {"session-start", session_start}, {"pre-edit", pre_edit},       {"post-read", post_read},
    {"post-edit", post_edit},         {"session-end", session_end},
};

static bool open_for_hook(struct cli *c, const char *dir)
{
    strata_error error;
    c->dir = dir;
    if (cli_find_agent(c) != 0)
        return false;
    strata_options options = {
        .size = sizeof options,
        .state_dir = c->state_dir,
        .agent = c->agent,
        .program = "strata hook",
        .wait_ms = c->wait_ms != 0 ? c->wait_ms : HOOK_WAIT_MS,
    };
    return strata_open(dir, &options, &c->s, &error) == STRATA_OK;
}

static int cmd_hook(struct cli *c)
{
    size_t i = 0;
    while (i < sizeof hooks / sizeof hooks[0] && strcmp(hooks[i].name, c->args[0]) != 0)
        i++;
    if (i == sizeof hooks / sizeof hooks[0])
        /* Not 2: the client would then block its action because of a newer version's hook. */
        return cli_error(c, STRATA_NOT_FOUND, "see: strata help hook",
                         "NAME is session-start, pre-edit, post-read, post-edit or session-end");
    json_t *input = read_input();
    /* An agent may have left the directory where the client's session began. */
    const char *project = getenv("CLAUDE_PROJECT_DIR");
    bool open = open_for_hook(c, c->dir);
    if (!open && c->dir == NULL && project != NULL && project[0] != '\0')
        open = open_for_hook(c, project);
    /* Where there is no workspace there is nothing to say. */
    int status = open ? hooks[i].run(c, input) : 0;
    json_decref(input);
    return status;
}

/* clang-format off */
const struct cli_command cli_hook_commands[] = {
    {"hook", "NAME", 1, 1, {NULL},
     "run a client's hook: session-start, pre-edit, post-read, post-edit, session-end",
     "An agent's client calls this, with JSON on standard input.\n\n"
     "session-start prints `strata prime` and sets the session's agent name. If another agent has "
     "reserved the file, pre-edit refuses the edit with exit status 2. post-read and post-edit "
     "let Strata merge an edit of a tracked file against the text that the agent has read. "
     "session-end releases the agent's reservations. A hook ignores its own errors.",
     {{"strata hook session-start",
       "in the client's settings; `strata init --agents` writes them"}},
     cmd_hook, CLI_READS},
    {0},
};
/* clang-format on */
