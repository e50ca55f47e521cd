/* remote_post_carrier.c - a post that curl carries; see remote_post.h. */
#include "actions/remote/remote_post.h"

#include "actions/output/print_lines.h"
#include "base/os/http_response.h"
#include "base/os/process.h"
#include "base/os/process_link.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>

#define STEP_MS     100
#define STATUS_SIZE 3

/* Exit codes of curl. */
enum {
    CARRIER_NO_PROXY = 5,
    CARRIER_NO_HOST = 6,
    CARRIER_NO_CONNECTION = 7,
    CARRIER_NO_HANDSHAKE = 35,
    CARRIER_WRONG_CERTIFICATE = 60,
    CARRIER_UNREADABLE_ROOTS = 77,
    CARRIER_WRONG_PIN = 90,
    CARRIER_MISSING = 127,
};

static void add_option(struct st_buf *config, const char *name, const char *value)
{
    if (value == NULL)
        return;

    st_buf_printf(config, "%s = \"", name);
    for (const char *p = value; *p != '\0' && *p != '\n'; p++) {
        if (*p == '"' || *p == '\\')
            st_buf_add_char(config, '\\');
        st_buf_add_char(config, *p);
    }
    st_buf_add_text(config, "\"\n");
}

static void write_config(const struct remote_post *post, struct st_buf *config)
{
    const struct remote_settings *settings = post->settings;
    char url[2 * REMOTE_URL_SIZE];
    (void)snprintf(url, sizeof url, "%s%s", settings->url, post->route);
    add_option(config, "url", url);
    for (const char *const *header = post->headers; *header != NULL; header++)
        add_option(config, "header", *header);
    add_option(config, "header", "Expect:");
    add_option(config, "noproxy", settings->is_loopback ? "*" : NULL);
    add_option(config, "cacert", settings->certificate);
    add_option(config, "pinnedpubkey", settings->pin);

    /* The pin names the server's key, so it needs no issuer. libcurl checks it all the same. */
    if (settings->pin != NULL && settings->certificate == NULL)
        st_buf_add_text(config, "insecure\n");
    out_need_memory(!config->failed);
}

static bool answer_fits(void *answer)
{
    return ((const struct st_buf *)answer)->n <= ST_HTTP_RESPONSE_SIZE_MAX;
}

/* said[0] gets the standard output, and said[1] the errors. Returns the exit status, or -1 if the
 * carrier had to be stopped. */
static int run_carrier(const struct remote_post *post, struct st_buf said[2])
{
    ST_AUTO(st_buf_release) struct st_buf config = {.alloc = st_alloc_libc()};
    write_config(post, &config);
    ST_AUTO(st_fd_close) int config_fd = st_link_holding(config.p, config.n);
    char path[32];
    (void)snprintf(path, sizeof path, "/dev/fd/%d", config_fd);

    const char *const argv[] = {"curl", "-q",           "-sSg",          "-K", path,
                                "-w",   "%{http_code}", "--data-binary", "@-", NULL};
    struct st_process carrier = {
        .kind = ST_PROCESS_DETACHED,
        .argv = argv,
        .environment = {(const char *const[]){"STRATA_SECRET", NULL}},
        .input = post->body,
        .kill_orphan = true,
        .inherit_fd = config_fd,
        .take = st_process_take_both,
        .arg = said,
    };
    st_buf_reset(&said[0]);
    st_buf_reset(&said[1]);
    if (config_fd < 0 || !st_process_start(&carrier)) {
        st_buf_add_text(&said[1], strerror(errno));
        return CARRIER_NO_CONNECTION;
    }

    struct st_process_deadline deadline = {.clock = ST_CLOCK_BOOT,
                                           .limit_ms = post->timeout_ms > 0 ? post->timeout_ms : 1,
                                           .goes_on = answer_fits,
                                           .arg = &said[0],
                                           .step_ms = STEP_MS};
    (void)st_process_finish_by(&carrier, &deadline);

    /* If our caller ignores SIGCHLD, the status is lost, and looks like that of a missing program. */
    if (carrier.status == CARRIER_MISSING && said[0].n > 0)
        return 0;
    return carrier.signal != 0 ? -1 : carrier.status;
}

static bool take_answer(struct remote_post *post, struct st_str printed)
{
    if (printed.n < STATUS_SIZE)
        return false;

    st_buf_reset(&post->answer);
    st_buf_add_str(&post->answer, st_take_front(&printed, printed.n - STATUS_SIZE));
    return st_take_digits(&printed, 999, &post->status) && post->status != 0;
}

static enum remote_fate fate_of_failure(int status)
{
    switch (status) {
    case CARRIER_NO_PROXY:
    case CARRIER_NO_HOST:
    case CARRIER_NO_CONNECTION:
    case CARRIER_NO_HANDSHAKE:
        return REMOTE_NOT_SENT;
    case CARRIER_WRONG_CERTIFICATE:
    case CARRIER_UNREADABLE_ROOTS:
    case CARRIER_WRONG_PIN:
        return REMOTE_UNTRUSTED;
    default:
        return REMOTE_LOST;
    }
}

static enum remote_fate fate_of(struct remote_post *post, int status, const struct st_buf said[2])
{
    if (said[0].n > ST_HTTP_RESPONSE_SIZE_MAX)
        return REMOTE_TOO_LONG;
    if (status == 0 && take_answer(post, st_buf_str(&said[0])))
        return REMOTE_ANSWERED;
    if (status == CARRIER_MISSING)
        return REMOTE_NO_CARRIER;

    struct st_str complaint =
        said[1].n > 0 ? st_buf_str(&said[1]) : ST_STR("no answer came in time");
    struct st_str line = st_take_until(&complaint, '\n');
    (void)snprintf(post->why, sizeof post->why, "%.*s", (int)line.n, line.p);
    return fate_of_failure(status);
}

enum remote_fate remote_post_by_carrier(struct remote_post *post)
{
    struct st_buf said[2] = {{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
    int status = run_carrier(post, said);
    enum remote_fate fate = fate_of(post, status, said);
    st_buf_release(&said[0]);
    st_buf_release(&said[1]);
    return fate;
}
