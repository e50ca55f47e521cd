/*
 * views.c - records edits of views, and rewrites views.
 *
 * One step compares the file's block with the rendering that it names, and records the difference.
 * It then renders the state, and replaces the file if that differs. If another process wrote in
 * between, the next step handles the displaced text.
 */
#include "api/files/views/views.h"

#include "api/files/disk/replacing.h"
#include "api/files/git/unfinished_pull.h"
#include "api/files/views/adopted_board.h"
#include "api/files/views/adopted_pull.h"
#include "api/files/views/adopted_queue.h"
#include "api/files/views/view_adoption.h"
#include "api/files/views/view_holds.h"
#include "api/files/views/view_missing.h"
#include "api/files/views/view_task_edits.h"
#include "api/recurring/recurring.h"
#include "base/util/text_encoding.h"
#include "engine/markdown/view_renderings.h"
#include "engine/merge/line_merge.h"

/* One view in one file. */
struct job {
    strata *s;
    struct st_file_entry *e;
    const struct st_view *view;
    char key[ST_BLOCK_KEY_SIZE];
    char path[ST_PATH_SIZE];
    unsigned why;
    struct st_rendering now; /* the state */
    char hash[ST_BLOCK_HASH_SIZE];
    bool missing;                        /* there was no file */
    uint64_t shown_epoch, shown_counter; /* what `now` was rendered from */
    struct st_buf text;                  /* what a step records */
    struct st_text_form form;            /* how it was saved */
    struct st_buf decoded;
    struct st_str utf8;        /* the text; points into `text` or `decoded` */
    struct st_blocks blocks;   /* where the view is in `utf8` */
    struct st_buf below;       /* its lines that do not belong to the view */
    struct st_buf file;        /* the content of the file; `text`, unless that was displaced */
    struct st_buf next;        /* what the step writes */
    strata_adoption *adoption; /* for the first step of an adopted file; else NULL */
    bool follows_restore;      /* the file is read for the first time since then */
    bool is_screened;          /* `text` is as an earlier update has read or written it */
    bool is_unreadable;        /* `text` was refused for its encoding */
};

static int job_begin(strata *s, struct st_file_entry *e, unsigned why, struct job *j)
{
    *j = (struct job){.s = s, .e = e, .why = why, .view = st_view_find(e->view.name)};
    j->text = j->decoded = j->below = j->file = j->next = st_buf_new();
    if (j->view == NULL)
        return st_lib_fail(
            s, ST_VERSION,
            "the view %s needs a newer version of Strata; update Strata on this machine",
            e->view.name);
    st_view_key(j->view, e->view.subject, j->key);
    return st_files_path(s, e->path, j->path);
}

static void job_end(struct job *j)
{
    st_rendering_release(&j->now);
    st_buf_release(&j->text);
    st_buf_release(&j->decoded);
    st_buf_release(&j->below);
    st_buf_release(&j->file);
    st_buf_release(&j->next);
}

static const char *holder(void *arg, struct st_str entity)
{
    const struct st_held_one *held = st_task_holder(arg, entity);
    return held != NULL ? held->holder : NULL;
}

struct st_view_source st_view_source(strata *s, const char *subject)
{
    const struct st_env *env = s->log.env;
    return (struct st_view_source){
        .kv = st_index_kv(s->index),
        .index = s->index,
        .env = env,
        .state_dir = s->log.dir,
        .subject = subject,
        .now_ms = env->wall_ms(env->ctx),
        .founding = s->log.identity.number_suffix[0] == '\0',
        .holder = holder,
        .times = st_recurring_mark,
        .holder_arg = s,
    };
}

int st_view_begin(strata *s, const struct st_view *view)
{
    int code = view->shows_claims ? st_task_settle(s) : STRATA_OK;
    if (code == STRATA_OK && view->shows_claims)
        code = st_task_held(s);
    return code == STRATA_OK ? st_lib_begin(s) : code;
}

static bool is_adopted(const struct job *j)
{
    return j->view == &st_view_adopted_queue;
}

static int render(struct job *j)
{
    struct st_tail tail;
    bool known = st_log_tail(&j->s->log, &tail) == ST_OK;
    j->shown_epoch = known ? st_log_writer(&j->s->log).epoch : 0;
    j->shown_counter = known ? tail.counter : 0;
    int code = st_view_begin(j->s, j->view);
    if (code != STRATA_OK)
        return code;
    st_rendering_release(&j->now);
    st_rendering_init(&j->now);
    struct st_view_source source = st_view_source(j->s, j->e->view.subject);
    code = st_lib_end_with(j->s, j->view->render(&source, &j->now));
    st_rendering_hash(j->key, st_buf_str(&j->now.text), j->hash);
    return code;
}

/* --- recording -------------------------------------------------------------------------------- */

static void report_lines(struct job *j, const struct st_edits *e)
{
    for (size_t i = 0; i < e->below_count && i < ST_EDITS_NAMED_MAX; i++)
        st_lib_notice(j->s, "%s, line %u was not read: %s", j->e->path, e->unread[i].line,
                      e->unread[i].why);
    if (e->below_count > 0)
        st_lib_notice(j->s, "%s: %zu unread %s of the view now %s below its block", j->e->path,
                      e->below_count, e->below_count == 1 ? "part" : "parts",
                      e->below_count == 1 ? "stands" : "stand");
    if (e->stay_count > 0)
        st_lib_notice(j->s,
                      "%s: Strata kept %zu missing %s, because unrecognised text (line %u) may be "
                      "an edit of %s",
                      j->e->path, e->stay_count, j->view->things[e->stay_count > 1], e->stay_line,
                      e->stay_count > 1 ? "them" : "it");
}

/* If a part of the edit was not recorded, also saves the text. */
static int report(struct job *j, const struct st_edits *e, const struct st_file_ops *ops,
                  size_t refused)
{
    strata *s = j->s;
    if (ops->count + ops->wish_count > refused && s->files->caller == ST_CALLED_BY_USER)
        st_lib_notice(s, "%s: %zu edited %s recorded", j->e->path, e->changes,
                      e->changes == 1 ? "line was" : "lines were");
    report_lines(j, e);
    const char *why = NULL;
    if (j->blocks.damaged)
        why = "the block was damaged: new lines were recorded, other changes were not";
    else if (!e->base_known && e->unknown > 0)
        why = "Strata cannot tell which version was edited: new lines were recorded, other changes "
              "were not";
    else if (refused > 0)
        why = "some of the edit could not be applied";
    else if (e->unknown + e->repeated + ops->unknown > 0)
        why = "lines with the id of another or an unknown item were not recorded; a new line is "
              "written without an id";
    return why != NULL ? st_files_put_aside(s, j->path, st_buf_str(&j->text), why) : STRATA_OK;
}

int st_view_apply(strata *s, const struct st_view *view, const char *subject,
                  const struct st_edits *edits, struct st_file_ops *ops)
{
    int code = st_view_begin(s, view);
    if (code != STRATA_OK)
        return code;
    struct st_view_source source = st_view_source(s, subject);
    code = st_lib_end_with(s, view->apply(&source, edits, ops));
    if (code == STRATA_INVALID || code == STRATA_LIMIT)
        return st_lib_fail(s, code,
                           "a line of the view %s has a text that is not allowed or too long; "
                           "nothing of the edit was recorded",
                           view->name);
    return code;
}

/* Line endings stay as they are, because the text around the block may mix them. Only a text whose
 * lines end in CR needs others. */
static void decode(struct job *j)
{
    j->utf8 = st_text_to_utf8(st_buf_str(&j->text), &j->form, &j->decoded);
    if (j->form.ending == ST_ENDING_CR)
        j->utf8 = st_text_decode(st_buf_str(&j->text), &j->form, &j->decoded);
    else
        j->form.ending = ST_ENDING_LF;
}

static int record(struct job *j, const struct st_edits *edits)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    strata *s = j->s;
    size_t refused = 0;
    int code = edits->held_count > 0 ? st_view_missing_ask(s, j->e, edits) : STRATA_OK;
    if (code == STRATA_OK && edits->changes > 0)
        code = st_view_apply(s, j->view, j->e->view.subject, edits, &ops);
    if (code == STRATA_OK)
        code = st_files_record(s, j->e->path, &ops, &refused);
    if (code != STRATA_OK)
        return code;
    st_buf_add_str(&j->below, st_buf_str(&edits->below));
    s->files->result.taken_in += ops.count + ops.wish_count > 0 ? edits->changes : 0;
    return report(j, edits, &ops, refused);
}

/* Finds the block in j->text, records its edits, and fills j->below. */
static int record_edits(struct job *j)
{
    const struct st_blocks *b = &j->blocks;
    ST_AUTO(st_rendering_release) struct st_rendering base = {0};
    ST_AUTO(st_edits_release) struct st_edits edits = {0};
    ST_AUTO(st_buf_release) struct st_buf inside = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf outside = st_buf_new();
    st_buf_reset(&j->below);
    decode(j);
    st_blocks_find(j->utf8, j->key, j->view->classify, &j->blocks);
    st_blocks_outside(j->utf8, &outside);
    const char *hash = j->e->view.rendering;
    if (b->count > 0)
        hash = b->damaged ? "" : b->pieces[0].hash;
    enum st_code got = st_kept_load(j->s->files->kept, j->key, hash, &base);
    if (got != ST_OK && got != ST_NOT_FOUND)
        return st_lib_fail(
            j->s, got,
            "cannot read what the view showed before the edit, from Strata's saved copy: %s",
            st_code_text(got));
    bool known = got == ST_OK;
    struct st_view_text in = {.subject = j->e->view.subject,
                              .outside = st_buf_str(&outside),
                              .shown = known ? &base : &j->now,
                              .exact = known};
    in.unmarked = b->count == 0 && known && st_view_locate(j->view, in, j->utf8, &j->blocks);
    st_blocks_inside(j->utf8, b, &inside);
    in.inside = st_buf_str(&inside);
    if (j->decoded.failed || inside.failed || outside.failed)
        return st_lib_no_memory(j->s);
    int code = known || b->count == 0 ? STRATA_OK : render(j);
    if (code != STRATA_OK || b->count == 0)
        return code;
    if (st_edits_find(j->view, &in, &edits) != ST_OK)
        return st_lib_no_memory(j->s);
    strcpy(edits.base, known ? hash : "");
    if (st_edits_any(&edits) || b->damaged || in.unmarked)
        j->why |= ST_VIEW_FORCE; /* an edited view is written even if it is committed */
    return record(j, &edits);
}

/* After record_edits(), for an adopted heartbeat file: moves its other statuses into the block. */
static int gather_statuses(struct job *j)
{
    struct st_buf rest = st_buf_new();
    int code = st_adopted_board_gather(j->s, j->e->path, j->utf8, &j->blocks, &rest, j->adoption);
    j->adoption = NULL;
    if (rest.n != j->utf8.n)
        j->why |= ST_VIEW_FORCE;

    st_buf_release(&j->decoded);
    j->decoded = rest;
    j->utf8 = st_buf_str(&j->decoded);
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

/* Sets j->next to the text, saved as the file was. Mere white space becomes nothing. */
static int encode(struct job *j, const struct st_buf *text)
{
    st_buf_reset(&j->next);
    j->form.open_end = text->n > 0 && text->p[text->n - 1] != '\n';
    if (st_text_trim(st_buf_str(text), " \t\r\n").n > 0)
        st_text_encode(st_buf_str(text), &j->form, &j->next);
    return text->failed || j->next.failed || j->below.failed ? st_lib_no_memory(j->s) : STRATA_OK;
}

/* Sets j->next to the text with the current rendering in its block. */
static int compose(struct job *j)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_block_put(j->utf8, &j->blocks, j->key, j->hash, st_buf_str(&j->now.text),
                 st_buf_str(&j->below), &text);
    return encode(j, &text);
}

static int copy(struct job *j, struct st_buf *to, struct st_str from)
{
    st_buf_reset(to);
    st_buf_add_str(to, from);
    return to->failed ? st_lib_no_memory(j->s) : STRATA_OK;
}

static int keep_rendering(struct job *j)
{
    struct st_fault fault;
    strata *s = j->s;
    enum st_code code = st_kept_save(s->log.env, s->files->kept, j->key, &j->now, &fault);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}

/* The file already has this rendering, perhaps from another copy. It is the base of the next
 * edit. */
static int adopt_rendering(struct job *j)
{
    strata *s = j->s;
    if (strcmp(j->e->view.rendering, j->hash) != 0) {
        memcpy(j->e->view.rendering, j->hash, sizeof j->hash);
        s->files->changed = true;
    }
    return st_kept_has(s->files->kept, j->hash) ? STRATA_OK : keep_rendering(j);
}

/* Strata may write any line of an adopted queue, so all of them get one ending. */
static int decode_adopted(struct job *j)
{
    j->utf8 = st_text_decode(st_buf_str(&j->text), &j->form, &j->decoded);
    return j->decoded.failed ? st_lib_no_memory(j->s) : STRATA_OK;
}

/* Records the edits in `saved`, and writes the next version. An empty text has none. */
static int rewrite_adopted(struct job *j, struct st_str saved)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_adopted_next next = {.version = &j->now,
                                   .text = &text,
                                   .adoption = j->adoption,
                                   .follows_restore = j->follows_restore};
    j->adoption = NULL;
    int code = st_adopted_update(j->s, j->e, saved, (j->why & ST_VIEW_FORCE) != 0, &next);
    if (code != STRATA_OK || text.n == 0)
        return code;
    if ((j->why & ST_VIEW_FORCE) == 0 && st_git_is_in_young_rebase(j->s))
        return st_lib_fail(j->s, ST_TIMEOUT, ST_REASON_REBASING);

    code = encode(j, &text);
    if (code == STRATA_OK)
        code = keep_rendering(j);
    if (code == STRATA_OK)
        code = st_files_replace(j->s, j->e, j->path, st_buf_str(&j->next), false,
                                st_buf_str(&j->file), &j->text);
    if (code == STRATA_OK || code == ST_CONFLICT)
        memcpy(j->e->view.rendering, next.name, sizeof next.name);
    return code;
}

/* As step(). */
static int step_adopted(struct job *j)
{
    struct st_adopted_pull pull = {0};
    int code = decode_adopted(j);
    if (code == STRATA_OK && !j->follows_restore)
        code = st_adopted_pull(j->s, j->e, j->utf8, &pull);
    if (code == STRATA_OK && !pull.keeps_file)
        code = rewrite_adopted(j, pull.has_recorded_file ? ST_STR("") : j->utf8);
    return code == STRATA_OK ? st_adopted_pull_end(j->s, j->e, &pull) : code;
}

/* ST_CONFLICT: j->text is now the displaced text. */
static int step(struct job *j)
{
    if (is_adopted(j))
        return step_adopted(j);

    int code = record_edits(j);
    if (code == STRATA_OK && strcmp(j->e->view.name, ST_ADOPTED_HEARTBEAT) == 0)
        code = gather_statuses(j);
    if (code == STRATA_OK && j->view == &st_view_queue && (j->why & ST_VIEW_DIRTY) != 0)
        st_view_note_outside(j->s, j->e, j->utf8);
    if (j->blocks.count == 0 && j->e->view.rendering[0] != '\0' && !j->missing)
        st_lib_notice(j->s,
                      "%s: the block of the view %s was missing, and has been restored; `strata "
                      "view remove %s` removes it for good",
                      j->e->path, j->view->name, j->view->name);
    /* A rendering of this job stays good unless an edit was recorded, which sets ST_VIEW_FORCE. */
    if (code == STRATA_OK && (j->hash[0] == '\0' || (j->why & ST_VIEW_FORCE) != 0))
        code = render(j);
    if (code == STRATA_OK)
        code = compose(j);
    if (code != STRATA_OK)
        return code;
    struct st_str next = st_buf_str(&j->next), file = st_buf_str(&j->file);
    if (st_str_equal(next, file))
        return adopt_rendering(j);
    /* A change of the state alone does not rewrite a committed file. */
    if (j->e->view.committed && (j->why & ST_VIEW_FORCE) == 0 && j->blocks.count == 1)
        return STRATA_OK;
    code = keep_rendering(j);
    if (code == STRATA_OK)
        code = st_files_replace(j->s, j->e, j->path, next, false, file, &j->text);
    if (code == STRATA_OK)
        memcpy(j->e->view.rendering, j->hash, sizeof j->hash);
    return code;
}

/* A power cut leaves runs of NULs, which the views deal with. ASCII in UTF-32 has only three in a row. */
static bool has_run_of_zeros(struct st_str text)
{
    return memmem(text.p, text.n, "\0\0\0\0", 4) != NULL;
}

static int refuse_unreadable(struct job *j)
{
    return st_lib_fail(j->s, ST_INVALID, "line %zu of %s %s", j->form.bad_line, j->e->path,
                       st_text_problem(&j->form));
}

/* A text that is unreadable or has a secret stays in the file. If it was displaced from there, it goes back. */
static int screen(struct job *j)
{
    struct st_str text = st_buf_str(&j->text), file = st_buf_str(&j->file);
    decode(j);
    j->is_unreadable = j->form.bad_line != 0 && !has_run_of_zeros(text);
    bool needs_screen = !j->is_screened;
    j->is_screened = false;
    if (!needs_screen && !j->is_unreadable)
        return STRATA_OK;

    int refusal = j->is_unreadable ? refuse_unreadable(j) : st_view_screen(j->s, j->e, j->utf8);
    if (refusal == STRATA_OK || st_str_equal(text, file))
        return refusal;

    int code = st_files_replace(j->s, j->e, j->path, text, false, file, &j->next);
    j->e->looked_ns = 0;
    return code == STRATA_OK ? refusal : code;
}

static int step_until_done(struct job *j)
{
    int code = STRATA_OK;
    for (int i = 0; code == STRATA_OK && i < ST_FILES_TRIES; i++) {
        code = screen(j);
        if (code != STRATA_OK)
            return code;

        code = step(j);
        if (code != ST_CONFLICT)
            return code;
        /* The first displaced text has everything outside the block. The author of a later one may
         * not have seen the previous one. An adopted queue finds that out itself. */
        if (i > 0 && !is_adopted(j)) {
            ST_AUTO(st_buf_release) struct st_buf displaced = j->text;
            size_t overlaps;
            j->text = st_buf_new();
            code = st_lines_merge(st_buf_str(&j->file), st_buf_str(&j->next),
                                  st_buf_str(&displaced), ST_PREFER_B, &j->text, &overlaps);
            if (code != ST_OK || j->text.failed)
                return st_lib_no_memory(j->s);
        }
        j->missing = false;
        code = copy(j, &j->file, st_buf_str(&j->next));
    }
    return code;
}

static int read_file(struct job *j, struct st_file_stamp *stamp)
{
    st_file_await_writers(j->s->log.env, j->path);
    int code = st_files_read_entry(j->s, j->e, j->path, &j->file, stamp);
    if (j->s->files->has_unflushed_save) /* its edits may reach the log by any command's way */
        st_files_flush_noted(j->s);

    j->missing = code == STRATA_NOT_FOUND;
    return code == STRATA_OK || j->missing ? copy(j, &j->text, st_buf_str(&j->file)) : code;
}

/* Reads the file, records its edits, and writes it if necessary. */
static int update_file(struct job *j)
{
    struct st_file_stamp stamp;
    int code = read_file(j, &stamp);
    if (code == STRATA_OK && (j->why & ST_VIEW_FORCE) == 0)
        code = st_view_check_stash(j->s, j->e, j->missing);
    if (code != STRATA_OK)
        return code;
    /* Times cannot prove this within one clock tick of a write, and so never right after our own. */
    bool unchanged =
        !j->missing && j->e->looked_ns != 0 && st_checksum(j->file.p, j->file.n) == j->e->content;
    j->is_screened = unchanged && j->e->problem == ST_PROBLEM_NONE;
    j->follows_restore = j->e->content == ST_CONTENT_RESTORED;
    if (!j->missing)
        st_files_looked(j->s, j->e, &stamp, st_buf_str(&j->file));
    else if (j->e->content != 0)
        st_lib_notice(
            j->s,
            "%s was missing, and has been restored; `strata view remove %s` removes it for good",
            j->e->path, j->view->name);
    if (!unchanged || j->why != ST_VIEW_DIRTY)
        code = step_until_done(j);
    if (code != STRATA_OK)
        j->e->looked_ns = 0; /* the edit is not recorded: read the file again next time */
    if (j->follows_restore && code != STRATA_OK)
        j->e->content = ST_CONTENT_RESTORED;
    return code;
}

int st_view_update(strata *s, struct st_file_entry *e, unsigned why)
{
    ST_AUTO(job_end) struct job j;
    int code = job_begin(s, e, why, &j);
    bool needed = (why & (ST_VIEW_DIRTY | ST_VIEW_FORCE)) != 0 || is_adopted(&j);
    if (code == STRATA_OK && !needed) {
        code = render(&j);
        needed = strcmp(j.hash, e->view.rendering) != 0;
    }
    if (code == STRATA_OK)
        code = needed ? update_file(&j) : adopt_rendering(&j);
    if (code == STRATA_OK && j.shown_epoch != 0) {
        e->view.shown_epoch = j.shown_epoch;
        e->view.shown_counter = j.shown_counter;
    }
    st_view_note_outcome(s, e, code, j.is_unreadable);
    return code;
}

static int update_from(struct job *j, struct st_str text, struct st_str file)
{
    st_buf_add_str(&j->text, text);
    st_buf_add_str(&j->file, file);
    return j->text.failed || j->file.failed ? st_lib_no_memory(j->s) : step_until_done(j);
}

int st_view_update_from(strata *s, struct st_file_entry *e, struct st_str text, struct st_str file,
                        strata_adoption *adoption)
{
    ST_AUTO(job_end) struct job j;
    int code = job_begin(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE, &j);
    j.adoption = adoption;
    return code == STRATA_OK ? update_from(&j, text, file) : code;
}

int st_view_absorb(strata *s, struct st_file_entry *e, struct st_str unseen, struct st_str now)
{
    ST_AUTO(job_end) struct job j;
    int code = job_begin(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE, &j);
    if (code == STRATA_OK)
        code = update_from(&j, unseen, now);

    /* A text that screen() refuses is back in the file, so nothing is left to recover. */
    bool has_secret = code == STRATA_DENIED && e->problem == ST_PROBLEM_SECRET;
    bool is_unreadable = code == STRATA_INVALID && j.is_unreadable;
    return has_secret || is_unreadable ? STRATA_OK : code;
}

/* --- removing a view -------------------------------------------------------------------------- */

/* Records the block's edits, and sets j->next to the text without the block. */
static int cut_out(struct job *j)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = record_edits(j);
    st_block_cut(j->utf8, &j->blocks, st_buf_str(&j->below), &text);
    return code == STRATA_OK ? encode(j, &text) : code;
}

/* Writes j->next. If it is empty, removes the file. ST_CONFLICT: as in step(). */
static int put_or_take_away(struct job *j)
{
    struct st_str file = st_buf_str(&j->file);
    if (j->next.n > 0)
        return st_files_replace(j->s, j->e, j->path, st_buf_str(&j->next), false, file, &j->text);
    return st_files_take_away(j->s, j->e, j->path, file, &j->text);
}

/* Repeats until no other process writes in between. */
static int take_out(struct job *j)
{
    int code = ST_CONFLICT;
    for (int i = 0; code == ST_CONFLICT && i < ST_FILES_TRIES; i++) {
        code = i == 0 ? read_file(j, &(struct st_file_stamp){0})
                      : copy(j, &j->file, st_buf_str(&j->next));
        if (code == STRATA_OK)
            code = screen(j);
        if (code == STRATA_OK)
            code = cut_out(j);
        if (code != STRATA_OK || (i == 0 && j->blocks.count == 0))
            break;
        code = put_or_take_away(j);
    }
    return code;
}

int st_view_take_out(strata *s, struct st_file_entry *e)
{
    ST_AUTO(job_end) struct job j;
    int code = job_begin(s, e, ST_VIEW_DIRTY, &j);
    if (code == STRATA_OK)
        code = take_out(&j);
    if (code != STRATA_INVALID || !j.is_unreadable)
        return code;

    /* The block may have edits that were never recorded, so it stays. */
    st_lib_notice(s, "%s; the view's block stays in the file, as ordinary text", s->error.message);
    return STRATA_OK;
}
