/* git_listing.c - see git_listing.h. */
#include "base/git/git_listing.h"

#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

struct listed_ref {
    struct st_str id, name;
};

static int compare_names(const void *a, const void *b)
{
    const struct listed_ref *one = a, *other = b;
    return st_str_compare(one->name, other->name);
}

/* A packet is "fetch< ID REF". Attributes follow a space, and the capabilities of protocol 0 a backslash. */
static bool parse_ref(struct st_str packet, const char *prefix, struct listed_ref *out)
{
    if (!st_take_text(&packet, "fetch< "))
        return false;

    out->id = st_take_until(&packet, ' ');
    packet = st_take_until(&packet, ' ');
    out->name = st_take_until(&packet, '\\');
    return st_text_starts(out->name, prefix);
}

enum st_code st_git_list_refs(struct st_git *g, const char *remote, const char *prefix,
                              struct st_buf *out, bool *has_protocol_2)
{
    char spec[ST_PATH_SIZE];
    (void)snprintf(spec, sizeof spec, "%s*/strata-none:refs/strata-none/*", prefix);
    ST_AUTO(st_buf_release) struct st_buf packets = st_buf_new();
    struct st_git_call call = {.args = ST_GIT_ARGS(ST_GIT_FETCH, "--dry-run", "--no-prune",
                                                   "--no-write-commit-graph", "--", remote, spec),
                               .environment = ST_GIT_ARGS("GIT_TRACE_PACKET=2"),
                               .packets = &packets,
                               .network = true};
    enum st_code code = st_git_must(g, &call);
    if (code != ST_OK)
        return code;

    struct st_str rest = st_buf_str(&packets);
    *has_protocol_2 = st_text_find(rest, "< version 2\n") != NULL;
    struct listed_ref *refs = calloc(st_line_count(rest) + 1, sizeof *refs);
    if (refs == NULL)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    size_t count = 0;
    for (struct st_str packet; st_line_next(&rest, &packet);)
        count += parse_ref(packet, prefix, &refs[count]);

    qsort(refs, count, sizeof *refs, compare_names);
    for (const struct listed_ref *r = refs; r < refs + count; r++)
        st_buf_printf(out, "%.*s\t%.*s\n", (int)r->id.n, r->id.p, (int)r->name.n, r->name.p);
    free(refs);
    return packets.failed || out->failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}
