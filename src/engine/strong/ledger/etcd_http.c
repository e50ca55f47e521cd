/* etcd_http.c - see etcd_http.h. */
#include "engine/strong/ledger/etcd_http.h"

#include "base/pure/base64.h"

#include <stdarg.h>
#include <stdlib.h>

/* --- requests --------------------------------------------------------------------------------- */

void st_http_add(struct st_buf *out, const char *pattern, ...)
{
    va_list values;
    va_start(values, pattern);
    for (const char *p = pattern; *p != '\0'; p++) {
        if (*p != '%') {
            st_buf_add(out, *p == '\'' ? "\"" : p, 1);
            continue;
        }
        p++;
        st_buf_add_char(out, '"');
        if (*p == 'u')
            st_buf_add_u64(out, va_arg(values, uint64_t));
        else if (*p == 'k')
            st_buf_add_base64(out, st_str_of(va_arg(values, const char *)));
        else
            st_buf_add_base64(out, va_arg(values, struct st_str));
        st_buf_add_char(out, '"');
    }
    va_end(values);
}

/* --- replies ---------------------------------------------------------------------------------- */

static void skip_spaces(struct st_str *s)
{
    while (st_take_text(s, " "))
        ;
}

/* Moves to the value of a field. */
static bool find_field(struct st_str *json, const char *name)
{
    for (struct st_str before; st_take_through(json, name, &before);)
        if (before.n > 0 && before.p[before.n - 1] == '"' && st_take_text(json, "\":")) {
            skip_spaces(json);
            return true;
        }
    return false;
}

struct st_str st_http_field(struct st_str json, const char *name)
{
    struct st_str value = ST_STR("");
    if (find_field(&json, name) && st_take_text(&json, "\""))
        (void)st_take_through(&json, "\"", &value);
    return value;
}

uint64_t st_http_number(struct st_str json, const char *name)
{
    struct st_str text = st_http_field(json, name);
    return text.n > 0 ? strtoull(text.p, NULL, 10) : 0; /* the quote ends it */
}

/* `bytes` has room already, and must not move. */
static bool base64_decode(struct st_str text, struct st_buf *bytes, struct st_str *out)
{
    size_t start = bytes->n;
    if (text.n > bytes->cap - bytes->n || !st_take_base64(&text, bytes))
        return false;
    *out = (struct st_str){bytes->p + start, bytes->n - start};
    return text.n == 0;
}

static int pair_compare(const void *x, const void *y)
{
    const struct st_etcd_pair *a = x, *b = y;
    if (a->revision != b->revision)
        return a->revision < b->revision ? -1 : 1;
    return st_str_compare(a->key, b->key);
}

static bool take_pairs(struct st_str json, struct st_etcd_reply *out)
{
    if (!st_take_text(&json, "[") || !st_buf_reserve(&out->bytes, json.n + 1))
        return false;
    while (st_take_text(&json, "{")) {
        struct st_str object;
        struct st_etcd_pair pair;
        if (!st_take_through(&json, "}", &object) ||
            !base64_decode(st_http_field(object, "key"), &out->bytes, &pair.key) ||
            !base64_decode(st_http_field(object, "value"), &out->bytes, &pair.value))
            return false;
        pair.revision = st_http_number(object, "mod_revision");
        if (pair.key.n == 0 || pair.revision == 0)
            return false;
        st_buf_add(&out->list, &pair, sizeof pair);
        (void)st_take_text(&json, ",");
        skip_spaces(&json);
    }
    return st_take_text(&json, "]") && !out->list.failed;
}

bool st_http_decode(struct st_str json, struct st_etcd_reply *out)
{
    struct st_str flag = json;
    st_buf_reset(&out->list);
    st_buf_reset(&out->bytes);
    out->count = 0;
    out->revision = st_http_number(json, "revision");
    out->succeeded = find_field(&flag, "succeeded") && st_take_text(&flag, "true");
    if (out->revision == 0 || (find_field(&json, "kvs") && !take_pairs(json, out)))
        return false;
    out->pairs = (struct st_etcd_pair *)out->list.p;
    out->count = out->list.n / sizeof *out->pairs;
    if (out->count > 1)
        qsort(out->pairs, out->count, sizeof *out->pairs, pair_compare);
    return true;
}
