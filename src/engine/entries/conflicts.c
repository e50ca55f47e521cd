/* conflicts.c - the list of open conflicts, and what a merge does to it. See conflicts.h. */
#include "engine/entries/conflicts.h"

#include "engine/merge/json_parts.h"
#include "engine/merge/json_scan.h"

#include <stdlib.h>

void st_conflicts_release(struct st_conflicts *all)
{
    free(all->list);
    st_arena_reset(&all->arena);
}

struct st_str st_conflicts_copy(struct st_conflicts *all, struct st_str text)
{
    const char *copy = st_arena_text(&all->arena, text);
    all->failed = all->failed || copy == NULL;
    return copy != NULL ? (struct st_str){copy, text.n} : ST_STR("");
}

struct st_conflict *st_conflicts_append(struct st_conflicts *all, const struct st_conflict *c)
{
    struct st_conflict *copy = st_arena_take(&all->arena, sizeof *copy);
    if (copy == NULL ||
        !st_grow(&all->list, &all->cap, all->count + 1, sizeof(struct st_conflict *))) {
        all->failed = true;
        return NULL;
    }
    *copy = *c;
    all->list[all->count++] = copy;
    return copy;
}

/* --- one conflict ----------------------------------------------------------------------------- */

static bool are_same(const struct st_conflict *c, const struct st_version *a,
                     const struct st_version *b)
{
    if (c->kind == ST_CONFLICT_JSON)
        return st_json_same(a->answer, b->answer);
    return st_str_equal(a->answer, b->answer) && st_str_equal(a->place, b->place);
}

/* Versions stay in the order of their saves, so that all replicas store the same. */
void st_conflict_add_version(struct st_conflict *c, struct st_version version)
{
    for (size_t i = 0; i < c->version_count; i++) {
        struct st_version *same = &c->versions[i];
        if (!are_same(c, same, &version))
            continue;

        bool is_displaced = same->is_displaced || version.is_kept != same->is_kept;
        if (version.is_kept && !same->is_kept)
            *same = version;
        same->is_displaced = is_displaced;
        return;
    }
    if (c->version_count == ST_VERSIONS_MAX)
        return;

    size_t at = c->version_count++;
    for (; at > 0 && c->versions[at - 1].author.time_ms > version.author.time_ms; at--)
        c->versions[at] = c->versions[at - 1];
    c->versions[at] = version;
}

size_t st_conflict_shown_count(const struct st_conflict *c)
{
    size_t count = 0;
    for (size_t i = 0; i < c->version_count; i++)
        count += c->versions[i].is_kept;
    return count;
}

const struct st_version *st_conflict_kept(const struct st_conflict *c)
{
    for (size_t i = 0; i < c->version_count; i++)
        if (c->versions[i].is_kept)
            return &c->versions[i];
    return NULL;
}

const struct st_version *st_conflict_find_answer(const struct st_conflict *c, struct st_str answer)
{
    for (size_t i = 0; i < c->version_count; i++) {
        const struct st_version *v = &c->versions[i];
        bool is_same = c->kind == ST_CONFLICT_JSON ? st_json_same(v->answer, answer)
                                                   : st_str_equal(v->answer, answer);
        if (v->checksum != 0 ? v->checksum == st_hash_text(answer) : is_same)
            return v;
    }
    return NULL;
}

void st_conflict_locate(struct st_conflict *c, struct st_str text)
{
    for (size_t i = 0; c->kind == ST_CONFLICT_LINES && i < c->version_count; i++)
        c->versions[i].spot = st_spot_find(text, c->versions[i].shown, c->versions[i].before);
}

/* The first byte that changes with the member's value. */
static size_t position_of_member(struct st_str text, struct st_str pointer)
{
    ST_AUTO(st_buf_release) struct st_buf changed = st_buf_new();
    if (st_json_lax_valid(text))
        st_json_set(text, pointer, ST_STR("\"\\u0000\""), &changed);

    size_t size = 0;
    while (size < text.n && size < changed.n && text.p[size] == changed.p[size])
        size++;
    return size;
}

size_t st_conflict_position(struct st_conflict *c, struct st_str text)
{
    if (text.n == 0)
        return 0;
    if (c->kind == ST_CONFLICT_JSON)
        return position_of_member(text, c->pointer);

    st_conflict_locate(c, text);
    const struct st_version *kept = st_conflict_kept(c);
    struct st_spot spot = kept != NULL ? kept->spot : (struct st_spot){0};
    if (spot.end == 0)
        (void)st_spot_behind(text, c->versions[0].before, &spot);
    return spot.start;
}

void st_conflict_find_context(struct st_conflicts *all, struct st_conflict *c, struct st_str text)
{
    st_conflict_locate(c, text);
    const struct st_version *kept = st_conflict_kept(c);
    if (kept == NULL || kept->spot.end == 0 || !st_format_nests_lines(all->format))
        return;

    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(all->format, text);
    const struct st_node *node = tree.is_valid ? tree.root : NULL;
    while (node != NULL && (node->parent == NULL || node->head.p < text.p + kept->spot.start))
        node = st_node_following(node);

    ST_AUTO(st_buf_release) struct st_buf heads = st_buf_new();
    if (node != NULL)
        st_node_add_context(node, &heads);
    c->context = st_conflicts_copy(all, st_buf_str(&heads));
    all->failed = all->failed || tree.failed || heads.failed;
}

bool st_conflict_is_about_value(const struct st_conflicts *all, const struct st_conflict *c)
{
    bool is_row = all->format == ST_FORMAT_JSON_LINES || all->format == ST_FORMAT_CSV;
    if (c->kind == ST_CONFLICT_FILE || is_row)
        return false;

    for (size_t i = 0; i < c->version_count; i++) {
        struct st_str answer = c->versions[i].answer;
        bool is_container = st_text_starts(answer, "{") || st_text_starts(answer, "[");
        if (c->kind == ST_CONFLICT_JSON ? is_container : st_line_count(answer) > 1)
            return false;
    }
    return true;
}

bool st_conflict_rebase(struct st_conflicts *all, const struct st_conflict *c, struct st_str old,
                        struct st_str new, struct st_str *version)
{
    /* A change to one of two new entries is not meant for the other. */
    bool is_collection =
        c->kind == ST_CONFLICT_JSON && (c->pointer.n == 0 || st_text_starts(old, "["));
    if ((c->is_of_new_entries && !is_collection) || version->n == 0 || new.n == 0)
        return c->is_of_new_entries || st_str_equal(old, new);

    struct st_merge_input input = {.format = all->format,
                                   .unit = all->unit,
                                   .texts = {old, new, *version},
                                   .are_records_whole = c->is_of_new_entries,
                                   .rules = all->rules};
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    all->failed = all->failed || merged.failed;
    *version = st_conflicts_copy(all, c->kind == ST_CONFLICT_JSON ? st_json_trim(merged.text)
                                                                  : merged.text);
    return merged.conflict_count == 0 || c->is_of_new_entries;
}

/* --- a new conflict takes over the open ones about its entry ---------------------------------- */

bool st_conflict_is_same_entry(const struct st_conflict *a, const struct st_conflict *b)
{
    if (a->kind != b->kind)
        return false;
    return a->kind == ST_CONFLICT_JSON ? st_str_equal(a->pointer, b->pointer) : a->name == b->name;
}

/* The version of a conflict that has some of these lines; NULL: none. */
static struct st_version *version_at(struct st_conflict *c, struct st_spot spot)
{
    for (size_t i = 0; i < c->version_count; i++)
        if (st_spots_overlap(c->versions[i].spot, spot))
            return &c->versions[i];
    return NULL;
}

static bool share_lines(struct st_conflict *new, const struct st_conflict *old)
{
    /* An outdated conflict counts only if it is about the same entry. It may have inherited its name, so
     * the first line of its original tells. */
    struct st_str was = old->original, is = new->original;
    if (old->is_outdated && !st_str_equal(st_take_until(&was, '\n'), st_take_until(&is, '\n')))
        return false;

    for (size_t i = 0; i < old->version_count; i++)
        if (version_at(new, old->versions[i].spot) != NULL)
            return true;
    return false;
}

/* If a side is itself a merge, its version may be no more than the older conflict's. Those know their
 * authors, so they stand for it. */
static void drop_covered(struct st_conflict *new, const struct st_conflict *old)
{
    size_t count = 0;
    for (size_t i = 0; i < new->version_count; i++) {
        const struct st_version *v = &new->versions[i];
        size_t line_count = 0;
        for (size_t k = 0; k < old->version_count; k++)
            if (st_spots_overlap(v->spot, old->versions[k].spot))
                line_count += st_line_count(old->versions[k].shown);

        size_t entry_count = 0;
        for (struct st_str rest = v->shown, line; st_line_next(&rest, &line);)
            entry_count += line.n > 0 && !st_is_separator(line);
        if (line_count == 0 || line_count < entry_count)
            new->versions[count++] = *v;
    }
    new->version_count = count;
}

/* Code and binary content are one value. Any other whole text has entries that exist nowhere else, so a
 * later text does not replace it. */
static bool is_about_rigid_file(const struct st_conflicts *all, const struct st_conflict *c)
{
    return c->kind == ST_CONFLICT_FILE && all->unit != ST_MERGE_ENTRIES;
}

static bool has_newer_version(const struct st_conflict *c, struct st_author author)
{
    for (size_t i = 0; author.replica != 0 && i < c->version_count; i++) {
        struct st_author other = c->versions[i].author;
        if (other.replica == author.replica && other.time_ms > author.time_ms)
            return true;
    }
    return false;
}

/* Whoever sets a value overrules the hidden ones. But a side that still has the value `was` has not done that. */
static bool is_value_overruled(struct st_conflict *new, const struct st_version *was,
                               struct st_author author)
{
    const struct st_version *unchanged =
        was != NULL ? st_conflict_find_answer(new, was->answer) : NULL;
    if (unchanged == NULL)
        return true;
    return unchanged->author.replica != author.replica && has_newer_version(new, author);
}

/* A version that the file lacks is lost with its conflict. So it stays on offer, unless the new conflict
 * has its replica's newer version of the same thing. */
static void carry_hidden(struct st_conflicts *all, struct st_conflict *new,
                         const struct st_conflict *old, struct st_version version)
{
    const struct st_version *was = st_conflict_kept(old), *is = st_conflict_kept(new);
    bool is_same_merge = old->origin == ST_ORIGIN_MERGE;
    if (version.is_concurrent)
        return;

    if (!is_same_merge && st_conflict_is_about_value(all, old)) {
        if (!is_value_overruled(new, was, version.author))
            st_conflict_add_version(new, version);
        return;
    }

    bool are_whole = was != NULL && is != NULL && was->checksum == 0 && version.checksum == 0;
    bool has_own_work = !is_about_rigid_file(all, old);
    if (are_whole && new->kind == ST_CONFLICT_JSON)
        has_own_work = st_conflict_rebase(all, old, was->answer, is->answer, &version.answer);
    if (has_own_work || is_same_merge || !has_newer_version(new, version.author)) {
        st_conflict_add_version(new, version);
        new->is_of_new_entries = new->is_of_new_entries || old->is_of_new_entries;
    }
}

static void take_over(struct st_conflicts *all, struct st_conflict *new, struct st_conflict *old)
{
    bool are_side_by_side = st_conflict_shown_count(new) > 1 || st_conflict_shown_count(old) > 1;
    if (are_side_by_side && !old->is_outdated)
        drop_covered(new, old);

    for (size_t i = 0; i < old->version_count; i++) {
        struct st_version v = old->versions[i];
        bool is_in_file = v.spot.end > v.spot.start && version_at(new, v.spot) == NULL;
        if (!v.is_kept)
            carry_hidden(all, new, old, v);
        else if (is_in_file && !v.is_concurrent)
            st_conflict_add_version(new, v);
    }
    old->is_closed = true;
}

static struct st_conflict conflict_of(struct st_conflicts *all,
                                      const struct st_merge_conflict *found,
                                      const struct st_author authors[ST_TEXT_COUNT])
{
    struct st_conflict c = {.kind = found->kind,
                            .name = found->name,
                            .pointer = st_conflicts_copy(all, found->pointer),
                            .original = st_conflicts_copy(all, found->original),
                            .context = st_conflicts_copy(all, found->context),
                            .is_of_new_entries = found->is_of_new_entries,
                            .is_changed = true};
    for (size_t i = 0; i < found->version_count; i++) {
        const struct st_merge_version *given = &found->versions[i];
        struct st_version v = {.author = authors[given->side],
                               .answer = st_conflicts_copy(all, given->answer),
                               .place = st_conflicts_copy(all, given->place),
                               .before = st_conflicts_copy(all, given->before),
                               .is_kept = i == found->kept || given->shown.n > 0};
        v.author.agent = st_conflicts_copy(all, v.author.agent);
        if (found->kind == ST_CONFLICT_LINES)
            v.shown = st_conflicts_copy(all, given->shown);
        st_conflict_add_version(&c, v);
    }
    return c;
}

/* Entries that repeat have one name. */
static void make_name_unique(const struct st_conflicts *all, size_t first, struct st_conflict *c)
{
    for (size_t i = first; i < all->count; i++)
        if (all->list[i]->name == c->name)
            c->name = st_hash_both(c->name, 1);
}

void st_conflicts_add(struct st_conflicts *all, size_t old_count, struct st_str text,
                      const struct st_merge_conflict *found,
                      const struct st_author authors[ST_TEXT_COUNT])
{
    bool is_first = all->count == old_count;
    for (size_t k = 0; is_first && k < old_count; k++)
        st_conflict_locate(all->list[k], text);

    struct st_conflict c = conflict_of(all, found, authors);
    make_name_unique(all, old_count, &c);
    st_conflict_locate(&c, text);

    const struct st_conflict *continued = NULL;
    for (size_t k = 0; k < old_count; k++) {
        struct st_conflict *old = all->list[k];
        bool is_open = !old->is_closed && !old->is_outcome;
        bool is_same_entry = st_conflict_is_same_entry(&c, old);
        bool is_same_file = is_about_rigid_file(all, &c) && is_about_rigid_file(all, old);
        if (!is_open || !(is_same_entry || is_same_file || share_lines(&c, old)))
            continue;

        take_over(all, &c, old);
        if (is_same_entry || (continued == NULL && old->origin != ST_ORIGIN_CRDT))
            continued = old;
    }

    /* The id follows from the name, and an operator may have noted it. */
    if (continued != NULL)
        c.name = continued->name;
    if (c.version_count > 1)
        (void)st_conflicts_append(all, &c);
}

/* --- after a merge ---------------------------------------------------------------------------- */

static bool has_hidden_work(const struct st_conflicts *all, const struct st_conflict *c)
{
    for (size_t i = 0; i < c->version_count; i++) {
        const struct st_version *v = &c->versions[i];
        if (!v->is_kept && !v->is_concurrent && v->answer.n > 0)
            return !st_conflict_is_about_value(all, c);
    }
    return false;
}

bool st_conflict_has_answer(const struct st_conflict *c, struct st_str text)
{
    for (size_t i = 0; i < c->version_count; i++)
        if (st_spot_find(text, c->versions[i].answer, c->versions[i].before).end > 0)
            return true;
    return false;
}

/* Whether two versions still stand side by side. */
static bool has_several_in(struct st_conflict *c, struct st_str text)
{
    size_t count = 0;
    st_conflict_locate(c, text);
    for (size_t i = 0; i < c->version_count; i++)
        count +=
            c->versions[i].spot.end > 0 && version_at(c, c->versions[i].spot) == &c->versions[i];
    return count > 1;
}

static void prune_lines(const struct st_conflicts *all, struct st_conflict *c, struct st_str text)
{
    struct st_conflict left = *c;
    st_conflict_locate(c, text);
    left.version_count = 0;
    for (size_t i = 0; i < c->version_count; i++)
        if (!c->versions[i].is_kept || c->versions[i].spot.end > 0)
            left.versions[left.version_count++] = c->versions[i];

    size_t shown_count = st_conflict_shown_count(&left);
    if (left.version_count == c->version_count || (shown_count == 0 && has_hidden_work(all, c)))
        return;
    *c = left;
    c->is_changed = true;
    c->is_closed = c->version_count < 2 || shown_count == 0;
}

/* Two sides may carry one conflict with different versions in the file. The merged text decides. */
static void hide_displaced(struct st_conflicts *all, struct st_conflict *c, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_conflict_locate(c, text);
    if (c->kind == ST_CONFLICT_JSON) {
        st_json_get(text, c->pointer, &value);
        all->failed = all->failed || value.failed;
        text = st_buf_str(&value);
    }

    for (struct st_version *v = c->versions; v < c->versions + c->version_count; v++) {
        if (!v->is_displaced || st_conflict_shown_count(c) < 2)
            continue;

        v->is_kept = v->spot.end > 0 || v == st_conflict_find_answer(c, text);
        if (!v->is_kept)
            v->shown = ST_STR("");
    }
}

/* An older release gives a conflict another name, so two sides may carry it under two names. */
static bool is_copy_of(const struct st_conflict *c, const struct st_conflict *other)
{
    bool is_copy = !other->is_closed && c->version_count == other->version_count;
    for (size_t i = 0; is_copy && i < c->version_count; i++) {
        const struct st_version *same = st_conflict_find_answer(other, c->versions[i].answer);
        is_copy = same != NULL && st_spots_overlap(same->spot, c->versions[i].spot);
    }
    return is_copy;
}

void st_conflicts_prune(struct st_conflicts *all, struct st_str text)
{
    for (size_t i = 0; i < all->count; i++) {
        struct st_conflict *c = all->list[i];
        if (c->is_closed)
            continue;
        if (st_conflict_shown_count(c) > 1)
            hide_displaced(all, c, text);

        if (c->is_outcome)
            c->is_closed = st_conflict_has_answer(c, text);
        else if (c->is_outdated && (c->origin == ST_ORIGIN_CRDT || !has_several_in(c, text)))
            c->is_closed = !has_hidden_work(all, c);
        else if (c->kind == ST_CONFLICT_LINES && !c->is_in_crdt)
            prune_lines(all, c, text);

        for (size_t k = 0; c->origin != ST_ORIGIN_MERGE && !c->is_closed && k < i; k++)
            c->is_closed = is_copy_of(c, all->list[k]);
    }
}
