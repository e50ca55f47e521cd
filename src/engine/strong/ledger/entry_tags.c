/*
 * entry_tags.c - entries that name the request or the job that they belong to.
 *
 * The tag is the last command of its entry: a description of an operation that does not exist. So it
 * changes no row, and earlier versions reach the same state.
 */
#include "engine/strong/ledger/ledger_internal.h"

#include "engine/core/own_entities.h"
#include "engine/strong/ledger/rewrite.h"
#include "engine/strong/ledger/rewritten_entries.h"

#include <stdio.h>

void st_ledger_set_tag(struct st_ledger *s, uint64_t tag)
{
    s->tag = tag;
}

struct st_command st_tag_command(const struct st_ledger *s)
{
    return (struct st_command){.kind = ST_CMD_DESCRIBE,
                               .key = ST_STR(ST_REQUEST_TAG_KEY),
                               .parameters = {s->tag, ST_FORMAT_NUMBER},
                               .evidence = st_str_of(s->job)};
}

static bool decode_tag(const struct st_entry *e, struct st_buf *scratch, struct st_command *c)
{
    return st_command_decode(st_entry_command(e, e->count - 1), scratch, c) == ST_OK &&
           c->kind == ST_CMD_DESCRIBE && st_str_equal(c->key, ST_STR(ST_REQUEST_TAG_KEY));
}

/* Before format 5, a tag had the request's random number in that place too. */
uint32_t st_tag_format(struct st_ledger *s, const struct st_entry *e)
{
    ST_AUTO(st_buf_release) struct st_buf scratch = {.alloc = s->scratch.alloc};
    struct st_command c;
    bool has_format = decode_tag(e, &scratch, &c) && st_format_is_written(c.parameters[1]);
    return has_format ? (uint32_t)c.parameters[1] : 0;
}

void st_tag_read_job(struct st_ledger *s, const struct st_entry *e, char job[ST_NAME_SIZE_MAX + 1])
{
    ST_AUTO(st_buf_release) struct st_buf scratch = {.alloc = s->scratch.alloc};
    struct st_command c;
    if (decode_tag(e, &scratch, &c) && st_name_check(c.evidence) == ST_OK)
        (void)snprintf(job, ST_NAME_SIZE_MAX + 1, "%.*s", (int)c.evidence.n, c.evidence.p);
}

enum st_code st_ledger_position(struct st_ledger *s, uint64_t *position)
{
    struct st_chain last = {0};
    enum st_code code = st_ledger_peek(s);
    if (code == ST_OK)
        code = st_ledger_end_with(s, st_chain_read(s, &last));
    *position = last.position;
    return code;
}

enum st_code st_ledger_barrier(struct st_ledger *s)
{
    struct st_command nothing = st_tag_command(s);
    struct st_ledger_result result;
    return st_ledger_submit(s, ST_STR(""), 0, &nothing, 1, &result);
}

struct tag_search {
    struct st_ledger *s;
    st_tagged_visit *visit;
    void *arg;
};

static bool has_tag(struct st_ledger *s, const struct st_entry *e)
{
    struct st_command c;
    return decode_tag(e, &s->event_scratch, &c) && c.parameters[0] == s->tag;
}

static enum st_code visit_if_tagged(void *arg, uint64_t position, const struct st_entry *e)
{
    const struct tag_search *search = arg;
    (void)position;
    if (!has_tag(search->s, e))
        return ST_OK;
    if (e->results == NULL)
        return ST_NOT_FOUND;

    /* A decoded command lives in its scratch, so each needs its own. */
    struct st_command commands[ST_ENTRY_COMMANDS_MAX];
    struct st_buf scratches[ST_ENTRY_COMMANDS_MAX];
    enum st_code code = ST_OK;
    for (size_t i = 0; i < e->count; i++) {
        st_buf_init(&scratches[i], search->s->scratch.alloc);
        if (code == ST_OK)
            code = st_command_decode(st_entry_command(e, i), &scratches[i], &commands[i]);
    }

    if (code == ST_OK)
        code = search->visit(search->arg, commands, e->results, e->count);
    for (size_t i = 0; i < e->count; i++)
        st_buf_release(&scratches[i]);
    return code;
}

enum st_code st_ledger_tagged_each(struct st_ledger *s, uint64_t after, st_tagged_visit *visit,
                                   void *arg)
{
    enum st_code code = st_ledger_begin_at_hand(s);
    if (code != ST_OK)
        return code;

    struct st_chain base;
    code = st_chain_base(s, &base);
    if (code == ST_OK && base.position > after)
        code = ST_NOT_FOUND;
    if (code == ST_OK)
        code = st_chain_each(s, after, visit_if_tagged, &(struct tag_search){s, visit, arg});
    return st_ledger_end_with(s, code);
}
