/* search.c - full-text search over entities, attributes and current values. */
#include "api/facts/facts.h"

#include "api/facts/search_lines.h"
#include "engine/causal/task.h"
#include "engine/core/own_entities.h"
#include "engine/eventual/merge_items.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/store/index/full_text.h"

/* A message is for its recipient and its sender. Some attributes of a task are only for Strata. */
static bool is_for_others(strata *s, struct st_str agent, const char *entity, const char *attribute)
{
    if (agent.n == 0)
        return false;

    const struct st_own_entity *own = st_own_entity(st_str_of(entity));
    if (own != NULL)
        return !own->searched;

    struct st_attribute to;
    if (strata_entity_kind(entity) != STRATA_ENTITY_NUMBERED)
        return false;
    if (st_task_attribute_is_internal(attribute))
        return true;
    if (st_fact_read(s, entity, "to", &to) != ST_OK || to.shown >= to.count)
        return false;
    const struct st_item *item = &to.items[to.shown];
    struct st_str recipient = item->value;
    return !st_str_equal(st_take_until(&recipient, '@'), agent) &&
           !st_str_equal(item->agent, agent);
}

/* Those that the file shows are found in its text. */
static bool is_version_of_conflict(struct st_str attribute)
{
    return st_text_starts(attribute, ST_ITEM_LINES) || st_text_starts(attribute, ST_ITEM_FILE) ||
           st_text_starts(attribute, ST_ITEM_JSON);
}

/* A deleted file keeps its lines, and a renamed one would be found twice. */
static bool is_in_no_file(strata *s, struct st_str entity, struct st_str attribute)
{
    if (st_entity_kind(entity) != ST_ENTITY_DOCUMENT)
        return false;
    if (st_str_equal(attribute, ST_STR(ST_DOCUMENT_PRESENCE)) ||
        st_str_equal(attribute, ST_STR(ST_DOCUMENT_MODE)) ||
        st_str_equal(attribute, ST_STR(ST_DOCUMENT_READERS)) ||
        st_text_starts(attribute, ST_DOCUMENT_SAVED) || is_version_of_conflict(attribute))
        return true;

    ST_AUTO(st_document_release) struct st_document text = {0};
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_file_presence presence;
    return st_file_presence_read(kv, entity, &s->read, &presence) == ST_OK &&
           presence.deletion_count > 0 &&
           st_document_read(kv, entity, UINT64_MAX, st_alloc_libc(), &text) == ST_OK &&
           st_document_is_deleted(&text, &presence);
}

struct searching {
    strata *s;
    strata_search_query query;
    bool with_lines;
    bool partial; /* nothing has all the words, so `terms` are those of a question */
    bool more;    /* see st_search() */
    struct st_terms terms;
    struct st_buf found;
};

static enum st_code find(struct searching *q, size_t limit, struct st_buf *out)
{
    if (q->partial)
        return st_search_partial(q->s->index, &q->terms, limit, out);
    return st_search(q->s->index, q->query.words, limit, out, &q->more);
}

/* Fills q->found, without what is for others. If that fills the page, it asks for more. */
static enum st_code find_own(struct searching *q)
{
    struct st_str agent = st_str_of(q->query.agent);
    struct st_buf *out = &q->found;
    size_t limit = q->query.limit;
    for (size_t asked = limit;; asked *= 4) {
        ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
        size_t count = 0, kept = 0;
        enum st_code code = find(q, asked, &found);
        st_buf_reset(out);
        for (size_t at = 0; code == ST_OK && at < found.n && (limit == 0 || kept < limit);
             count++) {
            size_t size = strlen(found.p + at) + 1;
            const char *attribute = found.p + at + size;
            size += strlen(attribute) + 1;
            if (!is_for_others(q->s, agent, found.p + at, attribute) &&
                !is_in_no_file(q->s, st_str_of(found.p + at), st_str_of(attribute))) {
                st_buf_add(out, found.p + at, size);
                kept++;
            }
            at += size;
        }
        if (code != ST_OK || kept >= limit || count < asked)
            return out->failed ? ST_NO_MEMORY : code;
    }
}

static enum st_code find_best(struct searching *q)
{
    struct st_index *x = q->s->index;
    enum st_code code = find_own(q);
    if (code != ST_OK)
        return code;

    if (q->found.n > 0 || !q->query.partial)
        return q->with_lines ? st_terms_of_words(x, q->query.words, &q->terms) : ST_OK;

    q->partial = true;
    code = st_terms_of_question(x, q->query.words, &q->terms);
    return code == ST_OK ? find_own(q) : code;
}

typedef int match_visit(void *arg, const strata_match *match);

static enum st_code visit_found(struct searching *q, match_visit *visit, void *arg, int *result)
{
    const char *p = q->found.p, *end = p + q->found.n;
    while (p != NULL && p < end && *result == 0) {
        const char *entity = p, *attribute = p + strlen(p) + 1;
        p = attribute + strlen(attribute) + 1;

        strata_attribute shown;
        strata_match_line lines[STRATA_MATCH_LINES_MAX];
        strata_match match = {.attribute = &shown, .partial = q->partial};
        st_arena_reset(&q->s->arena);
        enum st_code code = st_fact_show(q->s, entity, attribute, &shown);
        if (code == ST_OK && q->with_lines)
            code = st_match_find_lines(&match, &q->terms, lines);
        if (code != ST_OK)
            return code;

        *result = visit(arg, &match);
    }
    return ST_OK;
}

static int update(strata *s, bool all)
{
    unsigned percent;
    enum st_code got = st_search_update(s->index, all, &percent);
    if (got == ST_READ_ONLY || got == ST_NO_SPACE) {
        /* Searching is reading: it works where nothing can be written. */
        got = st_index_leave_file(s->index);
        if (got == ST_OK)
            got = st_search_update(s->index, all, &percent);
    }
    if (got != ST_OK && got != ST_UNAVAILABLE)
        return st_lib_index_fault(s, got);
    if (got == ST_UNAVAILABLE)
        st_lib_notice(s, "the text index is being written: the newest values may be missing");
    else if (percent < 100)
        st_lib_notice(s,
                      "matches may be missing: the text index is %u %% complete; each search "
                      "continues it, and `--limit 0` waits for all of it",
                      percent);
    return STRATA_OK;
}

static int run(struct searching *q, match_visit *visit, void *arg)
{
    strata *s = q->s;
    int code = st_lib_begin(s), result = 0;
    if (code != STRATA_OK)
        return code;
    st_lib_end(s);
    code = update(s, q->query.agent == NULL || q->query.limit == 0);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    q->found = st_buf_new();
    enum st_code got = find_best(q);
    if (q->more)
        st_lib_notice(s,
                      "too many words begin like that: only the first %d were searched for; type "
                      "more letters, or use `--limit 0` for all",
                      ST_SEARCH_TERMS_MAX);
    if (got == ST_OK)
        got = visit_found(q, visit, arg, &result);

    st_buf_release(&q->found);
    st_terms_release(&q->terms);
    return st_lib_end_visit(s, got == ST_NOT_FOUND ? ST_OK : got, result);
}

int strata_search_each(strata *s, const strata_search_query *query, match_visit *visit, void *arg)
{
    ST_ENTER(s);
    struct searching q = {.s = s, .with_lines = true};
    memcpy(&q.query, query, query->size < sizeof q.query ? query->size : sizeof q.query);
    return run(&q, visit, arg);
}

struct attribute_visitor {
    int (*visit)(void *arg, const strata_attribute *a);
    void *arg;
};

static int visit_attribute(void *arg, const strata_match *match)
{
    const struct attribute_visitor *visitor = arg;
    return visitor->visit(visitor->arg, match->attribute);
}

int strata_search_for(strata *s, const char *agent, const char *words, size_t limit,
                      int (*visit)(void *arg, const strata_attribute *a), void *arg)
{
    ST_ENTER(s);
    struct searching q = {.s = s, .query = {.words = words, .agent = agent, .limit = limit}};
    struct attribute_visitor visitor = {visit, arg};
    return run(&q, visit_attribute, &visitor);
}

int strata_search(strata *s, const char *words, size_t limit,
                  int (*visit)(void *arg, const strata_attribute *a), void *arg)
{
    ST_ENTER(s);
    return strata_search_for(s, NULL, words, limit, visit, arg);
}
