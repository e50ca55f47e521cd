/*
 * file_take_back.c - records one file without its selected changes. docs/internals/going-back.md has the design.
 *
 * It puts the changes since that time into one order, and engine/entries/without_changes.h does the rest. The new
 * save names the changes that it takes back, so that a second run skips them.
 */
#include "api/files/commands/file_take_back.h"

#include "api/files/recording/content.h"
#include "api/files/recording/going_back.h"
#include "api/files/recording/presence_write.h"
#include "api/files/saves/drafts.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "engine/entries/without_changes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* Each state costs a text. With more changes than this, those of others that follow each other count as one. */
#define SEPARATE_CHANGES_MAX 100
/* The header has to fit into a value. Bytes. */
#define REVERTED_SIZE_MAX (ST_VALUE_SIZE_MAX / 2)

struct past_change {
    const struct st_file_version *version;
    const struct st_save *save; /* its last one; NULL: it has no edit, like a deletion */
    struct st_str reverted;     /* from its header */
    bool fits;                  /* the request, even if it is undone */
    bool is_selected, is_placed, is_undone;
};

struct file_undo {
    struct st_tracked t;
    struct st_file_versions versions;
    struct st_saves saves;
    struct past_change *changes; /* one for each version, the newest first */
    size_t count;                /* up to the oldest selected one */
    uint64_t needed_ms;          /* the versions must go back to this time */
    struct st_buf states, reverted;
    struct st_remaining_file remaining;
    bool is_presumed;
};

static void file_undo_release(struct file_undo *u)
{
    st_buf_release(&u->states);
    st_buf_release(&u->reverted);
    st_buf_release(&u->remaining.text);
    st_buf_release(&u->remaining.overlaps);
    free(u->changes);
    st_saves_release(&u->saves);
    st_file_versions_release(&u->versions);
    st_tracked_end(&u->t);
}

/* --- which changes go ------------------------------------------------------------------------- */

bool st_take_back_selects(const struct st_take_back *request, const struct st_git_users *users,
                          const struct st_change_origin *origin)
{
    bool is_too_late = request->until_ms != 0 && origin->time_ms > request->until_ms;
    return origin->time_ms >= request->since_ms && !is_too_late &&
           st_author_fits(request->by, origin->agent, st_git_user_of(users, origin),
                          origin->replica);
}

/* A merge is nobody's change, and neither is the text that a file had before it was tracked. */
static bool is_authored(const struct st_save *save)
{
    return save == NULL || (!save->is_repair && save->header.merged_ms == 0 &&
                            (save->header.flags & ST_SAVE_ADOPTED) == 0);
}

struct reverted_range {
    uint64_t replica, from_ms, to_ms;
};

/* False: there is no further one. */
static bool take_range(struct st_str *rest, struct reverted_range *out)
{
    struct st_str range = st_take_until(rest, ','), digits = st_take_until(&range, ':');
    return digits.n == 16 && st_parse_hex64(digits.p, &out->replica) &&
           st_take_decimal(&range, INT64_MAX / 8, &out->from_ms) && st_take_text(&range, ":") &&
           st_take_decimal(&range, INT64_MAX / 8, &out->to_ms);
}

static bool reverts(const struct past_change *undo, const struct past_change *earlier)
{
    const struct st_change_origin *origin = &earlier->version->origin;
    struct reverted_range range;
    for (struct st_str rest = undo->reverted; take_range(&rest, &range);)
        if (range.replica == origin->replica_id && origin->time_ms >= range.from_ms &&
            origin->time_ms <= range.to_ms)
            return true;
    return false;
}

/* 0: it names none, or perhaps not all. */
static uint64_t first_reverted_ms(const struct past_change *undo)
{
    uint64_t first_ms = 0;
    struct reverted_range range;
    for (struct st_str rest = undo->reverted; take_range(&rest, &range);)
        first_ms = first_ms != 0 ? MIN(first_ms, range.from_ms) : range.from_ms;
    return undo->reverted.n < REVERTED_SIZE_MAX ? first_ms : 0;
}

/* What is taken back already stays so, even if the selection has the undo as well. */
static void skip_undone(struct file_undo *u)
{
    struct past_change *end = u->changes + u->versions.count;
    for (struct past_change *undo = u->changes; undo < end; undo++) {
        bool is_undo = undo->reverted.n > 0;
        for (struct past_change *c = undo + 1; is_undo && !undo->is_undone && c < end; c++) {
            if (!reverts(undo, c))
                continue;
            undo->is_selected &= !c->fits;
            c->is_selected = false;
            c->is_undone = true;
        }
    }
}

static void name_selected(struct file_undo *u)
{
    for (size_t i = 0; i < u->count && u->reverted.n < REVERTED_SIZE_MAX; i++) {
        if (!u->changes[i].is_selected)
            continue;

        const struct st_change_origin *last = &u->versions.list[i].origin;
        while (i + 1 < u->count && u->changes[i + 1].is_selected &&
               u->versions.list[i + 1].origin.replica_id == last->replica_id)
            i++;
        st_buf_printf(&u->reverted, "%s%016" PRIx64 ":%" PRIu64 ":%" PRIu64,
                      u->reverted.n > 0 ? "," : "", last->replica_id,
                      u->versions.list[i].origin.time_ms, last->time_ms);
    }
}

static void select_changes(struct file_undo *u, const struct st_take_back *request,
                           const struct st_git_users *users)
{
    for (size_t i = 0; i < u->versions.count; i++) {
        struct past_change *c = &u->changes[i];
        const struct st_file_version *v = c->version = &u->versions.list[i];
        const struct st_save *save =
            v->edits_after > 0
                ? st_saves_get(&u->saves, st_saves_age_of_edit(&u->saves, v->edits_after))
                : NULL;
        if (save != NULL && save->time.ms == v->origin.time_ms) {
            c->save = v->change != ST_FILE_DELETED ? save : NULL;
            c->reverted = save->header.reverted;
        }
        c->fits = is_authored(c->save) && st_take_back_selects(request, users, &v->origin);
        c->is_selected = c->fits;
    }
    skip_undone(u);

    for (size_t i = 0; i < u->versions.count; i++) {
        const struct past_change *c = &u->changes[i];
        bool is_import = c->save != NULL && c->save->header.imported != 0;
        u->count = c->is_selected ? i + 1 : u->count;
        bool has_writer = c->version->origin.writer[0] != '\0' && !is_import;
        bool is_deletion = c->version->change == ST_FILE_DELETED;
        bool is_by_agent = st_git_user_of(users, &c->version->origin) == NULL;
        u->is_presumed |= c->is_selected && (has_writer || (is_deletion && is_by_agent));
    }
    name_selected(u);
}

/* The lines that an undo brings back are no work of its author. So it goes too, together with all that it has undone. */
static void select_undone(struct file_undo *u)
{
    for (struct past_change *undo = u->changes; undo < u->changes + u->count; undo++) {
        uint64_t first_ms = first_reverted_ms(undo);
        if (undo->is_selected || undo->is_undone || first_ms <= st_tracked_dropped_until_ms(&u->t))
            continue;

        u->needed_ms = MIN(u->needed_ms, first_ms);
        for (size_t i = (size_t)(undo - u->changes) + 1; i < u->versions.count; i++) {
            if (!reverts(undo, &u->changes[i]))
                continue;
            u->changes[i].is_selected = undo->is_selected = true;
            u->count = MAX(u->count, i + 1);
        }
    }
}

/* --- the states of the file ------------------------------------------------------------------- */

/* The file after the changes that are placed so far. */
struct placing {
    struct file_undo *u;
    struct st_save_set set;
    struct st_file_state state;
};

/* A long save has several records. */
static size_t first_age(struct st_saves *h, const struct past_change *c)
{
    return st_saves_age_of_edit(h, MIN(c->version->edits_before + 1, c->version->edits_after));
}

static void add_state(struct placing *p)
{
    struct st_saves *h = &p->u->saves;
    if (!st_sets_equal(st_saves_readable(h, p->set), p->set))
        st_saves_check(h, ST_NOT_FOUND);

    bool has_text = p->state.exists && !st_set_is_empty(p->set);
    p->state.text = has_text ? st_saves_merge(h, p->set, NULL) : ST_STR("");
    st_buf_add(&p->u->states, &p->state, sizeof p->state);
}

static void place(struct placing *p, struct past_change *c)
{
    bool is_deletion = c->version->change == ST_FILE_DELETED;
    bool may_join =
        c->is_selected || (p->u->count > SEPARATE_CHANGES_MAX && p->state.exists && !is_deletion);
    bool is_at_start = p->u->states.n == 0 && !c->is_selected;
    if (!is_at_start && !(may_join && p->state.is_selected == c->is_selected))
        add_state(p);

    if (c->save != NULL)
        p->set =
            st_saves_union(&p->u->saves, p->set, st_saves_ancestry(&p->u->saves, c->save->age));
    p->state = (struct st_file_state){.exists = !is_deletion, .is_selected = c->is_selected};
    c->is_placed = true;
}

/* A merge with a selected save may hide a concurrent one. So each save of others comes as early as it can. */
static void place_concurrent(struct placing *p, const struct past_change *selected)
{
    struct st_saves *h = &p->u->saves;
    for (size_t i = (size_t)(selected - p->u->changes); selected->save != NULL && i-- > 0;) {
        struct past_change *c = &p->u->changes[i];
        if (c->save == NULL)
            return;
        if (c->is_selected || c->is_placed ||
            st_set_has(st_saves_ancestry(h, c->save->age), selected->save->age))
            continue;

        if (st_sets_equal(st_saves_union(h, p->set, st_saves_ancestors(h, first_age(h, c))),
                          p->set))
            place(p, c);
    }
}

static void find_states(struct file_undo *u)
{
    const struct past_change *first = &u->changes[u->count - 1];
    const struct st_file_version *v = first->version;
    bool is_anew = first->save != NULL && (first->save->header.flags & ST_SAVE_ANEW) != 0;
    struct placing p = {u, .set = ST_NO_SAVES};
    p.state.exists = v->change != ST_FILE_ADDED && v->change != ST_FILE_RESTORED && !is_anew;
    size_t older =
        v->edits_after > 0 ? first_age(&u->saves, first) + (first->save != NULL) : SIZE_MAX;
    if (v->edits_after > 0 && st_saves_reach(&u->saves, older))
        p.set.first = p.set.end = older;

    for (size_t i = u->count; i-- > 0;) {
        struct past_change *c = &u->changes[i];
        if (c->version->follows_dropped)
            st_saves_check(&u->saves, ST_NOT_FOUND);
        if (c->is_selected)
            place_concurrent(&p, c);
        if (!c->is_placed)
            place(&p, c);
    }

    /* A deletion does not hold against a concurrent edit. */
    p.set = ST_ALL_SAVES;
    p.state.exists = !st_tracked_is_deleted(&u->t);
    add_state(&p);
}

static bool find_remaining(struct file_undo *u)
{
    struct st_file_course course = {.format = st_format_of(u->t.entity),
                                    .rules = st_tracked_rules(&u->t),
                                    .states = (const void *)u->states.p,
                                    .count = u->states.n / sizeof *course.states};
    bool is_whole = st_tracked_is_whole(&u->t);
    for (size_t i = 0; i < course.count; i++) {
        struct st_str text = course.states[i].text, texts[] = {text, text, text};
        enum st_merge_unit unit = st_stored_merge_unit(st_tracked_name(&u->t), is_whole, texts);
        course.unit = unit > course.unit ? unit : course.unit;
    }
    return !u->states.failed && !u->reverted.failed &&
           st_file_without_changes(&course, &u->remaining);
}

/* --- recording -------------------------------------------------------------------------------- */

static int record(struct file_undo *u)
{
    struct st_tracked *t = &u->t;
    t->author = t->s->agent;
    bool has_others = false, undoes_undo = false;
    for (const struct past_change *c = u->changes; c < u->changes + u->count; c++) {
        has_others |= !c->is_selected;
        undoes_undo |= c->is_selected && c->reverted.n > 0;
    }

    /* An undo holds until a header names it. So a deletion needs one only then. */
    if (!u->remaining.exists) {
        t->save.reverted = undoes_undo ? st_buf_str(&u->reverted) : ST_STR("");
        return st_tracked_delete_version(t, t->now.edits);
    }

    /* Somebody else may have chosen the present line endings and mode. */
    uint64_t before_ms = u->versions.list[u->count - 1].origin.time_ms - 1;
    st_tracked_collect_past(t, st_buf_str(&u->remaining.text), has_others ? 0 : before_ms);
    t->save.reverted = st_buf_str(&u->reverted);
    return st_tracked_apply_past(t);
}

static struct st_taken_item describe(const struct file_undo *u, const char *path)
{
    const struct st_file_state *first = (const void *)u->states.p;
    const struct st_file_state *now = first + u->states.n / sizeof *first - 1;
    struct st_str text = st_buf_str(&u->remaining.text);
    struct st_taken_item item = {.name = path,
                                 .present = st_stored_for_reader(now->text),
                                 .remaining = st_stored_for_reader(text),
                                 .overlaps = st_buf_str(&u->remaining.overlaps),
                                 .is_presumed = u->is_presumed};
    if (now->exists != u->remaining.exists)
        item.change = now->exists ? "deleted" : "restored";
    else if (!st_str_equal(now->text, text))
        item.change = "reverted";

    item.why = !first->exists && u->remaining.exists && item.change != NULL ? "others" : NULL;
    return item;
}

static int take_back(strata *s, const struct st_take_back *request,
                     const struct st_git_users *users, const char *path, uint64_t from_ms)
{
    ST_AUTO(file_undo_release)
    struct file_undo u = {st_tracked_begin_unlisted(s, path), .states = st_buf_new(),
                          .reverted = st_buf_new(), .needed_ms = from_ms,
                          .remaining = {.text = st_buf_new(), .overlaps = st_buf_new()}};
    u.t.reads_recent = true;
    int code = st_tracked_read(&u.t);
    if (code == STRATA_OK)
        code = st_file_versions_read(s, path, from_ms - 1, 0, &u.versions);
    if (code != STRATA_OK || u.t.presence.is_view)
        return code;

    u.changes = calloc(u.versions.count + 1, sizeof *u.changes);
    code = u.changes != NULL ? st_lib_begin(s) : st_lib_no_memory(s);
    if (u.changes == NULL || code != STRATA_OK)
        return code;

    u.saves = st_saves_begin(&u.t, UINT64_MAX);
    select_changes(&u, request, users);
    select_undone(&u);
    if (u.count > 0 && u.needed_ms == from_ms)
        find_states(&u);
    bool is_dropped = u.saves.code == ST_NOT_FOUND || u.t.merge.is_dropped;
    code = st_lib_end_with(s, is_dropped ? ST_OK : u.saves.code);
    if (code != STRATA_OK)
        return code;
    if (u.needed_ms < from_ms)
        return take_back(s, request, users, path, u.needed_ms);

    /* Nobody knows who made the dropped versions. */
    struct st_taken_item dropped = {.name = path, .why = "dropped"};
    bool lacks_versions = st_tracked_dropped_until_ms(&u.t) >= request->since_ms;
    if (u.count == 0 || is_dropped)
        return u.count > 0 || lacks_versions ? request->visit(request->arg, &dropped) : STRATA_OK;
    if (!find_remaining(&u))
        return st_lib_no_memory(s);

    struct st_taken_item item = describe(&u, path);
    item.why = lacks_versions ? dropped.why : item.why;
    if (item.change != NULL && !request->is_dry_run) {
        (void)st_files_draft_begin(s);
        code = record(&u);
        (void)st_files_draft_end(s);
    }
    bool is_news = item.change != NULL || item.why != NULL || item.overlaps.n > 0;
    return code == STRATA_OK && is_news ? request->visit(request->arg, &item) : code;
}

int st_file_take_back(strata *s, const struct st_take_back *request,
                      const struct st_git_users *users, const char *path)
{
    return take_back(s, request, users, path, request->since_ms);
}
