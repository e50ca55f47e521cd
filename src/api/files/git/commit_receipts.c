/* commit_receipts.c - see commit_receipts.h. */
#include "api/files/git/commit_receipts.h"

#include "api/files/git/change_copies.h"
#include "api/files/recording/gate.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdio.h>

/* The keys of so many changes fit one value with room to spare. */
#define MEMBER_CHANGES_MAX 64

struct receipt_word {
    char text[32];
};

static struct receipt_word set_of(const struct st_new_change *c)
{
    struct receipt_word word;
    snprintf(word.text, sizeof word.text, "changes %016" PRIx64, c->is.commit_key);
    return word;
}

static struct receipt_word word_of(uint64_t key)
{
    struct receipt_word word;
    snprintf(word.text, sizeof word.text, "%016" PRIx64, key);
    return word;
}

static uint64_t start_key(const struct st_commit_change *c)
{
    return st_checksum(c->path.p, c->path.n) ^ st_checksum(c->from.p, c->from.n);
}

static struct receipt_word branch_set_of(const struct st_commit_change *c)
{
    struct receipt_word word;
    snprintf(word.text, sizeof word.text, "branch %016" PRIx64, start_key(c));
    return word;
}

bool st_change_starts_like_branch(strata *s, const struct st_commit_change *c)
{
    struct st_attribute set = {0};
    if (st_lib_begin(s) != STRATA_OK)
        return false;
    (void)st_attribute_read(st_index_kv(s->index), ST_STR(ST_LAYOUT_ENTITY),
                            st_str_of(branch_set_of(c).text), &s->read, &set);
    st_lib_end(s);
    return set.count > 0;
}

static bool has_key(const struct st_map *keys, uint64_t key)
{
    return st_map_get(keys, 0, st_str_of(word_of(key).text)) != 0;
}

/* The number of changes from `first` on that are of the same commit, but at most `max`. */
static size_t count_of_commit(const struct st_git_activity *a, size_t first, size_t max)
{
    size_t count = 1;
    while (first + count < a->change_count && count < max &&
           a->changes[first + count].is.commit_key == a->changes[first].is.commit_key)
        count++;
    return count;
}

static enum st_code read_commit(struct st_git_activity *a, struct st_new_change *changes,
                                size_t count)
{
    strata *s = a->s;
    struct st_attribute set = {0};
    enum st_code code = st_attribute_read(st_index_kv(s->index), ST_STR(ST_LAYOUT_ENTITY),
                                          st_str_of(set_of(changes).text), &s->read, &set);
    struct st_map keys = {0};
    for (size_t i = 0; code == ST_OK && i < set.count; i++)
        for (struct st_str rest = set.items[i].value; rest.n > 0;)
            *st_map_at(&keys, 0, st_take_until(&rest, ' ')) = 1;

    for (struct st_new_change *c = changes; c < changes + count; c++) {
        c->has_known_commit = set.count > 0;
        if (!c->has_known_commit || c->state != ST_CHANGE_OPEN)
            continue;
        if (has_key(&keys, c->is.key) || has_key(&keys, st_change_patch_key(a, &c->is)))
            c->state = ST_CHANGE_COVERED;
        else
            c->is_amended = has_key(&keys, start_key(&c->is));
    }
    return st_map_release(&keys) ? code : ST_NO_MEMORY;
}

int st_commit_receipts_read(struct st_git_activity *a)
{
    if (!a->has_receipts)
        st_changes_rekey_repeats(a);

    int code = st_lib_begin(a->s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = ST_OK;
    for (size_t i = 0, count; got == ST_OK && i < a->change_count; i += count) {
        count = count_of_commit(a, i, SIZE_MAX);
        got = read_commit(a, a->changes + i, count);
    }
    a->has_receipts = got == ST_OK;
    return st_lib_end_with(a->s, got);
}

bool st_layout_member_add(struct st_file_ops *ops, const char *set, struct st_str value)
{
    struct st_op op = {.kind = ST_OP_ADD,
                       .entity = ST_STR(ST_LAYOUT_ENTITY),
                       .attribute = st_str_of(set),
                       .value = value};
    return st_file_ops_add(ops, ST_STR(""), &op, NULL, 0);
}

/* A commit that a rebase or an amendment has replaced is on no branch at all. */
static bool is_on_other_branch(const struct st_git_activity *a, const struct st_new_change *c)
{
    bool has_left_usual_branch = a->is_on_other_branch;
    for (size_t i = 0; i < a->move_count; i++)
        has_left_usual_branch |= a->moves[i].is_switch;
    return has_left_usual_branch && !c->is_on_usual_branch;
}

/* False: out of memory. */
static bool collect_member(struct st_git_activity *a, struct st_new_change *changes, size_t count,
                           struct st_file_ops *ops)
{
    ST_AUTO(st_buf_release) struct st_buf keys = st_buf_new();
    for (struct st_new_change *c = changes; c < changes + count; c++) {
        if (!c->needs_receipt || c->state != ST_CHANGE_COVERED)
            continue;
        st_buf_printf(&keys, "%s %s ", word_of(c->is.key).text,
                      word_of(st_change_patch_key(a, &c->is)).text);

        /* A script can give commits of two clones one author, second and subject. That is no amendment. */
        if (c->made_by == NULL)
            st_buf_printf(&keys, "%s ", word_of(start_key(&c->is)).text);
        if (is_on_other_branch(a, c))
            keys.failed |= !st_layout_member_add(ops, branch_set_of(&c->is).text, ST_STR("1"));
    }
    return !keys.failed &&
           (keys.n == 0 || st_layout_member_add(ops, set_of(changes).text, st_buf_str(&keys)));
}

int st_commit_receipts_write(struct st_git_activity *a)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    for (size_t i = 0, count; i < a->change_count; i += count) {
        count = count_of_commit(a, i, MEMBER_CHANGES_MAX);
        if (!collect_member(a, a->changes + i, count, &ops))
            return st_lib_no_memory(a->s);
    }
    if (ops.count == 0)
        return STRATA_OK;

    /* The gate takes the operations of a file, and any of the changed ones will do. */
    const struct st_new_change *first = a->changes;
    while (!first->needs_receipt)
        first++;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(a->s, first->is.path.p);
    return st_tracked_append(&t, &ops);
}
