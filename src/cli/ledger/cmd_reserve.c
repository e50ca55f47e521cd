/*
 * cmd_reserve.c - reservations of paths, and `fence`.
 */
#include "cli/ledger/cli_ledger.h"

#include <inttypes.h>
#include <string.h>

static const struct cli_option opt_shared = {
    "--shared", 0, NULL, "allow other shared reservations of the same paths", 0};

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
            r->shared ? ", shared" : "", r->token, cli_span(r->left_ms).text);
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
    uint64_t token;
    strata_reserve_request r = {.size = sizeof r,
                                .tree = find_tree(c),
                                .pattern = c->args[0],
                                .reason = cli_value(c, &opt_reason),
                                .shared = cli_given(c, &opt_shared),
                                .ttl_ms = cli_ms(c, &opt_ttl, TERM_MS_DEFAULT)};
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_reserve(c->s, &r, &token);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    (void)strata_reserve_each(c->s, r.tree, NULL, r.pattern, visit_elsewhere, c);
    if (c->json)
        return cli_pack(c, "{s:s,s:I}", "pattern", r.pattern, "token", (json_int_t)token);
    (void)printf("%" PRIu64 "\n", token);
    return 0;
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
    int code = strata_reserve_each(c->s, tree, path, NULL, visit, &l);
    status = cli_listed(c, code, NULL,
                        path != NULL ? "no agent has reserved it" : "nothing is reserved");
    return status == 0 && path != NULL && l.others ? cli_exit(c, STRATA_CONFLICT) : status;
}

static int cmd_reserve_release(struct cli *c)
{
    uint64_t token = cli_token(c, "strata reserve list");
    const char *tree = find_tree(c);
    if (cli_open(c) != 0)
        return c->status;
    return cli_held(c, strata_reserve_release(c->s, tree, c->args[0], token), "pattern", token,
                    false);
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
    {"reserve", "PATTERN", 1, 1, {&opt_reason, &opt_ttl, &opt_shared},
     "reserve paths of this work tree; prints a token",
     "PATTERN is relative to the work tree. * and ? match within a name, and ** matches any "
     "directories. If another agent has reserved some of the paths, the exit status is 5. Two "
     "--shared reservations may overlap. An overlap with another work tree only causes a warning, "
     "because its files are separate.\n\n"
     "The default term (--ttl) is an hour. Reserving again restarts it. A reservation is an "
     "agreement between agents: it does not stop an editor from writing.",
     {{"strata reserve 'src/**' --agent ann --reason \"renaming\"", "these files are ann's"},
      {"strata reserve 'docs/*.md' --shared", "other agents may share them"}},
     cmd_reserve, CLI_AGENT},
    {"reserve check", "PATH", 1, 1, {NULL}, "show the reservations of a path",
     "If another agent has an exclusive reservation of the path in this work tree, the exit "
     "status is 3.",
     {{"strata reserve check src/main.c", "before you write"}}, cmd_reserve_list, CLI_READS},
    {"reserve list", "", 0, 0, {NULL}, "list the reservations", NULL,
     {{"strata reserve list", "all work trees"}}, cmd_reserve_list, CLI_READS},
    {"reserve release", "PATTERN", 1, 1, {&opt_token}, "give reserved paths back", NULL,
     {{"strata reserve release 'src/**' --token $token", "done"}}, cmd_reserve_release, 0},
    {0},
};
/* clang-format on */
