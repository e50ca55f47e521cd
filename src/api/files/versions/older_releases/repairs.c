/* repairs.c - merges that are recorded: by an older release, or for one. See repairs.h. */
#include "api/files/versions/older_releases/repairs.h"

#include "api/files/versions/older_releases/derived_parents.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/entries/entry_order.h"

/* --- reading ---------------------------------------------------------------------------------- */

bool st_older_wrote_edit(const struct st_tracked *t, uint64_t edit)
{
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, edit);
    return !st_saves_get(&h, 0)->has_header;
}

/* The latest repairs that have seen all heads; NULL: none. */
struct repairs {
    const struct st_save *by_older, *by_this_release;
    const struct st_save *join; /* see st_older_save_is_join() */
};

static struct repairs find_repairs(struct st_saves *h, struct st_save_set set,
                                   struct st_save_list heads)
{
    struct st_save_set merged = ST_NO_SAVES;
    for (size_t i = 0; i < heads.count; i++)
        merged = st_saves_union(h, merged, st_saves_ancestry(h, heads.list[i]->age));

    struct repairs found = {0};
    struct st_save_list later = st_saves_beyond(h, set, merged);
    for (size_t i = 0; i < later.count; i++) {
        const struct st_save *save = later.list[i];
        bool has_seen_all = save->is_repair;
        for (size_t k = 0; has_seen_all && k < heads.count; k++)
            has_seen_all = st_set_has(st_saves_ancestry(h, save->age), heads.list[k]->age);

        if (!save->is_repair)
            found.join = save;
        else if (has_seen_all && save->has_header)
            found.by_this_release = save;
        else if (has_seen_all)
            found.by_older = save;
    }
    return found;
}

/* Two merges that cross can remove each other's lines. 0.7.0 and 0.8.0 then repair again, but 0.6.0 does not. */
bool st_older_merge_is_recorded(struct st_saves *h, struct st_save_list heads)
{
    struct repairs found = find_repairs(h, ST_ALL_SAVES, heads);
    if (found.by_this_release == NULL)
        return false;
    return found.join == NULL ||
           st_set_has(st_saves_ancestry(h, found.by_this_release->age), found.join->age);
}

static bool is_broken_data(struct st_saves *h, struct st_str text)
{
    enum st_format format = st_format_of(st_name_for_rules(h->t->entity, ST_RULES_FIRST));
    if (format != ST_FORMAT_JSON && format != ST_FORMAT_YAML)
        return false;

    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(format, text);
    st_saves_check(h, tree.failed ? ST_NO_MEMORY : ST_OK);
    return !tree.is_valid || tree.has_duplicates;
}

/* A guess differs between replicas. So it must not overrule a repair, nor a merge from before the archive. */
bool st_older_lines_stand(struct st_saves *h, struct st_save_set set, struct st_save_list heads)
{
    size_t guessed_count = 0;
    for (size_t i = 0; i < heads.count; i++) {
        if (heads.list[i]->count == 0) /* the text of a save by 0.1.0 is not known at all */
            return true;
        guessed_count += st_older_save_is_guessed(heads.list[i]);
    }
    if (guessed_count == 0)
        return false;

    struct repairs found = find_repairs(h, set, heads);
    bool is_repaired = found.by_older != NULL || found.by_this_release != NULL;
    bool was_merged = is_repaired || guessed_count == heads.count;
    return was_merged && !is_broken_data(h, st_saves_lines(h, set));
}

/* Those releases record no repair just to reorder entries, unless a conflict needs each side in its order. */
static bool differs_only_in_order(const struct st_older_merge *ours, struct st_str text)
{
    const struct st_merge_sides *sides = ours->sides;
    enum st_format format = st_format_of(st_name_for_rules(sides->path, sides->rules));
    if (!st_sides_are_prose(sides) || !st_differ_only_in_order(format, text, ours->text))
        return false;

    for (size_t i = 0; sides->have_conflict && i < sides->count; i++)
        if (!st_has_lines_in_order(text, sides->list[i].text))
            return false;
    return true;
}

static bool is_as_good(struct st_saves *h, const struct st_older_merge *ours, struct st_str text)
{
    if (st_str_equal(text, ours->text) || differs_only_in_order(ours, text))
        return true;

    ours->sides->list[ours->sides->count - 1].proposal = text;
    struct st_buf accepted = st_sides_merge(ours->sides, NULL);
    return st_str_equal(st_saves_keep(h, &accepted), text);
}

static void offer_our_text(const struct st_older_merge *ours, struct st_str repaired,
                           struct st_conflicts *conflicts)
{
    struct st_author latest = ours->sides->list[ours->sides->count - 1].author;
    struct st_version overruled = {.author = {ST_STR(""), latest.replica, latest.time_ms},
                                   .answer = st_conflicts_copy(conflicts, ours->text)};
    struct st_version shown = {.author = {ST_STR(ST_REPAIR_AGENT), latest.replica, latest.time_ms},
                               .answer = st_conflicts_copy(conflicts, repaired),
                               .is_kept = true};

    struct st_conflict c = {.kind = ST_CONFLICT_FILE, .name = st_hash_text(ours->text)};
    st_conflict_add_version(&c, overruled);
    st_conflict_add_version(&c, shown);
    (void)st_conflicts_append(conflicts, &c);
}

struct st_str st_older_merge_text(struct st_saves *h, const struct st_older_merge *ours,
                                  struct st_conflicts *conflicts)
{
    struct repairs found = find_repairs(h, ours->set, ours->heads);
    const struct st_save *repair = found.by_older != NULL ? found.by_older : found.by_this_release;
    if (repair == NULL && !st_saves_have_older(ours->heads))
        return ours->text;
    if (repair == NULL) {
        struct st_str lines = st_saves_lines(h, ours->set);
        return differs_only_in_order(ours, lines) ? lines : ours->text;
    }

    struct st_str repaired = st_saves_lines(h, st_saves_ancestry(h, repair->age));
    if (is_broken_data(h, repaired) && !is_broken_data(h, ours->text))
        return ours->text;

    /* An upgrade must not reopen what the older releases have merged among themselves. */
    bool concerns_us = found.by_this_release != NULL;
    for (size_t i = 0; i < ours->heads.count; i++)
        concerns_us |= ours->heads.list[i]->has_header;
    if (conflicts != NULL && concerns_us && !is_as_good(h, ours, repaired))
        offer_our_text(ours, repaired, conflicts);
    return repaired;
}

/* --- their conflicts -------------------------------------------------------------------------- */

/* Returns the heads that lack an author's save, as bits. 0: all have it, or it is not known. */
static uint64_t heads_without(struct st_saves *h, struct st_save_list heads,
                              struct st_author author)
{
    uint64_t lacking = 0;
    for (size_t k = 0; k < heads.count; k++) {
        struct st_save_set ancestry = st_saves_ancestry(h, heads.list[k]->age);
        for (size_t age = 0; age < ancestry.end && st_saves_reach(h, age); age++) {
            const struct st_save *save = st_saves_get(h, age);
            bool is_by_replica = author.replica == 0 || author.replica == save->dot.writer.replica;
            if (!st_set_has(ancestry, age) && save->time.ms == author.time_ms && is_by_replica)
                lacking |= UINT64_C(1) << (k % 64);
        }
    }
    return lacking;
}

/* The CRDT lists equal versions once. So if all are by one author, another head has one of them too. */
static bool hides_an_author(const struct st_conflict *c, const uint64_t *lacking)
{
    struct st_author first = c->versions[0].author;
    for (size_t i = 0; i < c->version_count; i++) {
        struct st_author author = c->versions[i].author;
        bool is_same = author.replica == first.replica && st_str_equal(author.agent, first.agent);
        if (!is_same || lacking[i] == 0)
            return false;
    }
    return c->origin == ST_ORIGIN_CRDT;
}

/* If no head has seen all versions of a conflict, it stems from the saves that are being merged. */
void st_older_conflicts_mark_outdated(struct st_saves *h, struct st_save_list heads,
                                      struct st_conflicts *conflicts)
{
    uint64_t all_heads = heads.count < 64 ? (UINT64_C(1) << heads.count) - 1 : UINT64_MAX;
    for (size_t k = 0; k < conflicts->count; k++) {
        struct st_conflict *c = conflicts->list[k];
        if (c->origin == ST_ORIGIN_ITEM)
            continue;

        uint64_t lacking[ST_VERSIONS_MAX], lacking_any = 0;
        for (size_t i = 0; i < c->version_count; i++) {
            lacking[i] = heads_without(h, heads, c->versions[i].author);
            lacking_any |= lacking[i];
        }

        c->is_outdated = lacking_any == all_heads || hides_an_author(c, lacking);
        for (size_t i = 0; c->is_outdated && i < c->version_count; i++)
            c->versions[i].is_concurrent = lacking[i] != 0;
    }
}
