/*
 * reservations.c - reservations of paths. The ledger knows only patterns. The first component of a
 * pattern names the work tree: `@` and 16 hex digits. So patterns of different work trees never
 * overlap in the ledger; this file compares paths across work trees.
 */
#include "lib/ledger/ledger_access.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/ledger/glob.h"

#define TREE_SIZE 18 /* "@<16 hex>/" */

static void tree_id(const char *tree, char out[TREE_SIZE + 1])
{
    snprintf(out, TREE_SIZE + 1, "@%016" PRIx64 "/",
             st_checksum(tree != NULL ? tree : "", tree != NULL ? strlen(tree) : 0));
}

static int full_pattern(strata *s, const char *tree, const char *pattern,
                        char out[ST_NAME_SIZE_MAX + 1])
{
    if (pattern == NULL || st_glob_check(st_str_of(pattern)) != ST_OK) {
        st_lib_fail(s, ST_INVALID, "'%.80s' is not a pattern of paths",
                    pattern != NULL ? pattern : "");
        st_lib_hint(s,
                    "relative to the work tree, without ./ and ../: src/main.c, docs/*.md, src/**");
        return ST_INVALID;
    }
    if (strlen(pattern) > ST_NAME_SIZE_MAX - TREE_SIZE)
        return st_lib_fail(s, ST_LIMIT, "the pattern is %zu bytes long; the limit is %d",
                           strlen(pattern), ST_NAME_SIZE_MAX - TREE_SIZE);
    tree_id(tree, out);
    strcpy(out + TREE_SIZE, pattern);
    return STRATA_OK;
}

struct st_str st_reservation_pattern(struct st_str name, struct st_str *tree)
{
    *tree = (struct st_str){NULL, 0};
    if (name.n <= TREE_SIZE || name.p[0] != '@')
        return name;
    *tree = (struct st_str){name.p + 1, TREE_SIZE - 2};
    return (struct st_str){name.p + TREE_SIZE, name.n - TREE_SIZE};
}

int strata_reserve_each(strata *s, const char *tree, const char *path, const char *pattern,
                        int (*visit)(void *arg, const strata_reservation *r), void *arg)
{
    char here[TREE_SIZE + 1];
    struct st_leases *l;
    tree_id(tree, here);
    int code = st_lib_leases(s, ST_LEASE_PATH, NULL, &l);
    for (; code == STRATA_OK && l != NULL; l = l->next) {
        struct st_str id, reserved = st_reservation_pattern(l->lease.name, &id);
        if (!st_ledger_lease_holds(s->ledger, &l->lease) ||
            (st_str_of(path).n > 0 && !st_glob_match(reserved, st_str_of(path))) ||
            (st_str_of(pattern).n > 0 && !st_glob_overlap(reserved, st_str_of(pattern))))
            continue;
        strata_reservation r = {
            .pattern = reserved.p,
            .holder = l->lease.holder.p,
            .reason = l->lease.reason.p,
            .tree = st_arena_text(&s->arena, id),
            .here = strncmp(l->lease.name.p, here, TREE_SIZE) == 0,
            .shared = l->lease.shared,
            .token = l->lease.token,
            .left_ms = st_ledger_term(s->ledger, &l->lease.term).left_ms,
            .since_ms = l->lease.since_ms,
        };
        code = r.tree != NULL ? visit(arg, &r) : st_lib_no_memory(s);
    }
    return code < 0 ? code : STRATA_OK;
}

static int reserved_by(strata *s, uint64_t token)
{
    struct st_leases *l;
    struct st_str tree;
    int code = st_lib_leases(s, ST_LEASE_PATH, NULL, &l);
    if (code != STRATA_OK)
        return code;
    while (l != NULL && l->lease.token != token)
        l = l->next;
    if (l == NULL)
        st_lib_fail(s, ST_TIMEOUT, "another agent has reserved a part of it");
    else
        st_lib_fail(s, ST_TIMEOUT, "%.200s is reserved by %s%s%.100s",
                    st_reservation_pattern(l->lease.name, &tree).p,
                    st_agent_shown(l->lease.holder.p), l->lease.reason.n > 0 ? ": " : "",
                    l->lease.reason.p);
    st_lib_hint(s, "work on something else, or ask its holder; nothing was reserved");
    return ST_TIMEOUT;
}

static int reserve(strata *s, const strata_reserve_request *r, const char *pattern, uint64_t *token)
{
    struct st_request e = {.count = 0};
    struct st_leases *l;
    uint64_t own = 0; /* the token of the agent's identical reservation */
    int code = st_lib_leases(s, ST_LEASE_PATH, NULL, &l);
    if (code != STRATA_OK)
        return code;
    for (; l != NULL; l = l->next) {
        if (strcmp(l->lease.name.p, pattern) == 0 && l->lease.shared == r->shared &&
            strcmp(l->lease.holder.p, s->agent) == 0 && l->lease.incarnation == s->incarnation &&
            st_ledger_lease_holds(s->ledger, &l->lease))
            own = l->lease.token;
        if (e.count < ST_ENTRY_COMMANDS_MAX - 1)
            st_request_expire(s, &e, &l->lease);
    }
    e.commands[e.count++] = (struct st_command){
        .kind = ST_CMD_RESERVE,
        .key = st_str_of(pattern),
        .token = own,
        .shared = own == 0 && r->shared,
        .evidence = st_str_of(own == 0 ? r->reason : NULL),
        .deadline = st_lib_deadline(s, r->ttl_ms),
    };
    code = st_request_submit(s, &e);
    if (code != STRATA_OK)
        return code;
    *token = e.last.token;
    if (e.last.verdict == ST_VERDICT_DONE)
        return STRATA_OK;
    if (e.last.verdict == ST_VERDICT_STALE)
        return st_lib_replaced(s);
    if (e.last.verdict == ST_VERDICT_HELD)
        return reserved_by(s, e.last.token);
    if (e.last.verdict == ST_VERDICT_INVALID)
        return st_lib_fail(s, ST_LIMIT, "there are %d reservations already", ST_RESERVATIONS_MAX);
    return st_lib_fail(s, ST_CONFLICT, "not reserved (%s)", st_verdict_name(e.last.verdict));
}

int strata_reserve(strata *s, const strata_reserve_request *request, uint64_t *token)
{
    char pattern[ST_NAME_SIZE_MAX + 1];
    *token = 0;
    int code = full_pattern(s, request->tree, request->pattern, pattern);
    if (code == STRATA_OK && (request->ttl_ms == 0 || request->ttl_ms > ST_TERM_MS_MAX))
        code = st_lib_fail(s, ST_LIMIT, "a reservation is for 1 ms to 30 days");
    if (code == STRATA_OK)
        code = st_lib_text_check(s, "reason", request->reason, false);
    return code == STRATA_OK ? reserve(s, request, pattern, token) : code;
}

int strata_reserve_release(strata *s, const char *tree, const char *pattern, uint64_t token)
{
    char full[ST_NAME_SIZE_MAX + 1];
    struct st_ledger_result result = {0};
    int code = full_pattern(s, tree, pattern, full);
    if (code == STRATA_OK)
        code = st_lib_ledger_open(s);
    if (code != STRATA_OK)
        return code;
    struct st_command c = {.kind = ST_CMD_UNRESERVE, .key = st_str_of(full), .token = token};
    code = token != 0 ? st_lib_submit(s, &c, 1, &result)
                      : st_lib_fail(s, ST_USAGE, "release needs the token of the reservation");
    if (code == STRATA_OK && result.verdict != ST_VERDICT_DONE)
        return st_lib_fail(s, ST_CONFLICT, "%s is not reserved with token %" PRIu64, pattern,
                           token);
    return code;
}
