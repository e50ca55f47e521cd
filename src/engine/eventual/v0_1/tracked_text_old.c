/*
 * tracked_text_old.c - what version 0.1.0 stored of tracked files, read as edits of lines.
 *
 * What a version changes follows from its record and from the versions that it names, its parents,
 * and from nothing else that this copy knows. So all copies read the same, in whatever order
 * records arrive, and the rules can never change:
 * - Without a parent all lines are new. Copies that track the same text apart add the same lines.
 * - A person changed the text of one parent: lines that it lacks are taken out, others are new.
 * - The program merged several parents. Such a stored merge may lack lines, even lines that all
 *   parents have, and double others. So a merge adds no line that a parent has, and takes out none.
 * - A person settled what several parents have: the text is that of one of them, or has a line that
 *   none has. Then all that it lacks is taken out. But where a "seen" names a parent, the person
 *   had not seen that text: only what all parents have is taken out, and nothing if there is no
 *   such line.
 * Parents with the same text count as one: 0.1.0 names them all when a person changes that text.
 */
#include "engine/eventual/v0_1/tracked_text_old_internal.h"

/* Attributes that one version was cut into. */
#define PARTS_MAX 4

/* --- the record ------------------------------------------------------------------------------- */

static bool is_part(struct st_str attribute)
{
    return st_take_text(&attribute, ST_DOCUMENT_TEXT ".") && attribute.n == 1 &&
           attribute.p[0] >= '2' && attribute.p[0] < '1' + PARTS_MAX;
}

bool st_document_is_old(const struct st_op *op)
{
    return st_entity_kind(op->entity) == ST_ENTITY_DOCUMENT &&
           (st_str_equal(op->attribute, ST_STR(ST_DOCUMENT_TEXT)) || is_part(op->attribute));
}

/* Whether this is the operation that represents the version in its record. */
static bool is_version(const struct st_change *c)
{
    if (!st_str_equal(c->op->attribute, ST_STR(ST_DOCUMENT_TEXT)) ||
        (c->op->kind != ST_OP_SET && c->op->kind != ST_OP_UNSET))
        return false;
    for (uint32_t i = 0; i < c->index; i++) {
        const struct st_op *op = &c->r->ops[i];
        if ((op->kind == ST_OP_SET || op->kind == ST_OP_UNSET) &&
            st_str_equal(op->entity, c->op->entity) &&
            st_str_equal(op->attribute, c->op->attribute))
            return false;
    }
    return true;
}

/* The text of all parts, as lines. */
static void read_text(struct st_old *v)
{
    const struct st_change *c = v->c;
    struct st_buf bytes = {.alloc = &c->w->alloc}, text = bytes, texts = bytes, lines = bytes;
    for (size_t i = c->index; c->op->kind == ST_OP_SET && i < c->r->op_count; i++) {
        const struct st_op *op = &c->r->ops[i];
        if (op == c->op || (op->kind == ST_OP_SET && st_str_equal(op->entity, c->op->entity) &&
                            is_part(op->attribute)))
            st_buf_add_str(&bytes, op->value);
    }
    v->now.form = st_form_take_off(st_buf_str(&bytes), &text);
    for (struct st_str rest = st_buf_str(&text); rest.n > 0; v->now.count++) {
        struct st_str line = st_take_until(&rest, '\n');
        st_buf_add(&texts, &line, sizeof line);
        st_buf_add(&lines, &(struct st_old_line){ST_OLD_NEW, 0}, sizeof *v->now.lines);
    }
    v->now.texts = (void *)texts.p;
    v->now.lines = (void *)lines.p;
}

/* --- parents ---------------------------------------------------------------------------------- */

static bool same_texts(const struct st_old_version *a, const struct st_old_version *b)
{
    if (a->count != b->count)
        return false;
    for (size_t i = 0; i < a->count; i++)
        if (!st_str_equal(a->texts[i], b->texts[i]))
            return false;
    return true;
}

static bool is_less(struct st_old_line a, struct st_old_line b)
{
    return a.run != b.run ? a.run < b.run : a.line < b.line;
}

/* Whether a parent's line should replace `now`, the match so far. Among equal parents the lesser
 * line wins, so copies that merge at the same time keep the same line. */
static bool is_same(const struct st_old *v, struct st_old_line line, struct st_old_line now,
                    bool equal)
{
    if (now.run != ST_OLD_NEW)
        return equal && is_less(line, now);
    return equal || (*st_old_state(v, line) & ST_OLD_KEPT) == 0;
}

static void take_lines(struct st_old *v, const struct st_old_version *parent, bool equal)
{
    for (size_t j = 0; j < v->now.count; j++) {
        uint32_t i = parent->match[j];
        if (i == ST_NO_OLD_LINE || !is_same(v, parent->lines[i], v->now.lines[j], equal))
            continue;
        v->now.lines[j] = parent->lines[i];
        *st_old_state(v, parent->lines[i]) |= ST_OLD_KEPT;
    }
}

/* equal: the parent has the text of the first one. */
static void mark_lines(struct st_old *v, const struct st_old_version *parent, bool replaced,
                       bool equal)
{
    unsigned marks = (replaced ? ST_OLD_ANY : 0) | (equal && v->texts == 1 ? ST_OLD_ALL : 0) |
                     (equal ? 0 : ST_OLD_NOW);
    for (size_t i = 0; i < parent->count; i++)
        *st_old_state(v, parent->lines[i]) |= (unsigned char)marks;
    for (size_t i = 0; !equal && i < v->d.line_count; i++) {
        unsigned char *state = &v->d.runs[0].states[i];
        if ((*state & ST_OLD_NOW) == 0)
            *state &= (unsigned char)~ST_OLD_ALL;
        *state &= (unsigned char)~ST_OLD_NOW;
    }
}

static void add_parent(struct st_old *v, struct st_dot dot, bool replaced)
{
    if (!st_change_knows(v->c, dot))
        return;
    struct st_old_version parent = st_old_read(v, dot);
    parent.texts = st_work_array(v->c->w, parent.count, sizeof *parent.texts);
    if (!parent.found || parent.texts == NULL)
        return;
    for (size_t i = 0; i < parent.count; i++)
        parent.texts[i] = st_run_line(&v->d.runs[parent.lines[i].run], parent.lines[i].line);
    parent.match = st_old_match(v->c->w, &parent, &v->now);
    if (parent.match == NULL)
        return;
    st_buf_add(&v->all, parent.lines, parent.count * sizeof *parent.lines);
    st_buf_add(&v->all_texts, parent.texts, parent.count * sizeof *parent.texts);

    if (v->texts == 0)
        v->first = parent;
    bool equal = same_texts(&v->first, &parent);
    v->texts += v->texts == 0 || !equal;
    v->as_parent |= same_texts(&parent, &v->now);
    v->form_known |= parent.form == v->now.form;
    v->merged |= !replaced;
    take_lines(v, &parent, equal);
    mark_lines(v, &parent, replaced, equal);
}

/* Without "at" a version replaces all that its writer knew. */
static void replace(struct st_old *v, struct st_dot dot)
{
    struct st_old_version known = st_old_read(v, dot);
    for (size_t i = 0; i < known.count; i++)
        *st_old_state(v, known.lines[i]) |= ST_OLD_ANY;
    st_alloc_free(&v->c->w->alloc, known.lines);
    v->written = true;
    v->texts = 2;
}

/* What the writer knew of the document when it wrote this. */
static void read_context(struct st_old *v)
{
    struct st_work *w = v->c->w;
    st_key_begin(st_work_key(w), ST_ROW_VERSION, v->c->op->entity);
    struct st_str rows = st_work_list(w), key, value;
    v->found = true;
    while (st_row_list_take(&rows, &key, &value)) {
        struct st_dot dot;
        st_take_until(&key, '\0');
        if (!st_work_expect(w, st_key_take_dot(&key, &dot)) || !st_change_knows(v->c, dot))
            continue;
        v->found = false;
        if (!v->c->op->has_at)
            replace(v, dot);
    }
}

static void read_parents(struct st_old *v)
{
    const struct st_change *c = v->c;
    for (size_t i = 0; i < c->op->at_count; i++)
        add_parent(v, c->op->at[i], true);
    for (size_t i = c->index; c->op->has_at && i < c->r->op_count; i++) {
        const struct st_vector *seen = &c->r->ops[i].vector;
        for (size_t k = 0; c->r->ops[i].kind == ST_OP_SEEN && k < seen->count; k++)
            add_parent(v, (struct st_dot){seen->entries[k].writer, seen->entries[k].counter},
                       false);
    }
    if (!v->first.found)
        read_context(v);
}

/* --- lines that a merge has, and that no comparison found ------------------------------------- */

/* Finds a parent's line with this text, preferably one that the version does not have yet. False if
 * no parent has such a line. */
static bool find_line(const struct st_old *v, const struct st_old_table *t, struct st_str text,
                      struct st_old_line *out)
{
    const struct st_old_line *all = (void *)v->all.p;
    struct st_old_texts *same = st_old_table_find(t, text);
    if (same->count == 0)
        return false;
    while (same->first != same->last && (*st_old_state(v, all[same->first]) & ST_OLD_KEPT) != 0)
        same->first = t->next[same->first];
    *out = all[same->first];
    return true;
}

/* Matches adjacent lines if each of them is in some parent. Otherwise a person wrote them all: the
 * empty line of a new paragraph is not an old line. */
static void find_piece(struct st_old *v, const struct st_old_table *t, size_t from, size_t end)
{
    const struct st_str *lines = v->now.texts;
    struct st_old_line *now = v->now.lines, line;
    for (size_t j = from; j < end; j++) {
        if (find_line(v, t, lines[j], &line))
            continue;
        v->written = true;
        return;
    }
    for (size_t j = from; j < end; j++) {
        (void)find_line(v, t, lines[j], &now[j]);
        *st_old_state(v, now[j]) |= ST_OLD_KEPT;
    }
}

static void find_rest(struct st_old *v)
{
    size_t count = v->all.n / sizeof(struct st_old_line);
    struct st_old_table t;
    if (!st_old_table_begin(&t, count, v->c->w))
        return;
    st_old_table_fill(&t, (void *)v->all_texts.p, count, NULL, 0);
    for (size_t j = 0, end; j < v->now.count; j = end + 1) {
        end = st_old_new_end(v, j);
        find_piece(v, &t, j, end);
    }
}

/* Marks the kept lines again, now that the choice among equal lines is final. */
static void mark_kept(struct st_old *v)
{
    for (size_t i = 0; i < v->d.line_count; i++)
        v->d.runs[0].states[i] &= (unsigned char)~ST_OLD_KEPT;
    for (size_t j = 0; j < v->now.count; j++)
        if (v->now.lines[j].run != ST_OLD_NEW)
            *st_old_state(v, v->now.lines[j]) |= ST_OLD_KEPT;
}

/* --- the version ------------------------------------------------------------------------------ */

/* Stores the form of the file as a fact. The history shows only the version, not this fact. */
static void set_form(struct st_old *v)
{
    struct st_change c = *v->c;
    struct st_op op = {
        .kind = ST_OP_SET, .entity = c.op->entity, .attribute = ST_STR(ST_DOCUMENT_FORM)};
    if (v->form_known || (!v->first.found && v->now.form == 0) || c.op->kind == ST_OP_UNSET)
        return;
    st_buf_reset(&v->name);
    st_form_write(v->now.form, &v->name);
    op.value = st_buf_str(&v->name);
    c.op = &op;
    c.silent = true;
    st_attribute_apply(&c);
}

static void translate(const struct st_change *c)
{
    struct st_work *w = c->w;
    struct st_old v = {.c = c, .edit = st_document_note(c)};
    v.all = v.all_texts = v.runs = v.place = v.name = v.cuts = (struct st_buf){.alloc = &w->alloc};
    read_text(&v);
    if (w->code != ST_OK ||
        !st_work_note(w, st_document_read(w->kv, c->op->entity, 0, &w->alloc, &v.d)))
        return;
    for (size_t i = 0; i < v.d.run_count; i++)
        memset(v.d.runs[i].states, 0, v.d.runs[i].line_count);
    read_parents(&v);
    if (v.texts > 1)
        find_rest(&v);
    mark_kept(&v);
    st_old_edit(&v);
    set_form(&v);
    if (w->code == ST_OK) /* otherwise a line may lack its run */
        st_old_write(&v);
}

/* A further part of a long text was an attribute. Its empty row keeps the number of attributes as
 * it was. */
static void count_part(const struct st_change *c)
{
    st_key_register(st_work_key(c->w), c->op->entity, c->op->attribute);
    st_register_encode(st_work_value(c->w), NULL, 0, 0);
    st_work_put(c->w);
}

void st_document_old(const struct st_change *c)
{
    if (is_part(c->op->attribute))
        count_part(c);
    else if (is_version(c))
        translate(c);
}
