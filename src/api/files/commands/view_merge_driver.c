/*
 * view_merge_driver.c - merging a text with views three ways, for Git.
 *
 * Each block is folded into its two markers (and a line that says so, if it was edited), the rest
 * is merged by lines, and the block put back. The block then contains:
 *
 *   one side left it as it was        what the other side has
 *   both are of the same rendering    their lines, merged by id: an edit of that rendering
 *   the state has seen all they show  what the state shows now; edits are recorded first
 *   only one side was edited          the other rendering with that edit, if both are known here
 *   anything else                     their lines, merged by id, of an unknown rendering
 *
 * Each side is first read as an edit, and written in Strata's form. So a formatter changes nothing.
 *
 * The state has seen what a side shows when that was rendered here; or when every line of it is
 * known here, and what the side no longer has is not here either.
 */
#include "api/files/recording/appending.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/update/locking.h"
#include "api/files/views/adopted_merge.h"
#include "api/files/views/views.h"
#include "engine/markdown/view_line_merge.h"
#include "engine/markdown/view_renderings.h"
#include "engine/merge/line_merge.h"

#include <stdio.h>
#include <stdlib.h>

/* Views of one file that are merged as views; further ones are text. */
#define KEYS_MAX 32

enum { BASE, OURS, THEIRS, SIDES };

/* One block on one side. */
struct face {
    struct st_str source; /* what stands between its markers */
    struct st_str body;   /* what that says, in Strata's form */
    struct st_buf inside, outside;
    struct st_edits edits;
    char hash[ST_BLOCK_HASH_SIZE];
    bool there;
    bool pure;                 /* as it was rendered */
    bool kept;                 /* and that rendering is known here */
    struct st_rendering shown; /* when kept; else the best guess, without dots */
};

struct view_merge {
    strata *s; /* NULL: no workspace */
    struct st_buf text[SIDES], folded[SIDES];
    strata_overlap_visit *overlap;
    void *arg;
    char keys[KEYS_MAX][ST_BLOCK_KEY_SIZE];
    size_t key_count;
};

/* One block on all sides. */
struct block {
    struct view_merge *m;
    const char *key;
    const struct st_view *view;
    const char *subject; /* NULL: not known here */
    struct face face[SIDES];
    struct st_buf body, below;
    char hash[ST_BLOCK_HASH_SIZE];
};

/* --- which views ------------------------------------------------------------------------------ */

static const struct st_view *view_of(const char *key)
{
    char name[ST_BLOCK_KEY_SIZE];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(key, ":"), key);
    return st_view_find(name);
}

static bool has_key(const struct view_merge *m, const char *key)
{
    for (size_t i = 0; i < m->key_count; i++)
        if (strcmp(m->keys[i], key) == 0)
            return true;
    return false;
}

static void keys_find(struct view_merge *m, struct st_str text)
{
    struct st_str line;
    while (st_line_next(&text, &line) && m->key_count < KEYS_MAX) {
        char *key = m->keys[m->key_count];
        const struct st_view *view = st_block_mark_key(line, key) ? view_of(key) : NULL;
        bool has_block = view != NULL && view != &st_view_adopted_queue;
        if (has_block && !has_key(m, key))
            m->key_count++;
    }
}

/* The subject of a view in a file of this work tree, or of the key itself. */
static const char *subject_of(const struct view_merge *m, const struct st_view *view,
                              const char *key)
{
    char is[ST_BLOCK_KEY_SIZE];
    const char *colon = strchr(key, ':');
    if (colon == NULL)
        return "";
    st_view_key(view, colon + 1, is);
    if (strcmp(is, key) == 0)
        return colon + 1;
    for (size_t i = 0; m->s != NULL && i < m->s->files->registry.count; i++) {
        const struct st_file_entry *e = &m->s->files->registry.list[i];
        if (e->kind != ST_ENTRY_VIEW || st_view_find(e->view.name) != view)
            continue;
        st_view_key(view, e->view.subject, is);
        if (strcmp(is, key) == 0)
            return e->view.subject;
    }
    return NULL;
}

/* --- folding ---------------------------------------------------------------------------------- */

/* What stands between the markers of a whole block. */
static struct st_str body_of(struct st_str text, const struct st_block_piece *p)
{
    struct st_str rest = {text.p + p->start, p->end - p->start}, line, body;
    (void)st_line_next(&rest, &line);
    body = (struct st_str){rest.p, 0};
    while (st_line_next(&rest, &line) && st_block_mark(line, NULL, NULL) != ST_MARK_END)
        body.n = (size_t)(rest.p - body.p);
    return body;
}

static bool is_rendering(const char *key, const struct face *f)
{
    char hash[ST_BLOCK_HASH_SIZE];
    st_rendering_hash(key, f->body, hash);
    return strcmp(hash, f->hash) == 0;
}

/* False: the block is damaged. */
static bool face_find(struct block *b, struct st_str text, struct face *f)
{
    const strata *s = b->m->s;
    struct st_blocks blocks;
    st_blocks_find(text, b->key, b->view->classify, &blocks);
    *f = (struct face){.body = {"", 0}, .there = blocks.count > 0};
    f->inside = f->outside = st_buf_new();
    if (blocks.count != 1 || blocks.damaged)
        return !f->there;
    memcpy(f->hash, blocks.pieces[0].hash, sizeof f->hash);
    f->body = f->source = body_of(text, &blocks.pieces[0]);
    st_blocks_inside(text, &blocks, &f->inside);
    st_blocks_outside(text, &f->outside);
    f->pure = is_rendering(b->key, f);
    f->kept = s != NULL && st_kept_load(s->files->kept, b->key, f->hash, &f->shown) == ST_OK;
    return true;
}

/* If the rendering of a side is not kept here, another side may have it. Else the base is the
 * nearest one. Returns whether it is that very rendering. */
static bool guess_rendering(const struct block *b, struct face *f)
{
    struct st_str text = f != &b->face[BASE] ? b->face[BASE].body : ST_STR(""), line;
    bool exact = false;
    for (int i = 0; i < SIDES && !exact; i++) {
        exact = b->face[i].pure && strcmp(b->face[i].hash, f->hash) == 0;
        text = exact ? b->face[i].body : text;
    }
    st_rendering_release(&f->shown);
    st_rendering_init(&f->shown);
    while (st_line_next(&text, &line))
        st_rendering_add_line(&f->shown, line);
    return exact;
}

/* Sets the body of an edited side to what it says. False: out of memory. */
static bool face_read(const struct block *b, struct face *f)
{
    if (!f->there || f->pure)
        return true;
    struct st_view_text in = {
        .subject = b->subject != NULL ? b->subject : b->key,
        .inside = st_buf_str(&f->inside),
        .outside = st_buf_str(&f->outside),
        .shown = &f->shown,
        .exact = f->kept || guess_rendering(b, f),
    };
    if (f->inside.failed || f->outside.failed || f->shown.failed ||
        st_edits_find(b->view, &in, &f->edits) != ST_OK)
        return false;
    memcpy(f->edits.base, f->hash, sizeof f->hash);
    f->body = st_buf_str(in.exact && !st_edits_any(&f->edits) ? &f->shown.text : &f->edits.lines);
    f->pure = f->edits.below_count == 0 && is_rendering(b->key, f);
    return true;
}

/* Replaces the block in a text. */
static void put(const struct block *b, const struct st_blocks *at, const char *hash,
                struct st_str body, struct st_buf *text)
{
    struct st_buf out = st_buf_new();
    st_block_put(st_buf_str(text), at, b->key, hash, body, st_buf_str(&b->below), &out);
    out.failed |= text->failed;
    st_buf_release(text);
    *text = out;
}

/* If a side has lost its markers, gives it those of the base. Otherwise its old lines would pass for
 * an edit of a later rendering. */
static void restore_markers(struct block *b, int side)
{
    ST_AUTO(st_rendering_release) struct st_rendering shown = {0};
    ST_AUTO(st_buf_release) struct st_buf outside = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf inside = st_buf_new();
    struct st_str text = st_buf_str(&b->m->text[side]), base = st_buf_str(&b->m->text[BASE]);
    struct st_blocks was, is;
    st_blocks_find(base, b->key, b->view->classify, &was);
    st_blocks_find(text, b->key, b->view->classify, &is);
    if (is.count > 0 || was.count != 1 || was.damaged)
        return;
    st_rendering_init(&shown);
    st_blocks_inside(base, &was, &shown.text);
    st_blocks_outside(text, &outside);
    struct st_view_text in = {.subject = b->subject != NULL ? b->subject : b->key,
                              .outside = st_buf_str(&outside),
                              .shown = &shown};
    if (!st_view_locate(b->view, in, text, &is))
        return;
    st_blocks_inside(text, &is, &inside);
    struct st_str body = st_buf_str(&inside);
    while (st_take_text(&body, "\n"))
        ;
    put(b, &is, was.pieces[0].hash, body, &b->m->text[side]);
    b->m->text[side].failed |= inside.failed;
}

/* Folds a block in all texts that have it. False: it is damaged somewhere, and stays text. */
static bool fold(struct block *b)
{
    struct st_blocks blocks;
    for (int i = 0; i < SIDES; i++)
        if (!face_find(b, st_buf_str(&b->m->text[i]), &b->face[i]))
            return false;
    for (int i = 0; i < SIDES; i++)
        if (!face_read(b, &b->face[i]))
            return false;
    for (int i = 0; i < SIDES; i++) {
        st_blocks_find(st_buf_str(&b->m->folded[i]), b->key, b->view->classify, &blocks);
        if (b->face[i].there)
            put(b, &blocks, "", st_str_of(b->face[i].pure ? "" : "edited\n"), &b->m->folded[i]);
    }
    return true;
}

/* --- what the state has seen ------------------------------------------------------------------ */

static bool share_dot(const struct st_rendering *a, size_t i, const struct st_rendering *b,
                      size_t k)
{
    const struct st_render_line *x = &a->lines[i], *y = &b->lines[k];
    for (size_t n = 0; n < x->dot_count; n++)
        for (size_t q = 0; q < y->dot_count; q++)
            if (st_dot_compare(a->dots[x->dot_first + n], b->dots[y->dot_first + q]) == 0)
                return true;
    return false;
}

/* A side that another copy rendered, compared with this copy's view. */
struct view_look {
    const struct block *b;
    const struct st_rendering *now;
    struct st_view_lines side, shown, base; /* base: as it was rendered, when that is kept */
    struct st_view_lines before;            /* of the base, as it is */
};

static const struct st_view_line *line_in(const struct view_look *l,
                                          const struct st_view_lines *lines, struct st_str line)
{
    const struct st_view_line *found = st_view_lines_find(lines, l->b->view, line);
    return found != NULL && st_str_equal(found->text, line) ? found : NULL;
}

/* Whether this copy still shows a line that the side removed: then the removal is unknown here. A
 * line that is known to be written again since counts as a different line. */
static bool comes_back(const struct view_look *l, struct st_str line)
{
    struct st_str id;
    if (!l->b->view->identify(line, &id) || line_in(l, &l->side, line) != NULL)
        return false;
    const struct st_view_line *at = line_in(l, &l->shown, line), *was = line_in(l, &l->base, line);
    return at != NULL &&
           (was == NULL || share_dot(l->now, at->number, &l->b->face[BASE].shown, was->number));
}

/* Whether this copy's state covers all that the side shows, and all that it removed. Within a
 * read. */
static bool is_covered(const struct view_look *l, const struct face *f)
{
    struct st_view_source source = st_view_source(l->b->m->s, l->b->subject);
    const struct st_view *view = l->b->view;
    bool is = f->pure;
    for (struct st_str rest = f->body, line; is && st_line_next(&rest, &line);) {
        if (line_in(l, &l->shown, line) != NULL)
            continue;
        const struct st_view_line *was = st_view_lines_find(&l->before, view, line);
        is = false;
        if (view->knows == NULL ||
            view->knows(&source, line, was != NULL ? was->text : ST_STR(""), &is) != ST_OK)
            return false;
    }
    for (struct st_str rest = l->b->face[BASE].body, line; is && st_line_next(&rest, &line);)
        is = !comes_back(l, line);
    return is;
}

static bool is_seen(const struct block *b, const struct face *f, const struct st_rendering *now)
{
    struct view_look l = {.b = b, .now = now};
    const struct face *base = &b->face[BASE];
    struct st_str was = base->kept ? st_buf_str(&base->shown.text) : (struct st_str){"", 0};
    bool good = st_view_lines_init(b->view, f->body, &l.side) &&
                st_view_lines_init(b->view, st_buf_str(&now->text), &l.shown) &&
                st_view_lines_init(b->view, was, &l.base) &&
                st_view_lines_init(b->view, base->body, &l.before) && is_covered(&l, f);
    st_view_lines_release(&l.side);
    st_view_lines_release(&l.shown);
    st_view_lines_release(&l.base);
    st_view_lines_release(&l.before);
    return good;
}

/* --- from the state --------------------------------------------------------------------------- */

/* Records the edits of a side. False: some cannot be recorded. Changes to tasks and questions to a
 * person are left for the next command. */
static bool record_edits(const struct block *b, const struct st_edits *edits)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    return edits->unknown + edits->repeated + edits->held_count == 0 &&
           st_view_apply(b->m->s, b->view, b->subject, edits, &ops) == STRATA_OK &&
           ops.wish_count + ops.unknown == 0 && st_files_write(b->m->s, &ops) == STRATA_OK;
}

/* Git does not tell which view's file this is, so each file of that view counts. */
static bool has_new_secret(const struct block *b, const struct face *f)
{
    const struct st_file_list *r = &b->m->s->files->registry;
    struct st_found_secret secret;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        struct st_outgoing_text side = {e->path, f->source, .shared = st_buf_str(&f->shown.text)};
        bool is_of_view = e->kind == ST_ENTRY_VIEW && st_view_find(e->view.name) == b->view;
        if (is_of_view && st_new_secret_find(b->m->s, side, &secret))
            return true;
    }
    return false;
}

/* Whether all that both sides show was in the state; then b->body is what it shows now. */
static bool from_state(struct block *b)
{
    strata *s = b->m->s;
    ST_AUTO(st_rendering_release) struct st_rendering now = {0};
    struct st_fault fault;
    bool is = s != NULL && b->subject != NULL;
    st_rendering_init(&now);
    for (int i = OURS; is && i < SIDES; i++)
        if (b->face[i].kept && !b->face[i].pure)
            is = !has_new_secret(b, &b->face[i]) && record_edits(b, &b->face[i].edits);
    is = is && st_view_begin(s, b->view) == STRATA_OK;
    if (is) {
        struct st_view_source source = st_view_source(s, b->subject);
        is = b->view->render(&source, &now) == ST_OK;
        for (int i = OURS; is && i < SIDES; i++)
            is = b->face[i].kept || is_seen(b, &b->face[i], &now);
        st_lib_end(s);
    }
    is = is && st_kept_save(s->log.env, s->files->kept, b->key, &now, &fault) == ST_OK;
    if (is) {
        st_buf_add_str(&b->body, st_buf_str(&now.text));
        st_rendering_hash(b->key, st_buf_str(&now.text), b->hash);
    }
    return is;
}

/* --- the block -------------------------------------------------------------------------------- */

static bool same_face(const struct face *a, const struct face *b)
{
    return a->there == b->there && strcmp(a->hash, b->hash) == 0 &&
           ((a->pure && b->pure) || st_str_equal(a->source, b->source));
}

/* The one side that counts; NULL: both do. */
static const struct face *one_side(const struct block *b)
{
    const struct face *base = &b->face[BASE], *ours = &b->face[OURS], *theirs = &b->face[THEIRS];
    if (!theirs->there || same_face(ours, theirs) || (base->there && same_face(base, theirs)))
        return ours;
    return !ours->there || (base->there && same_face(base, ours)) ? theirs : NULL;
}

/* Whether both sides are edits of the same rendering. */
static bool of_one_rendering(const struct block *b)
{
    const char *hash = b->face[OURS].hash;
    return hash[0] != '\0' && strcmp(hash, b->face[THEIRS].hash) == 0;
}

/* If both sides are edits of one rendering, gets its lines, as far as they are known. */
static struct st_str common_base(const struct block *b)
{
    const struct face *base = &b->face[BASE], *ours = &b->face[OURS], *theirs = &b->face[THEIRS];
    if (!of_one_rendering(b))
        return base->body;
    return ours->pure     ? ours->body
           : theirs->pure ? theirs->body
           : ours->kept   ? st_buf_str(&ours->shown.text)
                          : base->body;
}

/* The text of both sides that is no line of the view goes below the block. */
static void keep_other_text(struct block *b)
{
    for (int i = OURS; i < SIDES; i++) {
        const struct st_edits *e = &b->face[i].edits;
        if (!st_str_equal(st_buf_str(&b->below), st_buf_str(&e->below)))
            st_buf_add_str(&b->below, st_buf_str(&e->below));
        for (size_t k = 0; k < e->count; k++)
            if (e->list[k].notes.n > 0)
                st_buf_printf(&b->below, "%s\n", e->list[k].notes.p);
    }
}

static enum st_code block_merge(struct block *b)
{
    const struct face *one = one_side(b);
    if (one != NULL) {
        st_buf_add_str(&b->body, one->source);
        memcpy(b->hash, one->hash, sizeof b->hash);
        return ST_OK;
    }
    keep_other_text(b);
    if (!of_one_rendering(b) && from_state(b))
        return ST_OK;
    const struct face *ours = &b->face[OURS], *theirs = &b->face[THEIRS];
    struct st_str base = common_base(b);
    strcpy(b->hash, of_one_rendering(b) ? ours->hash : "merged");
    if (ours->kept && theirs->kept && ours->pure != theirs->pure) {
        strcpy(b->hash, (ours->pure ? ours : theirs)->hash);
        base = st_buf_str(&(ours->pure ? theirs : ours)->shown.text);
    }
    return st_view_merge_lines(b->view, base, ours->body, theirs->body, &b->body);
}

/* Puts the block where its markers are. */
static enum st_code unfold(struct block *b, struct st_buf *text)
{
    struct st_blocks blocks;
    st_blocks_find(st_buf_str(text), b->key, b->view->classify, &blocks);
    if (blocks.count == 0)
        return ST_OK; /* it was removed */
    enum st_code code = block_merge(b);
    put(b, &blocks, b->hash, st_buf_str(&b->body), text);
    return text->failed || b->body.failed || b->below.failed ? ST_NO_MEMORY : code;
}

/* --- the text --------------------------------------------------------------------------------- */

static void visit(void *arg, size_t line, struct st_str base, struct st_str a, struct st_str b)
{
    struct view_merge *m = arg;
    m->overlap(m->arg, line, base.p, base.n, a.p, a.n, b.p, b.n);
}

static void block_release(struct block *b)
{
    for (int i = 0; i < SIDES; i++) {
        st_rendering_release(&b->face[i].shown);
        st_edits_release(&b->face[i].edits);
        st_buf_release(&b->face[i].inside);
        st_buf_release(&b->face[i].outside);
    }
    st_buf_release(&b->body);
    st_buf_release(&b->below);
}

static enum st_code merge_texts(struct view_merge *m, struct st_buf *out)
{
    struct block *blocks = calloc(KEYS_MAX, sizeof *blocks);
    bool folded[KEYS_MAX] = {false};
    if (blocks == NULL)
        return ST_NO_MEMORY;
    for (int i = 0; i < SIDES; i++)
        keys_find(m, st_buf_str(&m->text[i]));
    const size_t count = m->key_count;
    for (size_t i = 0; i < count; i++) {
        struct block *b = &blocks[i];
        *b = (struct block){.m = m, .key = m->keys[i], .view = view_of(m->keys[i])};
        b->subject = subject_of(m, b->view, b->key);
        b->body = b->below = st_buf_new();
        restore_markers(b, OURS);
        restore_markers(b, THEIRS);
    }
    for (int i = 0; i < SIDES; i++)
        st_buf_add_str(&m->folded[i], st_buf_str(&m->text[i]));
    for (size_t i = 0; i < count; i++)
        folded[i] = fold(&blocks[i]);
    enum st_code code =
        st_lines_merge_each(st_buf_str(&m->folded[BASE]), st_buf_str(&m->folded[OURS]),
                            st_buf_str(&m->folded[THEIRS]), ST_KEEP_BOTH, out, visit, m);
    for (size_t i = 0; i < count; i++) {
        if (code == ST_OK && folded[i])
            code = unfold(&blocks[i], out);
        block_release(&blocks[i]);
    }
    free(blocks);
    return st_buf_allocate(out) ? code : ST_NO_MEMORY;
}

bool strata_has_view(const char *text, size_t size)
{
    struct view_merge m = {0};
    keys_find(&m, (struct st_str){text, size});
    return m.key_count > 0;
}

int strata_view_merge(strata *s, const char *const texts[3], const size_t sizes[3],
                      strata_overlap_visit *overlap, void *arg, char **merged, size_t *size)
{
    ST_ENTER(s);
    struct view_merge m = {.overlap = overlap, .arg = arg};
    struct st_buf out = st_buf_new();
    /* If the state is unavailable, merge without it: the result is still correct. */
    if (s != NULL && st_files_begin(s) == STRATA_OK)
        m.s = s;
    for (int i = 0; i < SIDES; i++) {
        m.text[i] = m.folded[i] = st_buf_new();
        st_buf_add(&m.text[i], texts[i], sizes[i]);
    }
    enum st_code code = st_adopted_align(m.s, m.text);
    if (code == ST_OK)
        code = merge_texts(&m, &out);
    if (code == ST_OK)
        code = st_adopted_keep_one_marker(&out);
    for (int i = 0; i < SIDES; i++) {
        code = m.text[i].failed || m.folded[i].failed ? ST_NO_MEMORY : code;
        st_buf_release(&m.text[i]);
        st_buf_release(&m.folded[i]);
    }
    if (m.s != NULL)
        (void)st_files_end(s, STRATA_OK);
    if (code != ST_OK) {
        st_buf_release(&out);
        return code;
    }
    *merged = out.p;
    *size = out.n;
    return STRATA_OK;
}
