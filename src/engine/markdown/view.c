/* view.c - what all views share: their names, renderings, and collecting operations. */
#include "engine/markdown/view.h"

#include "base/os/file_io.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static const struct st_view *const views[] = {&st_view_heartbeat, &st_view_facts, &st_view_queue};

const struct st_view *st_view_at(size_t i)
{
    return i < sizeof views / sizeof views[0] ? views[i] : NULL;
}

const struct st_view *st_view_find(const char *name)
{
    const struct st_view *v;
    for (size_t i = 0; (v = st_view_at(i)) != NULL; i++)
        if (strcmp(v->name, name) == 0)
            return v;
    if (strcmp(name, ST_ADOPTED_HEARTBEAT) == 0)
        return &st_view_heartbeat;
    return strcmp(name, st_view_adopted_queue.name) == 0 ? &st_view_adopted_queue : NULL;
}

static bool plain(const char *subject)
{
    size_t n = strspn(subject, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    return subject[n] == '\0' && n <= 64 && subject[0] != '-' && strstr(subject, "--") == NULL;
}

void st_view_key(const struct st_view *view, const char *subject, char out[ST_BLOCK_KEY_SIZE])
{
    if (subject[0] == '\0')
        snprintf(out, ST_BLOCK_KEY_SIZE, "%s", view->name);
    else if (plain(subject))
        snprintf(out, ST_BLOCK_KEY_SIZE, "%s:%s", view->name, subject);
    else
        snprintf(out, ST_BLOCK_KEY_SIZE, "%s:~%016" PRIx64, view->name,
                 st_checksum(subject, strlen(subject)));
}

void st_rendering_hash(const char *key, struct st_str text, char out[ST_BLOCK_HASH_SIZE])
{
    uint64_t parts[2] = {st_checksum(key, strlen(key)), st_checksum(text.p, text.n)};
    snprintf(out, ST_BLOCK_HASH_SIZE, "%016" PRIx64, st_checksum(parts, sizeof parts));
}

/* --- renderings ------------------------------------------------------------------------------- */

void st_rendering_init(struct st_rendering *r)
{
    *r = (struct st_rendering){.text = st_buf_new()};
}

void st_rendering_release(struct st_rendering *r)
{
    st_buf_release(&r->text);
    free(r->lines);
    free(r->dots);
    memset(r, 0, sizeof *r);
}

void st_rendering_add_dot(struct st_rendering *r, struct st_dot dot)
{
    if (!st_grow(&r->dots, &r->dot_cap, r->dot_count + 1, sizeof *r->dots))
        r->failed = true;
    if (!r->failed)
        r->dots[r->dot_count++] = dot;
}

void st_rendering_end_line(struct st_rendering *r)
{
    if (!st_grow(&r->lines, &r->line_cap, r->line_count + 1, sizeof *r->lines))
        r->failed = true;
    if (r->failed)
        return;
    struct st_render_line *line = &r->lines[r->line_count], *last = line - 1;
    line->offset = r->line_count > 0 ? last->offset + last->size + 1 : 0;
    line->size = r->text.n - line->offset;
    line->dot_first = r->line_count > 0 ? last->dot_first + last->dot_count : 0;
    line->dot_count = r->dot_count - line->dot_first;
    r->line_count++;
    st_buf_add_char(&r->text, '\n');
    r->failed = r->failed || r->text.failed;
}

void st_rendering_add_line(struct st_rendering *r, struct st_str line)
{
    st_buf_add_str(&r->text, line);
    st_rendering_end_line(r);
}

/* --- operations ------------------------------------------------------------------------------- */

static bool keep(struct st_arena *a, struct st_str *s)
{
    s->p = st_arena_text(a, *s);
    return s->p != NULL;
}

static bool keep_dots(struct st_arena *a, struct st_op *op, const struct st_dot *dots, size_t n)
{
    struct st_dot *list = st_arena_take(a, (n + 1) * sizeof *list);
    size_t count = 0;
    if (list == NULL)
        return false;
    for (size_t i = 0; i < n; i++)
        count = st_dots_add(list, count, dots[i]);
    op->at = list;
    op->at_count = count;
    return true;
}

bool st_file_ops_add(struct st_file_ops *ops, struct st_str agent, const struct st_op *op,
                     const struct st_dot *dots, size_t dot_count)
{
    if (!st_grow(&ops->list, &ops->cap, ops->count + 1, sizeof *ops->list))
        return false;
    struct st_file_op *to = &ops->list[ops->count];
    *to = (struct st_file_op){agent, *op};
    if (!keep(&ops->arena, &to->agent) || !keep(&ops->arena, &to->op.entity) ||
        !keep(&ops->arena, &to->op.attribute) || !keep(&ops->arena, &to->op.value) ||
        !keep(&ops->arena, &to->op.place) || !keep(&ops->arena, &to->op.found) ||
        !keep(&ops->arena, &to->op.cuts))
        return false;
    if (op->has_at && !keep_dots(&ops->arena, &to->op, dots, dot_count))
        return false;
    ops->count++;
    return true;
}

void st_file_ops_release(struct st_file_ops *ops)
{
    st_arena_reset(&ops->arena);
    free(ops->list);
    free(ops->wishes);
    memset(ops, 0, sizeof *ops);
}
