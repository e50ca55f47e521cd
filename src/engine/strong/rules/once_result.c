/* once_result.c - see once_result.h. */
#include "engine/strong/rules/once_result.h"

static bool take_field(struct st_str *rest, const char *label, uint64_t max, uint64_t *value)
{
    return st_take_text(rest, label) && st_take_digits(rest, max, value);
}

bool st_once_result_parse(struct st_str bytes, struct st_once_result *out)
{
    struct st_str rest = bytes;
    uint64_t status, out_size, err_size, cut;
    bool has_head = take_field(&rest, ST_ONCE_RESULT_OPENING, 255, &status) &&
                    take_field(&rest, " out=", bytes.n, &out_size) &&
                    take_field(&rest, " err=", bytes.n, &err_size) &&
                    take_field(&rest, " cut=", 9, &cut) && st_take_text(&rest, "\n");
    if (!has_head || out_size + err_size != rest.n)
        return false;

    out->exit = (int)status;
    out->cut = (unsigned)cut;
    if (cut == 1) {
        bool is_err_full = err_size >= ST_ONCE_STREAM_SIZE_MAX;
        out->cut =
            is_err_full && out_size < ST_ONCE_STREAM_SIZE_MAX ? ST_ONCE_ERR_CUT : ST_ONCE_OUT_CUT;
    }
    out->out = st_take_front(&rest, (size_t)out_size);
    out->err = rest;
    ST_ASSERT(out->out.n == out_size && out->err.n == err_size);
    return true;
}
