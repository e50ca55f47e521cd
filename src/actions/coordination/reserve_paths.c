/* reserve_paths.c - reservations of paths: taking, listing and releasing them. */
#include "actions/coordination/reserve_paths.h"

#include "actions/coordination/ledger_actions.h"

#include <inttypes.h>

/* The end of a directory's pattern. */
#define CONTENTS "/**"

static const struct param param_paths = {
    .name = "paths",
    .placeholder = "PATH",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED | PARAM_LIST,
};
static const struct param param_released_paths = {
    .name = "paths",
    .placeholder = "PATH",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
static const struct param param_checked_path = {
    .name = "path",
    .placeholder = "PATH",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED,
};
static const struct param param_reserve_ttl = {
    .name = "ttl_ms",
    .option = "--ttl",
    .placeholder = "DURATION",
    .help = "how long it lasts unless it is renewed: 100ms to 30d; default: 1h",
    .type = PARAM_DURATION,
};
static const struct param param_shared = {
    .name = "shared",
    .option = "--shared",
    .help = "allow other shared reservations of the same paths",
    .type = PARAM_FLAG,
};
static const struct param param_all_paths = {
    .name = "all",
    .option = "--all",
    .help = "all of your reservations, in all worktrees",
    .type = PARAM_FLAG,
};

/* Finds the root of the caller's work tree. */
static int find_tree(struct action_call *call, char tree[STRATA_PATH_SIZE])
{
    const char *dir = call->caller.dir;
    if (strata_work_tree(dir, tree))
        return STRATA_OK;
    return action_refuse(call, STRATA_NOT_FOUND, NULL, "there is no directory %s",
                         dir != NULL ? dir : ".");
}

static bool has_pattern(const struct reserve_paths *paths, const char *pattern)
{
    for (size_t i = 0; i < paths->count; i++)
        if (strcmp(paths->patterns[i], pattern) == 0)
            return true;
    return false;
}

/* Turns the given paths into patterns, and makes those the `shown` of the call. */
static int resolve_paths(struct action_call *call, const struct param *param)
{
    if (action_value(call, param)->count > RESERVE_PATHS_MAX)
        return action_usage(call, "give at most %d paths, or their directory", RESERVE_PATHS_MAX);

    struct reserve_paths *paths = action_memory(call, sizeof *paths);
    for (const char *const *given = action_list(call, param); *given != NULL; given++) {
        char pattern[STRATA_PATH_SIZE];
        int code = strata_reserve_resolve(call->s, call->caller.dir, *given, true, pattern);
        if (code != STRATA_OK)
            return code;
        if (!has_pattern(paths, pattern))
            paths->patterns[paths->count++] = action_format(call, "%s", pattern);
    }

    call->shown = paths;
    return STRATA_OK;
}

/* --- reserve ---------------------------------------------------------------------------------- */

static int warn_if_elsewhere(void *arg, const strata_reservation *reservation)
{
    if (!reservation->here)
        action_warn(arg,
                    "%s has reserved %s in another worktree: both of you may edit it, so a merge "
                    "may conflict",
                    out_holder(reservation->holder), reservation->pattern);
    return 0;
}

static int answer_reserved(struct action_call *call, const struct reserve_paths *paths)
{
    json_t *reserved = json_array();
    for (size_t i = 0; i < paths->count; i++) {
        json_t *one = json_pack("{s:s,s:I}", "pattern", paths->patterns[i], "token",
                                (json_int_t)paths->tokens[i]);
        out_need_memory(json_array_append_new(reserved, one) == 0);
    }
    return action_pack(call, "{s:s,s:I,s:o}", "pattern", paths->patterns[0], "token",
                       (json_int_t)paths->tokens[0], "reserved", reserved);
}

static int reserve(struct action_call *call)
{
    char tree[STRATA_PATH_SIZE];
    int code = find_tree(call, tree);
    if (code == STRATA_OK)
        code = resolve_paths(call, &param_paths);
    if (code != STRATA_OK)
        return code;

    struct reserve_paths *paths = call->shown;
    strata_reserve_request request = {
        .size = sizeof request,
        .tree = tree,
        .reason = action_text(call, &param_ledger_reason),
        .shared = action_given(call, &param_shared),
        .ttl_ms = action_number(call, &param_reserve_ttl, LEDGER_TERM_MS_DEFAULT),
    };
    code = strata_reserve_all(call->s, &request, paths->patterns, paths->count, paths->tokens);
    if (code != STRATA_OK)
        return code;

    for (size_t i = 0; i < paths->count; i++)
        (void)strata_reserve_each(call->s, tree, NULL, paths->patterns[i], warn_if_elsewhere, call);
    return answer_reserved(call, paths);
}

static void reserve_text(struct action_call *call, FILE *f)
{
    const struct reserve_paths *paths = call->shown;
    uint64_t ttl_ms = action_number(call, &param_reserve_ttl, LEDGER_TERM_MS_DEFAULT);
    for (size_t i = 0; i < paths->count; i++) {
        action_show_notes(call);
        say_line(f, "%" PRIu64, paths->tokens[i]);
        action_note(call,
                    "reserved %s for %s, or until your task ends; %" PRIu64
                    " is its fencing token, which only scripts need",
                    paths->patterns[i], say_span(ttl_ms).text, paths->tokens[i]);
    }
}

/* --- list, check ------------------------------------------------------------------------------ */

static json_t *reservation_json(const strata_reservation *r)
{
    return json_pack("{s:s,s:s,s:s,s:I,s:b,s:b,s:s,s:o}", "pattern", r->pattern, "holder",
                     r->holder, "reason", r->reason, "token", (json_int_t)r->token, "shared",
                     (int)r->shared, "here", r->here, "tree", r->tree, "until",
                     out_json_time(out_now_ms() + r->left_ms));
}

static void put_reservation(FILE *f, const strata_reservation *r)
{
    say_put(f, "%s: %s", r->pattern, out_holder(r->holder));
    if (r->shared)
        say_put(f, ", shared");
    say_put(f, ", token %" PRIu64 ", for another %s", r->token, say_span(r->left_ms).text);
    if (!r->here)
        say_put(f, ", in another worktree");
    if (r->reason[0] != '\0')
        say_put(f, ": %s", r->reason);
    (void)fputc('\n', f);
}

/* It goes on if the output fails, because the exit status of `reserve check` must see them all. */
static int visit_reservation(void *arg, const strata_reservation *reservation)
{
    struct action_call *call = arg;
    call->listed++;
    if (call->out == NULL)
        return action_list_append(call, reservation_json(reservation));

    put_reservation(call->out, reservation);
    return 0;
}

static int reserve_list(struct action_call *call)
{
    char tree[STRATA_PATH_SIZE];
    int code = find_tree(call, tree);
    if (code == STRATA_OK)
        code = ledger_accept_known(call);
    if (code == STRATA_OK)
        code = strata_reserve_each(call->s, tree, NULL, NULL, visit_reservation, call);
    return action_listed(call, code, NULL, "nothing is reserved");
}

static int visit_checked(void *arg, const strata_reservation *reservation)
{
    struct action_call *call = arg;
    const char *agent = call->caller.agent;
    bool is_own = agent != NULL && strcmp(reservation->holder, agent) == 0;
    if (reservation->here && !reservation->shared && !is_own)
        call->status = strata_code_exit(STRATA_CONFLICT);
    return visit_reservation(call, reservation);
}

/* Visits the reservations of a file, or of anything in a directory. */
static int check_path(struct action_call *call, const char *tree, const char *given)
{
    char path[STRATA_PATH_SIZE];
    int code = strata_reserve_resolve(call->s, call->caller.dir, given, false, path);
    if (code == STRATA_INVALID) /* it is outside of the work tree, so no agent can reserve it */
        return STRATA_OK;
    if (code != STRATA_OK)
        return code;

    bool is_file = path[0] != '\0' && !out_ends_with(path, "/");
    if (is_file)
        return strata_reserve_each(call->s, tree, path, NULL, visit_checked, call);

    char pattern[STRATA_PATH_SIZE];
    code = strata_reserve_resolve(call->s, call->caller.dir, given, true, pattern);
    if (code != STRATA_OK)
        return code;
    return strata_reserve_each(call->s, tree, NULL, pattern, visit_checked, call);
}

static int reserve_check(struct action_call *call)
{
    char tree[STRATA_PATH_SIZE];
    int code = find_tree(call, tree);

    /* Only the copy that decides knows whether a path is free, so old data will not do. */
    if (code == STRATA_OK)
        code = strata_ledger_catch_up(call->s, true);
    if (code == STRATA_OK)
        code = check_path(call, tree, action_text(call, &param_checked_path));
    return action_listed(call, code, NULL, "no agent has reserved it");
}

/* --- release with a token --------------------------------------------------------------------- */

/* If a path has become a directory, a renewal makes a second reservation for it: its twin. */
struct token_search {
    struct action_call *call;
    uint64_t token;
    const char *path, *holder; /* of the reservation with that token; NULL: there is none */
    const char *twin_pattern;
    uint64_t twin_token; /* 0: there is no twin */
};

/* A pattern, without the part that covers the contents of a directory. */
static const char *path_of(struct action_call *call, const char *pattern)
{
    size_t size = strlen(pattern);
    if (size > strlen(CONTENTS) && out_ends_with(pattern, CONTENTS))
        size -= strlen(CONTENTS);
    return action_format(call, "%.*s", (int)size, pattern);
}

static int find_token(void *arg, const strata_reservation *reservation)
{
    struct token_search *search = arg;
    if (!reservation->here || reservation->token != search->token)
        return 0;

    search->path = path_of(search->call, reservation->pattern);
    search->holder = action_format(search->call, "%s", reservation->holder);

    bool is_directory = strcmp(search->path, reservation->pattern) != 0;
    search->twin_pattern =
        action_format(search->call, "%s%s", search->path, is_directory ? "" : CONTENTS);
    return 1;
}

static int find_twin(void *arg, const strata_reservation *reservation)
{
    struct token_search *search = arg;
    bool is_twin = reservation->here && strcmp(reservation->holder, search->holder) == 0 &&
                   strcmp(reservation->pattern, search->twin_pattern) == 0;
    if (is_twin)
        search->twin_token = reservation->token;
    return is_twin;
}

/* With its token, a path means the same in every directory, because scripts rely on that. So it
 * is enough that the reserved path contains the given one. */
static bool names_reserved_path(struct action_call *call, const char *reserved)
{
    const char *given = path_of(call, action_list(call, &param_released_paths)[0]);
    const char *given_part = action_format(call, "/%s/", given);
    return strstr(action_format(call, "/%s/", reserved), given_part) != NULL;
}

static int release_token(struct action_call *call, const char *tree, const char *pattern)
{
    struct token_search search = {
        .call = call,
        .token = action_number(call, &param_grant_token, 0),
    };
    int code = strata_reserve_each(call->s, tree, NULL, NULL, find_token, &search);
    if (code == STRATA_OK && search.path != NULL)
        code = strata_reserve_each(call->s, tree, NULL, NULL, find_twin, &search);
    if (code != STRATA_OK)
        return code;

    if (search.path != NULL && names_reserved_path(call, search.path))
        pattern = search.path;
    code = strata_reserve_release(call->s, tree, pattern, search.token);
    if (code != STRATA_OK)
        return code;

    call->wrote = true;
    if (search.twin_token == 0)
        return STRATA_OK;
    return strata_reserve_release(call->s, tree, search.path, search.twin_token);
}

/* --- release ---------------------------------------------------------------------------------- */

/* An agent that cleans up must not stay the holder of its paths because it also named a path of
 * another agent. So each path is released on its own, and the first conflict is the error. */
static int release_own(struct action_call *call, const char *tree,
                       const struct reserve_paths *paths)
{
    for (size_t i = 0; i < paths->count; i++) {
        int code = strata_reserve_release(call->s, tree, paths->patterns[i], 0);
        bool failed_before = call->error.code != STRATA_OK;

        if (code == STRATA_OK) {
            call->wrote = true;
        } else if (code == STRATA_NOT_FOUND) {
            action_note(call, "%s was not reserved", paths->patterns[i]);
        } else if (code == STRATA_CONFLICT && failed_before) {
            action_warn(call, "%s", strata_last_error(call->s)->message);
        } else if (code == STRATA_CONFLICT) {
            (void)action_fail(call, code);
        } else {
            /* This leaves paths of the agent reserved, so it matters more than a conflict. */
            call->error = (struct action_error){0};
            return code;
        }
    }

    if (call->error.code != STRATA_OK && call->wrote)
        call->error.recorded = STRATA_RECORDED_SOME;
    return call->error.code;
}

static int release_all(struct action_call *call)
{
    size_t count;
    int code = strata_holdings_release(call->s, call->caller.agent, STRATA_HOLDS_PATHS, &count);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:I}", "released", (json_int_t)count);
}

static int check_release(struct action_call *call)
{
    size_t path_count = action_value(call, &param_released_paths)->count;
    if (action_given(call, &param_all_paths) == (path_count > 0))
        return action_usage(call, "give either paths or --all");

    if (!action_given(call, &param_grant_token))
        return action_need_agent(call);

    if (action_number(call, &param_grant_token, 0) == 0 || path_count != 1)
        return action_usage(call, "--token takes the fencing token that `reserve` printed for one "
                                  "path; the agent that reserved it needs none");
    return STRATA_OK;
}

static int reserve_release(struct action_call *call)
{
    char tree[STRATA_PATH_SIZE];
    int code = find_tree(call, tree);
    if (code == STRATA_OK)
        code = check_release(call);
    if (code != STRATA_OK)
        return code;

    if (action_given(call, &param_all_paths))
        return release_all(call);

    code = resolve_paths(call, &param_released_paths);
    if (code != STRATA_OK)
        return code;

    const struct reserve_paths *paths = call->shown;
    uint64_t token = action_number(call, &param_grant_token, 0);
    if (token != 0)
        code = release_token(call, tree, paths->patterns[0]);
    else
        code = release_own(call, tree, paths);
    if (code != STRATA_OK)
        return code;
    return ledger_answer_held(call, "pattern", paths->patterns[0], token, false);
}

static void reserve_release_text(struct action_call *call, FILE *f)
{
    (void)f;
    if (!action_given(call, &param_all_paths))
        return;

    uint64_t count = (uint64_t)json_integer_value(json_object_get(call->result, "released"));
    action_say_done(call, NULL, "released %s",
                    say_count(count, "reservation", "reservations").text);
}

const struct action reserve_path_actions[] = {
    {
        .name = "reserve",
        .params = {&param_paths, &param_ledger_reason, &param_reserve_ttl, &param_shared},
        .offered = TO_CLI | TO_MCP,
        .who = WHO_NAMED_AGENT,
        .run = reserve,
        .text = reserve_text,
        .summary = "reserve files, directories or patterns; prints a token for each",
        .details =
            "A PATH is absolute, or relative to the current directory. It need not exist. A "
            "directory covers its contents. * and ? match within a name, and ** matches any "
            "directories. If another agent has reserved some of the paths, nothing is reserved, "
            "and the exit code is 5. Two --shared reservations may overlap. An overlap with "
            "another worktree or machine only causes a warning. To change a shared file one agent "
            "at a time, use `strata lock`.\n\n"
            "The lease lasts an hour, unless you give --ttl. Reserving again restarts it. `done` "
            "and the end of your session release your reservations. With the hooks of `init "
            "--agents`, other agents' clients refuse to edit a reserved file. Other editors can "
            "still write.",
        .examples = {{"strata reserve src/ README.md --reason \"renaming\"",
                      "these files are yours"},
                     {"strata reserve 'docs/*.md' --shared", "other agents may share them"}},
    },
    {
        .name = "reserve check",
        .params = {&param_checked_path},
        .offered = TO_CLI,
        .reads = true,
        .run = reserve_check,
        .summary = "show the reservations of a path",
        .details = "If another agent has an exclusive reservation of the path in this worktree, "
                   "the exit code is 3.",
        .examples = {{"strata reserve check src/main.c", "before you write"}},
    },
    {
        .name = "reserve list",
        .offered = TO_CLI | TO_PAGE,
        .reads = true,
        .run = reserve_list,
        .summary = "list the reservations",
        .examples = {{"strata reserve list", "all worktrees"}},
    },
    {
        .name = "reserve release",
        .params = {&param_released_paths, &param_all_paths, &param_grant_token},
        .offered = TO_CLI | TO_MCP,
        .run = reserve_release,
        .text = reserve_release_text,
        .summary = "give reserved paths back",
        .details = "The holder needs no token. A directory also releases your reservations "
                   "within it. If another agent holds a path, the exit code is 3.",
        .examples = {{"strata reserve release src/main.c", "other agents can have it"},
                     {"strata reserve release --all", "all that you reserved"}},
    },
    {0},
};
