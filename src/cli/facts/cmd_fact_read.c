/*
 * cmd_fact_read.c - reading facts: get, list, search. Listings come in pages.
 */
#include "cli/base/cli.h"
#include "output/search_output.h"

#include <string.h>

static const struct cli_option opt_attribute = {"--attribute", 'a', "A", "only this attribute", 0};
static const struct cli_option opt_author = {"--author", 0, "AGENT", "only what AGENT wrote", 0};
static const struct cli_option opt_since = {
    "--since", 0, "T",
    "only writes at or after T: 2026-11-23, 2026-11-23T10:00:00Z, or an age such as 2h", 0};
static const struct cli_option opt_until = {"--until", 0, "T", "only writes at or before T", 0};
static const struct cli_option opt_all_absent = {"--all", 0, NULL,
                                                 "include attributes that were unset", 0};
static const struct cli_option opt_partial = {
    "--partial", 0, NULL, "give partial matches with --json and --quiet, too", 0};

/* --- get -------------------------------------------------------------------------------------- */

static void tell_pending(struct cli *c, const strata_attribute *a)
{
    for (size_t i = 0; i < a->count; i++) {
        const strata_item *item = &a->items[i];
        if (item->kind == STRATA_ITEM_MEMBER || item->shown || item == a->shown)
            continue;
        bool absent = item->kind == STRATA_ITEM_ABSENT;
        cli_note(c, "pending for %s %s: %s%s (%s)", a->entity, a->attribute,
                 absent ? "unset" : "= ",
                 say_cut(item->value, item->value_size, SAY_VALUE_SHOWN).text,
                 say_origin(item->agent, item->replica, item->time_ms).text);
    }
    cli_note(c, "written in two places at once; to settle: strata pending");
}

static int cmd_fact_get(struct cli *c)
{
    strata_attribute a = {0};
    cli_subject_check(c);
    uint64_t as_of = cli_time(c, &opt_as_of, true);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_fact_get(c->s, c->args[0], c->args[1], as_of, &a);
    if (code == STRATA_NOT_FOUND)
        return cli_error(c, code, a.pending ? "other values are pending: strata pending" : NULL,
                         "%s %s has no value", c->args[0], c->args[1]);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, out_json_attribute(&a));
    if (a.shown != NULL && a.shown->kind == STRATA_ITEM_VALUE) {
        (void)fwrite(a.shown->value, 1, a.shown->value_size, stdout);
        (void)putchar('\n');
    }
    for (size_t i = 0; i < a.count; i++) {
        if (a.items[i].kind != STRATA_ITEM_MEMBER)
            continue;
        (void)fwrite(a.items[i].value, 1, a.items[i].value_size, stdout);
        (void)putchar('\n');
    }
    if (a.pending)
        tell_pending(c, &a);
    return 0;
}

/* --- list, search ----------------------------------------------------------------------------- */

/* A page of attributes: prints --limit of them and remembers the last, to say where to go on. */
struct page {
    struct cli *c;
    char entity[STRATA_NAME_SIZE_MAX + 1], attribute[STRATA_NAME_SIZE_MAX + 1];
};

static int visit_attribute(void *arg, const strata_attribute *a)
{
    struct page *page = arg;

    if (!cli_list_next(page->c))
        return 1;
    (void)snprintf(page->entity, sizeof(page->entity), "%s", a->entity);
    (void)snprintf(page->attribute, sizeof(page->attribute), "%s", a->attribute);
    if (page->c->json)
        return cli_append(page->c->list, out_json_attribute(a));
    out_put_attribute(stdout, out_now_ms(), a);
    return 0;
}

/* "entity/attribute": the last slash divides; a slash in an attribute is %2F, a percent %25. */
static void cursor_text(const struct page *page, char out[4 * STRATA_NAME_SIZE_MAX + 2])
{
    size_t n = (size_t)snprintf(out, STRATA_NAME_SIZE_MAX + 2, "%s/", page->entity);
    for (const char *p = page->attribute; *p != '\0'; p++) {
        bool escape = *p == '/' || *p == '%';
        if (escape)
            n += (size_t)snprintf(out + n, 4, "%%%02X", (unsigned)*p);
        else
            out[n++] = *p;
    }
    out[n] = '\0';
}

static void cursor_parse(struct cli *c, const char *text, strata_fact_query *query)
{
    char *entity = cli_format(c, "%s", text), *slash = strrchr(entity, '/');

    if (slash == NULL || slash == entity || slash[1] == '\0') {
        cli_usage(c, "--after takes ENTITY/ATTRIBUTE, as an earlier page named it");
        return;
    }
    *slash = '\0';
    char *attribute = slash + 1;
    if (strlen(entity) > STRATA_NAME_SIZE_MAX || strlen(attribute) > 3 * STRATA_NAME_SIZE_MAX)
        cli_refuse(c, STRATA_LIMIT, NULL, "--after is longer than names can be");
    size_t n = 0;
    for (const char *p = attribute; *p != '\0' && n < STRATA_NAME_SIZE_MAX; p++) {
        bool slash_sign = strncmp(p, "%2F", 3) == 0, percent_sign = strncmp(p, "%25", 3) == 0;
        attribute[n++] = slash_sign ? '/' : *p;
        p += slash_sign || percent_sign ? 2 : 0;
    }
    attribute[n] = '\0';
    query->after_entity = entity;
    query->after_attribute = attribute;
}

static int print_page(struct cli *c, struct page *page, int code, const char *key)
{
    char next[4 * STRATA_NAME_SIZE_MAX + 2] = "";

    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return cli_fail(c, code);
    bool pages = strcmp(key, "facts") == 0;
    if (c->more && pages)
        cursor_text(page, next);
    if (c->json)
        return cli_pack(c, "{s:O,s:b,s:s?}", key, c->list, "more", c->more, "next",
                        next[0] != '\0' ? next : NULL);
    if (c->more && pages)
        cli_note(c, "there is more; continue with: --after '%s' (or --limit N)", next);
    else if (c->more)
        cli_note(c, "there is more; --limit N prints more");
    else if (c->listed == 0)
        cli_note(c, "nothing found");
    return 0;
}

static int cmd_fact_list(struct cli *c)
{
    struct page page = {.c = c};
    strata_fact_query query = {.size = sizeof(query),
                               .entity = c->args[0],
                               .attribute = cli_value(c, &opt_attribute),
                               .agent = cli_value(c, &opt_author),
                               .with_absent = cli_given(c, &opt_all_absent),
                               .facts_only = true,
                               .limit = cli_list_limit(c)};

    cli_subject_check(c);
    cli_name_check(c, "--attribute", query.attribute);
    query.since_ms = cli_time(c, &opt_since, false);
    query.until_ms = cli_time(c, &opt_until, true);
    query.as_of_ms = cli_time(c, &opt_as_of, true);
    if (cli_given(c, &opt_after))
        cursor_parse(c, cli_value(c, &opt_after), &query);
    if (cli_open(c) != 0)
        return c->status;
    return print_page(c, &page, strata_fact_each(c->s, &query, visit_attribute, &page), "facts");
}

#define SEARCH_SIZE_MAX 4094

static int visit_match(void *arg, const strata_match *match)
{
    struct cli *c = arg;
    if (match->partial && c->listed == 0) {
        if (!cli_given(c, &opt_limit))
            c->limit = OUT_PARTIAL_MATCHES;
        if (!c->json)
            cli_note(c, "nothing has all the words; the best partial matches follow");
    }
    if (!cli_list_next(c))
        return 1;

    if (c->json)
        return cli_append(c->list, out_json_match(match));
    if (c->quiet && !match->partial)
        out_put_attribute(stdout, out_now_ms(), match->attribute);
    else
        out_put_match(stdout, out_now_ms(), match);
    return 0;
}

static int cmd_search(struct cli *c)
{
    struct page page = {.c = c};
    const char *words = c->args[0];

    for (size_t i = 1; i < c->arg_count && strlen(words) <= SEARCH_SIZE_MAX; i++)
        words = cli_format(c, "%s %s", words, c->args[i]);
    if (strlen(words) > SEARCH_SIZE_MAX)
        cli_refuse(c, STRATA_LIMIT, NULL, "WORDS is longer than the limit of %d bytes",
                   SEARCH_SIZE_MAX);
    if (cli_open(c) != 0)
        return c->status;

    bool for_script = c->json || c->quiet;
    strata_search_query query = {.size = sizeof query,
                                 .words = words,
                                 .limit = cli_list_limit(c),
                                 .partial = !for_script || cli_given(c, &opt_partial)};
    /* Scripts are promised all matches. */
    if (!c->json)
        query.agent = c->agent != NULL ? c->agent : "";
    return print_page(c, &page, strata_search_each(c->s, &query, visit_match, c), "matches");
}

/* clang-format off */
const struct cli_command cli_fact_read_commands[] = {
    {"fact get", "ENTITY ATTRIBUTE", 2, 2, {&opt_as_of},
     "print a value, and nothing else",
     "Prints only the value, or the members one per line. If another value was written at the "
     "same time, a note on standard error names it. If there is no value, the exit status is 1.",
     {{"strata fact get api port", "9090"},
      {"strata fact get api port --as-of 2h", "what it was two hours ago"}},
     cmd_fact_get, CLI_READS | CLI_PAGE_READS},
    {"fact list", "[ENTITY]", 0, 1,
     {&opt_attribute, &opt_author, &opt_since, &opt_until, &opt_as_of, &opt_limit, &opt_after,
      &opt_all_absent},
     "list facts",
     "Tasks, messages and tracked files are stored as entities too. To list one, name it: `strata "
     "fact list file:MEMORY.md`.",
     {{"strata fact list", "all facts, the first 50"},
      {"strata fact list api", "one entity"},
      {"strata fact list --author ann --since 1d", "what ann wrote since yesterday"},
      {"strata fact list --after api/port", "the next page"}},
     cmd_fact_list, CLI_READS | CLI_PAGE_READS},
    {"search", "WORDS", 1, 64, {&opt_limit, &opt_partial},
     "search facts, tasks and tracked files for words",
     "A match has each word in the entity's name, the attribute's name or the value. Matches of "
     "whole words come first, then matches of prefixes. Words are also found inside Chinese and "
     "Japanese text. For a tracked file, it shows the matching lines with their numbers.\n\n"
     "If nothing has all the words, the best 10 partial matches follow, each marked [partial]. So "
     "you can ask a question. The exit status is 0, also if nothing is found.\n\n"
     "It shows only the messages that you sent or received. --json has all matches.\n\n"
     "A search first indexes what is new. If that is very much, it answers early, and says how far "
     "it has come. --json and --limit 0 wait for the whole index.",
     {{"strata search api port", "facts with both words"},
      {"strata search \"which database for billing\"", "the facts that come closest"}},
     cmd_search, CLI_READS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
