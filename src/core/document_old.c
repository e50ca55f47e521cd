/*
 * document_old.c - what version 0.1.0 stored of tracked files, read as edits of lines.
 *
 * What a version changes follows from its record and from the versions that it names, its parents,
 * and from nothing else that this copy knows. So all copies read the same, in whatever order
 * records arrive, and the rules can never change:
 * - Without a parent all lines are new. Copies that track the same text apart add the same lines.
 * - A person changed the text of one parent: lines that it lacks are taken out, others are new.
 * - The program merged several parents. In 0.1.0 such merges lost lines, even lines that all
 *   parents had, and doubled others. So a merge adds no line that a parent has, and takes out none.
 * - A person settled what several parents have: the text is that of one of them, or has a line that
 *   none has. Then all that it lacks is taken out. But where a "seen" names a parent, the person
 *   had not seen that text: only what all parents have is taken out, and nothing if there is no
 *   such line.
 * Parents with the same text count as one: 0.1.0 names them all when a person changes that text.
 */
#include "core/document_old_internal.h"

/* Attributes that one version was cut into. */
#define PARTS_MAX 4

static struct st_str text_of(const struct st_old *v, struct st_old_line line)
{
    return st_run_line(&v->d.runs[line.run], line.line);
}

/* --- the record ------------------------------------------------------------------------------- */

static bool is_part(struct st_str attribute)
{
    static const char name[] = ST_DOCUMENT_TEXT ".";
    size_t n = sizeof name - 1;
    return attribute.n == n + 1 && memcmp(attribute.p, name, n) == 0 && attribute.p[n] >= '2' &&
           attribute.p[n] < '1' + PARTS_MAX;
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
static enum st_code read_text(struct st_old *v)
{
    const struct st_change *c = v->c;
    for (size_t i = c->index; c->op->kind == ST_OP_SET && i < c->r->op_count; i++) {
        const struct st_op *op = &c->r->ops[i];
        if (op == c->op || (op->kind == ST_OP_SET && st_str_equal(op->entity, c->op->entity) &&
                            is_part(op->attribute)))
            st_buf_add_str(&v->bytes, op->value);
    }
    v->now.form = st_form_take_off(st_buf_str(&v->bytes), &v->text);
    if (v->bytes.failed || v->text.failed)
        return ST_NO_MEMORY;
    for (const char *p = v->text.p, *end = p + v->text.n; p < end;) {
        struct st_str line = {p, (size_t)((const char *)memchr(p, '\n', (size_t)(end - p)) - p)};
        st_buf_add(&v->lines, &line, sizeof line);
        p += line.n + 1;
    }
    struct st_old_line none = {ST_OLD_NEW, 0};
    for (size_t i = st_old_now(v); i > 0; i--)
        st_buf_add(&v->now.lines, &none, sizeof none);
    return v->lines.failed || v->now.lines.failed ? ST_NO_MEMORY : ST_OK;
}

/* --- parents ---------------------------------------------------------------------------------- */

static bool same_texts(const struct st_old *v, const struct st_old_version *a,
                       const struct st_str *b, size_t count)
{
    if (st_old_count(a) != count)
        return false;
    for (size_t i = 0; i < count; i++)
        if (!st_str_equal(text_of(v, st_old_lines(a)[i]), b[i]))
            return false;
    return true;
}

/* Which lines of the text are those of the parent. */
static enum st_code match_parent(struct st_old *v, struct st_buf *match)
{
    size_t count = st_old_count(&v->parent), n = st_old_now(v);
    st_buf_reset(&v->had);
    for (size_t i = 0; i < count; i++) {
        struct st_str line = text_of(v, st_old_lines(&v->parent)[i]);
        st_buf_add(&v->had, &line, sizeof line);
    }
    st_buf_reset(match);
    if (v->had.failed || !st_buf_reserve(match, n * sizeof(uint32_t) + 1))
        return ST_NO_MEMORY;
    match->n = n * sizeof(uint32_t);
    return st_old_match((void *)v->had.p, count, (void *)v->lines.p, n, (void *)match->p,
                        v->c->s->alloc);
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

static void take_lines(struct st_old *v, const uint32_t *match, bool equal)
{
    struct st_old_line *now = st_old_lines(&v->now);
    for (size_t j = 0; j < st_old_now(v); j++) {
        if (match[j] == ST_NO_OLD_LINE ||
            !is_same(v, st_old_lines(&v->parent)[match[j]], now[j], equal))
            continue;
        now[j] = st_old_lines(&v->parent)[match[j]];
        *st_old_state(v, now[j]) |= ST_OLD_KEPT;
    }
}

/* equal: the parent has the text of the first one. */
static void mark_lines(struct st_old *v, bool replaced, bool equal)
{
    const struct st_old_line *lines = st_old_lines(&v->parent);
    unsigned marks = (replaced ? ST_OLD_ANY : 0) | (equal && v->texts == 1 ? ST_OLD_ALL : 0) |
                     (equal ? 0 : ST_OLD_NOW);
    for (size_t i = 0; i < st_old_count(&v->parent); i++)
        *st_old_state(v, lines[i]) |= (unsigned char)marks;
    for (size_t i = 0; !equal && i < v->line_count; i++) {
        unsigned char *state = &v->d.runs[0].states[i];
        if ((*state & ST_OLD_NOW) == 0)
            *state &= (unsigned char)~ST_OLD_ALL;
        *state &= (unsigned char)~ST_OLD_NOW;
    }
}

static enum st_code add_parent(struct st_old *v, struct st_dot dot, bool replaced)
{
    const struct st_change *c = v->c;
    if (!st_change_knows(c, dot))
        return ST_OK;
    enum st_code code = st_old_read(c->s->kv, c->op->entity, &v->d, dot, &v->parent);
    if (code != ST_OK || !v->parent.found)
        return code;
    bool first = v->texts == 0;
    struct st_buf *match = first ? &v->first_match : &v->match;
    code = match_parent(v, match);
    st_buf_add_str(&v->all, st_buf_str(&v->parent.lines));
    if (first) {
        v->first_dot = dot;
        v->first.found = true;
        v->first.changes = v->parent.changes;
        st_buf_add_str(&v->first.lines, st_buf_str(&v->parent.lines));
    }
    if (v->all.failed || v->first.lines.failed)
        code = ST_NO_MEMORY;
    if (code != ST_OK)
        return code;
    bool equal = same_texts(v, &v->first, (void *)v->had.p, st_old_count(&v->parent));
    v->texts += first || !equal;
    v->as_parent |= same_texts(v, &v->parent, (void *)v->lines.p, st_old_now(v));
    v->form_known |= v->parent.form == v->now.form;
    v->merged |= !replaced;
    take_lines(v, (void *)match->p, equal);
    mark_lines(v, replaced, equal);
    return ST_OK;
}

/* Without "at" a version replaces all that its writer knew. */
static enum st_code replace(struct st_old *v, struct st_dot dot)
{
    const struct st_change *c = v->c;
    enum st_code code = st_old_read(c->s->kv, c->op->entity, &v->d, dot, &v->parent);
    for (size_t i = 0; code == ST_OK && i < st_old_count(&v->parent); i++)
        *st_old_state(v, st_old_lines(&v->parent)[i]) |= ST_OLD_ANY;
    v->written = true;
    v->texts = 2;
    return code;
}

/* What the writer knew of the document when it wrote this. */
static enum st_code read_context(struct st_old *v)
{
    const struct st_change *c = v->c;
    struct st_buf dots;
    st_buf_init(&dots, c->s->alloc);
    enum st_code code = st_old_list(c->s->kv, c->op->entity, &dots);
    v->found = true;
    for (size_t i = 0; code == ST_OK && i < dots.n; i += sizeof(struct st_dot)) {
        struct st_dot dot;
        memcpy(&dot, dots.p + i, sizeof dot);
        if (!st_change_knows(c, dot))
            continue;
        v->found = false;
        if (c->op->has_at)
            break;
        code = replace(v, dot);
    }
    st_buf_release(&dots);
    return code;
}

static enum st_code read_parents(struct st_old *v)
{
    const struct st_change *c = v->c;
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < c->op->at_count; i++)
        code = add_parent(v, c->op->at[i], true);
    for (size_t i = c->index; c->op->has_at && i < c->r->op_count; i++) {
        const struct st_vector *seen = &c->r->ops[i].vector;
        for (size_t k = 0; c->r->ops[i].kind == ST_OP_SEEN && code == ST_OK && k < seen->count; k++)
            code = add_parent(v, (struct st_dot){seen->entries[k].writer, seen->entries[k].counter},
                              false);
    }
    return code == ST_OK && !v->first.found ? read_context(v) : code;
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
    const struct st_str *lines = (void *)v->lines.p;
    struct st_old_line *now = st_old_lines(&v->now), line;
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

static enum st_code find_rest(struct st_old *v)
{
    size_t count = v->all.n / sizeof(struct st_old_line);
    struct st_old_table t = {0};
    st_buf_reset(&v->had);
    for (size_t i = 0; i < count; i++) {
        struct st_str line = text_of(v, ((struct st_old_line *)(void *)v->all.p)[i]);
        st_buf_add(&v->had, &line, sizeof line);
    }
    if (!st_old_table_begin(&t, count, v->c->s->alloc) || v->had.failed) {
        st_buf_release(&t.room);
        return ST_NO_MEMORY;
    }
    st_old_table_fill(&t, (void *)v->had.p, count, NULL, 0);
    for (size_t j = 0, end; j < st_old_now(v); j = end + 1) {
        end = st_old_new_end(v, j);
        if (end > j)
            find_piece(v, &t, j, end);
    }
    st_buf_release(&t.room);
    return ST_OK;
}

/* Marks the kept lines again, now that the choice among equal lines is final. */
static void mark_kept(struct st_old *v)
{
    for (size_t i = 0; i < v->line_count; i++)
        v->d.runs[0].states[i] &= (unsigned char)~ST_OLD_KEPT;
    for (size_t j = 0; j < st_old_now(v); j++)
        if (st_old_lines(&v->now)[j].run != ST_OLD_NEW)
            *st_old_state(v, st_old_lines(&v->now)[j]) |= ST_OLD_KEPT;
}

/* --- the version ------------------------------------------------------------------------------ */

/* Stores the form of the file as a fact. The history shows only the version, not this fact. */
static enum st_code set_form(struct st_old *v)
{
    struct st_change c = *v->c;
    struct st_kv silent = *c.s->kv;
    const struct st_kv *kv = c.s->kv;
    struct st_op op = {
        .kind = ST_OP_SET, .entity = c.op->entity, .attribute = ST_STR(ST_DOCUMENT_FORM)};
    if (v->form_known || (!v->first.found && v->now.form == 0) || c.op->kind == ST_OP_UNSET)
        return ST_OK;
    st_buf_reset(&v->name);
    st_form_write(v->now.form, &v->name);
    if (v->name.failed)
        return ST_NO_MEMORY;
    op.value = st_buf_str(&v->name);
    c.op = &op;
    silent.touch = NULL;
    c.s->kv = &silent;
    enum st_code code = st_attribute_apply(&c);
    c.s->kv = kv;
    return code;
}

static enum st_code translate(struct st_old *v)
{
    const struct st_change *c = v->c;
    enum st_code code = st_document_note(c, &v->edit);
    if (code == ST_OK)
        code = st_document_read(c->s->kv, c->op->entity, 0, c->s->alloc, &v->d);
    for (size_t i = 0; code == ST_OK && i < v->d.run_count; i++) {
        memset(v->d.runs[i].states, 0, v->d.runs[i].line_count);
        v->line_count += v->d.runs[i].line_count;
    }
    if (code == ST_OK)
        code = read_text(v);
    if (code == ST_OK)
        code = read_parents(v);
    if (code == ST_OK && v->texts > 1)
        code = find_rest(v);
    if (code == ST_OK)
        mark_kept(v);
    if (code == ST_OK)
        code = st_old_edit(v);
    if (code == ST_OK)
        code = set_form(v);
    return code == ST_OK ? st_old_write(v) : code;
}

/* A further part of a long text was an attribute. Its empty row keeps the number of attributes as
 * it was. */
static enum st_code count_part(const struct st_change *c)
{
    struct st_state *s = c->s;
    st_buf_reset(&s->key);
    st_buf_reset(&s->value);
    st_key_register(&s->key, c->op->entity, c->op->attribute);
    st_register_encode(&s->value, NULL, 0, 0);
    return st_kv_put(s->kv, &s->key, &s->value);
}

enum st_code st_document_old(const struct st_change *c)
{
    struct st_old v = {.c = c};
    if (is_part(c->op->attribute))
        return count_part(c);
    if (!is_version(c))
        return ST_OK;
    struct st_buf *const bufs[] = {
        &v.bytes,       &v.text,  &v.lines, &v.now.lines, &v.first.lines, &v.parent.lines, &v.had,
        &v.first_match, &v.match, &v.all,   &v.place,     &v.cuts,        &v.runs,         &v.name};
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_init(bufs[i], c->s->alloc);
    enum st_code code = translate(&v);
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_release(bufs[i]);
    st_document_release(&v.d);
    return code;
}
