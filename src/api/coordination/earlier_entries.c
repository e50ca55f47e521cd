/* earlier_entries.c - see earlier_entries.h. */
#include "api/coordination/earlier_entries.h"

/* Of the command, only what names it is kept, and its deadline. */
struct earlier_command {
    struct st_command command;
    struct st_ledger_result result;
};

struct st_earlier_entry {
    struct st_earlier_entry *next;
    bool is_recalled;
    size_t count;
    struct earlier_command commands[];
};

/* These join other commands, or only restart a term. So they can be ordered any number of times. */
static bool is_upkeep(const struct st_command *c)
{
    switch (c->kind) {
    case ST_CMD_ORIGIN:
    case ST_CMD_DESCRIBE:
    case ST_CMD_CLAIM_COPIED:
    case ST_CMD_EXPIRE:
    case ST_CMD_RENEW:
    case ST_CMD_REARM:
    case ST_CMD_LEASE_RENEW:
    case ST_CMD_LEASE_REARM:
    case ST_CMD_LEASE_LAPSE:
        return true;
    default:
        return false;
    }
}

static bool has_effect(const struct st_command *commands, const struct st_ledger_result *results,
                       size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!is_upkeep(&commands[i]) && results[i].verdict == ST_VERDICT_DONE)
            return true;
    return false;
}

bool st_earlier_entry_add(struct st_request_tag *request, const struct st_command *commands,
                          const struct st_ledger_result *results, size_t count)
{
    if (!has_effect(commands, results, count))
        return true;

    struct st_earlier_entry *entry =
        st_arena_take(&request->memory, sizeof *entry + count * sizeof *entry->commands);
    if (entry == NULL)
        return false;

    *entry = (struct st_earlier_entry){.count = count};
    for (size_t i = 0; i < count; i++) {
        const struct st_command *c = &commands[i];
        const char *key = st_arena_text(&request->memory, c->key);
        if (key == NULL)
            return false;

        entry->commands[i].result = results[i];
        entry->commands[i].command = (struct st_command){.kind = c->kind,
                                                         .key = {key, c->key.n},
                                                         .token = c->token,
                                                         .lease = c->lease,
                                                         .alternative = c->alternative,
                                                         .deadline = c->deadline};
    }

    struct st_earlier_entry **end = &request->entries;
    while (*end != NULL)
        end = &(*end)->next;
    *end = entry;
    return true;
}

/* --- the same commands again ------------------------------------------------------------------ */

static bool is_same(const struct st_command *c, const struct st_command *earlier)
{
    /* A reopening names the current token, which may have changed since. */
    bool has_same_token = c->token == earlier->token || c->kind == ST_CMD_CLAIM_REOPEN;
    return c->kind == earlier->kind && c->lease == earlier->lease && has_same_token &&
           st_str_equal(c->key, earlier->key);
}

static const struct earlier_command *find_same(const struct st_earlier_entry *entry,
                                               const struct st_command *c)
{
    for (size_t i = 0; i < entry->count; i++)
        if (is_same(c, &entry->commands[i].command))
            return &entry->commands[i];
    return NULL;
}

/* A choice among claims depends on what is free now. See st_earlier_claim_taken() for that. */
static bool has_carried_out(const struct st_earlier_entry *entry, const struct st_command *commands,
                            size_t count)
{
    bool has_done_one = false;
    for (size_t i = 0; i < count; i++) {
        if (is_upkeep(&commands[i]))
            continue;

        const struct earlier_command *same = find_same(entry, &commands[i]);
        if (same == NULL || commands[i].alternative)
            return false;
        has_done_one |= same->result.verdict == ST_VERDICT_DONE;
    }
    return has_done_one;
}

bool st_earlier_entry_recall(struct st_request_tag *request, struct st_command *commands,
                             size_t count, struct st_ledger_result *results)
{
    struct st_earlier_entry *entry = request->entries;
    while (entry != NULL && (entry->is_recalled || !has_carried_out(entry, commands, count)))
        entry = entry->next;
    if (entry == NULL)
        return false;

    entry->is_recalled = true;
    for (size_t i = 0; i < count; i++) {
        const struct earlier_command *same = find_same(entry, &commands[i]);
        results[i] = (struct st_ledger_result){.verdict = ST_VERDICT_SAME};
        if (same != NULL) {
            results[i] = same->result;
            commands[i].deadline = same->command.deadline;
        }
    }
    return true;
}

/* --- leases ----------------------------------------------------------------------------------- */

bool st_earlier_claim_taken(const struct st_request_tag *request, struct st_command *acquire)
{
    bool is_found = false;
    for (const struct st_earlier_entry *e = request->entries; e != NULL; e = e->next) {
        for (const struct earlier_command *c = e->commands; c < e->commands + e->count; c++) {
            if (!c->command.alternative || c->result.verdict != ST_VERDICT_DONE)
                continue;

            *acquire = c->command;
            acquire->token = c->result.token;
            is_found = true;
        }
    }
    return is_found;
}

bool st_earlier_command_done(const struct st_request_tag *request, enum st_command_kind kind,
                             const char *key)
{
    for (const struct st_earlier_entry *e = request->entries; e != NULL; e = e->next)
        for (const struct earlier_command *c = e->commands; c < e->commands + e->count; c++)
            if (c->command.kind == kind && c->result.verdict == ST_VERDICT_DONE &&
                st_str_equal(c->command.key, st_str_of(key)))
                return true;
    return false;
}

bool st_earlier_lease_ended(const struct st_request_tag *request, const char *name)
{
    return st_earlier_command_done(request, ST_CMD_LEASE_RELEASE, name) ||
           st_earlier_command_done(request, ST_CMD_CLAIM_FINISH, name);
}
