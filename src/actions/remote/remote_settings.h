/* remote_settings.h - the server of this process, as STRATA_URL and its fellow variables name it. */
#ifndef ST_CLI_REMOTE_SETTINGS_H
#define ST_CLI_REMOTE_SETTINGS_H

#include "strata.h"

#define REMOTE_HOST_SIZE 256
#define REMOTE_URL_SIZE  1024

struct remote_settings {
    char url[REMOTE_URL_SIZE]; /* without a final slash */
    const char *authority;     /* in `url`, up to `path` */
    const char *path;          /* in `url`: where a proxy has put the server; mostly "" */
    char host[REMOTE_HOST_SIZE];
    uint16_t port;
    bool has_tls, is_loopback;
    bool has_proxy; /* the environment names one */

    const char *secret;
    const char *certificate; /* a file; NULL: the system's roots, or the pin */
    const char *pin;         /* NULL: none */
    uint64_t retry_ms;
};

/* Whether the workspace is that of a server. */
bool remote_is_used(void);
/* Returns a code. No message shows the secret. */
int remote_settings_read(struct remote_settings *out, strata_error *why);

/* A name for an agent that has none. It is the same for all commands in one work tree of one
 * machine or container, and differs between jobs. `dir` may be NULL. */
void remote_job_name(const char *dir, char out[STRATA_AGENT_SIZE_MAX + 1]);

#endif
