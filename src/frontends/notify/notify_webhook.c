/*
 * notify_webhook.c - one HTTP post, which follows no redirection. The program curl carries it, because that has the
 * system's authorities and updates.
 */
#include "actions/output/escapes_and_times.h"
#include "base/util/alloc.h"
#include "frontends/notify/notify.h"

#define USER_AGENT "strata/" STRATA_VERSION

static void add_option(struct st_buf *config, const char *name, const char *value)
{
    st_buf_add_text(config, name);
    st_buf_add_text(config, " = \"");
    for (const char *p = value; *p != '\0'; p++) {
        st_buf_add_text(config, *p == '"' || *p == '\\' ? "\\" : "");
        st_buf_add_char(config, *p);
    }
    st_buf_add_text(config, "\"\n");
}

/* The address goes through standard input, because other users can read arguments. */
bool notify_post(const char *url, const char *header, const char *body, struct notify_error *error)
{
    static const char *const argv[] = {"env", "curl", "-q", "-sSgi", "--suppress-connect-headers",
                                       "-K",  "-",    NULL};
    ST_AUTO(st_buf_release) struct st_buf config = {.alloc = st_alloc_libc()};
    add_option(&config, "url", url);
    add_option(&config, "header", header);
    add_option(&config, "user-agent", USER_AGENT);
    add_option(&config, "data-raw", body);
    if (config.failed)
        return false;

    struct notify_output answer = {""};
    (void)notify_run(argv, st_buf_str(&config), &answer, error);
    return notify_answer_read(answer.text, out_now_ms(), error);
}
