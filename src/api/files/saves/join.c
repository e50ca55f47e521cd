/*
 * join.c - a file that exists on both sides when a replica starts to track it.
 *
 * `track` often runs before the first sync, and so has recorded the file as a text of its own. When the
 * records of the others come, the later replica withdraws that text. From there on, all is as if the
 * records had come first.
 *
 * The joining lines are one edit, which a member of the file's presence names. So every replica lists
 * the pending item, and can undo that edit. Lines that are only offered are added and removed again,
 * and accepting them undoes the removal.
 */
#include "api/files/saves/join.h"

#include "api/files/disk/replacing.h"
#include "api/files/git/file_questions.h"
#include "api/files/recording/gate.h"
#include "api/files/recording/rebase.h"
#include "api/files/saves/edits.h"
#include "api/files/versions/collecting.h"
#include "api/files/versions/common_entries.h"
#include "api/files/versions/file_kind.h"
#include "api/files/versions/heads_merge.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/save_sets.h"
#include "api/files/versions/save_texts.h"
#include "api/files/versions/save_write.h"
#include "api/files/versions/stored_text.h"

/* --- observing -------------------------------------------------------------------------------- */

struct other_saves {
    struct st_save_set saves; /* those that were made without this replica's first one */
    bool exist;               /* another replica has saved the file */
    bool have_met;            /* one of its authors had seen this replica's text */
    bool are_earlier;         /* or several replicas share them already */
};

static struct other_saves find_others(struct st_saves *h)
{
    struct other_saves others = {.saves = ST_NO_SAVES};
    uint64_t own = st_log_writer(&h->t->s->log).replica, author = 0;
    size_t first = st_saves_age_of_edit(h, 1);
    for (size_t age = 0; age < first && !others.have_met; age++) {
        uint64_t replica = h->list[age]->entry.writer.replica;
        others.exist |= replica != own;
        if (replica == own || st_set_has(others.saves, age))
            continue;

        struct st_save_set ancestry = st_saves_ancestry(h, age);
        if (st_set_has(ancestry, first))
            others.have_met = !st_saves_get(h, age)->is_repair;
        else
            others.saves = st_saves_union(h, others.saves, ancestry);
    }

    for (size_t age = first; age-- > 0 && !others.are_earlier && !others.have_met;) {
        if (!st_set_has(others.saves, age))
            continue;
        const struct st_save *save = st_saves_get(h, age);
        bool is_second_author = author != 0 && author != save->dot.writer.replica;
        others.are_earlier = is_second_author || st_save_is_later(st_saves_get(h, first), save);
        author = save->dot.writer.replica;
    }
    return others;
}

/* Lists the lines of the shared text that `others` does not show. */
static void list_own_lines(const struct st_document *all, const struct st_document *others,
                           struct st_buf *out)
{
    for (const struct st_span *span = all->spans; span < all->spans + all->span_count; span++) {
        struct st_run_id id = all->runs[span->run].id;
        const struct st_run *theirs = st_document_run(others, id);
        uint32_t end = span->first + span->count;
        for (uint32_t k = span->first; k < end; k++) {
            uint32_t first = k;
            while (k < end && (theirs == NULL || theirs->states[k] == ST_LINE_GONE))
                k++;
            if (k > first)
                st_buf_add(out, &(struct st_lines_id){id, first, k - 1},
                           sizeof(struct st_lines_id));
        }
    }
}

/* Whether the records of others have overtaken the text that `track` recorded. */
static int observe_overtaken(struct st_tracked *t, struct st_observation *seen,
                             struct st_file_facts *f)
{
    ST_AUTO(st_document_release) struct st_document all = {0};
    int code = st_tracked_read_history(t);
    if (code == STRATA_OK)
        code = st_tracked_read_unmerged(t, t->now.edits, &all);
    if (code == STRATA_OK)
        code = st_tracked_file_at(t, t->e->file.adopted_edits, 0, &seen->first_text);
    if (code == STRATA_OK)
        code = st_lib_begin(t->s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    struct other_saves others = find_others(&h);
    f->join.has_company = others.exist;

    /* If the others once had the same text, the merge takes that as its base. */
    if (others.are_earlier && !others.have_met &&
        !st_saves_had(&h, others.saves, ST_NO_SAVES, st_buf_str(&seen->first_text))) {
        st_buf_add_str(&seen->others_text, st_saves_merge(&h, others.saves, NULL));
        (void)st_saves_lines(&h, others.saves);
        list_own_lines(&all, &h.lines, &seen->own_lines);
        f->join.is_joining = true;
        f->join.recorded_edits = t->e->file.adopted_edits;
        f->earlier_edits = 0;
        f->was_saved = false;
        if (h.code == ST_OK && st_document_is_deleted(&h.lines, &t->presence))
            f->shared = ST_SHARED_DELETED;
    }
    st_saves_check(&h, seen->others_text.failed || seen->own_lines.failed ? ST_NO_MEMORY : ST_OK);
    return st_lib_end_with(t->s, h.code);
}

static struct st_str joining_text(const struct st_observation *seen, const struct st_file_facts *f)
{
    return f->join.recorded_edits > 0 ? st_buf_str(&seen->first_text) : f->text;
}

static struct st_edit_range edits_of_others(const struct st_file_facts *f)
{
    return (struct st_edit_range){f->join.recorded_edits > 0 ? f->shown.edits + 1 : 0,
                                  f->now.edits};
}

/* With a line that was never shared, HEAD is no base: the merge would take that line for removed. */
static int observe_head(struct st_tracked *t, struct st_observation *seen, struct st_file_facts *f)
{
    ST_AUTO(st_buf_release) struct st_buf kept = st_buf_new();
    int code = st_git_read_head(t, &seen->head_text);
    struct st_str head = st_buf_str(&seen->head_text), others = st_buf_str(&seen->others_text);
    if (st_text_without_removed_lines(&t->text, edits_of_others(f), others, head, &kept) == 0 ||
        st_git_head_is_dropped(t))
        f->join.head_text = head;
    return kept.failed ? st_lib_no_memory(t->s) : code;
}

/* While a file is on hold, other machines lack it, and their agents write a template in its place.
 * So a text that began during the hold must not replace the file. Neither may any other text once an
 * operator has allowed the file: prose is combined then, but two versions of data cannot be. */
static bool keeps_own_text(const struct st_tracked *t, const struct st_file_facts *f)
{
    bool was_only_held = t->e->problem == ST_PROBLEM_SECRET && f->past == ST_PAST_UNLISTED;
    if (!was_only_held || f->shared != ST_SHARED_PRESENT)
        return false;

    bool began_during_hold = true;
    for (size_t i = 0; i < t->text.run_count; i++)
        began_during_hold &= t->text.runs[i].time.ms >= t->e->problem_ms;
    bool is_data = f->is_code || st_tracked_is_data(t);
    return began_during_hold || (f->request == ST_REQUEST_ALLOW && is_data);
}

int st_join_observe(struct st_tracked *t, struct st_observation *seen, struct st_file_facts *f)
{
    int code = STRATA_OK;
    bool is_allowed = f->request == ST_REQUEST_ALLOW;
    f->join.is_job = st_log_is_ephemeral(&t->s->log);
    f->join.own_text_wins = keeps_own_text(t, f);

    /* Once the first text is dropped, nothing tells whether the others had seen it. */
    bool may_be_overtaken = t->e->file.adopted_edits > 0 && st_resets_find(&t->resets, 1) == NULL;
    if (st_tracked_is_adopted(t))
        f->join.is_joining = t->now.edits > 0 || f->shared == ST_SHARED_DELETED;
    else if (may_be_overtaken && !t->e->file.held && f->has_shown && f->shown.edits < t->now.edits)
        code = observe_overtaken(t, seen, f);
    if (code != STRATA_OK || !f->join.is_joining || f->earlier_edits != 0 || f->was_saved)
        return code;

    f->was_saved =
        f->join.recorded_edits == 0 && st_git_has_dropped_text(t, st_buf_str(&seen->file));
    if (f->was_saved)
        return STRATA_OK;

    f->join.shared_text_wins =
        !is_allowed && st_exists(st_path_in(t->s->log.dir, ST_SHARE_FILE).text);
    if (f->join.recorded_edits == 0)
        st_document_text(&t->text, &seen->others_text);
    ST_AUTO(st_buf_release) struct st_buf kept = st_buf_new();
    struct st_str text = joining_text(seen, f), others = st_buf_str(&seen->others_text);
    f->join.has_unknown_lines =
        st_text_without_removed_lines(&t->text, edits_of_others(f), others, text, &kept) > 0;
    if (kept.failed || seen->others_text.failed)
        return st_lib_no_memory(t->s);

    if (!is_allowed) /* a committed text would give way */
        code = st_git_has_committed(t, text, f->form, &f->join.is_committed);
    if (code != STRATA_OK)
        return code;
    if (!f->join.is_committed)
        return observe_head(t, seen, f);

    if (f->join.shared_text_wins && !f->join.is_job)
        f->join.is_recent_commit = st_git_was_committed_since_shared(t);
    return STRATA_OK;
}

int st_shared_past_get(strata *s, const char *path, const char *bytes, size_t size,
                       struct st_shared_past *out)
{
    ST_ENTER(s);
    return st_shared_past_read(s, path, (struct st_str){bytes, size}, out);
}

/* --- carrying out ----------------------------------------------------------------------------- */

static void withdraw_lines(struct st_tracked *t, struct st_lines_id lines)
{
    ST_AUTO(st_buf_release) struct st_buf cuts = st_buf_new();
    const struct st_run *r = st_document_run(&t->text, lines.run);
    if (r == NULL)
        return;
    memset(r->states + lines.first, ST_LINE_GONE, lines.last - lines.first + 1);
    st_lines_add(&cuts, lines);
    st_tracked_add(t, (struct st_op){.kind = ST_OP_EDIT, .cuts = st_buf_str(&cuts)}, &cuts);
}

static int withdraw_own_lines(struct st_tracked *t, const struct st_observation *seen)
{
    st_document_release(&t->text);
    st_file_ops_release(&t->merge.lines);
    int code = st_tracked_read_unmerged(t, t->now.edits, &t->text);
    if (code != STRATA_OK)
        return code;

    /* A comparison of the texts could keep this replica's copy of a line, and remove the others'. */
    const struct st_lines_id *own = (const void *)seen->own_lines.p;
    for (size_t i = 0; i < seen->own_lines.n / sizeof *own; i++)
        withdraw_lines(t, own[i]);
    st_document_sort(&t->text);
    return STRATA_OK;
}

int st_join_withdraw(struct st_tracked *t, const struct st_observation *seen)
{
    /* A full save replaces all lines anyway. */
    int code = t->merge.is_full ? STRATA_OK : withdraw_own_lines(t, seen);
    if (code != STRATA_OK)
        return code;
    t->save.flags = ST_SAVE_UNMERGED;
    st_tracked_collect_text(t, st_buf_str(&seen->others_text));

    for (size_t i = 0; i < t->conflicts.count; i++) {
        struct st_conflict *c = t->conflicts.list[i];
        for (size_t k = 0; k < c->version_count; k++)
            c->is_closed |= c->versions[k].author.replica == st_log_writer(&t->s->log).replica;
    }
    t->e->file.cuts_unshown = true;
    code = st_tracked_write(t);
    return code == STRATA_OK ? st_tracked_read(t) : code;
}

/* HEAD may lag behind the shared text. So if it is known, and the changes since do not overlap, the offer keeps
 * the shared ones. */
static void add_whole_offer(const struct st_tracked *t, struct st_str head, struct st_str shared,
                            struct st_str text, struct st_buf *out)
{
    if (head.n == 0) {
        st_buf_add_str(out, text);
        return;
    }

    struct st_merge_input input = {.format = st_format_of(t->entity),
                                   .texts = {head, shared, text},
                                   .rules = st_tracked_rules(t)};
    input.unit = st_stored_merge_unit(t->e->path, t->e->is_whole, input.texts);
    ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
    st_buf_add_str(out, merged.conflict_count == 0 ? merged.text : text);
    out->failed |= merged.failed;
}

static int offer(struct st_tracked *t, const struct st_observation *seen,
                 const struct st_file_facts *f)
{
    ST_AUTO(st_buf_release)
    struct st_buf shared = st_buf_new(), own = st_buf_new(), offered = st_buf_new();
    st_document_text(&t->text, &shared);
    (void)st_text_without_removed_lines(&t->text, edits_of_others(f), st_buf_str(&shared),
                                        joining_text(seen, f), &own);
    int code = shared.failed || own.failed ? st_lib_no_memory(t->s) : STRATA_OK;

    /* An offer of further lines or keys would drop a changed value, a removal or another order. */
    bool is_edited_json = st_tracked_is_json(t) && !f->join.is_committed;
    bool needs_whole_text =
        f->join.shared_text_wins && (is_edited_json || !f->join.has_unknown_lines);
    if (f->is_code || needs_whole_text)
        add_whole_offer(t, f->join.head_text, st_buf_str(&shared), joining_text(seen, f), &offered);
    else if (st_tracked_is_json(t)) /* it would not be valid with gaps */
        st_texts_unite(ST_FORMAT_JSON, st_buf_str(&shared), joining_text(seen, f), &offered);
    else
        st_texts_unite(st_format_of(t->entity), st_buf_str(&shared), st_buf_str(&own), &offered);
    if (offered.failed)
        code = st_lib_no_memory(t->s);

    if (code == STRATA_OK)
        code =
            st_tracked_record_lines(t, st_buf_str(&offered), ST_ACTION_COMBINE, ST_BASE_CURRENT, 0);
    if (code == STRATA_OK)
        code = st_tracked_record_lines(t, st_buf_str(&shared), ST_ACTION_OFFER, ST_BASE_CURRENT, 0);
    return code;
}

static int combine(struct st_tracked *t, const struct st_file_facts *f, struct st_str base)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_add_str(&text, f->text);
    int code = st_tracked_merge_joining(t, base, &text);
    if (code != STRATA_OK)
        return code;
    return st_tracked_record_lines(t, st_buf_str(&text), ST_ACTION_COMBINE, ST_BASE_CURRENT, 0);
}

/* Unlike a joining text of its own, this one stems from the shared text. So equal lines are the same. */
static int add_unknown_lines(struct st_tracked *t, const struct st_file_facts *f)
{
    ST_AUTO(st_buf_release)
    struct st_buf shared = st_buf_new(), own = st_buf_new(), both = st_buf_new();
    st_document_text(&t->text, &shared);
    (void)st_text_without_removed_lines(&t->text, edits_of_others(f), st_buf_str(&shared), f->text,
                                        &own);
    st_texts_unite(st_format_of(t->entity), st_buf_str(&shared), st_buf_str(&own), &both);
    if (shared.failed || own.failed || both.failed)
        return st_lib_no_memory(t->s);
    return st_tracked_record_lines(t, st_buf_str(&both), ST_ACTION_COMBINE, ST_BASE_CURRENT, 0);
}

/* Accepting the offer undoes the last edit. For prose, that edit only removes the others' lines. */
static int prevail(struct st_tracked *t, const struct st_file_facts *f)
{
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new(), both = st_buf_new();
    st_document_text(&t->text, &shared);
    st_texts_unite(st_format_of(t->entity), f->text, st_buf_str(&shared), &both);
    if (shared.failed || both.failed)
        return st_lib_no_memory(t->s);

    int code = STRATA_OK;
    if (!f->is_code && !st_tracked_is_data(t))
        code = st_tracked_record_lines(t, st_buf_str(&both), ST_ACTION_RECORD, ST_BASE_CURRENT, 0);
    if (code == STRATA_OK)
        code = st_tracked_record_lines(t, f->text, ST_ACTION_OFFER, ST_BASE_CURRENT, 0);
    if (code == STRATA_OK && f->form != t->now.form)
        st_tracked_reform(t, f->form);
    return code == STRATA_OK ? st_tracked_apply(t) : code;
}

int st_join_record(struct st_tracked *t, const struct st_observation *seen,
                   const struct st_file_facts *f, const struct st_file_order *order)
{
    enum st_file_action action = order->action;
    bool continues_held_commit = f->hold == ST_PROBLEM_HELD && !st_tracked_is_json(t) &&
                                 order->base.kind != ST_BASE_COMMITTED;
    if (action == ST_ACTION_PREVAIL)
        return prevail(t, f);
    if (action == ST_ACTION_COMBINE && continues_held_commit)
        return add_unknown_lines(t, f);
    if (action == ST_ACTION_COMBINE)
        return combine(t, f,
                       order->base.kind == ST_BASE_COMMITTED ? f->join.head_text : ST_STR(""));

    int code = STRATA_OK;
    if (action == ST_ACTION_OFFER && f->join.shared_text_wins && !f->join.is_committed)
        code = st_files_put_aside(t->s, t->e->path, st_buf_str(&seen->file),
                                  "it gets the shared text");
    if (code == STRATA_OK && action == ST_ACTION_OFFER)
        code = offer(t, seen, f);
    if (code != STRATA_OK || st_str_equal(joining_text(seen, f), f->text))
        return code;

    /* What was written here between `track` and the first sync is an edit. */
    return st_tracked_record_lines(t, f->text, ST_ACTION_RECORD, ST_BASE_EARLIER,
                                   f->join.recorded_edits);
}
