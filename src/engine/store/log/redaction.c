/* redaction.c - patterns, markers, and the fields of a record that may get one. See redaction.h. */
#include "engine/store/log/redaction.h"

#include "base/pure/base64.h"
#include "engine/causal/task_fields.h"
#include "engine/eventual/save_header.h"
#include "engine/eventual/tracked_text.h"
#include "engine/store/log/erasure.h"
#include "engine/store/log/undo_replacements.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* One round of XXH3 can be undone for a short input. Each further round takes in the value again. */
#define HASH_ROUNDS  64
#define FILTER_SHIFT 48

struct st_pattern {
    size_t size;
    uint64_t filter, hash;
    uint64_t leaving; /* the factor of the byte that leaves the window */
};

/* --- patterns --------------------------------------------------------------------------------- */

static uint64_t roll(uint64_t workspace, uint64_t sum, char byte)
{
    return (sum + (uint8_t)byte) * ((workspace ^ UINT64_C(0x9e3779b97f4a7c15)) | 1);
}

static uint64_t hash_of(uint64_t workspace, const char *p, size_t n)
{
    uint64_t hash = workspace;
    for (int i = 0; i < HASH_ROUNDS; i++)
        hash += XXH3_64bits_withSeed(p, n, hash);
    return hash;
}

void st_pattern_write(uint64_t workspace, struct st_str value, struct st_buf *out)
{
    char text[64];
    uint64_t sum = 0;
    for (size_t i = 0; i < value.n; i++)
        sum = roll(workspace, sum, value.p[i]);
    snprintf(text, sizeof text, "%zu:%" PRIu64 ":%016" PRIx64 " ", value.n, sum >> FILTER_SHIFT,
             hash_of(workspace, value.p, value.n));
    st_buf_add_text(out, text);
}

static bool pattern_parse(uint64_t workspace, struct st_str word, struct st_pattern *out)
{
    uint64_t size;
    if (!st_take_decimal(&word, ST_LINE_SIZE_MAX, &size) || size < ST_REDACTED_SIZE_MIN ||
        !st_take_text(&word, ":") || !st_take_decimal(&word, UINT16_MAX, &out->filter) ||
        !st_take_text(&word, ":") || word.n != 16 || !st_parse_hex64(word.p, &out->hash))
        return false;
    out->size = (size_t)size;
    out->leaving = 1;
    for (size_t i = 0; i < out->size; i++)
        out->leaving = roll(workspace, out->leaving, 0);
    return true;
}

uint64_t st_saves_key(struct st_str path, uint64_t replica)
{
    return XXH3_64bits_withSeed(path.p, path.n, replica);
}

void st_redactions_add(struct st_redactions *set, struct st_str text)
{
    while (text.n > 0) {
        if (st_take_text(&text, ST_VOID_SAVES)) {
            st_buf_add_str(&set->void_saves, st_take_until(&text, ' '));
            st_buf_add_char(&set->void_saves, ' ');
            set->failed |= set->void_saves.failed;
            continue;
        }
        struct st_pattern p;
        bool fresh = pattern_parse(set->workspace, st_take_until(&text, ' '), &p);
        for (size_t i = 0; fresh && i < set->count; i++)
            fresh = set->patterns[i].hash != p.hash;
        if (fresh && st_grow(&set->patterns, &set->cap, set->count + 1, sizeof p))
            set->patterns[set->count++] = p;
        else
            set->failed |= fresh;
    }
}

uint64_t st_redactions_checksum(const struct st_redactions *set)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < set->count; i++)
        sum += set->patterns[i].hash;
    return sum;
}

struct st_redactions st_redactions_new(uint64_t workspace)
{
    struct st_redactions set = {.workspace = workspace};
    set.line = set.result = set.probe = set.void_saves = (struct st_buf){.alloc = st_alloc_libc()};
    st_record_scratch_init(&set.scratch, st_alloc_libc());
    return set;
}

struct st_redactions st_redactions_load(const struct st_log *log)
{
    struct st_redactions set = st_redactions_new(log->identity.workspace);
    struct st_pathname path = st_path_in(log->dir, ST_REDACTIONS_FILE);
    struct st_file_info info;
    if (log->env->look(log->env->ctx, path.text, &info) < 0)
        return set;
    int n = st_buf_reserve(&set.line, info.size)
                ? st_read_start(log->env, path.text, set.line.p, info.size)
                : -1;
    set.failed = n < 0;
    st_buf_advance(&set.line, n > 0 ? (size_t)n : 0);
    if (n > 0)
        st_redactions_add(&set, st_buf_str(&set.line));
    return set;
}

void st_redactions_release(struct st_redactions *set)
{
    free(set->patterns);
    st_buf_release(&set->void_saves);
    st_buf_release(&set->line);
    st_buf_release(&set->result);
    st_buf_release(&set->probe);
    st_record_scratch_release(&set->scratch);
}

/* --- bytes ------------------------------------------------------------------------------------ */

/* The digits keep two names apart that differ only in their secrets. So the word gives way to them. */
static void put_marker(const struct st_pattern *pattern, char *at)
{
    char text[32];
    size_t size = pattern->size;
    const char *word = size >= strlen("[redacted-1234]") ? "redacted-"
                       : size >= strlen("[x-1234]")      ? "x-"
                                                         : "";
    size_t n = (size_t)snprintf(text, sizeof text, "[%s%08" PRIx64, word, pattern->hash >> 32);
    memset(at, '.', size);
    memcpy(at, text, n < size ? n : size);
    at[size - 1] = ']';
}

uint32_t st_marker_id(const struct st_redactions *set, size_t pattern)
{
    return pattern < set->count ? (uint32_t)(set->patterns[pattern].hash >> 32) : 0;
}

/* Lent until the next call; empty: out of memory. */
static struct st_str marker_of(struct st_redactions *set, const struct st_pattern *pattern)
{
    st_buf_reset(&set->probe);
    if (!st_buf_reserve(&set->probe, pattern->size))
        return ST_STR("");
    put_marker(pattern, set->probe.p);
    st_buf_advance(&set->probe, pattern->size);
    return st_buf_str(&set->probe);
}

bool st_is_marker(struct st_redactions *set, struct st_str text)
{
    for (size_t i = 0; i < set->count; i++)
        if (set->patterns[i].size == text.n &&
            st_str_equal(marker_of(set, &set->patterns[i]), text))
            return true;
    return false;
}

bool st_text_has_marker(const struct st_log *log, struct st_str text)
{
    ST_AUTO(st_redactions_release) struct st_redactions set = st_redactions_load(log);
    for (size_t i = 0; text.n > 0 && i < set.count; i++) {
        struct st_str marker = marker_of(&set, &set.patterns[i]);
        if (memmem(text.p, text.n, marker.p, marker.n) != NULL)
            return true;
    }
    return false;
}

static size_t redact_pattern(uint64_t workspace, const struct st_pattern *pattern, char *p,
                             size_t n)
{
    size_t count = 0, start = 0;
    uint64_t sum = 0;
    for (size_t i = 0; i < n; i++) {
        sum = roll(workspace, sum, p[i]);
        if (i + 1 - start < pattern->size)
            continue;
        if (sum >> FILTER_SHIFT == pattern->filter &&
            hash_of(workspace, p + start, pattern->size) == pattern->hash) {
            put_marker(pattern, p + start);
            count++;
            start = i + 1;
            sum = 0;
        } else {
            sum -= (uint8_t)p[start++] * pattern->leaving;
        }
    }
    return count;
}

static size_t redact_patterns(const struct st_redactions *set, char *p, size_t n)
{
    size_t count = 0;
    for (size_t i = 0; i < set->count; i++)
        if (set->patterns[i].size <= n)
            count += redact_pattern(set->workspace, &set->patterns[i], p, n);
    return count;
}

/* A NUL as it is, in a stored text (api/files/versions/stored_text.h), and in JSON. */
static const struct st_str nul_spellings[] = {{"\0", 1},
                                              {"\xef\xb7\x90"
                                               "00",
                                               5},
                                              {"\\u0000", 6}};
#define NUL_SPELLING_COUNT (sizeof nul_spellings / sizeof *nul_spellings)

static bool has_nul(const char *p, size_t n)
{
    for (size_t i = 0; i < NUL_SPELLING_COUNT; i++)
        if (n > 0 && memmem(p, n, nul_spellings[i].p, nul_spellings[i].n) != NULL)
            return true;
    return false;
}

/* The first position from `at` on where no NUL is. */
static size_t skip_nuls(const char *p, size_t n, size_t at)
{
    for (size_t i = 0; i < NUL_SPELLING_COUNT;) {
        struct st_str nul = nul_spellings[i];
        bool is_nul = n - at >= nul.n && p[at] == nul.p[0] && memcmp(p + at, nul.p, nul.n) == 0;
        at += is_nul ? nul.n : 0;
        i = is_nul ? 0 : i + 1;
    }
    return at;
}

/* ASCII in UTF-16 or UTF-32 is the same bytes with NULs between them. The NULs stay where they are, so the marker has
 * that encoding too. */
static size_t redact_between_nuls(struct st_redactions *set, char *p, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf narrow = {.alloc = st_alloc_libc()};
    for (size_t at = skip_nuls(p, n, 0); at < n; at = skip_nuls(p, n, at + 1))
        st_buf_add_char(&narrow, p[at]);
    set->failed |= narrow.failed;

    size_t count = narrow.failed ? 0 : redact_patterns(set, narrow.p, narrow.n);
    for (size_t i = 0, at = 0; count > 0 && i < narrow.n; i++, at++) {
        at = skip_nuls(p, n, at);
        p[at] = narrow.p[i];
    }
    return count;
}

size_t st_redact_bytes(struct st_redactions *set, char *p, size_t n)
{
    size_t count = redact_patterns(set, p, n);
    return set->count > 0 && has_nul(p, n) ? count + redact_between_nuls(set, p, n) : count;
}

void st_redactions_tell(const struct st_redactions *set, const char *kind, struct st_str name,
                        struct st_str detail, size_t count)
{
    if (set->found != NULL && count > 0)
        set->found(set->found_arg, kind, name, detail, count);
}

size_t st_redactions_count(struct st_redactions *set, struct st_str text)
{
    st_buf_reset(&set->probe);
    st_buf_add_str(&set->probe, text);
    set->failed |= set->probe.failed;
    return st_redact_bytes(set, set->probe.p, set->probe.n);
}

/* The digits of a field "re" of a command, which may be torn. */
static size_t redact_base64(struct st_redactions *set, char *p, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf digits = {.alloc = st_alloc_libc()};
    struct st_str rest = {p, n};
    st_buf_reset(&set->probe);
    (void)st_take_base64(&rest, &set->probe);
    size_t count = st_redact_bytes(set, set->probe.p, set->probe.n);
    if (count > 0)
        st_buf_add_base64(&digits, st_buf_str(&set->probe));
    if (digits.n > 0)
        memcpy(p, digits.p, digits.n < n - rest.n ? digits.n : n - rest.n);
    set->failed |= set->probe.failed || digits.failed;
    return count;
}

/* Any text, which may hold commands of the ledger. */
static size_t redact_text(struct st_redactions *set, char *p, size_t n)
{
    static const char key[] = "\"re\":\"";
    size_t count = st_redact_bytes(set, p, n);
    for (char *at = p; (at = memmem(at, (size_t)(p + n - at), key, sizeof key - 1)) != NULL;) {
        at += sizeof key - 1;
        count += redact_base64(set, at, (size_t)(p + n - at));
    }
    return count;
}

/* --- records ---------------------------------------------------------------------------------- */

/* The strings of the decoded record are in the set's own buffers, so they may be changed. */
static size_t redact_field(struct st_redactions *set, struct st_str field, bool allowed)
{
    if (allowed)
        return st_redact_bytes(set, (char *)field.p, field.n);
    set->needed += st_redactions_count(set, field);
    return 0;
}

static bool is_plain_fact(struct st_str entity)
{
    return st_entity_kind(entity) == ST_ENTITY_FACT && st_own_entity(entity) == NULL;
}

/* Whether Strata only shows the value, and does not act on it. */
static bool is_free_text(const struct st_op *op)
{
    struct st_str attribute = op->attribute;
    struct st_str name = st_take_until(&attribute, ' '); /* in a rule, a channel may follow */
    if (op->value_kind == ST_VALUE_LINK)
        return st_entity_kind(op->value) == ST_ENTITY_FACT;
    if (st_task_field_has(name, STRATA_FIELD_ESSENTIAL))
        return is_plain_fact(op->entity);
    return op->kind != ST_OP_VERSION && op->kind != ST_OP_SAVE;
}

static bool is_old_text(const struct st_op *op)
{
    struct st_str attribute = op->attribute;
    return st_entity_kind(op->entity) == ST_ENTITY_DOCUMENT &&
           st_str_equal(st_take_until(&attribute, '.'), ST_STR(ST_DOCUMENT_TEXT));
}

static size_t redact_op(struct st_redactions *set, const struct st_op *op)
{
    bool free_names = is_plain_fact(op->entity);
    if (op->kind == ST_OP_UNKNOWN)
        return redact_text(set, (char *)op->raw.p, op->raw.n);

    const struct st_own_entity *own = st_own_entity(op->entity);
    if (own != NULL && own->redaction == ST_REDACTS_NOTHING)
        return 0;

    if (is_old_text(op)) {
        set->old_texts += st_redactions_count(set, op->value);
        return 0;
    }
    size_t count = redact_field(set, op->value, is_free_text(op));
    return count + redact_field(set, op->entity, free_names) +
           redact_field(set, op->attribute, free_names);
}

static void tell_op(const struct st_redactions *set, const struct st_op *op, size_t count)
{
    struct st_str name = op->entity;
    if (op->kind == ST_OP_UNKNOWN)
        st_redactions_tell(set, "archive", ST_STR("a snapshot"), ST_STR(""), count);
    else if (st_take_text(&name, "file:"))
        st_redactions_tell(set, "tracked", name, ST_STR(""), count);
    else if (st_entity_kind(name) == ST_ENTITY_NUMBERED)
        st_redactions_tell(set, "task", name, op->attribute, count);
    else
        st_redactions_tell(set, "fact", name, op->attribute, count);
}

static bool is_void_save(const struct st_redactions *set, const struct st_record *r,
                         struct st_str path)
{
    uint64_t by_all = st_saves_key(path, 0), by_writer = st_saves_key(path, r->dot.writer.replica);
    for (struct st_str rest = st_buf_str(&set->void_saves); rest.n > 0;) {
        struct st_str word = st_take_until(&rest, ' ');
        struct st_str digits = st_take_until(&word, ':');
        uint64_t key, until_ms;
        bool is_valid = digits.n == 16 && st_parse_hex64(digits.p, &key) &&
                        st_take_decimal(&word, INT64_MAX, &until_ms);
        if (is_valid && (key == by_all || key == by_writer) && r->time.ms <= until_ms)
            return true;
    }
    return false;
}

static bool remove_void_checksum(const struct st_redactions *set, const struct st_record *r)
{
    struct st_str file = ST_STR("");
    for (const struct st_op *op = r->ops; op < r->ops + r->op_count; op++) {
        if (op->kind == ST_OP_EDIT)
            file = op->entity;
        struct st_str digits = st_save_checksum_digits(op);
        if (digits.n > 0 && st_take_text(&file, "file:") && is_void_save(set, r, file)) {
            memset((char *)digits.p, '-', digits.n);
            return true;
        }
    }
    return false;
}

static size_t redact_record(struct st_redactions *set, char *p, size_t n)
{
    struct st_record r;
    st_buf_reset(&set->line);
    st_buf_add(&set->line, p, n);
    enum st_code code = st_record_decode(st_buf_str(&set->line), &set->scratch, &r);
    set->failed |= set->line.failed || code == ST_NO_MEMORY;
    if (code != ST_OK) /* a newer version wrote it */
        return redact_field(set, (struct st_str){p, n}, false);
    size_t count = redact_field(set, r.agent, false);
    for (size_t i = 0; i < r.op_count; i++) {
        size_t markers = redact_op(set, &r.ops[i]);
        tell_op(set, &r.ops[i], markers);
        count += markers;
    }
    bool lost_checksum = remove_void_checksum(set, &r);
    bool is_changed = count > 0 || lost_checksum;
    /* A marker needs no escape, so the line can only get shorter. */
    if (is_changed && st_record_encode_over(&r, &set->result, p, n)) {
        set->checksums_removed += lost_checksum;
        return count;
    }
    set->failed |= set->result.failed;
    set->needed += count;
    return 0;
}

size_t st_redact_lines(struct st_redactions *set, char *p, size_t n)
{
    size_t count = 0;
    for (size_t size; set->count > 0 && n > 0; p += size, n -= size) {
        const char *end = memchr(p, '\n', n);
        size = end != NULL ? (size_t)(end + 1 - p) : n;
        count += st_line_is_sealed((struct st_str){p, size}) ? redact_record(set, p, size)
                                                             : redact_text(set, p, size);
    }
    return count;
}
