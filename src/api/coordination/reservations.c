/*
 * reservations.c - reservations of paths. The ledger knows only patterns. The first component of a
 * pattern names the work tree: `@` and 16 hex digits. So patterns of different work trees never
 * overlap in the ledger; this file compares paths across work trees.
 */
#include "api/coordination/ledger_access.h"
#include "base/os/path_names.h"
#include "engine/strong/rules/glob.h"

#include <inttypes.h>
#include <stdio.h>

#define TREE_SIZE 18 /* "@<16 hex>/" */

/* --- names ------------------------------------------------------------------------------------ */

/* The ledger's name of a path or pattern. A path within a nested work tree belongs to that one, so
 * that it has one name wherever the agent is. The ledger must have been read. */
static struct st_pathname ledger_name(strata *s, const char *tree, const char *path)
{
    struct st_pathname root;
    char id[TREE_SIZE], own[STRATA_PATH_SIZE];
    const char *rest = path != NULL ? path : "";
    snprintf(root.text, sizeof root.text, "%s", tree != NULL ? tree : "");
    for (const char *p = rest; tree != NULL && (p = strchr(p, '/')) != NULL; p++) {
        struct st_pathname dir = st_path_in(tree, "%.*s", (int)(p - path), path);
        if (st_exists(st_path_in(dir.text, ".git").text) && strata_work_tree(dir.text, own) &&
            strcmp(own, dir.text) == 0) {
            root = dir;
            rest = p + 1;
        }
    }
    snprintf(id, sizeof id, "@%016" PRIx64,
             st_checksum(root.text, strlen(root.text)) ^ st_ledger_salt(s->ledger));
    return st_path_in(id, "%s", st_path_key(root.text, rest).text);
}

static int pattern_check(strata *s, const char *pattern)
{
    if (st_str_of(pattern).n > ST_NAME_SIZE_MAX - TREE_SIZE)
        return st_lib_fail(s, ST_LIMIT, "the pattern is %zu bytes long; the limit is %d",
                           st_str_of(pattern).n, ST_NAME_SIZE_MAX - TREE_SIZE);
    if (st_glob_check(st_str_of(pattern)) == ST_OK)
        return STRATA_OK;
    st_lib_fail(s, ST_INVALID, "'%.80s' is not a pattern of paths", pattern != NULL ? pattern : "");
    st_lib_hint(
        s,
        "valid examples: src/main.c, docs/*.md, src/**; instead of braces, give several patterns");
    return ST_INVALID;
}

struct st_str st_reservation_pattern(struct st_str name, struct st_str *tree)
{
    *tree = (struct st_str){NULL, 0};
    if (name.n <= TREE_SIZE || name.p[0] != '@')
        return name;
    *tree = (struct st_str){name.p + 1, TREE_SIZE - 2};
    return (struct st_str){name.p + TREE_SIZE, name.n - TREE_SIZE};
}

/* A name also covers what is below it: it may have become a directory after it was reserved. */
static bool is_within(struct st_str path, struct st_str dir)
{
    return path.n >= dir.n && memcmp(path.p, dir.p, dir.n) == 0 &&
           (path.n == dir.n || path.p[dir.n] == '/');
}

static bool overlap(struct st_str a, struct st_str b)
{
    return is_within(a, b) || is_within(b, a) || st_glob_overlap(a, b);
}

/* --- listing ---------------------------------------------------------------------------------- */

/* A client that is killed calls no hook, so its reservations stay in the ledger. */
static bool lasts(strata *s, const struct st_lease *lease)
{
    return st_ledger_lease_holds(s->ledger, lease) && !st_lib_client_ended(s, lease);
}

int strata_reserve_each(strata *s, const char *tree, const char *path, const char *pattern,
                        int (*visit)(void *arg, const strata_reservation *r), void *arg)
{
    ST_ENTER(s);
    struct st_leases *l;
    int code = st_lib_leases(s, ST_LEASE_PATH, NULL, &l);
    if (code != STRATA_OK)
        return code;
    struct st_pathname of_path = ledger_name(s, tree, path),
                       of_pattern = ledger_name(s, tree, pattern);
    struct st_str file = st_str_of(of_path.text + TREE_SIZE);
    struct st_str files = st_str_of(of_pattern.text + TREE_SIZE);
    for (; code == STRATA_OK && l != NULL; l = l->next) {
        struct st_str id, reserved = st_reservation_pattern(l->lease.name, &id);
        if ((file.n > 0 && !is_within(file, reserved) && !st_glob_match(reserved, file)) ||
            (files.n > 0 && !overlap(reserved, files)) || !lasts(s, &l->lease))
            continue;
        strata_reservation r = {
            .pattern = reserved.p,
            .holder = l->lease.holder.p,
            .reason = l->lease.reason.p,
            .tree = st_arena_text(&s->arena, id),
            .here = strncmp(l->lease.name.p, file.n > 0 ? of_path.text : of_pattern.text,
                            TREE_SIZE) == 0,
            .shared = l->lease.shared,
            .token = l->lease.token,
            .left_ms = st_ledger_term(s->ledger, &l->lease.term).left_ms,
            .since_ms = l->lease.since_ms,
        };
        code = r.tree != NULL ? visit(arg, &r) : st_lib_no_memory(s);
    }
    return code < 0 ? code : STRATA_OK;
}

/* --- reserving -------------------------------------------------------------------------------- */

/* Commands that may need several entries. They are in the arena. */
struct command_list {
    struct st_command *commands;
    struct st_ledger_result *results;
    size_t count;
};

/* Reads the reservations. The list has room for two commands on each, and for `more`. */
static int list_begin(strata *s, size_t more, struct st_leases **all, struct command_list *out)
{
    int code = st_lib_ledger_open_writable(s);
    if (code == STRATA_OK)
        code = st_lib_decides(s);
    if (code == STRATA_OK)
        code = st_lib_leases(s, ST_LEASE_PATH, NULL, all);
    if (code != STRATA_OK)
        return code;
    for (const struct st_leases *l = *all; l != NULL; l = l->next)
        more += 2;
    *out = (struct command_list){st_arena_take(&s->arena, more * sizeof *out->commands),
                                 st_arena_take(&s->arena, more * sizeof *out->results), 0};
    return out->commands != NULL && out->results != NULL ? STRATA_OK : st_lib_no_memory(s);
}

static int list_submit(strata *s, const struct command_list *list)
{
    int code = STRATA_OK;
    for (size_t at = 0; code == STRATA_OK && at < list->count; at += ST_REQUEST_COMMANDS_MAX) {
        size_t left = list->count - at;
        code = st_lib_submit(s, list->commands + at,
                             left < ST_REQUEST_COMMANDS_MAX ? left : ST_REQUEST_COMMANDS_MAX,
                             list->results + at);
        if (at > 0)
            code = st_lib_after_write(s, code, "only some of the paths were recorded",
                                      "run the command again");
    }
    return code;
}

static int reserved_by(strata *s, enum st_code code, const struct st_lease *lease)
{
    struct st_str tree;
    st_lib_fail(s, code, "%.200s is reserved by %s%s%.100s",
                st_reservation_pattern(lease->name, &tree).p, st_agent_shown(lease->holder.p),
                lease->reason.n > 0 ? ": " : "", lease->reason.p);
    st_lib_hint(s, code == ST_TIMEOUT
                       ? "work on something else, or ask that agent; nothing was reserved"
                       : "ask that agent to release it");
    return code;
}

/* Adds the command that reserves a pattern, or that renews the agent's identical reservation. */
static int add_reserve(strata *s, const strata_reserve_request *r, const char *pattern,
                       struct st_leases *l, struct command_list *list)
{
    struct st_pathname name = ledger_name(s, r->tree, pattern);
    struct st_command c = {.kind = ST_CMD_RESERVE,
                           .key = st_str_of(name.text),
                           .deadline = st_lib_deadline(s, r->ttl_ms)};
    for (; l != NULL; l = l->next) {
        struct st_lease *held = &l->lease;
        bool own = strcmp(held->holder.p, s->agent) == 0 && !st_lib_is_namesakes(s, held);
        bool blocks =
            held->held && !own && !(held->shared && r->shared) && overlap(held->name, c.key);
        if (blocks && st_lib_client_ended(s, held)) {
            held->held = false;
            list->commands[list->count++] = (struct st_command){.kind = ST_CMD_LEASE_LAPSE,
                                                                .key = held->name,
                                                                .lease = ST_LEASE_PATH,
                                                                .token = held->token};
        } else if (blocks && !st_glob_overlap(held->name, c.key)) {
            return reserved_by(s, ST_TIMEOUT, held); /* the ledger refuses all other overlaps */
        }
        if (held->held && own && held->incarnation == s->incarnation && held->shared == r->shared &&
            st_str_equal(held->name, c.key))
            c.token = held->token;
    }
    c.shared = c.token == 0 && r->shared;
    c.evidence = st_str_of(c.token == 0 ? r->reason : NULL);
    if (!st_lib_keep(s, &c.key))
        return st_lib_no_memory(s);
    list->commands[list->count++] = c;
    return STRATA_OK;
}

/* The ledger has refused one pattern. Releases the new reservations of the list, and says why. */
static int take_back(strata *s, struct command_list *list, struct st_ledger_result refusal)
{
    struct st_leases *l = NULL;
    size_t count = 0;
    for (size_t i = 0; i < list->count; i++) {
        struct st_command c = list->commands[i];
        if (c.kind == ST_CMD_RESERVE && c.token == 0 && list->results[i].verdict == ST_VERDICT_DONE)
            list->commands[count++] = (struct st_command){
                .kind = ST_CMD_UNRESERVE, .key = c.key, .token = list->results[i].token};
    }
    list->count = count;
    int code = list_submit(s, list);
    if (code != STRATA_OK)
        return st_lib_after_write(s, code, "only some of the paths are reserved",
                                  "see `strata reserve list`");
    if (refusal.verdict == ST_VERDICT_STALE)
        return st_lib_replaced(s);
    if (refusal.verdict == ST_VERDICT_INVALID)
        return st_lib_fail(s, ST_LIMIT, "the limit is %d reservations; reserve a directory",
                           ST_RESERVATIONS_MAX);
    for ((void)st_lib_leases(s, ST_LEASE_PATH, NULL, &l); l != NULL; l = l->next)
        if (l->lease.token == refusal.token)
            return reserved_by(s, ST_TIMEOUT, &l->lease);
    return st_lib_fail(s, ST_TIMEOUT,
                       "another agent had just reserved some of these paths; try again");
}

int strata_reserve_all(strata *s, const strata_reserve_request *request,
                       const char *const *patterns, size_t count, uint64_t *tokens)
{
    ST_ENTER(s);
    struct st_leases *all;
    struct command_list list;
    int code = st_lib_text_check(s, "reason", request->reason, false);
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        code = pattern_check(s, patterns[i]);
    if (code == STRATA_OK && (request->ttl_ms == 0 || request->ttl_ms > ST_TERM_MS_MAX))
        code = st_lib_fail(s, ST_LIMIT, "a reservation's lease must last from 1 ms to 30 days");
    if (code == STRATA_OK)
        code = list_begin(s, count, &all, &list);
    if (code != STRATA_OK)
        return code;
    for (struct st_leases *l = all; l != NULL; l = l->next)
        if (st_ledger_expire(s->ledger, &l->lease, &list.commands[list.count]))
            l->lease.held = list.commands[list.count++].kind != ST_CMD_LEASE_LAPSE;
    size_t first = list.count;
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        code = add_reserve(s, request, patterns[i], all, &list);
    if (code != STRATA_OK) {
        list.count = first; /* a term from before a reboot runs only after its rearm */
        int expired = list_submit(s, &list);
        return expired != STRATA_OK ? expired : code;
    }
    code = list_submit(s, &list);
    for (size_t i = first; code == STRATA_OK && i < list.count; i++) {
        if (list.commands[i].kind != ST_CMD_RESERVE)
            continue;
        if (list.results[i].verdict != ST_VERDICT_DONE)
            return take_back(s, &list, list.results[i]);
        *tokens++ = list.results[i].token;
    }
    return code;
}

int strata_reserve(strata *s, const strata_reserve_request *request, uint64_t *token)
{
    ST_ENTER(s);
    *token = 0;
    return strata_reserve_all(s, request, &request->pattern, 1, token);
}

/* --- releasing -------------------------------------------------------------------------------- */

static int not_released(strata *s, const char *pattern, const struct st_lease *other)
{
    if (other == NULL) {
        st_lib_fail(s, ST_NOT_FOUND, "%s is not reserved", pattern);
        return st_lib_hint(s, "`strata reserve list` shows the reservations");
    }
    reserved_by(s, ST_CONFLICT, other);
    if (strcmp(other->holder.p, s->agent) == 0)
        st_lib_hint(
            s, "that reservation is yours: release all of it, and reserve what you still need");
    return ST_CONFLICT;
}

/* A script may release a reservation after `done` has released it. That is no error. */
static bool was_freed(strata *s, uint64_t token)
{
    return st_lib_ledger_begin(s) == STRATA_OK &&
           st_lib_ledger_end(s, st_reservation_freed(st_ledger_rules(s->ledger), token)) ==
               STRATA_OK;
}

int strata_reserve_release(strata *s, const char *tree, const char *pattern, uint64_t token)
{
    ST_ENTER(s);
    struct st_leases *l;
    struct command_list list;
    const struct st_lease *other = NULL;
    int code = pattern_check(s, pattern);
    if (code == STRATA_OK)
        code = list_begin(s, 1, &l, &list);
    if (code != STRATA_OK)
        return code;
    struct st_pathname name = ledger_name(s, tree, pattern);
    struct st_str top = st_str_of(name.text);
    top.n -= strcmp(top.p + top.n - 3, "/**") == 0 ? 3 : 0;
    for (; l != NULL; l = l->next) {
        bool own = strcmp(l->lease.holder.p, s->agent) == 0 && !st_lib_is_namesakes(s, &l->lease);
        bool meant = token != 0 ? l->lease.token == token : own;
        if (meant && is_within(l->lease.name, top))
            list.commands[list.count++] = (struct st_command){
                .kind = ST_CMD_UNRESERVE, .key = l->lease.name, .token = l->lease.token};
        else if (overlap(l->lease.name, st_str_of(name.text)) && lasts(s, &l->lease))
            other = &l->lease;
    }
    if (token != 0 && list.count == 0) /* the ledger records the refusal */
        list.commands[list.count++] = (struct st_command){
            .kind = ST_CMD_UNRESERVE, .key = st_str_of(name.text), .token = token};
    code = list_submit(s, &list);
    if (code == STRATA_OK && token != 0 && list.results[0].verdict != ST_VERDICT_DONE &&
        !was_freed(s, token))
        return st_lib_fail(s, ST_CONFLICT, "%s is not reserved with fencing token %" PRIu64,
                           pattern, token);
    return list.count > 0 ? code : not_released(s, pattern, other);
}
