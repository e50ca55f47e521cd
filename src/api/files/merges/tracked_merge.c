/* tracked_merge.c - merges the concurrent saves that have arrived. See tracked_merge.h. */
#include "api/files/merges/tracked_merge.h"

#include "api/files/merges/tracked_repair.h"
#include "api/files/merges/tracked_sides.h"
#include "base/os/trace.h"
#include "engine/entries/entry_order.h"
#include "engine/merge/json_scan.h"

/* The base of a merge may itself be a merge that no replica has recorded. Below this depth, its lines
 * are taken as they are. A wrong base gives a needless conflict. */
#define BASE_DEPTH_MAX 4
/* A replica repairs the same saves so often by its own rules: once when it has them, and once more
 * against a repair that crossed its own. After that the latest repair stands, so that repairs end. */
#define OWN_REPAIRS_MAX 2
/* Saves can arrive while a repair is written. They are merged at once, so many times. */
#define ROUNDS_MAX 3

/* --- repairs that replicas have recorded ------------------------------------------------------ */

/* Whether a repair had seen these heads, and no further author's save. */
static bool repairs(struct st_saves *h, size_t index, const struct st_heads *heads)
{
    const bool *version = st_saves_version(h, index);
    for (size_t k = 0; k < heads->count; k++)
        if (!version[heads->list[k]])
            return false;
    for (size_t i = 0; i < index; i++)
        if (version[i] && !heads->seen[i] && !st_saves_get(h, i)->is_repair)
            return false;
    return true;
}

bool st_tracked_is_repair(struct st_tracked *t, uint64_t edit)
{
    if (st_lib_begin(t->s) != STRATA_OK)
        return false;

    ST_AUTO(st_saves_release) struct st_saves h = {.t = t, .is_json = st_tracked_is_json(t)};
    st_saves_read(&h, true);
    size_t index = h.count;
    while (index > 0 && h.list[index - 1].edits >= edit)
        index--;
    bool is_repair = index < h.count && st_saves_get(&h, index)->is_repair;
    st_lib_end(t->s);
    return is_repair;
}

static size_t count_archived(const struct st_saves *h, const struct st_heads *heads)
{
    size_t count = 0;
    for (size_t k = 0; k < heads->count; k++)
        count += st_save_is_archived(&h->list[heads->list[k]]);
    return count;
}

static bool has_duplicate_keys(struct st_saves *h, struct st_str json)
{
    ST_AUTO(st_entries_release) struct st_entries tree = st_entries_read(ST_FORMAT_JSON, json);
    st_saves_check(h, tree.failed ? ST_NO_MEMORY : ST_OK);
    return tree.has_duplicates;
}

struct recorded {
    const struct st_save *latest; /* NULL: there is none */
    size_t own_count;
};

static struct recorded find_recorded(struct st_saves *h, const struct st_heads *heads)
{
    ST_AUTO(st_vector_release) struct st_vector moved_on = {.alloc = st_alloc_libc()};
    struct recorded found = {0};
    size_t first = h->count;
    while (first > 0 && !heads->seen[first - 1])
        first--;

    for (size_t i = first; i < h->count; i++) {
        struct st_writer writer = h->list[i].entry.writer;
        if (st_vector_get(&moved_on, writer) > 0)
            continue;
        const struct st_save *save = st_saves_get(h, i);
        if (!save->is_repair)
            st_saves_check(h, st_vector_raise(&moved_on, writer, 1) ? ST_OK : ST_NO_MEMORY);
        if (!save->is_repair || save->is_join || !repairs(h, i, heads))
            continue;

        found.own_count += writer.replica == st_log_writer(&h->t->s->log).replica;
        if (found.latest == NULL || st_save_is_later(save, found.latest))
            found.latest = save;
    }

    if (found.latest == NULL || !h->is_json)
        return found;

    /* A guessed version may have the lines of two repairs. */
    struct st_str text = st_saves_text(h, found.latest->version);
    bool is_guessed = count_archived(h, heads) > 0;
    bool is_broken = !st_json_valid(text) || (is_guessed && has_duplicate_keys(h, text));
    return is_broken ? (struct recorded){0} : found;
}

/* An archived save counts as having seen all earlier ones. So it may hide a concurrent one. */
static bool may_be_concurrent(const struct st_saves *h, const struct st_heads *heads)
{
    return heads->count > 1 || (heads->count == 1 && st_save_is_archived(&h->list[heads->list[0]]));
}

/* --- the sides of a version ------------------------------------------------------------------- */

static struct st_merge_sides sides_of(struct st_saves *h, const struct st_heads *heads,
                                      unsigned depth);

/* Replicas that track equal files each find that first text. If the common saves have it too, and the finder
 * got some of them only afterwards, then they are the later base. */
static bool is_overtaken(struct st_saves *h, const bool *found, const bool *common,
                         struct st_str text)
{
    bool lacks_common_save = false;
    for (size_t i = 0; i < h->count; i++)
        lacks_common_save |= common[i] && !found[i];
    return lacks_common_save && st_saves_had(h, common, st_saves_none(h), text);
}

/* The last text of `side` alone that no author typed: a first text, a copy, or one from a commit. */
static struct st_str found_text(struct st_saves *h, const bool *side, const bool *common)
{
    for (size_t i = h->count; i-- > 0;) {
        if (!side[i] || common[i])
            continue;
        const struct st_save *save = st_saves_get(h, i);
        if (!(save->adds_found || save->adds_standins) || save->is_repair)
            continue;

        const bool *version = st_saves_version(h, i);
        struct st_str text = st_saves_text(h, version);
        return is_overtaken(h, version, common, text) ? ST_STR("") : text;
    }
    return ST_STR("");
}

/* Another order of the same entries is not worth a repair. */
static bool needs_no_repair(const struct st_saves *h, struct st_str lines, struct st_str merged)
{
    return !st_tracked_is_data(h->t) &&
           st_differ_only_in_order(st_format_of(h->t->entity), lines, merged);
}

/* The text that both sides started from. If `common` has concurrent saves itself, that is their merge. */
static struct st_str common_text(struct st_saves *h, const bool *common, const bool *const sides[2],
                                 unsigned depth)
{
    struct st_heads heads = st_saves_heads(h, common);
    const struct st_save *repair =
        may_be_concurrent(h, &heads) ? find_recorded(h, &heads).latest : NULL;
    const bool *version = repair != NULL ? repair->version : heads.seen;

    struct st_str text = st_tracked_is_data(h->t) ? st_saves_text(h, version)
                                                  : st_saves_text_with_twins(h, version, sides);

    /* Usually both sides have merged these saves, and needed no repair. But that may be owed to a repair
     * of only some of them, which `text` lacks. */
    bool lacks_repair = h->code == ST_OK && memcmp(common, heads.seen, h->count) != 0;
    bool may_be_wrong = st_tracked_is_data(h->t) || lacks_repair ||
                        (h->code == ST_OK && st_shows_several_trees(&h->text));
    if (heads.count <= 1 || repair != NULL || !may_be_wrong || depth >= BASE_DEPTH_MAX)
        return text;

    struct st_merge_sides inner = sides_of(h, &heads, depth + 1);
    if (h->code != ST_OK)
        return text;
    struct st_buf buffer = st_sides_merge(h->t, inner, NULL);
    struct st_str merged = st_saves_keep(h, &buffer);

    /* Then the authors went on from `text`, and have moved nothing. */
    bool was_left = !lacks_repair && needs_no_repair(h, text, merged);
    return was_left ? text : merged;
}

/* Git and copying tools carry texts without their records. So if one side found a text that the other once had, that
 * text is their base. */
static struct st_str base_of(struct st_saves *h, const bool *a, const bool *b, unsigned depth)
{
    bool *common = st_saves_none(h);
    bool are_related = st_saves_have_standins(h, a, b) || st_saves_have_standins(h, b, a);
    for (size_t i = 0; i < h->count; i++) {
        common[i] = a[i] && b[i];
        are_related = are_related || common[i];
    }

    struct st_str of_a = found_text(h, a, common), of_b = found_text(h, b, common);
    if (of_b.n > 0 && st_saves_had(h, a, b, of_b))
        return of_b;
    if (of_a.n > 0 && st_saves_had(h, b, a, of_a))
        return of_a;
    return are_related ? common_text(h, common, (const bool *const[]){a, b}, depth) : ST_STR("");
}

static struct st_merge_sides sides_of(struct st_saves *h, const struct st_heads *heads,
                                      unsigned depth)
{
    struct st_merge_sides sides = {.count = heads->count};
    sides.list = st_arena_take(&h->arena, sides.count * sizeof *sides.list);
    if (sides.list == NULL) {
        st_saves_check(h, ST_NO_MEMORY);
        return sides;
    }

    bool *earlier = st_saves_none(h);
    for (size_t k = 0; k < heads->count; k++) {
        const struct st_save *save = st_saves_get(h, heads->list[k]);
        const bool *version = st_saves_version_within(h, heads->list[k], heads->seen);
        sides.list[k] = (struct st_merge_side){.author = st_save_author(save),
                                               .text = st_saves_text(h, version),
                                               .base = k > 0 ? base_of(h, earlier, version, depth)
                                                             : ST_STR("")};
        for (size_t i = 0; i < h->count; i++)
            earlier[i] = earlier[i] || version[i];
        if (k > 0)
            sides.list[k].proposal = st_saves_text(h, earlier);
    }
    return sides;
}

struct st_str st_saves_merged_text(struct st_saves *h, const bool *version)
{
    struct st_heads heads = st_saves_heads(h, version);
    struct st_str lines = st_saves_text(h, version);
    if (heads.count <= 1)
        return lines;

    struct st_merge_sides sides = sides_of(h, &heads, 0);
    if (h->code != ST_OK)
        return lines;
    struct st_buf buffer = st_sides_merge(h->t, sides, NULL);
    struct st_str merged = st_saves_keep(h, &buffer);
    return needs_no_repair(h, lines, merged) ? lines : merged;
}

/* --- conflicts that this merge finds anew ----------------------------------------------------- */

/* Returns the heads that lack an author's save, as bits. 0: all have it, or it is not known. */
static uint64_t heads_without(struct st_saves *h, const struct st_heads *heads,
                              struct st_author author)
{
    for (size_t i = h->count; i-- > 0;) {
        uint64_t lacking = 0;
        for (size_t k = 0; k < heads->count; k++)
            lacking |= (uint64_t)!st_saves_version(h, heads->list[k])[i] << (k % 64);
        if (lacking == 0)
            continue;

        const struct st_save *save = st_saves_get(h, i);
        bool is_by_replica = author.replica == 0 || author.replica == save->dot.writer.replica;
        if (save->time.ms == author.time_ms && is_by_replica)
            return lacking;
    }
    return 0;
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

/* If no head has seen all versions of a conflict, it stems from the saves that are being merged, perhaps
 * from earlier ones of their authors. Only the latest texts count, so the merge decides anew. */
static void mark_outdated(struct st_saves *h, const struct st_heads *heads, struct st_conflict *c)
{
    uint64_t all_heads = heads->count < 64 ? (UINT64_C(1) << heads->count) - 1 : UINT64_MAX;
    uint64_t lacking[ST_VERSIONS_MAX], lacking_any = 0;
    for (size_t i = 0; i < c->version_count; i++) {
        lacking[i] = heads_without(h, heads, c->versions[i].author);
        lacking_any |= lacking[i];
    }

    c->is_outdated = lacking_any == all_heads || hides_an_author(c, lacking);
    for (size_t i = 0; c->is_outdated && i < c->version_count; i++)
        c->versions[i].is_concurrent = lacking[i] != 0;
}

/* --- merging ---------------------------------------------------------------------------------- */

struct reconciling {
    struct st_conflicts conflicts;
    struct st_buf text; /* that the file is to have */
    struct st_buf copy; /* a side that may be a copy of the other's earlier text */
    bool has_merged;
};

static void reconciling_release(struct reconciling *r)
{
    st_conflicts_release(&r->conflicts);
    st_buf_release(&r->text);
    st_buf_release(&r->copy);
}

/* Another replica merges by other rules, and insists. Unless its text is as good, both are on offer. */
static void give_in(struct st_saves *h, struct st_merge_sides sides, const struct st_save *repair,
                    struct reconciling *r)
{
    struct st_str repaired = st_saves_text(h, repair->version);
    if (st_str_equal(repaired, st_buf_str(&r->text)))
        return;

    sides.list[sides.count - 1].proposal = repaired;
    ST_AUTO(st_buf_release) struct st_buf accepted = st_sides_merge(h->t, sides, NULL);
    st_saves_check(h, accepted.failed ? ST_NO_MEMORY : ST_OK);
    struct st_conflict c = {
        .kind = ST_CONFLICT_FILE, .name = st_hash_text(st_buf_str(&r->text)), .is_changed = true};
    struct st_author author = sides.list[sides.count - 1].author;
    author.agent = ST_STR(ST_REPAIR_AGENT);
    st_conflict_add_version(
        &c, (struct st_version){.author = {ST_STR(""), author.replica, author.time_ms},
                                .answer = st_conflicts_copy(&r->conflicts, st_buf_str(&r->text))});
    st_conflict_add_version(
        &c, (struct st_version){.author = author,
                                .answer = st_conflicts_copy(&r->conflicts, repaired),
                                .is_kept = true});
    if (!st_str_equal(st_buf_str(&accepted), repaired))
        (void)st_conflicts_append(&r->conflicts, &c);

    st_buf_reset(&r->text);
    st_buf_add_str(&r->text, repaired);
}

/* If one side's text is one that the other saved on its way, a tool may have copied it. Then the other's
 * latest text would be right. But two authors may have typed the same, so this is only listed: by the
 * replica of either side, when the other side is new to its file. A status that only goes back and
 * forth repeats its texts by itself. */
static void find_possible_copy(struct st_saves *h, const struct st_heads *heads,
                               struct st_merge_sides sides, struct reconciling *r)
{
    struct st_shown shown;
    if (heads->count != 2 || h->t->e->held || h->t->e->content == 0 ||
        !st_tracked_base(h->t, &shown))
        return;

    uint64_t own = st_log_writer(&h->t->s->log).replica;
    bool is_party = false, is_news = false;
    for (size_t k = 0; k < 2; k++) {
        bool is_own = sides.list[k].author.replica == own;
        is_party |= is_own;
        is_news |= !is_own && h->list[heads->list[k]].edits > shown.edits;
    }

    for (size_t k = 0; is_party && is_news && k < 2 && r->copy.n == 0; k++) {
        struct st_str text = sides.list[k].text;
        bool adds_lines = st_line_count(text) > st_line_count(sides.list[1].base);
        bool matters = adds_lines && !st_str_equal(st_buf_str(&r->text), sides.list[1 - k].text);
        if (matters && st_saves_had(h, st_saves_version(h, heads->list[1 - k]),
                                    st_saves_version(h, heads->list[k]), text))
            st_buf_add_str(&r->copy, text);
    }
    st_saves_check(h, r->copy.failed ? ST_NO_MEMORY : ST_OK);
}

/* Answers find a version by its lines, so a text must have each in one piece, and each side in its order. */
static bool fits_conflicts(struct st_str text, struct st_merge_sides sides,
                           const struct st_conflicts *conflicts)
{
    for (size_t i = 0; i < conflicts->count; i++) {
        const struct st_conflict *c = conflicts->list[i];
        for (size_t k = 0; !c->is_closed && k < c->version_count; k++) {
            struct st_str shown = c->versions[k].shown;
            if (shown.n > 0 && memmem(text.p, text.n, shown.p, shown.n) == NULL)
                return false;
        }
    }

    for (size_t k = 0; conflicts->count > 0 && k < sides.count; k++)
        if (!st_has_lines_in_order(text, sides.list[k].text))
            return false;
    return true;
}

/* Whether the shared text cannot stay as it is. */
static bool is_broken_data(struct st_saves *h, const struct st_conflicts *conflicts)
{
    if (h->is_json) {
        struct st_str text = st_saves_text(h, h->all);
        return !st_json_valid(text) || has_duplicate_keys(h, text);
    }

    bool has_rival_lines = false;
    for (size_t i = 0; i < conflicts->count; i++)
        has_rival_lines |= conflicts->list[i]->origin == ST_ORIGIN_CRDT;
    return st_tracked_is_data(h->t) && has_rival_lines;
}

/* A repair writes the lines that it moves anew. So it can double one, or undo a concurrent removal, and another
 * order of the same entries is not worth that. The text of an archived save is a guess, which differs between
 * replicas. So its merge adds or removes no line without a conflict. */
static bool is_worth_repair(struct st_saves *h, const struct st_heads *heads,
                            struct st_merge_sides sides, const struct reconciling *r)
{
    struct st_str shared = st_saves_text(h, h->all), merged = st_buf_str(&r->text);
    if (st_str_equal(shared, merged))
        return false;
    if (st_differ_only_in_order(st_format_of(h->t->entity), shared, merged))
        return !fits_conflicts(shared, sides, &r->conflicts);

    bool is_unasked_guess = count_archived(h, heads) > 0 && r->conflicts.count == 0;
    return !is_unasked_guess || st_lines_sum(shared) == st_lines_sum(merged);
}

/* Collects the repair, if one is needed. */
static void merge_saves(struct st_saves *h, struct reconciling *r)
{
    struct st_heads heads = st_saves_heads(h, h->all);
    bool meets_repair = false;
    for (size_t i = 0; i < h->count; i++)
        meets_repair = meets_repair || !heads.seen[i];
    if (heads.count == 0 || (heads.count == 1 && !meets_repair))
        return;

    /* The replica that made the later save knows that the other one arrived afterwards. */
    struct recorded recorded = find_recorded(h, &heads);
    if (heads.count == 1 && may_be_concurrent(h, &heads) && recorded.latest != NULL)
        return;

    if (h->code != ST_OK || !st_saves_check(h, st_conflicts_load(h->t, &r->conflicts)))
        return;

    /* What an archived save had seen is a guess, which differs between replicas. So it must not overrule a
     * recorded repair, nor the merge that was made before the archive. */
    size_t archived_count = count_archived(h, &heads);
    bool was_merged = archived_count == heads.count || recorded.latest != NULL;
    if (archived_count > 0 && was_merged && !is_broken_data(h, &r->conflicts))
        return;

    struct st_merge_sides sides = sides_of(h, &heads, 0);
    if (h->code != ST_OK)
        return;
    for (size_t i = 0; i < r->conflicts.count; i++)
        mark_outdated(h, &heads, r->conflicts.list[i]);

    r->text = st_sides_merge(h->t, sides, &r->conflicts);
    bool is_repair_optional = !st_tracked_is_data(h->t) && !r->text.failed;
    if (is_repair_optional && !is_worth_repair(h, &heads, sides, r)) {
        st_buf_reset(&r->text);
        st_buf_add_str(&r->text, st_saves_text(h, h->all));
    }
    if (r->conflicts.count == 0)
        find_possible_copy(h, &heads, sides, r);

    if (recorded.own_count >= OWN_REPAIRS_MAX && recorded.latest != NULL)
        give_in(h, sides, recorded.latest, r);

    r->has_merged = st_saves_check(h, r->text.failed || r->conflicts.failed ? ST_NO_MEMORY : ST_OK);
    bool needs_repair =
        r->has_merged && !st_str_equal(st_buf_str(&r->text), st_saves_text(h, h->all));
    ST_TRACE("merge: %s has %zu concurrent saves; %s", h->t->e->path, heads.count,
             needs_repair ? "recording a repair" : "the shared text is right");
    if (needs_repair)
        st_repair_text(h, st_buf_str(&r->text));
}

/* Ends a read, and writes what it has collected. Sets *has_news if other edits have arrived meanwhile. */
static int end_with_repair(struct st_tracked *t, enum st_code got, bool *has_news)
{
    if (got != ST_OK)
        st_file_ops_release(&t->ops);
    uint64_t edits = t->now.edits;
    for (size_t i = 0; i < t->ops.count; i++) {
        t->ops.list[i].agent = ST_STR(ST_REPAIR_AGENT);
        edits += t->ops.list[i].op.kind == ST_OP_EDIT;
    }

    int code = st_lib_end_with(t->s, got == ST_VERSION ? ST_OK : got);
    if (code == STRATA_OK)
        code = st_tracked_apply(t);
    *has_news = t->now.edits != edits;
    return code;
}

/* A repair can end conflicts of the CRDT. So only now is it known which conflicts need an item. */
static enum st_code list_conflicts(struct st_tracked *t, struct reconciling *r)
{
    enum st_code code = st_cases_recheck(t, &r->conflicts);
    st_conflicts_prune(&r->conflicts, st_buf_str(&r->text));
    if (code == ST_OK)
        code = st_cases_adopt(t, &r->conflicts);
    return code == ST_OK ? st_conflicts_store(t, &r->conflicts) : code;
}

/* Within a read. */
static enum st_code merge_listed(struct st_tracked *t, bool is_retry, struct reconciling *r)
{
    ST_AUTO(st_saves_release) struct st_saves h = {.t = t, .is_json = st_tracked_is_json(t)};
    st_saves_read_recent(&h, is_retry);
    bool has_several_saves = h.count > 1 || (h.count == 1 && h.first_edit > 0);
    if (has_several_saves)
        merge_saves(&h, r);
    return h.code;
}

static enum st_code merge_recent_or_all(struct st_tracked *t, bool is_retry, struct reconciling *r)
{
    size_t op_count = t->ops.count;
    enum st_code code = merge_listed(t, is_retry, r);
    if (code != ST_SAVES_TOO_FEW)
        return code;

    ST_TRACE("merge: %s needs its whole history", t->e->path);
    reconciling_release(r);
    *r = (struct reconciling){.text = st_buf_new(), .copy = st_buf_new()};
    t->ops.count = op_count;
    t->reads_recent = false;
    return merge_listed(t, is_retry, r);
}

static int reconcile(struct st_tracked *t, bool is_retry, bool *has_news)
{
    ST_AUTO(reconciling_release)
    struct reconciling r = {.text = st_buf_new(), .copy = st_buf_new()};
    int code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    enum st_code merged = merge_recent_or_all(t, is_retry, &r);
    code = end_with_repair(t, merged, has_news);
    if (code != STRATA_OK || merged != ST_OK || !r.has_merged)
        return code;

    bool had_news = *has_news;
    code = st_lib_begin(t->s);
    if (code == STRATA_OK)
        code = end_with_repair(t, list_conflicts(t, &r), has_news);
    *has_news = *has_news || had_news;
    if (code != STRATA_OK || r.copy.n == 0 || is_retry)
        return code;
    return st_tracked_list_saved(t, st_buf_str(&r.copy),
                                 "two replicas saved this text, and one edited it further; if a "
                                 "tool copied it, old lines are back");
}

int st_tracked_reconcile(struct st_tracked *t)
{
    bool has_news = t->now.edits >= 2 && !st_tracked_is_current(t);
    int code = STRATA_OK;
    for (int round = 0; code == STRATA_OK && has_news && round < ROUNDS_MAX; round++)
        code = reconcile(t, round > 0, &has_news);
    return code;
}
