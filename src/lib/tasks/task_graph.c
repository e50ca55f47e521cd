/* task_graph.c - what waits for what: paths and cycles along the dependencies. */
#include "lib/tasks/tasks.h"

#include <stdlib.h>

/* The most tasks that one search visits, in about a second. More would hold up every writer. */
#define SEEN_MAX 200000

#define BUCKETS (SEEN_MAX / 8)

struct node {
    const char *name;
    size_t depth;
    const struct node *before; /* the task that waits for it */
    struct node *next, *in_bucket;
};

/* A search from one task, breadth first, so that the first path found is the shortest. */
struct search {
    struct st_arena arena;
    struct node **end; /* of the queue */
    size_t count;
    struct node *buckets[BUCKETS];
};

/* Adds a task to the queue unless it was seen. */
static enum st_code see(struct search *x, struct st_str name, const struct node *before)
{
    struct node **bucket = &x->buckets[st_checksum(name.p, name.n) % BUCKETS];
    for (const struct node *n = *bucket; n != NULL; n = n->in_bucket)
        if (st_str_equal(st_str_of(n->name), name))
            return ST_OK;
    if (x->count++ == SEEN_MAX)
        return ST_LIMIT;
    struct node *n = st_arena_take(&x->arena, sizeof *n);
    if (n == NULL)
        return ST_NO_MEMORY;
    *n = (struct node){.name = st_arena_text(&x->arena, name),
                       .depth = before != NULL ? before->depth + 1 : 0,
                       .before = before,
                       .in_bucket = *bucket};
    *bucket = *x->end = n;
    x->end = &n->next;
    return n->name != NULL ? ST_OK : ST_NO_MEMORY;
}

/* A long path is shown as its beginning, its end, and the number of tasks between them. The user
 * needs to see where the cycle closes. */
#define FIRST_SHOWN 10
#define LAST_SHOWN  5

/* The names from the first task to the node, then the last one. */
static const char *path_text(strata *s, const struct node *end, struct st_str last)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    size_t length = end->depth + 1;
    for (size_t k = 0; k < length; k++) {
        if (k == FIRST_SHOWN && length > FIRST_SHOWN + LAST_SHOWN + 1) {
            st_buf_add_text(&text, "... ");
            st_buf_add_u64(&text, length - FIRST_SHOWN - LAST_SHOWN);
            st_buf_add_text(&text, " more ... -> ");
            k = length - LAST_SHOWN;
        }
        const struct node *n = end;
        while (n->depth > k)
            n = n->before;
        st_buf_add_text(&text, n->name + 1); /* without the # */
        st_buf_add_text(&text, " -> ");
    }
    ST_ASSERT(last.n > 0);
    st_buf_add(&text, last.p + 1, last.n - 1);
    return text.failed ? NULL : st_arena_text(&s->arena, st_buf_str(&text));
}

enum st_code st_task_path(strata *s, struct st_str from, struct st_str to, const char **path)
{
    struct node *at = NULL;
    struct search *x = calloc(1, sizeof *x);
    if (x == NULL)
        return ST_NO_MEMORY;
    x->end = &at;
    enum st_code code = see(x, from, NULL);
    const struct node *found = NULL;
    for (; code == ST_OK && at != NULL && found == NULL; at = at->next) {
        struct st_attribute a;
        code = st_attribute_read(st_index_kv(s->index), st_str_of(at->name), ST_STR("depends"),
                                 &s->read, &a);
        for (size_t i = 0; code == ST_OK && i < a.count && found == NULL; i++) {
            if (a.items[i].kind != ST_ITEM_MEMBER || a.items[i].value_kind != ST_VALUE_LINK)
                continue;
            if (st_str_equal(a.items[i].value, to))
                found = at;
            else
                code = see(x, a.items[i].value, at);
        }
    }
    if (found != NULL) {
        *path = path_text(s, found, to);
        code = *path != NULL ? ST_OK : ST_NO_MEMORY;
    }
    st_arena_reset(&x->arena);
    free(x);
    return code == ST_OK && found == NULL ? ST_NOT_FOUND : code;
}

int strata_task_cycle(strata *s, const char *id, const char **cycle)
{
    char entity[ST_NUMBERED_SIZE + 1];
    *cycle = "";
    int result = st_lib_begin(s);
    if (result != STRATA_OK)
        return result;
    result = st_task_find(s, id, entity);
    if (result == STRATA_OK) {
        enum st_code code = st_task_path(s, st_str_of(entity), st_str_of(entity), cycle);
        if (code == ST_LIMIT)
            result = st_lib_fail(s, code, "too many dependencies to look for a cycle");
        else if (code != ST_OK && code != ST_NOT_FOUND)
            result = st_lib_index_fault(s, code);
    }
    st_lib_end(s);
    return result;
}
