/*
 * once_tool_rules.c - the rules for tools that must not run twice.
 *
 * Each rule is an attribute of ST_ONCE_TOOLS_ENTITY. Its name is the tool's plain name. Its value is
 * "APPROVAL WINDOW_MS REPORT_MS TOOL KEY_FROM", where APPROVAL is 0 or 1.
 *
 * Hooks first look at a file that repeats the plain names; see once_tool_list.h.
 */
#include "api/tasks/once_tool_list.h"
#include "api/tasks/tasks.h"
#include "engine/core/once_tool_mark.h"
#include "engine/core/own_entities.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

#define WINDOW_MS_DEFAULT (60ull * 60 * 1000)
#define REPORT_MS_DEFAULT (5ull * 60 * 1000)
/* That of a term in the ledger. */
#define TIME_MS_MAX (30ull * 24 * 3600 * 1000)

/* --- names ------------------------------------------------------------------------------------ */

void strata_once_tool_plain_name(const char *tool, char out[STRATA_ONCE_TOOL_SIZE])
{
    size_t size = 0;
    for (const char *p = tool; *p != '\0' && size + 1 < STRATA_ONCE_TOOL_SIZE; p++) {
        bool separates = *p == '_' || *p == '-' || *p == '.';
        if (!separates)
            out[size++] = (char)tolower((unsigned char)*p);
        else if (size == 0 || out[size - 1] != '_')
            out[size++] = '_';
    }
    out[size] = '\0';

    /* "mcp_*" would become "*", which also fits a client's own tools. */
    size_t prefix = strlen("mcp_");
    if (size > prefix && memcmp(out, "mcp_", prefix) == 0 && strcmp(out, "mcp_*") != 0)
        memmove(out, out + prefix, size - prefix + 1);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool take_number(struct st_str *text, uint64_t max, uint64_t *out)
{
    return st_take_digits(text, max, out) && st_take_text(text, " ");
}

/* Fills all but the texts, and leaves those in `value`. False: it is no rule. */
static bool take_numbers(struct st_str *value, strata_once_tool *out)
{
    uint64_t approval = 0;
    *out = (strata_once_tool){.size = sizeof *out};
    bool valid = take_number(value, 1, &approval) &&
                 take_number(value, TIME_MS_MAX, &out->window_ms) &&
                 take_number(value, TIME_MS_MAX, &out->report_ms);

    out->needs_approval = approval == 1;
    return valid && out->window_ms != 0 && out->report_ms != 0;
}

/* Guarding every call counts most. Then come an approval, a key of some arguments, which more calls
 * share, and the window. */
static uint64_t strictness_of(struct st_str value)
{
    strata_once_tool rule;
    if (!take_numbers(&value, &rule))
        return 0;

    (void)st_take_until(&value, ' ');
    bool has_key_from = value.n > 0;
    uint64_t rank = rule.needs_approval ? 2U : 0U;
    if (has_key_from)
        rank++;
    if (!st_take_only_with_key(&value))
        rank += 4;
    return rank * TIME_MS_MAX + rule.window_ms;
}

/* If copies wrote at once, the strictest value counts until a person decides. NULL: it was lifted. */
static const struct st_item *rule_item(const struct st_attribute *a)
{
    const struct st_item *strictest = NULL;
    for (size_t i = 0; i < a->count; i++) {
        const struct st_item *item = &a->items[i];
        if (item->kind != ST_ITEM_VALUE)
            continue;

        if (strictest == NULL || strictness_of(item->value) > strictness_of(strictest->value))
            strictest = item;
    }
    return strictest;
}

static enum st_code decode_rule(strata *s, struct st_str value, strata_once_tool *out)
{
    if (!take_numbers(&value, out))
        return ST_INVALID;

    out->tool = st_arena_text(&s->arena, st_take_until(&value, ' '));
    out->key_from = st_arena_text(&s->arena, value);
    return out->tool != NULL && out->key_from != NULL ? ST_OK : ST_NO_MEMORY;
}

static int each_attribute(strata *s, enum st_code (*visit)(void *arg, const struct st_attribute *a),
                          void *arg)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    return st_lib_end_with(s, st_attribute_each(st_index_kv(s->index), ST_STR(ST_ONCE_TOOLS_ENTITY),
                                                ST_STR(""), ST_STR(""), &s->read, visit, arg));
}

struct once_tool_listing {
    strata *s;
    int (*visit)(void *arg, const strata_once_tool *rule);
    void *arg;
    int result;
};

static enum st_code list_rule(void *arg, const struct st_attribute *a)
{
    struct once_tool_listing *l = arg;
    const struct st_item *item = rule_item(a);
    if (item == NULL)
        return ST_OK;

    strata_once_tool rule;
    enum st_code code = decode_rule(l->s, item->value, &rule);
    if (code != ST_OK)
        return code == ST_INVALID ? ST_OK : code;

    l->result = l->visit(l->arg, &rule);
    return l->result != 0 ? ST_SCAN_STOP : ST_OK;
}

int strata_once_tool_each(strata *s, int (*visit)(void *arg, const strata_once_tool *rule),
                          void *arg)
{
    ST_ENTER(s);
    struct once_tool_listing l = {.s = s, .visit = visit, .arg = arg};
    int code = each_attribute(s, list_rule, &l);
    return code == STRATA_OK && l.result < 0 ? l.result : code;
}

struct once_tool_search {
    strata *s;
    char plain_name[STRATA_ONCE_TOOL_SIZE];
    size_t rank;         /* of the best rule so far; 0: none fits, SIZE_MAX: it has that name */
    struct st_str value; /* lent by the arena */
};

static enum st_code consider_rule(void *arg, const struct st_attribute *a)
{
    struct once_tool_search *search = arg;
    const struct st_item *item = rule_item(a);
    char pattern[STRATA_ONCE_TOOL_SIZE];
    snprintf(pattern, sizeof pattern, "%.*s", (int)a->attribute.n, a->attribute.p);
    if (item == NULL || !st_once_name_fits(pattern, search->plain_name))
        return ST_OK;

    size_t rank = strcmp(pattern, search->plain_name) == 0 ? SIZE_MAX : strlen(pattern);
    if (rank <= search->rank)
        return ST_OK;

    search->rank = rank;
    search->value = item->value;
    return st_lib_keep(search->s, &search->value) ? ST_OK : ST_NO_MEMORY;
}

static int search_rule(struct once_tool_search *search, const char *tool)
{
    strata_once_tool_plain_name(tool, search->plain_name);
    return each_attribute(search->s, consider_rule, search);
}

int strata_once_tool_find(strata *s, const char *tool, strata_once_tool *out)
{
    ST_ENTER(s);
    struct once_tool_search search = {.s = s};
    int code = search_rule(&search, tool);
    if (code != STRATA_OK)
        return code;
    if (search.rank == 0) {
        st_lib_fail(s, ST_NOT_FOUND, "%.200s is not a once-only tool", tool);
        return st_lib_hint(s, "`strata rules` lists the tools whose calls run at most once");
    }

    enum st_code got = decode_rule(s, search.value, out);
    if (got == ST_INVALID)
        return st_lib_fail(s, ST_INVALID, "the rule for %.200s cannot be read; set it again", tool);
    return got == ST_OK ? STRATA_OK : st_lib_no_memory(s);
}

/* --- the file of names ------------------------------------------------------------------------ */

static enum st_code add_name(void *names, const struct st_attribute *a)
{
    struct st_buf *lines = names;
    if (rule_item(a) != NULL) {
        st_buf_add(lines, a->attribute.p, a->attribute.n);
        st_buf_add_text(lines, "\n");
    }
    return lines->failed ? ST_NO_MEMORY : ST_OK;
}

static int refresh_once(strata *s, bool *changed)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = each_attribute(s, add_name, &names);
    return code == STRATA_OK ? st_once_list_store(s, st_buf_str(&names), changed) : code;
}

int st_once_list_check(strata *s, bool *agrees)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    int code = each_attribute(s, add_name, &names);
    *agrees = st_once_list_has(s, st_buf_str(&names));
    return code;
}

int strata_once_tools_refresh(strata *s)
{
    ST_ENTER(s);
    /* A process with an older view may write last. So each writer looks again after its write. */
    enum { ROUNDS_MAX = 10 };
    bool changed = !s->log.read_only;
    int code = STRATA_OK;
    for (int round = 0; round < ROUNDS_MAX && changed && code == STRATA_OK; round++)
        code = refresh_once(s, &changed);
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

static int check_tool(strata *s, const char *tool)
{
    static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                  "0123456789_-.:/*";
    size_t size = tool != NULL ? strlen(tool) : 0;
    if (size == 0 || size >= STRATA_ONCE_TOOL_SIZE || strspn(tool, allowed) != size) {
        st_lib_fail(s, ST_INVALID,
                    "a tool's name has 1 to %d letters, digits and characters of _-.:/*",
                    STRATA_ONCE_TOOL_SIZE - 1);
        return st_lib_hint(s, "give one tool as the client names it, such as mcp__mail__send");
    }

    char plain_name[STRATA_ONCE_TOOL_SIZE];
    strata_once_tool_plain_name(tool, plain_name);
    if (strcmp(plain_name, "mcp_*") == 0) {
        st_lib_fail(s, ST_INVALID, "not every client shows which tools come from MCP");
        return st_lib_hint(s, "name the server, as in 'mcp__mail__*'");
    }
    return STRATA_OK;
}

static int check_key_from(strata *s, const char *list)
{
    size_t size = strlen(list);
    bool has_empty_name =
        size > 0 && (list[0] == ',' || list[size - 1] == ',' || strstr(list, ",,") != NULL);
    if (size < STRATA_ONCE_TOOL_SIZE && !has_empty_name && strpbrk(list, " \t\r\n") == NULL)
        return st_lib_value(s, "list of arguments", st_str_of(list));

    st_lib_fail(s, ST_INVALID,
                "the arguments that form the idempotency key must be names separated by commas");
    return st_lib_hint_format(s, "such as to,subject; without spaces, and at most %d bytes",
                              STRATA_ONCE_TOOL_SIZE - 1);
}

/* An empty value lifts the rule. */
static int write_rule(strata *s, const char *tool, const char *value)
{
    char plain_name[STRATA_ONCE_TOOL_SIZE];
    strata_once_tool_plain_name(tool, plain_name);

    struct st_op op = st_task_op(value[0] != '\0' ? ST_OP_SET : ST_OP_UNSET, ST_ONCE_TOOLS_ENTITY,
                                 plain_name, st_str_of(value));
    struct st_record r = st_lib_record(s, &op, 1);
    int code = st_lib_name(s, "tool", plain_name);
    if (code != STRATA_OK)
        return code;

    st_once_list_unseal(s);
    code = st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
    if (code != STRATA_OK)
        return code;

    return st_lib_after_write(s, strata_once_tools_refresh(s),
                              "the rule is recorded, but hooks may not see it yet", "set it again");
}

int strata_once_tool_set(strata *s, const strata_once_tool *rule)
{
    ST_ENTER(s);
    const char *key_from = rule->key_from != NULL ? rule->key_from : "";
    uint64_t window_ms = rule->window_ms != 0 ? rule->window_ms : WINDOW_MS_DEFAULT;
    uint64_t report_ms = rule->report_ms != 0 ? rule->report_ms : REPORT_MS_DEFAULT;

    int code = check_tool(s, rule->tool);
    if (code == STRATA_OK)
        code = check_key_from(s, key_from);
    if (code == STRATA_OK && (window_ms > TIME_MS_MAX || report_ms > TIME_MS_MAX))
        code = st_lib_fail(s, ST_LIMIT, "the durations of a once-only tool can be at most 30 days");
    if (code != STRATA_OK)
        return code;

    char value[2 * STRATA_ONCE_TOOL_SIZE + 64];
    snprintf(value, sizeof value, "%d %" PRIu64 " %" PRIu64 " %s%s%s", rule->needs_approval,
             window_ms, report_ms, rule->tool, key_from[0] != '\0' ? " " : "", key_from);
    return write_rule(s, rule->tool, value);
}

int strata_once_tool_lift(strata *s, const char *tool)
{
    ST_ENTER(s);
    struct once_tool_search search = {.s = s};
    int code = check_tool(s, tool);
    if (code == STRATA_OK)
        code = search_rule(&search, tool);
    if (code != STRATA_OK)
        return code;

    if (search.rank != SIZE_MAX) {
        st_lib_fail(s, ST_NOT_FOUND, "there is no rule for the tool %s", tool);
        return st_lib_hint(s, "`strata rules` lists them");
    }
    return write_rule(s, tool, "");
}
