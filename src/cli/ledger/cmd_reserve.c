/*
 * cmd_reserve.c - reservations of paths, and `fence`.
 */
#include "cli/ledger/cli_ledger.h"

#include <inttypes.h>
#include <string.h>

static const struct cli_option opt_shared = {
    "--shared", 0, NULL, "allow other shared reservations of the same paths", 0};

static const struct cli_option opt_all_paths = {"--all", 0, NULL,
                                                "all of your reservations, in all work trees", 0};

/* For more files, reserve their directory: the ledger compares each with all others. */
#define PATHS_MAX       256
#define TERM_MS_DEFAULT (3600ull * 1000)

/* The root of the work tree here. */
static const char *find_tree(struct cli *c)
{
    char tree[STRATA_PATH_SIZE];
    if (strata_work_tree(c->dir, tree))
        return cli_format(c, "%s", tree);
    cli_refuse(c, STRATA_NOT_FOUND, NULL, "there is no directory %s", cli_dir(c));
    return NULL;
}

/* Replaces the arguments by their patterns, each once. */
static int resolve_arguments(struct cli *c)
{
    size_t count = 0;
    for (size_t i = 0; i < c->arg_count; i++) {
        char pattern[STRATA_PATH_SIZE];
        int code = strata_reserve_resolve(c->s, c->dir, c->args[i], true, pattern);
        if (code != STRATA_OK)
            return code;
        size_t same = 0;
        while (same < count && strcmp(c->args[same], pattern) != 0)
            same++;
        if (same == count)
            c->args[count++] = cli_format(c, "%s", pattern);
    }
    c->arg_count = count;
    return STRATA_OK;
}

bool cli_is_refused(const struct cli *c, const strata_reservation *r)
{
    return r->here && !r->shared && (c->agent == NULL || strcmp(r->holder, c->agent) != 0);
}

static json_t *reservation_json(const strata_reservation *r)
{
    return json_pack("{s:s,s:s,s:s,s:I,s:b,s:b,s:s,s:o}", "pattern", r->pattern, "holder",
                     r->holder, "reason", r->reason, "token", (json_int_t)r->token, "shared",
                     (int)r->shared, "here", r->here, "tree", r->tree, "until",
                     out_json_time(out_now_ms() + r->left_ms));
}

static void put_reservation(const strata_reservation *r)
{
    cli_put("%s: %s%s, token %" PRIu64 ", for another %s", r->pattern, out_holder(r->holder),
            r->shared ? ", shared" : "", r->token, say_span(r->left_ms).text);
    if (!r->here)
        cli_put(", in another work tree");
    cli_line("%s%s", r->reason[0] != '\0' ? ": " : "", r->reason);
}

/* --- reserve ---------------------------------------------------------------------------------- */

void cli_warn_elsewhere(struct cli *c, const strata_reservation *r)
{
    if (!r->here)
        cli_warn(c,
                 "%s has reserved %s in another work tree: the files are separate, but a merge may "
                 "conflict",
                 out_holder(r->holder), r->pattern);
}

static int visit_elsewhere(void *arg, const strata_reservation *r)
{
    cli_warn_elsewhere(arg, r);
    return 0;
}

static int cmd_reserve(struct cli *c)
{
    uint64_t tokens[PATHS_MAX] = {0};
    strata_reserve_request r = {.size = sizeof r,
                                .tree = find_tree(c),
                                .reason = cli_value(c, &opt_reason),
                                .shared = cli_given(c, &opt_shared),
                                .ttl_ms = cli_ms(c, &opt_ttl, TERM_MS_DEFAULT)};
    if (cli_open(c) != 0)
        return c->status;
    int code = resolve_arguments(c);
    if (code == STRATA_OK)
        code = strata_reserve_all(c->s, &r, c->args, c->arg_count, tokens);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    for (size_t i = 0; i < c->arg_count; i++) {
        (void)strata_reserve_each(c->s, r.tree, NULL, c->args[i], visit_elsewhere, c);
        out_need_memory(cli_append(c->list, json_pack("{s:s,s:I}", "pattern", c->args[i], "token",
                                                      (json_int_t)tokens[i])) == 0);
        if (c->json)
            continue;
        (void)printf("%" PRIu64 "\n", tokens[i]);
        cli_note(c,
                 "reserved %s for %s, or until your task ends; %" PRIu64
                 " is its token, which only scripts need",
                 c->args[i], say_span(r.ttl_ms).text, tokens[i]);
    }
    return c->json ? cli_pack(c, "{s:s,s:I,s:O}", "pattern", c->args[0], "token",
                              (json_int_t)tokens[0], "reserved", c->list)
                   : 0;
}

struct listing {
    struct cli *c;
    bool others; /* another agent holds it in this work tree */
};

static int visit(void *arg, const strata_reservation *r)
{
    struct listing *l = arg;
    l->c->listed++;
    l->others = l->others || cli_is_refused(l->c, r);
    if (l->c->json)
        return cli_append(l->c->list, reservation_json(r));
    put_reservation(r);
    return 0;
}

/* Visits the reservations of a file, or of anything in a directory. */
static int each_of_path(struct listing *l, const char *tree, const char *given)
{
    char path[STRATA_PATH_SIZE];
    strata *s = l->c->s;
    int code = strata_reserve_resolve(s, l->c->dir, given, false, path);
    if (code != STRATA_OK) /* no agent can reserve a path outside of the work tree */
        return code == STRATA_INVALID ? STRATA_OK : code;
    if (path[0] != '\0' && !out_ends_with(path, "/"))
        return strata_reserve_each(s, tree, path, NULL, visit, l);
    code = strata_reserve_resolve(s, l->c->dir, given, true, path);
    return code == STRATA_OK ? strata_reserve_each(s, tree, NULL, path, visit, l) : code;
}

/* With a path, this is `reserve check`. */
static int cmd_reserve_list(struct cli *c)
{
    const char *tree = find_tree(c), *path = c->args[0];
    struct listing l = {.c = c};
    int status = cli_open(c);
    if (status == 0) /* only the copy that decides knows whether a path is free */
        status = cli_known_here(c, path != NULL);
    if (status != 0)
        return status;
    int code = path != NULL ? each_of_path(&l, tree, path)
                            : strata_reserve_each(c->s, tree, NULL, NULL, visit, &l);
    status = cli_listed(c, code, NULL,
                        path != NULL ? "no agent has reserved it" : "nothing is reserved");
    return status == 0 && path != NULL && l.others ? cli_exit(c, STRATA_CONFLICT) : status;
}

/* --- release ---------------------------------------------------------------------------------- */

static int release_all(struct cli *c)
{
    size_t count;
    int code = strata_holdings_release(c->s, c->agent, STRATA_HOLDS_PATHS, &count);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    return c->json ? cli_pack(c, "{s:I}", "released", (json_int_t)count)
                   : cli_done(c, NULL, "released %s",
                              say_count(count, "reservation", "reservations").text);
}

struct token_search {
    struct cli *c;
    uint64_t token;
    const char *path, *holder; /* of the reservation with that token */
    const char *twin_pattern;
    uint64_t twin_token;
};

/* A directory's pattern, without the part that covers its contents. */
static const char *path_of(struct cli *c, const char *pattern)
{
    size_t n = strlen(pattern);
    n -= n > 3 && strcmp(pattern + n - 3, "/**") == 0 ? 3 : 0;
    return cli_format(c, "%.*s", (int)n, pattern);
}

static int find_token(void *arg, const strata_reservation *r)
{
    struct token_search *t = arg;
    if (!r->here || r->token != t->token)
        return 0;
    t->path = path_of(t->c, r->pattern);
    t->twin_pattern =
        strcmp(t->path, r->pattern) == 0 ? cli_format(t->c, "%s/**", t->path) : t->path;
    t->holder = cli_format(t->c, "%s", r->holder);
    return 1;
}

/* If a path has become a directory, a renewal makes a second reservation for it. */
static int find_twin(void *arg, const strata_reservation *r)
{
    struct token_search *t = arg;
    if (!r->here || strcmp(r->holder, t->holder) != 0 || strcmp(r->pattern, t->twin_pattern) != 0)
        return 0;
    t->twin_token = r->token;
    return 1;
}

/* Before version 0.3.0, a path meant the same in every directory. With its token, it still does. */
static int release_token(struct cli *c, const char *tree, uint64_t token)
{
    struct token_search t = {.c = c, .token = token};
    const char *given = cli_format(c, "/%s/", path_of(c, c->args[0]));
    int code = resolve_arguments(c);
    if (code == STRATA_OK)
        code = strata_reserve_each(c->s, tree, NULL, NULL, find_token, &t);
    if (code == STRATA_OK && t.path != NULL)
        code = strata_reserve_each(c->s, tree, NULL, NULL, find_twin, &t);
    bool named = t.path != NULL && strstr(cli_format(c, "/%s/", t.path), given) != NULL;
    if (code == STRATA_OK)
        code = strata_reserve_release(c->s, tree, named ? t.path : c->args[0], token);
    if (code == STRATA_OK && t.twin_token != 0)
        code = strata_reserve_release(c->s, tree, t.path, t.twin_token);
    return cli_held(c, code, "pattern", token, false);
}

static int cmd_reserve_release(struct cli *c)
{
    uint64_t token = cli_number(c, "--token", cli_value(c, &opt_token), STRATA_NUMBER_MAX);
    const char *tree = find_tree(c);
    if (cli_given(c, &opt_all_paths) == (c->arg_count > 0))
        cli_usage(c, "give either paths or --all");
    if (cli_given(c, &opt_token) && (token == 0 || c->arg_count != 1))
        cli_usage(
            c, "--token is the number that `reserve` printed for one path; its holder needs none");
    int status = cli_open(c);
    if (status == 0 && token == 0)
        status = cli_need_agent(c);
    if (status != 0 || c->arg_count == 0)
        return status != 0 ? status : release_all(c);
    if (token != 0)
        return release_token(c, tree, token);
    int code = resolve_arguments(c);
    for (size_t i = 0; code == STRATA_OK && i < c->arg_count; i++) {
        int got = strata_reserve_release(c->s, tree, c->args[i], 0);
        if (got == STRATA_NOT_FOUND)
            cli_note(c, "%s was not reserved", c->args[i]);
        else if (got == STRATA_CONFLICT)
            status = cli_fail(c, got); /* and go on with the other paths */
        else
            code = got;
    }
    return status != 0 && code == STRATA_OK ? status : cli_held(c, code, "pattern", token, false);
}

int cli_held(struct cli *c, int code, const char *what, uint64_t token, bool held)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    return c->json ? cli_pack(c, "{s:s,s:I,s:b}", what, c->args[0], "token", (json_int_t)token,
                              "held", (int)held)
                   : 0;
}

/* --- fence ------------------------------------------------------------------------------------ */

static int cmd_fence(struct cli *c)
{
    uint64_t token = cli_number(c, "TOKEN", c->args[1], STRATA_NUMBER_MAX);
    if (cli_open(c) != 0)
        return c->status;
    return cli_held(c, strata_fence(c->s, c->args[0], token), "name", token, true);
}

/* clang-format off */
const struct cli_command cli_reserve_commands[] = {
    {"fence", "NAME TOKEN", 2, 2, {NULL}, "check that a token is the current one of a lock",
     "If the token is not current, the exit status is 3. The lock can be lost before you act on "
     "the answer. For a guarantee, the service that you write to must check the token.",
     {{"strata fence deploy $STRATA_FENCE && ./step-2.sh",
       "continue only while the lock is held"}}, cmd_fence, CLI_READS},
    {"reserve", "PATH ...", 1, PATHS_MAX, {&opt_reason, &opt_ttl, &opt_shared},
     "reserve files, directories or patterns; prints a token for each",
     "A PATH is absolute, or relative to the current directory. It need not exist. A directory "
     "covers its contents. * and ? match within a name, and ** matches any directories. If another "
     "agent has reserved some of the paths, nothing is reserved, and the exit status is 5. Two "
     "--shared reservations may overlap. An overlap with another work tree only causes a warning, "
     "because its files are separate.\n\n"
     "The default term (--ttl) is an hour. Reserving again restarts it. `done` and the end of your "
     "session release your reservations. With the hooks of `init --agents`, other agents' clients "
     "refuse to edit a reserved file. Other editors can still write.",
     {{"strata reserve src/ README.md --reason \"renaming\"", "these files are yours"},
      {"strata reserve 'docs/*.md' --shared", "other agents may share them"}},
     cmd_reserve, CLI_AGENT},
    {"reserve check", "PATH", 1, 1, {NULL}, "show the reservations of a path",
     "If another agent has an exclusive reservation of the path in this work tree, the exit "
     "status is 3.",
     {{"strata reserve check src/main.c", "before you write"}}, cmd_reserve_list, CLI_READS},
    {"reserve list", "", 0, 0, {NULL}, "list the reservations", NULL,
     {{"strata reserve list", "all work trees"}}, cmd_reserve_list, CLI_READS | CLI_PAGE_READS},
    {"reserve release", "[PATH ...]", 0, PATHS_MAX, {&opt_all_paths, &opt_token},
     "give reserved paths back",
     "The holder needs no token. A directory also releases your reservations within it. If another "
     "agent holds a path, the exit status is 3.",
     {{"strata reserve release src/main.c", "other agents can have it"},
      {"strata reserve release --all", "all that you reserved"}}, cmd_reserve_release, 0},
    {0},
};
/* clang-format on */
