/* snapshot_filter.c - see snapshot_filter.h. */
#include "engine/core/snapshot_filter.h"

#include "engine/core/ephemeral.h"

static void add_first_line(const struct st_snapshot_head *head, struct st_buf *out)
{
    uint64_t writer_count = 0;
    for (size_t i = 0; i < head->covers.count; i++)
        writer_count += !st_writer_stays_local(head->covers.entries[i].writer);

    st_buf_add_text(out, "{\"snapshot\":1,\"writers\":");
    st_buf_add_u64(out, writer_count);
    st_buf_add_text(out, ",\"events\":");
    st_buf_add_u64(out, head->events);
    st_buf_add_text(out, ",\"number\":");
    st_buf_add_u64(out, head->number);
}

/* Any dot of the snapshot serves for an emptied attribute. */
static void add_emptied(const struct st_snapshot_head *head, struct st_record r, struct st_buf *out)
{
    for (size_t i = 0; i < head->covers.count && st_writer_stays_local(r.dot.writer); i++)
        r.dot = (struct st_dot){head->covers.entries[i].writer, 1};
    st_record_encode(&r, out);
}

bool st_snapshot_filter_line(struct st_snapshot_filter *filter,
                             const struct st_snapshot_parser *parser, struct st_str line,
                             struct st_buf *out)
{
    if (parser->line_count == 1) {
        add_first_line(filter->head, out);
    } else if (parser->ended) {
        st_buf_add_text(out, "{\"lines\":");
        st_buf_add_u64(out, filter->line_count);
    } else if (!st_writer_stays_local(parser->record.dot.writer)) {
        st_buf_add(out, line.p, line.n - ST_SEAL_SIZE);
    } else if (parser->kind == ST_SNAPSHOT_EMPTIED) {
        add_emptied(filter->head, parser->record, out);
    } else {
        return false;
    }

    filter->line_count++;
    return true;
}
