/* host.c - see host.h. */
#include "runner/host/host.h"

#include "actions/remote/local_or_remote.h"
#include "base/os/utf8_snprintf.h"

#include <stdarg.h>

#define MESSAGE_SIZE 1024

const char *host_dir(const struct host *h)
{
    return h->dir != NULL ? h->dir : ".";
}

char *host_format(struct host *h, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = st_arena_format(h->texts, format, args);
    va_end(args);
    out_need_memory(text != NULL);
    return text;
}

static void tell(struct host *h, bool is_warning, const char *format, va_list args)
{
    char text[MESSAGE_SIZE];
    st_vformat_whole(text, sizeof text, format, args);
    h->tell(h, is_warning, text);
}

void host_note(struct host *h, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    tell(h, false, format, args);
    va_end(args);
}

void host_warn(struct host *h, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    tell(h, true, format, args);
    va_end(args);
}

static int fail(struct host *h, int code, const char *hint, const char *text)
{
    struct host_failure *kept = &h->last_failure;
    (void)out_clean(text, kept->text, sizeof kept->text);
    (void)out_clean(hint != NULL ? hint : "", kept->hint, sizeof kept->hint);
    kept->is_budget = false;
    return h->fail(h, code, hint, text);
}

int host_error(struct host *h, int code, const char *hint, const char *format, ...)
{
    char text[MESSAGE_SIZE];
    va_list args;
    va_start(args, format);
    st_vformat_whole(text, sizeof text, format, args);
    va_end(args);
    return fail(h, code, hint, text);
}

int host_fail_with(struct host *h, int code, const strata_error *error)
{
    return fail(h, code, error->hint, error->message);
}

int host_fail(struct host *h, int code)
{
    const strata_error none = {0};
    const strata_error *last = reach_last_error(h->s);
    return host_fail_with(h, code, last->code == code ? last : &none);
}

bool host_shares_ledger(struct host *h)
{
    (void)strata_coordinator_here(h->s);
    return strata_ledger_is_shared(h->s);
}

/* Two clones on one host have the same replica name, so the id is used. */
struct host_name_tag host_name_tag(struct host *h)
{
    struct host_name_tag tag = {""};
    strata_status status;
    if (host_shares_ledger(h) && strata_status_get(h->s, &status) == STRATA_OK)
        st_format_whole(tag.text, sizeof tag.text, "-%.*s", ST_REPLICA_TAG_SIZE, status.replica);
    return tag;
}
