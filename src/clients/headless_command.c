/*
 * headless_command.c - see headless_command.h.
 *
 * Each command prints events as it goes, which are the agent's signs of life. It allows only edits
 * and commits in its directory, the check, and Strata's everyday commands. If the person passes an
 * option that the command would have, such as a mode of permissions, the person's is the only one.
 */
#include "clients/headless_command.h"

#include "core/base.h"
#include "output/words.h"

#include <stdlib.h>

static const char *const git_for_all[] = {"git status", "git diff", "git log", "git show", NULL};
static const char *const git_for_authors[] = {"git add",     "git rm",     "git mv",
                                              "git restore", "git commit", NULL};

/* Not `strata` as a whole: through lock, once and work, that would allow every program. */
static const char *const strata_for_all[] = {"strata prime",
                                             "strata whoami",
                                             "strata help",
                                             "strata status",
                                             "strata list",
                                             "strata ready",
                                             "strata blocked",
                                             "strata show",
                                             "strata output",
                                             "strata add",
                                             "strata comment",
                                             "strata inbox",
                                             "strata send",
                                             "strata reply",
                                             "strata fact",
                                             "strata search",
                                             NULL};
static const char *const strata_for_authors[] = {
    "strata checkpoint", "strata done",    "strata fail", "strata release",
    "strata dep",        "strata reserve", NULL};
static const char *const strata_for_reviewers[] = {"strata accept", "strata reject", NULL};

/* Clients read these as syntax within a rule, so a check that has one could allow other commands. */
#define RULE_SYNTAX "()*,\\\n"

struct word_list {
    char **words; /* ended by NULL */
    size_t count;
};

static void add_parts(struct word_list *list, const char *before, struct st_str text,
                      const char *after)
{
    size_t size = strlen(before) + text.n + strlen(after) + 1;
    char *word = malloc(size);
    char **words = realloc(list->words, (list->count + 2) * sizeof *words);
    out_need_memory(word != NULL && words != NULL);
    ST_ASSERT(word != NULL && words != NULL);

    (void)snprintf(word, size, "%s%.*s%s", before, (int)text.n, text.p, after);
    words[list->count++] = word;
    words[list->count] = NULL;
    list->words = words;
}

static void add(struct word_list *list, const char *word)
{
    add_parts(list, "", st_str_of(word), "");
}

/* Whether the person passes this option, as `--name` or `--name=value`. */
static bool passes(const struct headless_request *request, const char *option)
{
    for (const char *const *at = request->arguments; *at != NULL; at++) {
        struct st_str word = st_str_of(*at);
        if (st_take_text(&word, option) && (word.n == 0 || word.p[0] == '='))
            return true;
    }
    return false;
}

/* `value` may be NULL. */
static void add_default(struct word_list *argv, const struct headless_request *request,
                        const char *option, const char *value)
{
    if (passes(request, option))
        return;

    add(argv, option);
    if (value != NULL)
        add(argv, value);
}

/* How a client's option allows one shell command. */
struct rule_form {
    const char *before;
    const char *after_prefix; /* any arguments may follow the command */
    const char *after_exact;
};

static void allow_each(struct word_list *argv, const struct rule_form *form,
                       const char *const *commands)
{
    for (; *commands != NULL; commands++)
        add_parts(argv, form->before, st_str_of(*commands), form->after_prefix);
}

/* Clients judge each part of `a && b` by itself. Within quotes, && is no such border. */
static void allow_check(struct word_list *argv, const struct rule_form *form, const char *check)
{
    if (check == NULL || strpbrk(check, RULE_SYNTAX) != NULL)
        return;

    bool has_quotes = strpbrk(check, "'\"`") != NULL;
    while (*check != '\0') {
        const char *border = has_quotes ? NULL : strstr(check, " && ");
        size_t size = border != NULL ? (size_t)(border - check) : strlen(check);
        if (strspn(check, " \t") < size)
            add_parts(argv, form->before, (struct st_str){check, size}, form->after_exact);
        check += size + (border != NULL ? strlen(" && ") : 0);
    }
}

static void allow_git(struct word_list *argv, const struct headless_request *request,
                      struct rule_form form)
{
    allow_each(argv, &form, git_for_all);
    if (!request->review)
        allow_each(argv, &form, git_for_authors);
}

static void allow_commands(struct word_list *argv, const struct headless_request *request,
                           struct rule_form form)
{
    allow_git(argv, request, form);
    allow_each(argv, &form, strata_for_all);
    allow_each(argv, &form, request->review ? strata_for_reviewers : strata_for_authors);
    allow_check(argv, &form, request->check);
}

static void add_claude(struct word_list *argv, const struct headless_request *request)
{
    add(argv, "-p");
    add_default(argv, request, "--output-format", "stream-json");
    add_default(argv, request, "--verbose", NULL);
    if (!request->review && !passes(request, "--dangerously-skip-permissions"))
        add_default(argv, request, "--permission-mode", "acceptEdits");
    allow_commands(argv, request, (struct rule_form){"--allowedTools=Bash(", ":*)", ")"});
}

/* Codex has a sandbox instead of rules. It keeps Git's directory read-only, so `run` commits. */
static void add_codex(struct word_list *argv, const struct headless_request *request)
{
    add(argv, "exec");
    add_default(argv, request, "--json", NULL);
    add_default(argv, request, "--skip-git-repo-check", NULL);

    bool chooses_sandbox = passes(request, "-s") || passes(request, "--approve-for-me") ||
                           passes(request, "--yolo") ||
                           passes(request, "--dangerously-bypass-approvals-and-sandbox");
    if (!chooses_sandbox)
        add_default(argv, request, "--sandbox", "workspace-write");
    add(argv, "--add-dir");
    add(argv, request->state_dir);
}

static void add_gemini(struct word_list *argv, const struct headless_request *request)
{
    if (!passes(request, "-o"))
        add_default(argv, request, "--output-format", "stream-json");
    if (!request->review && !passes(request, "--yolo") && !passes(request, "-y"))
        add_default(argv, request, "--approval-mode", "auto_edit");
    allow_commands(argv, request,
                   (struct rule_form){"--allowed-tools=run_shell_command(", ")", ")"});
}

/* Unless its settings say otherwise, opencode asks for nothing within its directory. */
static void add_opencode(struct word_list *argv, const struct headless_request *request)
{
    add(argv, "run");
    add_default(argv, request, "--format", "json");

    /* The shared service of version 2 would see neither the worker's name nor its end. */
    if (request->is_opencode_2 && !passes(request, "--server"))
        add_default(argv, request, "--standalone", NULL);
}

/* Except for Git, a rule of Copilot allows a program with any arguments. That is too wide for `strata`
 * and for the check. So Copilot gets Strata's MCP tools instead, which start no program. */
static void add_copilot(struct word_list *argv, const struct headless_request *request)
{
    add_default(argv, request, "--output-format", "json");
    add_default(argv, request, "--no-ask-user", NULL);
    if (!request->review)
        add(argv, "--allow-tool=write");
    add(argv, "--allow-tool=strata");
    allow_git(argv, request, (struct rule_form){"--allow-tool=shell(", ":*)", ")"});
}

static const struct headless_adapter {
    const char *name;
    void (*add_options)(struct word_list *argv, const struct headless_request *request);
    bool reports[COST_MEASURES];
} adapters[HEADLESS_CLIENTS] = {
    [HEADLESS_CLAUDE] = {"claude", add_claude, {[COST_DOLLARS] = true, [COST_TOKENS] = true}},
    [HEADLESS_CODEX] = {"codex", add_codex, {[COST_TOKENS] = true}},
    [HEADLESS_GEMINI] = {"gemini", add_gemini, {[COST_TOKENS] = true}},
    [HEADLESS_OPENCODE] = {"opencode", add_opencode, {[COST_DOLLARS] = true, [COST_TOKENS] = true}},
    [HEADLESS_COPILOT] = {"copilot", add_copilot, {[COST_REQUESTS] = true}},
};

enum headless_client headless_client_named(const char *name)
{
    for (int client = HEADLESS_OTHER + 1; client < HEADLESS_CLIENTS; client++)
        if (strcmp(adapters[client].name, name) == 0)
            return (enum headless_client)client;
    return HEADLESS_OTHER;
}

bool headless_client_reports(enum headless_client client, enum cost_measure measure)
{
    return adapters[client].reports[measure];
}

struct headless_command headless_command_make(const struct headless_request *request)
{
    struct word_list argv = {0};
    if (request->client != HEADLESS_OTHER) {
        add(&argv, adapters[request->client].name);
        adapters[request->client].add_options(&argv, request);
    }
    for (const char *const *at = request->arguments; *at != NULL; at++)
        add(&argv, *at);

    /* opencode believes this variable rather than its real directory. */
    struct word_list environment = {0};
    add_parts(&environment, "PWD=", st_str_of(request->directory), "");
    return (struct headless_command){argv.words, environment.words};
}

static void free_words(char **words)
{
    for (size_t i = 0; words != NULL && words[i] != NULL; i++)
        free(words[i]);
    free((void *)words);
}

void headless_command_release(struct headless_command *command)
{
    free_words(command->argv);
    free_words(command->environment);
    *command = (struct headless_command){0};
}
