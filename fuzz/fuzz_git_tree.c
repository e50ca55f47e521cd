/* fuzz_git_tree.c - any bytes as the objects of a publication. What is accepted is in order.
 *
 * The byte 0xff separates the objects. An id is one byte: the object's position, from 0. The two
 * functions of git.h below replace Git. */
#include "base/util/alloc.h"
#include "engine/sync/catalog.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static struct st_str objects;

enum st_code st_git_object_read(struct st_git *g, const char *name, size_t max, struct st_str *out)
{
    (void)g;
    struct st_str rest = objects;
    for (unsigned long before = strtoul(name, NULL, 16); before > 0; before--)
        (void)st_take_until(&rest, '\xff');
    *out = st_take_until(&rest, '\xff');
    return out->n > max ? ST_LIMIT : ST_OK;
}

enum st_code st_git_object_size(struct st_git *g, const char *name, uint64_t *size)
{
    struct st_str content;
    enum st_code code = st_git_object_read(g, name, SIZE_MAX, &content);
    *size = content.n;
    return code;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_fault fault = {0};
    struct st_git git = {.alloc = st_alloc_libc(), .fault = &fault};
    ST_AUTO(st_catalog_release) struct st_catalog c = {0};
    objects = (struct st_str){(const char *)bytes, n};
    if (st_catalog_read(&git, "00", &c) != ST_OK)
        return 0;
    for (size_t i = 0; i < c.piece_count; i++) {
        const struct st_piece *p = &c.pieces[i];
        int order = i > 0 ? st_piece_compare(p - 1, p) : -1;
        ST_ASSERT(0 < p->segment && p->segment <= p->first && p->first <= p->last);
        ST_ASSERT(order < 0 || (order == 0 && p->first == p[-1].last + 1));
        ST_ASSERT(st_catalog_reach(&c, p->kind, p->writer) >= p->last);
    }
    return 0;
}
