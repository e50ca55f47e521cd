/*
 * headless_command.c - see headless_command.h.
 *
 * Each command prints events as it goes, which are the agent's signs of life. It allows only edits
 * and commits in its directory, the check, the set-up, and Strata's everyday commands. If the person
 * passes an option that the command would have, such as a mode of permissions, the person's is the only one.
 */
#include "runner/clients/headless_command.h"

#include "actions/output/print_lines.h"
#include "base/git/git_members.h"
#include "base/pure/buffer.h"
#include "base/util/text_scan.h"
#include "runner/clients/client.h"

#include <stdlib.h>

static const char *const git_for_all[] = {"status", "diff", "log", "show", NULL};
static const char *const git_for_authors[] = {"add", "rm", "mv", "restore", "commit", NULL};

/* Not `strata` as a whole: through lock, once and work, that would allow every program. */
static const char *const strata_for_all[] = {
    "strata prime", "strata whoami",  "strata help",       "strata status",  "strata list",
    "strata ready", "strata blocked", "strata show",       "strata diff",    "strata output",
    "strata add",   "strata comment", "strata inbox",      "strata send",    "strata reply",
    "strata fact",  "strata search",  "strata agent list", "strata pending", NULL};
static const char *const strata_for_authors[] = {
    "strata checkpoint", "strata done",    "strata fail",   "strata release",
    "strata dep",        "strata reserve", "strata append", NULL};
static const char *const strata_for_reviewers[] = {"strata accept", "strata reject", NULL};

/* Clients read these as syntax within a permission, so a check that has one could allow other commands. */
#define PERMISSION_SYNTAX "()*,\\\n"

static void add_parts(struct headless_words *list, const char *before, struct st_str text,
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

void headless_add(struct headless_words *list, const char *word)
{
    add_parts(list, "", st_str_of(word), "");
}

bool headless_passes(const struct headless_request *request, const char *option)
{
    for (const char *const *at = request->arguments; *at != NULL; at++) {
        struct st_str word = st_str_of(*at);
        if (st_take_text(&word, option) && (word.n == 0 || word.p[0] == '='))
            return true;
    }
    return false;
}

void headless_add_default(struct headless_words *argv, const struct headless_request *request,
                          const char *option, const char *value)
{
    if (headless_passes(request, option))
        return;

    headless_add(argv, option);
    if (value != NULL)
        headless_add(argv, value);
}

static void allow_each(struct headless_words *argv, const struct permission_form *form,
                       const char *const *commands)
{
    for (; *commands != NULL; commands++)
        add_parts(argv, form->before, st_str_of(*commands), form->after_prefix);
}

bool headless_is_plain(struct st_str command)
{
    for (size_t i = 0; i < command.n; i++)
        if (strchr(PERMISSION_SYNTAX ";|&<>`$", command.p[i]) != NULL)
            return false;
    return true;
}

struct st_str headless_take_part(struct st_str *script)
{
    struct st_str part = {script->p, 0};
    char quote = '\0';
    while (script->n > 0 && (quote != '\0' || !st_take_text(script, " && "))) {
        char c = st_take_front(script, 1).p[0];
        if (c == quote)
            quote = '\0';
        else if (quote == '\0' && strchr("'\"`", c) != NULL)
            quote = c;
        part.n++;
    }
    return part;
}

/* A rule for a shell or an interpreter would allow every command. These programs are for building. */
static bool is_build_tool(struct st_str program)
{
    static const char *const tools[] = {"make",  "npm", "pnpm",   "yarn",   "cargo",
                                        "cmake", "go",  "pytest", "ctest",  "meson",
                                        "rake",  "mvn", "./mvnw", "gradle", "./gradlew"};
    for (size_t i = 0; i < sizeof tools / sizeof *tools; i++)
        if (st_str_equal(program, st_str_of(tools[i])))
            return true;
    return false;
}

static void allow_part(struct headless_words *argv, const struct permission_form *form,
                       struct st_str part, bool takes_arguments)
{
    if (form->takes_only_programs) {
        struct st_str program = st_take_until(&part, ' ');
        if (is_build_tool(program))
            add_parts(argv, form->before, program, form->after_exact);
        return;
    }

    bool is_prefix = takes_arguments && headless_is_plain(part);
    add_parts(argv, form->before, part, is_prefix ? form->after_prefix : form->after_exact);
}

/* No client accepts `(cd lib && make test)`, so we allow what is inside. */
static struct st_str take_bare_part(struct st_str *script, bool *is_in_subshell)
{
    struct st_str part = headless_take_part(script);
    if (!*is_in_subshell && st_text_starts(part, "(cd ")) {
        *is_in_subshell = st_take_text(&part, "(");
    } else if (*is_in_subshell && part.n > 0 && part.p[part.n - 1] == ')') {
        *is_in_subshell = false;
        part.n--;
    }
    return part;
}

static bool has_permission_syntax(const char *script)
{
    bool is_in_subshell = false;
    for (struct st_str rest = st_str_of(script); rest.n > 0;) {
        struct st_str part = take_bare_part(&rest, &is_in_subshell);
        if (strcspn(part.p, PERMISSION_SYNTAX) < part.n)
            return true;
    }
    return false;
}

static void allow_script(struct headless_words *argv, const struct permission_form *form,
                         const char *script, bool takes_arguments)
{
    if (has_permission_syntax(script))
        return;

    bool is_in_subshell = false;
    for (struct st_str rest = st_str_of(script); rest.n > 0;) {
        struct st_str part = take_bare_part(&rest, &is_in_subshell);
        if (strspn(part.p, " \t") < part.n)
            allow_part(argv, form, part, takes_arguments);
    }
}

/* `git` has the words before the subcommand. */
static void allow_git_as(struct headless_words *argv, const struct headless_request *request,
                         struct permission_form form, const char *git)
{
    char before[2 * STRATA_NAME_SIZE_MAX];
    (void)snprintf(before, sizeof before, "%s%s ", form.before, git);
    form.before = before;
    allow_each(argv, &form, git_for_all);
    if (!request->review)
        allow_each(argv, &form, git_for_authors);
}

void headless_allow_git(struct headless_words *argv, const struct headless_request *request,
                        struct permission_form form)
{
    allow_git_as(argv, request, form, "git");

    struct st_members members;
    bool has_members = request->target != NULL && st_target_has_members(request->target) &&
                       st_members_parse(request->target, &members) == NULL;
    if (!has_members || form.takes_only_programs)
        return;

    /* Claude Code and Gemini refuse `cd lib && git status`. Copilot accepts it, but no rule of its fits -C. */
    ST_EACH_MEMBER (m, &members) {
        char git[sizeof "git -C " + STRATA_NAME_SIZE_MAX];
        (void)snprintf(git, sizeof git, "git -C %.*s", STRATA_NAME_SIZE_MAX, m->name);
        if (headless_is_plain(st_str_of(git)))
            allow_git_as(argv, request, form, git);
    }
}

void headless_allow_testing(struct headless_words *argv, const struct headless_request *request,
                            struct permission_form form)
{
    allow_script(argv, &form, request->check, true);

    /* With further arguments, a set-up such as `npm install` would fetch any package. */
    allow_script(argv, &form, request->setup, false);
}

void headless_allow_commands(struct headless_words *argv, const struct headless_request *request,
                             struct permission_form form)
{
    headless_allow_git(argv, request, form);
    allow_each(argv, &form, strata_for_all);
    allow_each(argv, &form, request->review ? strata_for_reviewers : strata_for_authors);
    headless_allow_testing(argv, request, form);
}

const struct client *headless_client_named(const char *name)
{
    const struct client *client = client_named(name);
    return client != NULL && client->add_options != NULL ? client : NULL;
}

bool headless_client_reports(const struct client *client, enum cost_measure measure)
{
    if (client == NULL || client->costs == NULL)
        return false;

    for (const struct cost_source *source = client->costs; source->type != NULL; source++)
        if (source->measure == measure)
            return true;
    return false;
}

/* How many words at `at` are this option with its value: 0, 1 or 2. */
static size_t count_words(const char *const *at, const char *option)
{
    struct st_str word = st_str_of(at[0]);
    if (!st_take_text(&word, option))
        return 0;
    if (st_take_text(&word, "="))
        return 1;
    return word.n == 0 && at[1] != NULL ? 2 : 0;
}

uint64_t headless_own_limit(const struct client *client, const char *const *arguments)
{
    uint64_t limit = STRATA_AMOUNT_NONE;
    for (const char *const *at = arguments; *at != NULL; at++) {
        size_t count = count_words(at, client->limit_option);
        if (count == 0)
            continue;

        double dollars = strtod(count == 1 ? strchr(*at, '=') + 1 : at[1], NULL);
        double amount = dollars * STRATA_AMOUNT_ONE + 0.5;
        if (amount >= 1 && amount <= STRATA_AMOUNT_MAX)
            limit = (uint64_t)amount;
    }
    return limit;
}

/* All clients spell the choice of a model in the same way. */
static size_t count_replaced_words(const char *const *at, const struct headless_request *request)
{
    size_t count = 0;
    if (request->model != NULL)
        count += count_words(at, "--model") + count_words(at, "-m");
    if (request->dollars_max != 0)
        count += count_words(at, request->client->limit_option);
    return count;
}

/* Some clients refuse an option that comes twice. */
static void add_arguments(struct headless_words *argv, const struct headless_request *request)
{
    if (request->model != NULL) {
        headless_add(argv, "--model");
        headless_add(argv, request->model);
    }
    if (request->dollars_max != 0) {
        headless_add(argv, request->client->limit_option);
        headless_add(argv, strata_amount_text(request->dollars_max).text);
    }

    for (const char *const *at = request->arguments; *at != NULL;) {
        size_t replaced = count_replaced_words(at, request);
        if (replaced > 0) {
            at += replaced;
            continue;
        }

        headless_add(argv, *at);
        at++;
    }
}

static void add_unless_set(struct headless_words *environment, const char *setting)
{
    char name[64];
    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(setting, "="), setting);
    if (getenv(name) == NULL)
        headless_add(environment, setting);
}

static struct headless_command make_command(const struct headless_request *request)
{
    struct headless_words argv = {0};
    if (request->client != NULL) {
        headless_add(&argv, request->client->name);
        if (request->only_reads)
            request->client->add_reading_options(&argv, request);
        else
            request->client->add_options(&argv, request);
    }
    add_arguments(&argv, request);

    /* opencode believes this variable rather than its real directory. */
    struct headless_words environment = {0};
    add_parts(&environment, "PWD=", st_str_of(request->directory), "");
    if (request->client != NULL && request->client->default_setting != NULL)
        add_unless_set(&environment, request->client->default_setting);
    if (request->is_confined && request->client != NULL &&
        request->client->confined.setting != NULL)
        headless_add(&environment, request->client->confined.setting);
    return (struct headless_command){argv.words, environment.words};
}

static bool frees_commands(const struct headless_request *request)
{
    if (!request->is_confined || request->client == NULL ||
        request->client->confined.option == NULL)
        return false;

    for (struct st_str rest = st_str_of(request->client->confined.rivals); rest.n > 0;) {
        char rival[64];
        struct st_str word = st_take_until(&rest, ' ');
        (void)snprintf(rival, sizeof rival, "%.*s", (int)word.n, word.p);
        if (headless_passes(request, rival))
            return false;
    }
    return !headless_passes(request, request->client->confined.option);
}

static void free_words(char **words)
{
    for (size_t i = 0; words != NULL && words[i] != NULL; i++)
        free(words[i]);
    free((void *)words);
}

/* A row yields to the options of the person, so the option goes among those. */
static struct headless_command make_with_any_command(const struct headless_request *request)
{
    struct headless_words arguments = {0};
    headless_add(&arguments, request->client->confined.option);
    for (const char *const *at = request->arguments; *at != NULL; at++)
        headless_add(&arguments, *at);

    struct headless_request freed = *request;
    freed.arguments = (const char *const *)arguments.words;
    struct headless_command command = make_command(&freed);
    free_words(arguments.words);
    return command;
}

struct headless_command headless_command_make(const struct headless_request *request)
{
    return frees_commands(request) ? make_with_any_command(request) : make_command(request);
}

void headless_command_release(struct headless_command *command)
{
    free_words(command->argv);
    free_words(command->environment);
    *command = (struct headless_command){0};
}
