/* unseen.c - lists the saves that were not taken as written. */
#include "api/files/recording/unseen.h"

#include "api/files/disk/replacing.h"
#include "api/files/recording/gate.h"
#include "engine/eventual/merge_items.h"

#include <inttypes.h>
#include <stdio.h>

/* The author writes the saved text as a fact, and Strata overwrites it with the reason, unread. So
 * every version lists the text as overwritten, on each replica. Each replica has its own attribute,
 * so that two such notes are no conflict. */
int st_tracked_record_saved(struct st_tracked *t, struct st_str saved, const char *reason)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    char attribute[sizeof ST_DOCUMENT_SAVED + 16];
    snprintf(attribute, sizeof attribute, ST_DOCUMENT_SAVED "%016" PRIx64,
             st_log_writer(&t->s->log).replica);

    struct st_op op = {.kind = ST_OP_SET,
                       .entity = st_str_of(t->entity),
                       .attribute = st_str_of(attribute),
                       .value = st_text_cut(saved, ST_VALUE_SIZE_MAX)};
    if (st_value_check(op.value) != ST_OK)
        op.value = ST_STR("");
    bool is_whole = op.value.n == saved.n;
    bool added = st_file_ops_add(&ops, st_str_of(t->author), &op, NULL, 0);

    char why[512];
    snprintf(why, sizeof why, "%s%s", reason,
             is_whole ? ""
                      : "; the whole text is in views/aside of that replica's state directory");
    op.value = st_str_of(why);
    op.dot = t->now.at;
    added = added && st_file_ops_add(&ops, ST_STR(ST_REPAIR_AGENT), &op, NULL, 0);
    int code = added ? st_tracked_append(t, &ops) : st_lib_no_memory(t->s);
    return code == STRATA_OK ? st_files_flush(t->s) : code;
}

int st_tracked_list_saved(struct st_tracked *t, struct st_str saved, const char *reason)
{
    int code = STRATA_OK;
    if (st_value_check(saved) != ST_OK)
        code = st_files_put_aside(t->s, t->e->path, saved, reason);
    if (code == STRATA_OK)
        code = st_tracked_record_saved(t, saved, reason);
    if (code == STRATA_OK)
        st_lib_notice(t->s, "%s: %s; see: strata pending --unseen", t->e->path, reason);
    return code;
}
