/*
 * ledger_texts.c - texts on which all machines must agree: the time zone of a key, and the parts of a long output.
 *
 * Such a text is the description of an operation that never runs: one entry proposes it, describes it, and lets it
 * expire. The first description of a key stays, so the first writer wins. The ledger needs no rule for that, and
 * pruning and redaction treat the text like any other.
 */
#include "api/coordination/operations.h"

#include "api/internal/git_remotes.h"
#include "api/internal/once_keys.h"
#include "engine/strong/rules/description.h"

#include <inttypes.h>
#include <stdio.h>

/* With one more part, the entries still fit one batch. Two such pushes carry the longest output. Bytes. */
#define GATHERED_SIZE_MAX ((size_t)3 * 1024 * 1024)

int st_ledger_text_put(strata *s, const char *key, struct st_str text)
{
    struct st_command entry[3] = {
        {.kind = ST_CMD_PROPOSE, .key = st_str_of(key), .parameters = {1}}};
    entry[1] = st_operation_description(entry, text, NULL, NULL);
    entry[2] = (struct st_command){.kind = ST_CMD_EXPIRE, .key = entry[0].key};

    /* A repeat changes nothing, so a resumed request need not find this entry. */
    ST_AUTO(st_untagged_end) __attribute__((unused)) struct st_untagged u = st_untagged_begin(s);
    struct st_ledger_result results[3];
    int code = st_lib_ledger_open_writable(s);
    return code == STRATA_OK ? st_lib_submit(s, entry, 3, results) : code;
}

int st_ledger_text_get(strata *s, const char *key, struct st_str *out)
{
    int code = st_lib_ledger_read(s);
    if (code != STRATA_OK)
        return code;

    struct st_description description;
    enum st_code got =
        st_description_read(st_ledger_rules(s->ledger), st_str_of(key), &description);
    *out = description.command;
    if (got == ST_OK && !st_lib_keep(s, out))
        got = ST_NO_MEMORY;
    return st_lib_ledger_end(s, got == ST_NOT_FOUND ? ST_OK : got);
}

static const char *part_key(uint64_t token, uint64_t number, char key[ST_KEY_SIZE_MAX + 1])
{
    snprintf(key, ST_KEY_SIZE_MAX + 1, ST_TEXT_KEY_PREFIX "output:%" PRIu64 ":%" PRIu64, token,
             number);
    return key;
}

int st_output_part_put(strata *s, uint64_t token, uint64_t number, struct st_str part)
{
    char key[ST_KEY_SIZE_MAX + 1];
    return st_ledger_text_put(s, part_key(token, number, key), part);
}

static enum st_code skip_answers(void *, const struct st_ledger_event *)
{
    return ST_SCAN_STOP;
}

int st_output_part_gather(strata *s, uint64_t token, uint64_t number, struct st_str part)
{
    /* A host that limits the size of a push may still take one part. */
    s->has_small_pushes |= st_remote_ledger_refusal(s).answer == ST_GIT_TOO_LARGE;
    if (!st_lib_is_slow(s) || s->has_small_pushes)
        return st_output_part_put(s, token, number, part);

    st_git_ledger_gather(s->ledger, true);
    int code = st_output_part_put(s, token, number, part);
    size_t size = st_git_ledger_gathered_size(s->ledger);
    st_git_ledger_gather(s->ledger, false);
    if (code == STRATA_OK && st_text_starts(part, "+") && size < GATHERED_SIZE_MAX)
        return STRATA_OK;

    enum st_code sent = st_git_ledger_send_gathered(s->ledger, skip_answers, NULL);
    return code != STRATA_OK ? code : st_lib_ledger_code(s, sent);
}

int st_output_part_get(strata *s, uint64_t token, uint64_t number, struct st_str *out)
{
    char key[ST_KEY_SIZE_MAX + 1];
    return st_ledger_text_get(s, part_key(token, number, key), out);
}
