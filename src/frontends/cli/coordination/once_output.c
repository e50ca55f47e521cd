/* once_output.c - see once_output.h. */
#include "frontends/cli/coordination/once_output.h"

#include "actions/output/print_lines.h"
#include "actions/remote/local_or_remote.h"
#include "base/util/text_scan.h"

/* `redact` would miss a secret that spans two parts. So a part ends with a line, if that leaves it half full. */
static struct st_str take_part(struct st_str *rest, size_t size_max)
{
    if (rest->n <= size_max)
        return st_take_front(rest, rest->n);

    size_t size = size_max;
    while (size > size_max / 2 && rest->p[size - 1] != '\n')
        size--;
    return st_take_front(rest, rest->p[size - 1] == '\n' ? size : size_max);
}

struct st_str once_output_split(struct st_once_result *kept, bool may_continue)
{
    struct st_str rest = kept->out;
    bool is_whole = kept->cut != ST_ONCE_OUT_CUT && rest.n <= ST_ONCE_OUTPUT_SIZE_MAX;
    kept->out = take_part(&rest, ST_ONCE_STREAM_SIZE_MAX);
    if (!is_whole || (rest.n > 0 && !may_continue)) {
        kept->cut = ST_ONCE_OUT_CUT;
        return ST_STR("");
    }

    if (rest.n > 0)
        kept->cut |= ST_ONCE_OUT_CONTINUES;
    return rest;
}

int once_output_save(strata *s, const char *key, uint64_t token, struct st_str rest)
{
    int code = STRATA_OK;
    for (uint64_t number = 0; code == STRATA_OK && rest.n > 0; number++) {
        ST_AUTO(st_buf_release) struct st_buf part = st_buf_new();
        struct st_str bytes = take_part(&rest, STRATA_RESULT_SIZE_MAX - 1);
        st_buf_add_char(&part, rest.n > 0 ? '+' : '.');
        st_buf_add_str(&part, bytes);
        out_need_memory(!part.failed);
        code = reach_output_part_put(s, key, token, number, st_buf_str(&part));
    }
    return code;
}

int once_output_load(strata *s, uint64_t token, struct st_buf *out)
{
    for (uint64_t number = 0; number < ST_ONCE_PARTS_MAX; number++) {
        struct st_str part;
        int code = reach_output_part_get(s, token, number, &part);
        if (code != STRATA_OK)
            return code;

        bool is_last = st_take_text(&part, ".");
        if (!is_last && !st_take_text(&part, "+"))
            break;
        st_buf_add_str(out, part);
        if (is_last)
            return STRATA_OK;
    }
    return STRATA_NOT_FOUND;
}
