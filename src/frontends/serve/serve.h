/*
 * serve.h - what the files of strata-serve share.
 *
 * Each connection has a thread. For data and actions it runs `strata page-request`, so the page
 * does exactly what the commands do. That process opens the workspace anew: a restore, a repair or
 * a full disk fails one request at worst. One more thread waits for changes.
 *
 * The routes for agents on other machines have their own rules, and are in agents/.
 */
#ifndef ST_SERVE_H
#define ST_SERVE_H

#include "actions/machine/dashboard_link.h"
#include "base/os/file_events.h"
#include "base/util/text_scan.h"
#include "frontends/serve/retries/request_ids.h"
#include "strata.h"

#include <jansson.h>
#include <microhttpd.h>
#include <stdatomic.h>

/* A browser opens six connections, and each page has one stream. */
#define SERVE_STREAMS_MAX 32
/* An idle connection is closed after this time. */
#define SERVE_IDLE_SECONDS 60
/* A page loads with about 50 requests, and then makes two a second. */
#define SERVE_REQUESTS_PER_SECOND 50
#define SERVE_REQUESTS_BURST      300
/* Reads in one request. The page asks for up to 15. */
#define SERVE_COMMANDS_MAX 32
/* Markdown texts in one request. The dashboard sends more in several. */
#define SERVE_TEXTS_MAX 256
/* The answer of one request: about 50,000 tasks. Bytes. */
#define SERVE_ANSWER_SIZE_MAX (16 * 1024 * 1024)
/* Commands wait ten seconds for a lock; one that takes this long hangs. */
#define SERVE_COMMAND_MS_MAX 60000
/* The least time between two reports of a change: below a second, but cheap for a busy fleet. */
#define SERVE_PAUSE_MS 700
/* An agent falls silent and a process dies without any write. So readers look again this often. */
#define SERVE_TICK_MS 5000

enum serve_access { SERVE_STRANGER, SERVE_READER, SERVE_PERSON, SERVE_ACCESS_LEVELS };

struct serve {
    const char *program, *own_program, *tree, *state_dir, *person;
    struct page_link link;
    struct agents_server *agents;
    struct request_ids request_ids; /* of the dashboard, and of the agents */
    char key_name[32];  /* no secret; tells the page which of its keys this server takes */
    uint32_t changes;   /* counts up; streams sleep on it */
    atomic_uint writes; /* the changes that a write caused, and not the timer */
    atomic_uint streams;
    _Atomic uint64_t booked_ms[SERVE_ACCESS_LEVELS]; /* see serve_admit() */
};

struct serve_request {
    struct serve *server;
    struct MHD_Connection *connection;
    const char *path;
    struct st_buf body;
    const struct serve_route *route;
    void *of_agent; /* the state of a request that agents/ answers */
};

/* --- embedded at build time ------------------------------------------------------------------- */

struct serve_file {
    const char *path, *type; /* path NULL: the end */
    const unsigned char *bytes;
    size_t size;
};
extern const struct serve_file serve_files[];
extern const char serve_files_checksum[];

/* --- http_routes.c ---------------------------------------------------------------------------- */

bool serve_start(struct serve *server, int listener);

/* --- http_access.c ---------------------------------------------------------------------------- */

/* Whether the request names this machine, and comes from no other site. */
bool serve_is_local(const struct serve_request *r);
enum serve_access serve_access_of(const struct serve_request *r);
/* False: too many requests. Each level has its own limit, so strangers cannot use up a person's. */
bool serve_admit(struct serve *server, enum serve_access access);
/* Answers a request with the key in its URL: hands the key to the page, in a fragment that the page then removes. */
enum MHD_Result serve_sign_in(const struct serve_request *r);

/* --- http_replies.c --------------------------------------------------------------------------- */

/* Both are lent; NULL if the request has none. */
const char *serve_header(const struct serve_request *r, const char *name);
const char *serve_parameter(const struct serve_request *r, const char *name);
/* Takes the response, which may be NULL. */
enum MHD_Result serve_send(const struct serve_request *r, unsigned status, const char *type,
                           struct MHD_Response *response);
enum MHD_Result serve_reply(const struct serve_request *r, unsigned status, const char *type,
                            struct st_str body);
enum MHD_Result serve_reply_json(const struct serve_request *r, unsigned status,
                                 const struct st_buf *body);
enum MHD_Result serve_refuse(const struct serve_request *r, unsigned status, int code,
                             const char *message);
void serve_add_json(struct st_buf *out, const json_t *value);
/* Appends an error as --json prints it. */
void serve_add_error(struct st_buf *out, int code, const char *message);

/* --- run_commands.c --------------------------------------------------------------------------- */

enum serve_purpose {
    SERVE_READS,
    SERVE_READS_FOR_ACTION, /* the action would record the edits of files, so this read has them too */
    SERVE_ACTS,
};

/* Runs the commands, which it takes. Appends their answers with commas between them. Returns the
 * HTTP status that fits the last answer. */
unsigned serve_run(const struct serve *server, json_t *commands, enum serve_purpose purpose,
                   struct st_buf *out);
/* The data of one read, or NULL if it fails. Takes the words. */
json_t *serve_read(const struct serve *server, json_t *words, enum serve_purpose purpose);

/* --- api.c, api_run.c, metrics.c, event_stream.c, state_changes.c ----------------------------- */

enum MHD_Result serve_api_get(const struct serve_request *r);
enum MHD_Result serve_api_read(const struct serve_request *r);
enum MHD_Result serve_api_markdown(const struct serve_request *r);
enum MHD_Result serve_api_run(const struct serve_request *r);
enum MHD_Result serve_health(const struct serve_request *r);
enum MHD_Result serve_metrics(const struct serve_request *r);
enum MHD_Result serve_events(const struct serve_request *r);

/* Returns true after a write, or false after SERVE_TICK_MS. Start with a zeroed watch. */
bool serve_await_change(struct st_file_watch *watch, const char *state_dir);
void serve_wake_streams(struct serve *server, bool written);

#endif
